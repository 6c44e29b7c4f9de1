#include "tests/damage/trio.h"

#include <utility>

#include "base/check.h"

namespace grey::damage {
namespace {

using namespace std::chrono_literals;

constexpr Duration patience = 20s;  // in real time
constexpr Duration nap = 1ms;

cluster::Topology three_nodes() {
  cluster::Topology topology;
  topology.cluster_id = "damage";
  topology.virtual_nodes = 4;
  for (NodeId id = 1; id <= 3; ++id) {
    topology.nodes.push_back({id, "10.0.0." + std::to_string(id) + ":1", "", ""});
  }
  return topology;
}

}  // namespace

class Trio::Member final : public cluster::PeerSender, public cluster::RecoveryPeers {
 public:
  Member(Trio& trio, NodeId id) : trio_(trio), id_(id), disk_(Random(id)) {}

  void boot_on_own_disk() {
    simulated_ = std::make_unique<storage::MemoryEngine>(disk_, trio_.executor_);
    GREY_CHECK(boot(*simulated_, {}).has_value());
  }
  Status boot(storage::Engine& engine, const node_disk::LostMemory& lost) {
    cluster::StoreNodeOptions options;
    options.coordinator.self = id_;
    options.coordinator.incarnation = life_ = ++trio_.lives_;
    options.replica.large_value_bytes = large_value_bytes;
    options.replica.memory_lost = lost.everything;
    options.replica.tokens_lost = lost.tokens;
    engine_ = std::make_unique<AwaitedEngine>(engine);
    cluster::PeerSender& peers = *this;
    node_ = std::make_unique<cluster::StoreNode>(
        options, trio_.ring_, trio_.executor_, *engine_, peers, Random(id_),
        [this](const Error& error) { trio_.report(error); });
    cluster::RecoveryPeers& recovery_peers = *this;
    recoveries_ = std::make_unique<cluster::Recoveries>(*node_, recovery_peers, trio_.executor_,
                                                        *engine_, [](const std::string&) {});
    // Trouble may come first, and the answer after this has returned.
    const auto opened = std::make_shared<std::optional<Status>>();
    node_->open([opened](Status status) { *opened = std::move(status); });
    if (!trio_.run_until([&] { return *opened || trio_.trouble_; })) {
      return fail(ErrorCode::deadline_exceeded, "the node does not open");
    }
    if (!*opened) return std::unexpected(*trio_.trouble_);
    if (**opened) recoveries_->start();
    return **opened;
  }
  void end() {
    recoveries_.reset();
    node_.reset();
    engine_.reset();
    simulated_.reset();
  }
  bool is_up() const { return node_ != nullptr; }
  bool is_idle() const { return simulated_ != nullptr || engine_ == nullptr || engine_->is_idle(); }
  cluster::StoreNode& node() { return *node_; }
  const cluster::Recoveries& recoveries() const { return *recoveries_; }

 private:
  using RequestId = cluster::RequestId;

  void send(NodeId to, const RequestId& id, const cluster::ReplicaRequest& request) override {
    trio_.executor_.post([this, to, id, request, life = life_] {
      Member& target = trio_.member(to);
      if (!target.is_up()) {
        return hear(life, [=](cluster::StoreNode& node) { node.on_peer_silence(to, id); });
      }
      target.node_->on_peer_request(
          request, [this, to, id, life](const cluster::ReplicaReply& reply) {
            hear(life, [=](cluster::StoreNode& node) { node.on_peer_reply(to, id, reply); });
          });
    });
  }
  bool reachable(NodeId other) const override { return trio_.member(other).is_up(); }

  // An answer to an earlier life is dropped, as with a connection.
  void hear(std::uint64_t life, std::function<void(cluster::StoreNode&)> give) {
    trio_.executor_.post([this, life, give = std::move(give)] {
      if (is_up() && life_ == life) give(*node_);
    });
  }

