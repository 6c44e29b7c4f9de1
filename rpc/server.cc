#include "rpc/server.h"

#include <algorithm>
#include <bit>
#include <set>
#include <tuple>
#include <utility>

namespace grey::rpc {
namespace {
// Half a window is the most that one frame may take of it; with room for what sealing adds.
constexpr std::uint32_t sealing_bytes_max = 64;
}  // namespace

std::uint64_t next_window_bytes(std::uint64_t available_bytes, std::uint64_t others,
                                const ClientWindows& windows) noexcept {
  const std::uint64_t set_aside = others * windows.bytes_min;
  const std::uint64_t left = available_bytes > set_aside ? available_bytes - set_aside : 0;
  return std::clamp(std::bit_floor(left / 8), windows.bytes_min, windows.bytes_max);
}

class Server::Impl {
 public:
  Impl(transport::Transport& transport, ServerOptions options, RequestHandler& handler)
      : transport_(transport), options_(std::move(options)), handler_(handler) {
    options_.session.role = protocol::SessionRole::acceptor;
  }

  Status listen(const transport::Endpoint& endpoint);
  void on_accept(std::unique_ptr<transport::Stream> stream);
  transport::Endpoint local_endpoint() const { return listener_->local_endpoint(); }
  void drain(MonotonicTime deadline, Task done);
  void close();
  std::size_t connection_count() const noexcept { return entries_.size(); }
  std::size_t client_count() const noexcept { return clients_; }
  std::size_t node_connection_count() const noexcept { return by_node_.size(); }
  ServerStats stats() const { return stats_; }
  std::vector<protocol::SessionStats> connection_stats() const {
    std::vector<protocol::SessionStats> all;
    for (const auto& [id, entry] : entries_) all.push_back(entry->connection->stats());
    return all;
  }

 private:
  /// Which connection of which node; a second one replaces the first, unless that is of a later
  /// start of the node: then someone runs an old copy of it.
  using NodeLane = std::tuple<NodeId, protocol::Lane, std::uint16_t>;

  /// The process that a node's latest known incarnation runs in.
  struct ProcessSeen {
    std::uint64_t incarnation = 0;
    std::uint64_t nonce = 0;
  };

  struct Entry final : ConnectionEvents {
    Entry(Impl& owner, std::uint64_t number) : server(owner), id(number) {}
    void on_established(const protocol::PeerInfo& peer) override {
      server.on_established(*this, peer);
    }
    void on_pong(Duration) override {}
    void on_goaway(ErrorCode, std::string_view) override {}
    void on_call_done(const breaker::Permit&, const Reply&, MonotonicTime) override {}
    void on_closing(const Error&) override {}
    void on_closed(const Error& reason) override { server.on_closed(id, reason); }

    Impl& server;
    const std::uint64_t id;
    bool is_refused = false;
    bool is_client = false;          // and counted as one
    std::uint64_t window_bytes = 0;  // that it gets if it is a client; until it has said HELLO
    std::unique_ptr<Connection> connection;
  };

  void on_established(Entry& entry, const protocol::PeerInfo& peer);
  void on_closed(std::uint64_t id, const Error& reason);
  Status check_process(const protocol::Hello& hello);
  void admit_client(Entry& entry);
  void cut_off_longest_silent();
  void offer_window(Entry& entry, protocol::SessionConfig& session);
  void end_handshake(Entry& entry);
  void report_drained();

