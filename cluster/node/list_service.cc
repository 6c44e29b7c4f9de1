#include "cluster/node/list_service.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/listing/scan_messages.h"
#include "cluster/node/client_flow.h"
#include "cluster/node/encoded_answer.h"
#include "cluster/node/peer_messages.h"
#include "cluster/node/retry_after.h"
#include "cluster/ring/token.h"
#include "protocol/list_messages.h"
#include "protocol/messages.h"

namespace grey::cluster {

namespace {

using flowcontrol::Pool;

constexpr std::uint32_t scan_answer_overhead_bytes = 16u << 10;

}  // namespace

ListService::ListService(ShardRouter& router, const StoreNode& store, PeerLinks& links,
                         transport::Executor& executor, flowcontrol::MemoryBudget& budget,
                         const protocol::DataLimits& data_limits, OperationFigures& figures)
    : router_(router),
      store_(store),
      links_(links),
      executor_(executor),
      budget_(budget),
      figures_(figures),
      data_limits_(data_limits),
      limits_(ListingLimits::within(budget.limit(Pool::state))),
      sets_(store.ring()) {}

ListService::~ListService() { shut_down(); }

void ListService::shut_down() {
  alive_.reset();
  waiting_ = {};
  auto dropped = std::exchange(running_, {});
  for (auto& [id, running] : dropped) executor_.cancel(running.timer);
}

// ---- requests ---------------------------------------------------------------------------------

void ListService::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  protocol::ListRequest list;
  const ErrorCode error = protocol::decode(request.body, data_limits_, list);
  if (error != ErrorCode::ok) {
    (void)responder.refuse(error);
    return;
  }
  if (request.tenant.empty() || request.tenant.size() > protocol::limit::tenant_bytes) {
    (void)responder.refuse(ErrorCode::tenant_invalid);
    return;
  }
  ++counters_.listings;
  // While it waits it keeps its prefix and its place, beside what any request may.
  flowcontrol::Reservation memory(budget_, Pool::state, request.body.size(),
                                  budget_.limit(Pool::state) / 4);
  if (!alive_ || !memory.is_held()) return refuse(responder);
  const flowcontrol::FlowId flow = flow_of(request);
  ListingRequest page;
  page.tenant = Bytes(request.tenant);
  page.prefix = Bytes(list.prefix);
  if (list.after) page.after = Bytes(*list.after);
  page.keys_max = std::min<std::uint64_t>(list.keys_max, protocol::limit::list_keys);
  page.with_values = list.with_values;
  page.reply_bytes_max =
      request.reply_bytes_max -
      std::min<std::size_t>(request.reply_bytes_max, protocol::limit::list_overhead_bytes);
  page.deadline = request.deadline;
  const std::uint64_t id = next_id_++;
  Running& running = running_[id];
  running.memory = std::move(memory);
  running.responder = std::move(responder);
  running.flow = flow;
  running.began = executor_.now();
  running.listing = std::make_unique<Listing>(id, std::move(page), store_.ring(), sets_, limits_,
                                              static_cast<ListingEnvironment&>(*this), counters_);
  waiting_.push(flow, id);
  start_waiting();
  if (waiting_.size() > limits_.waiting_max) {
    turn_away(waiting_.take_from_one_longer_than(flow).value_or(id));
  }
  if (!waiting_.contains(flow, id)) return;
  // Its client should have time left to ask another node.
  const Duration wait = std::min(limits_.wait_max, (request.deadline - running.began) / 2);
  running.timer = executor_.schedule_at(running.began + wait, [this, id] {
    running_.at(id).timer = 0;
    turn_away(id);
  });
}

void ListService::refuse(rpc::Responder& responder) {
  ++counters_.refused;
  figures_.note_listing(ErrorCode::overloaded, {});
  (void)responder.refuse(ErrorCode::overloaded, "too many listings are under way",
                         overloaded_retry_after_ms);
}

void ListService::start_waiting() {
  while (!waiting_.empty() && under_way() < limits_.listings_max) {
    // Half is left to other work.
    flowcontrol::Reservation memory(budget_, Pool::state, limits_.listing_bytes(),
                                    budget_.limit(Pool::state) / 2);
    if (memory.is_held()) {
      const std::uint64_t id = *waiting_.pop();
      running_.at(id).memory = std::move(memory);
      pass_on(id, [](Listing& listing) { return listing.start(); });
    } else if (under_way() == 0) {
      turn_away(*waiting_.pop());  // other work has the memory, and will not tell when it is free
    } else {
      return;
    }
  }
}

void ListService::turn_away(std::uint64_t listing) {
  auto node = running_.extract(listing);
  waiting_.erase(node.mapped().flow, listing);
  executor_.cancel(node.mapped().timer);
  refuse(node.mapped().responder);
}

void ListService::on_scan_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  auto scan = decode_scan_request(request.body, data_limits_);
  if (!scan) {
    (void)responder.refuse(scan.error().code, scan.error().detail);
    return;
  }
  router_.scan_names(*std::move(scan), answer_to(std::move(responder)));
}

// ---- listings ---------------------------------------------------------------------------------

template <typename Event>
void ListService::tell(std::uint64_t listing, Event event) {
  pass_on(listing, std::move(event));
  start_waiting();
}

template <typename Event>
void ListService::pass_on(std::uint64_t listing, Event event) {
  const auto found = running_.find(listing);
  if (found == running_.end()) return;
  Running& running = found->second;
  // Nobody waits for it any more: without an answer of its own it is answered "cancelled".
  const bool wanted = running.responder.is_wanted() && !running.responder.is_cancelled();
  if (!wanted || event(*running.listing)) finish(listing);
}