  void ask(NodeId to, const cluster::RoundRequest& request,
           Answered<cluster::RoundReply> done) override {
    call(to, std::move(done), [request](cluster::StoreNode& node, auto answer) {
      answer(node.copies().on_round(request));
    });
  }
  void ask(NodeId to, const cluster::CopyRequest& request, Answered<SharedBytes> done) override {
    call(to, std::move(done), [request](cluster::StoreNode& node, auto answer) {
      node.copies().on_copy(request, [answer = std::move(answer)](Result<Bytes> body) mutable {
        answer(Result<SharedBytes>(std::move(body)));
      });
    });
  }
  template <typename Reply>
  void call(NodeId to, Answered<Reply> done, auto question) {
    trio_.executor_.post([this, to, life = life_, done = std::move(done),
                          question = std::move(question)]() mutable {
      Member& target = trio_.member(to);
      if (!target.is_up()) return;
      question(*target.node_, [this, life, done = std::move(done)](Result<Reply> reply) mutable {
        trio_.executor_.post(
            [this, life, done = std::move(done), reply = std::move(reply)]() mutable {
              if (is_up() && life_ == life) done(std::move(reply));
            });
      });
    });
  }

  Trio& trio_;
  const NodeId id_;
  storage::MemoryDisk disk_;
  std::unique_ptr<storage::MemoryEngine> simulated_;  // of those that never fail
  std::unique_ptr<AwaitedEngine> engine_;
  std::unique_ptr<cluster::StoreNode> node_;
  std::unique_ptr<cluster::Recoveries> recoveries_;
  std::uint64_t life_ = 0;
};

Trio::Trio() : ring_(cluster::Ring::make(three_nodes()).value()) {
  for (NodeId id = 1; id <= members_.size(); ++id) {
    members_[id - 1] = std::make_unique<Member>(*this, id);
  }
  for (const NodeId id : {1, 3}) member(id).boot_on_own_disk();
}

Trio::~Trio() {
  for (const auto& member : members_) member->end();
}

cluster::StoreNode& Trio::node(NodeId id) { return member(id).node(); }

const cluster::Recoveries& Trio::recoveries_of_victim() const {
  return members_[victim - 1]->recoveries();
}

Status Trio::boot_victim(storage::Engine& engine, const node_disk::LostMemory& lost) {
  return member(victim).boot(engine, lost);
}

void Trio::end_victim() {
  member(victim).end();
  trouble_.reset();
}

void Trio::report(const Error& error) {
  if (!trouble_) trouble_ = error;
}

bool Trio::run_until(const std::function<bool()>& done, bool time_passes) {
  const MonotonicTime limit = clock_.now() + patience;
  while (!done()) {
    if (executor_.run_posted()) continue;
    if (time_passes && member(victim).is_idle() && executor_.run_one()) continue;
    if (clock_.now() > limit) return false;
    executor_.await_post(nap);
  }
  return true;
}

bool Trio::run_until(const std::function<bool()>& done) { return run_until(done, true); }

bool Trio::run_at_rest_until(const std::function<bool()>& done) { return run_until(done, false); }

void Trio::pass(Duration time) {
  bool is_over = false;
  executor_.schedule_after(time, [&] { is_over = true; });
  GREY_CHECK(run_until([&] { return is_over; }));
}

cluster::KeyName Trio::name_of(ByteView key) {
  return cluster::KeyName::make("t", key, cluster::token_of("t", key));
}

cluster::OperationResult Trio::run(cluster::OperationKind kind, ByteView key, ByteView value) {
  cluster::OperationRequest request;
  request.kind = kind;
  request.key = name_of(key);
  request.id = {{1, 1}, ++operations_};
  request.window = {1, {}, 1u << 20};
  request.value = SharedBytes::copy_of(value);
  std::optional<cluster::OperationResult> result;
  node(1).submit(std::move(request), executor_.now() + 10s,
                 [&](cluster::OperationResult done) { result = std::move(done); });
  GREY_CHECK(run_until([&] { return result.has_value(); }));
  return *std::move(result);
}

}  // namespace grey::damage