  transport::Transport& transport_;
  ServerOptions options_;
  RequestHandler& handler_;
  std::unique_ptr<transport::Listener> listener_;
  std::map<std::uint64_t, std::unique_ptr<Entry>> entries_;
  std::map<NodeLane, std::uint64_t> by_node_;
  std::map<NodeId, ProcessSeen> processes_;  // of nodes that may connect
  std::uint64_t next_id_ = 1;
  std::size_t refusing_ = 0;
  std::size_t clients_ = 0;
  std::set<std::uint64_t> handshaking_;
  std::uint64_t windows_offered_bytes_ = 0;  // to those
  ServerStats stats_;
  bool is_ending_ = false;
  Task drained_;
};

Status Server::Impl::listen(const transport::Endpoint& endpoint) {
  auto listener = transport_.listen(endpoint, [this](std::unique_ptr<transport::Stream> stream) {
    on_accept(std::move(stream));
  });
  if (!listener) return std::unexpected(std::move(listener.error()));
  listener_ = std::move(*listener);
  return {};
}

void Server::Impl::on_accept(std::unique_ptr<transport::Stream> stream) {
  if (is_ending_) return;  // it was on its way here
  if (handshaking_.size() >= options_.handshakes_max) cut_off_longest_silent();
  const bool is_full = entries_.size() - refusing_ >= options_.connections_max;
  if (is_full && refusing_ >= refusals_at_once) {
    ++stats_.refused;
    return;
  }
  const std::uint64_t id = next_id_++;
  Entry& entry = *entries_.emplace(id, std::make_unique<Entry>(*this, id)).first->second;
  protocol::SessionConfig session = options_.session;
  session.random = options_.random();
  if (!is_full) {
    handshaking_.insert(id);
    if (options_.connection.budget != nullptr) offer_window(entry, session);
  }
  entry.connection = std::make_unique<Connection>(transport_, std::move(session),
                                                  options_.connection, entry, &handler_);
  entry.connection->start(std::move(stream));
  if (!is_full) {
    ++stats_.accepted;
    return;
  }
  ++stats_.refused;
  ++refusing_;
  entry.is_refused = true;
  entry.connection->close({ErrorCode::too_many_connections, {}});
}

void Server::Impl::cut_off_longest_silent() {
  const std::uint64_t id = *handshaking_.begin();
  Entry& entry = *entries_.at(id);
  end_handshake(entry);
  ++stats_.refused;
  if (refusing_ >= refusals_at_once) {
    entries_.erase(id);
    return;
  }
  ++refusing_;
  entry.is_refused = true;
  entry.connection->close({ErrorCode::too_many_connections, "too many that say nothing"});
}

void Server::Impl::offer_window(Entry& entry, protocol::SessionConfig& session) {
  const flowcontrol::MemoryBudget& budget = *options_.connection.budget;
  const std::uint64_t taken =
      options_.connection.client_spare.ingress_bytes + windows_offered_bytes_;
  const std::uint64_t available = budget.available(flowcontrol::Pool::ingress);
  const std::uint64_t clients_max = options_.connections_max - options_.connections_for_nodes;
  const std::uint64_t others = clients_max > clients_ ? clients_max - clients_ : 0;
  entry.window_bytes =
      next_window_bytes(available > taken ? available - taken : 0, others, options_.client_windows);
  windows_offered_bytes_ += entry.window_bytes;
  protocol::LaneLimits limits = session.lanes[static_cast<std::size_t>(protocol::Lane::data)];
  limits.credit_bytes = entry.window_bytes;
  limits.credit_messages = std::min(limits.credit_messages, options_.client_windows.messages_max);
  limits.payload_bytes_max = std::min<std::uint32_t>(
      limits.payload_bytes_max,
      static_cast<std::uint32_t>(entry.window_bytes) / 2 + sealing_bytes_max);
  session.client_limits = limits;
}

void Server::Impl::end_handshake(Entry& entry) {
  if (handshaking_.erase(entry.id) == 0) return;
  windows_offered_bytes_ -= std::exchange(entry.window_bytes, 0);
}

// An incarnation belongs to one process: a second one has a copy of the first one's data, and would
// use its ballots again. Whoever came first stays, also while it is not connected.
Status Server::Impl::check_process(const protocol::Hello& hello) {
  if (hello.process_nonce == 0) return {};
  ProcessSeen& seen = processes_[hello.node_id];
  if (hello.incarnation > seen.incarnation || seen.nonce == 0) {
    seen = {hello.incarnation, hello.process_nonce};
  } else if (hello.incarnation == seen.incarnation && hello.process_nonce != seen.nonce) {
    return fail(ErrorCode::duplicate_connection,
                "another process with the same data directory was here first");
  }
  return {};
}

void Server::Impl::on_established(Entry& entry, const protocol::PeerInfo& peer) {
  end_handshake(entry);
  if (options_.authorise) {
    if (const Status allowed = options_.authorise(peer); !allowed) {
      return entry.connection->close(allowed.error());
    }
  }
  if (peer.hello.role != protocol::PeerRole::node) return admit_client(entry);
  if (const Status same = check_process(peer.hello); !same) {
    return entry.connection->close(same.error());
  }
  const NodeLane key{peer.hello.node_id, peer.lane, peer.hello.shard};
  if (options_.connections_for_nodes != 0 && !by_node_.contains(key) &&
      by_node_.size() >= options_.connections_for_nodes) {
    ++stats_.refused;
    return entry.connection->close({ErrorCode::too_many_connections, "of nodes"});
  }
  const auto [place, is_new] = by_node_.try_emplace(key, entry.id);
  if (is_new) return;
  Connection& other = *entries_.at(place->second)->connection;
  if (other.is_open() && other.peer().hello.incarnation > peer.hello.incarnation) {
    return entry.connection->close(
        {ErrorCode::duplicate_connection, "a later start of this node is connected"});
  }
  place->second = entry.id;
  other.close({ErrorCode::duplicate_connection, "from " + entry.connection->peer_address()});
}

void Server::Impl::admit_client(Entry& entry) {
  if (clients_ + options_.connections_for_nodes >= options_.connections_max) {
    ++stats_.refused;
    return entry.connection->close({ErrorCode::too_many_connections, {}});
  }
  entry.is_client = true;
  ++clients_;
}

void Server::Impl::on_closed(std::uint64_t id, const Error& reason) {
  const auto entry = entries_.find(id);
  end_handshake(*entry->second);
  if (entry->second->is_client) --clients_;
  if (entry->second->is_refused) {
    --refusing_;
  } else {
    ++stats_.closed;
    ++stats_.closed_by_code[reason.code];
  }
  std::erase_if(by_node_, [id](const auto& node) { return node.second == id; });
  entries_.erase(entry);
  report_drained();
}

void Server::Impl::drain(MonotonicTime deadline, Task done) {
  listener_.reset();
  is_ending_ = true;
  drained_ = std::move(done);
  for (const auto& [id, entry] : entries_) entry->connection->drain(deadline);
  report_drained();
}

void Server::Impl::report_drained() {
  if (drained_ && entries_.empty()) transport_.post(std::exchange(drained_, {}));
}

void Server::Impl::close() {
  listener_.reset();
  is_ending_ = true;
  for (const auto& [id, entry] : entries_) {
    entry->connection->close({ErrorCode::shutting_down, {}});
  }
}

Server::Server(transport::Transport& transport, ServerOptions options, RequestHandler& handler)
    : impl_(std::make_unique<Impl>(transport, std::move(options), handler)) {}
Server::~Server() = default;

Status Server::listen(const transport::Endpoint& endpoint) { return impl_->listen(endpoint); }
void Server::accept(std::unique_ptr<transport::Stream> stream) {
  impl_->on_accept(std::move(stream));
}
transport::Endpoint Server::local_endpoint() const { return impl_->local_endpoint(); }
void Server::drain(MonotonicTime deadline, Task done) { impl_->drain(deadline, std::move(done)); }
void Server::close() { impl_->close(); }
std::size_t Server::connection_count() const noexcept { return impl_->connection_count(); }
std::size_t Server::client_count() const noexcept { return impl_->client_count(); }
std::size_t Server::node_connection_count() const noexcept {
  return impl_->node_connection_count();
}
ServerStats Server::stats() const { return impl_->stats(); }
std::vector<protocol::SessionStats> Server::connection_stats() const {
  return impl_->connection_stats();
}

}  // namespace grey::rpc
