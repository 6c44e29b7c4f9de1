// The register's small messages to other nodes. Those that one turn of the event loop has for a
// peer travel as one request (GROUP) and are answered as one: most of what a small message costs is
// the call around it. The answers would have come together anyway: a replica commits at once what
// has come at once.
//
// Writes that nobody waits for, because other replicas are the majority, stay for up to ten
// milliseconds, or until others leave for that peer. It has one request then, and its disk one
// write, where it would be dozens. To the register that is a slow network.
//
// Reads that are expected to be answered at once have groups of their own, which wait for no disk,
// nor behind writes that wait for credit (ADR 0060). Other reads travel alone: none is to wait for
// another.
//
// So has repair, on the bulk lane. A receiver takes one request of that lane each time it looks at
// its sockets, which under load is a few hundred times a second (ADR 0050).
//
// Loop's thread only.
#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "cluster/node/message_group.h"
#include "cluster/register/coordinator.h"
#include "protocol/messages.h"
#include "rpc/call.h"
#include "transport/executor.h"

namespace grey::cluster {

/// Who takes groups to their peer, and hears what was answered.
class GroupCarrier {
 public:
  virtual ~GroupCarrier() = default;
  /// `options` lack the deadline.
  virtual void send_group(NodeId to, protocol::Lane lane, const rpc::CallOptions& options,
                          ByteView body, rpc::CallSink& sink, std::uint64_t cookie) = 0;
  /// A group of so many messages is over: what became of the call.
  virtual void on_group_over(NodeId to, protocol::Lane lane, const rpc::Reply& reply,
                             std::size_t count) = 0;
  /// `reply` is null if none will come. Once for each message.
  virtual void on_answer(NodeId from, const RequestId& id, const ReplicaReply* reply) = 0;
};

class RequestGroups final : private rpc::CallSink {
 public:
  /// Both outlive the groups, and all calls that were handed to the carrier.
  RequestGroups(transport::Executor& executor, GroupCarrier& carrier)
      : executor_(executor), carrier_(carrier) {}

  /// Whether the message is one for groups: it is small, as is its answer.
  static bool takes(const RequestId& id, const ReplicaRequest& request) noexcept;
  /// `bypass_breaker` as in rpc::CallOptions; one message that needs it takes the others along.
  void add(NodeId to, const RequestId& id, const ReplicaRequest& request, bool bypass_breaker);
  void add_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request,
                     bool bypass_breaker);
  /// The writes that there are for the peer leave now, ahead of a read that is to find them.
  void hurry(NodeId to);
  /// What there is for anybody leaves now.
  void send_all();

 private:
  enum class Kind : std::uint8_t { reads, writes, repair };
  struct Open {
    NodeId to = 0;
    Kind kind{};
    bool is_hurried = false;  // it leaves with this turn
    bool bypass_breaker = false;
    GroupWriter messages;
    std::vector<RequestId> ids;  // by their place in the group
  };
  struct Sent {
    NodeId to = 0;
    protocol::Lane lane{};
    std::vector<RequestId> ids;
  };

  Open& open_group(NodeId to, Kind kind = Kind::writes);
  void append(Open& group, const RequestId& id, const ReplicaRequest& request, bool bypass_breaker);
  void send_with_this_turn(Open& group);
  void send_hurried();
  void send(Open& group);
  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;

  transport::Executor& executor_;
  GroupCarrier& carrier_;
  std::vector<Open> open_;  // kept for their memory; those of reads first
  std::vector<Sent> sent_;  // by cookie
  std::vector<std::uint32_t> free_;
  bool is_posted_ = false;
  bool is_timer_set_ = false;
  RequestId encoded_;  // the last message, but for its value
  Bytes head_;
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
