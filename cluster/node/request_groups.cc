#include "cluster/node/request_groups.h"

#include <utility>

#include "cluster/node/peer_messages.h"
#include "cluster/repair/repair_window.h"

namespace grey::cluster {

namespace {

// Larger values are not copied, but travel by themselves.
constexpr std::size_t value_bytes_max = 4096;
static_assert(RepairWindow::small_value_bytes_max <= value_bytes_max,
              "repair has more small values under way than a peer takes one by one");
// Each is likely to cost its replica a write of the disk. Well below what would have to be cut into
// chunks.
constexpr std::size_t group_bytes_max = 56u << 10;
constexpr std::size_t group_messages_max = 256;
constexpr Duration unhurried_max = std::chrono::milliseconds(10);

}  // namespace

bool RequestGroups::takes(const RequestId& id, const ReplicaRequest& request) noexcept {
  if (id.for_range || wants_value(request)) return false;
  const auto* const accept = std::get_if<AcceptRequest>(&request.body);
  if (accept != nullptr) return accept->record.value.size() <= value_bytes_max;
  if (const auto* read = std::get_if<ReadRequest>(&request.body)) {
    return read->likely_at_hand || id.for_repair;
  }
  if (!id.for_repair) return std::holds_alternative<PrepareRequest>(request.body);
  const auto* const learn = std::get_if<LearnRequest>(&request.body);
  return learn != nullptr && learn->record.value.size() <= value_bytes_max;
}

void RequestGroups::add(NodeId to, const RequestId& id, const ReplicaRequest& request,
                        bool bypass_breaker) {
  const Kind kind = std::holds_alternative<ReadRequest>(request.body) ? Kind::reads : Kind::writes;
  Open& group = open_group(to, id.for_repair ? Kind::repair : kind);
  append(group, id, request, bypass_breaker);
  send_with_this_turn(group);
}

void RequestGroups::add_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request,
                                  bool bypass_breaker) {
  append(open_group(to), id, request, bypass_breaker);
  if (std::exchange(is_timer_set_, true)) return;
  executor_.schedule_after(unhurried_max, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    is_timer_set_ = false;
    send_all();
  });
}

void RequestGroups::append(Open& group, const RequestId& id, const ReplicaRequest& request,
                           bool bypass_breaker) {
  if (id != encoded_) {  // a round has one message for all replicas
    encoded_ = id;
    head_.clear();
    encode_peer_request(request, head_);
  }
  const Record* const record = record_of(request);
  group.messages.add(method_of(request), head_,
                     record == nullptr ? ByteView() : record->value.view());
  group.ids.push_back(id);
  group.bypass_breaker = group.bypass_breaker || bypass_breaker;
  if (group.messages.size_bytes() >= group_bytes_max || group.ids.size() >= group_messages_max) {
    send(group);
  }
}

void RequestGroups::hurry(NodeId to) {
  Open& group = open_group(to);
  if (!group.ids.empty()) send(group);
}

void RequestGroups::send_with_this_turn(Open& group) {
  if (group.ids.empty()) return;  // it was full, and has left
  group.is_hurried = true;
  if (std::exchange(is_posted_, true)) return;
  executor_.post([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) send_hurried();
  });
}

// Reads leave before the writes of their turn, or they would wait for the disk after all.
RequestGroups::Open& RequestGroups::open_group(NodeId to, Kind kind) {
  for (Open& group : open_) {
    if (group.to == to && group.kind == kind) return group;
  }
  Open& group = *open_.emplace(kind == Kind::reads ? open_.begin() : open_.end());
  group.to = to;
  group.kind = kind;
  return group;
}

void RequestGroups::send_hurried() {
  is_posted_ = false;
  for (Open& group : open_) {
    if (group.is_hurried) send(group);
  }
}

void RequestGroups::send_all() {
  for (Open& group : open_) {
    if (!group.ids.empty()) send(group);
  }
}

void RequestGroups::send(Open& group) {
  group.is_hurried = false;
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(sent_.size()));
    sent_.emplace_back();
  }
  const std::uint32_t cookie = free_.back();
  free_.pop_back();
  Sent& sent = sent_[cookie];
  sent.to = group.to;
  sent.lane = group.kind == Kind::repair ? protocol::Lane::bulk : protocol::Lane::data;
  sent.ids.swap(group.ids);
  rpc::CallOptions options;
  options.method = peer_method::group;
  options.reply_bytes_max =
      static_cast<std::uint32_t>((1 + sent.ids.size()) * grouped_answer_bytes_max);
  options.priority = group.kind == Kind::reads;
  options.bypass_breaker = std::exchange(group.bypass_breaker, false);
  carrier_.send_group(group.to, sent.lane, options, group.messages.body(), *this, cookie);
  group.messages.clear();
}

void RequestGroups::on_reply(std::uint64_t cookie, const rpc::Reply& reply) {
  Sent& sent = sent_[cookie];
  const NodeId from = sent.to;
  std::vector<RequestId> ids = std::exchange(sent.ids, {});
  const std::weak_ptr alive(alive_);  // whoever is answered may end everything
  carrier_.on_group_over(from, sent.lane, reply, ids.size());
  GroupReader answers(reply.ok() ? reply.body : ByteView());
  while (const auto next = answers.next()) {
    if (next->number >= ids.size() || ids[next->number].operation == 0) continue;
    const auto answer = decode_peer_reply(next->message);
    if (!answer) continue;
    const RequestId id = std::exchange(ids[next->number], {});
    carrier_.on_answer(from, id, &*answer);
    if (alive.expired()) return;
  }
  for (const RequestId& id : ids) {
    if (id.operation == 0) continue;
    carrier_.on_answer(from, id, nullptr);
    if (alive.expired()) return;
  }
  ids.clear();
  sent_[cookie].ids = std::move(ids);  // for its memory
  free_.push_back(static_cast<std::uint32_t>(cookie));
}

}  // namespace grey::cluster
