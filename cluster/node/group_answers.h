// The answers to a group of messages, which leave together, in the order in which they came.
//
// Loop's thread only.
#pragma once
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <cstdint>
#include <utility>

#include "cluster/node/message_group.h"
#include "cluster/node/peer_messages.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

/// Each message owns it, by a boost::intrusive_ptr: an atomic count would wait each time for all
/// stores before it. If the last one lets go of it early, the group ends as any request does whose
/// responder is dropped.
class GroupAnswers
    : public boost::intrusive_ref_counter<GroupAnswers, boost::thread_unsafe_counter> {
 public:
  /// A group whose other messages are answered waits no longer for one that takes long (its key has
  /// to be read from the disk, or is being written with a large value): that one is asked about
  /// again, if it matters.
  static constexpr Duration straggler_patience = std::chrono::milliseconds(100);

  struct Asker {
    bool understands_plain_votes = false;
    bool waits_for_all = false;  // repair does: its keys are mostly on disk, and no client waits
  };

  /// `executor` outlives it.
  GroupAnswers(transport::Executor& executor, rpc::Responder responder, Asker asker)
      : executor_(executor), responder_(std::move(responder)), asker_(asker) {}
  ~GroupAnswers() { cancel_timer(); }

  /// Once for each message, before its add().
  void expect() noexcept { ++missing_; }
  /// The answer to the message at this place of the group. One that comes too late is dropped.
  void add(std::uint32_t number, const ReplicaReply& reply);
  /// All messages have been read. A group that is not whole is refused.
  void end(bool is_whole);

 private:
  void watch_stragglers();
  void cancel_timer();
  void settle();
  void answer();

  transport::Executor& executor_;
  rpc::Responder responder_;
  const Asker asker_;
  GroupWriter answers_;
  Bytes head_;               // scratch
  std::size_t missing_ = 1;  // the end of the group counts as one
  bool is_malformed_ = false;
  bool has_vote_ = false;
  bool is_over_ = false;
  transport::TimerId timer_ = 0;
};

}  // namespace grey::cluster