void ListService::finish(std::uint64_t listing) {
  auto node = running_.extract(listing);
  Running& running = node.mapped();
  executor_.cancel(running.timer);
  const bool wanted = running.responder.is_wanted() && !running.responder.is_cancelled();
  const ListingResult result = running.listing->take_result();
  figures_.note_listing(wanted ? result.error.code : ErrorCode::cancelled,
                        executor_.now() - running.began);
  if (wanted) answer(result, running.responder);
}

void ListService::answer(const ListingResult& result, rpc::Responder& responder) const {
  if (result.error) {
    (void)responder.refuse(result.error.code, result.error.detail);
    return;
  }
  protocol::ListReply reply;
  reply.round_seen = store_.coordinator().highest_round();
  reply.entries.reserve(result.keys.size());
  for (const ListedKey& key : result.keys) {
    protocol::ListEntry entry{key.key, key.version, std::nullopt};
    if (key.value) entry.value = *key.value;
    reply.entries.push_back(entry);
  }
  if (result.continuation) reply.continuation = *result.continuation;
  Bytes body;
  encode(reply, body);
  answer_encoded(std::move(body), responder);
}

// Each node prefers the one after it, so that none is asked by all.
std::vector<NodeId> ListService::nodes_up() const {
  const NodeId self = store_.self();
  std::vector<NodeId> up;
  for (const TopologyNode& node : store_.ring().topology().nodes) {
    if (node.id == self || links_.is_connected(node.id)) up.push_back(node.id);
  }
  std::ranges::rotate(up, std::ranges::find(up, self));
  // Those in doubt go last. (Clang 19 does not compile std::stable_partition of libstdc++ 12.)
  auto next = up.begin() + 1;
  for (auto at = next; at != up.end(); ++at) {
    if (links_.reachable(*at)) std::rotate(next++, at, at + 1);
  }
  return up;
}

void ListService::scan(std::uint64_t listing, NodeId node, const ScanRequest& request,
                       MonotonicTime deadline) {
  ScanRequest numbered = request;
  numbered.epoch = store_.ring().topology().epoch;
  if (node == store_.self()) {
    router_.scan_names(numbered, [this, alive = std::weak_ptr(alive_), listing,
                                  numbered](Result<Bytes> answer) mutable {
      // Never from inside the call.
      executor_.post(
          [this, alive, listing, numbered = std::move(numbered), answer = std::move(answer)] {
            if (alive.expired()) return;
            Result<ByteView> view = ByteView();
            if (answer) {
              view = *answer;
            } else {
              view = std::unexpected(answer.error());
            }
            on_scan_answer(listing, store_.self(), numbered, view);
          });
    });
    return;
  }
  Bytes body;
  encode_scan_request(numbered, body);
  rpc::CallOptions options;
  options.method = peer_method::scan;
  options.deadline = std::min(deadline, executor_.now() + limits_.scan_timeout);
  options.deadline_with_progress = deadline;
  options.reply_bytes_max =
      static_cast<std::uint32_t>(numbered.bytes_max) + scan_answer_overhead_bytes;
  // Of nodes that seem to be up, and of as many as a majority needs: no breaker may be in its way.
  options.bypass_breaker = true;
  links_.call(node, protocol::Lane::bulk, options, {body, {}},
              [this, alive = std::weak_ptr(alive_), listing, node,
               numbered = std::move(numbered)](const rpc::Reply& reply) {
                if (alive.expired()) return;
                Result<ByteView> view = reply.body;
                if (!reply.ok()) view = std::unexpected(reply.error());
                on_scan_answer(listing, node, numbered, view);
              });
}

void ListService::on_scan_answer(std::uint64_t listing, NodeId node, const ScanRequest& request,
                                 Result<ByteView> answer) {
  Result<NamePage> page = fail(ErrorCode::ok);
  if (!answer) {
    page = std::unexpected(std::move(answer.error()));
  } else {
    page = decode_scan_answer(*answer, request);
    if (page && page->epoch != request.epoch) page = fail(ErrorCode::wrong_epoch);
  }
  tell(listing, [&](Listing& to) { return to.on_names(node, std::move(page)); });
}

void ListService::read(std::uint64_t listing, std::uint64_t row, ByteView tenant, ByteView key,
                       MonotonicTime deadline) {
  OperationRequest get;
  get.kind = OperationKind::get;
  get.flow = running_.at(listing).flow;
  get.key = KeyName::make(tenant, key, token_of(tenant, key));
  router_.submit(
      std::move(get), deadline,
      [this, alive = std::weak_ptr(alive_), listing, row](const OperationResult& result) {
        if (alive.expired()) return;
        tell(listing, [&](Listing& to) { return to.on_read(row, result); });
      });
}

void ListService::wake_at(std::uint64_t listing, MonotonicTime at) {
  Running& running = running_.at(listing);
  if (running.timer != 0) executor_.cancel(running.timer);
  running.timer = executor_.schedule_at(at, [this, listing] {
    running_.at(listing).timer = 0;
    tell(listing, [](Listing& to) { return to.on_timer(); });
  });
}

void ListService::check_invariants() const {
  GREY_CHECK(under_way() <= limits_.listings_max);
  GREY_CHECK(waiting_.empty() || under_way() > 0);  // whose end starts them
  waiting_.check_invariants();
  std::size_t waiting = 0;
  for (const auto& [id, running] : running_) {
    running.listing->check_invariants();
    if (!waiting_.contains(running.flow, id)) continue;
    GREY_CHECK(running.timer != 0);
    ++waiting;
  }
  GREY_CHECK(waiting == waiting_.size());
}

}  // namespace grey::cluster
