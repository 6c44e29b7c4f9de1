// One operation from its start to its honest outcome: which node to ask next, with what, until
// when, and what the answers mean. Pure: it takes replies and times and returns the next action;
// the client carries it out.
//
// What it promises (register.md, rule 15):
// - A submission whose fate is not known is never repeated. It is RESOLVEd, at whatever node
//   answers: applied ends the operation well, never lets it be submitted again under a new id,
//   unknown is the outcome, since nobody will ever know more.
// - Every submission has an operation id of its own.
// - It ends by its deadline: without a submission in doubt as not applied, else as outcome_unknown.
//
// Going to another node costs no wait. Asking nodes that have been asked already (a retry) follows
// back-off and a budget that all operations share, and ends after a few tries: what is refused by
// everybody five times is said so, with the reason. Questions about a submission in doubt are asked
// until the deadline, since their answer is worth it.
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "breaker/backoff.h"
#include "client/reply_meaning.h"
#include "cluster/ring/token.h"
#include "protocol/data_messages.h"

namespace grey::client {

/// What a flow asks of the client around it.
class Guide {
 public:
  virtual ~Guide() = default;
  /// The nodes worth asking for a key's token now, best first; none while nothing is known or up.
  /// Valid until the next call.
  virtual std::span<const NodeId> candidates(cluster::Token token, MonotonicTime now) = 0;
  /// Until when a better home for it than those is about to be connected; `now` if none is.
  virtual MonotonicTime home_expected_until(cluster::Token token, MonotonicTime now) = 0;
  virtual protocol::WireWindow window(cluster::Token token) = 0;
  /// Never the same twice.
  virtual OperationId next_operation() = 0;
  /// Room for an answer with the largest value that the cluster allows.
  virtual std::uint32_t reply_bytes_full() = 0;
  /// Why no node is up, as far as is known.
  virtual Error why_unreachable() = 0;
  virtual Random& random() = 0;
  /// Asked before nodes are asked again; false: the retries of all operations together are too
  /// many. `has_yielded` is that of the refusal.
  virtual bool may_retry(bool has_yielded, MonotonicTime now) = 0;
};

/// Attempts that run out of their time again and again get twice as much each time.
struct FlowOptions {
  Duration read_attempt = std::chrono::seconds(1);
  /// A page is many reads, and the node that makes it answers early with what it has. So does one
  /// that explains a key, whose replicas may be silent.
  Duration list_attempt = std::chrono::seconds(5);
  Duration resolve_attempt = std::chrono::seconds(1);
  /// Longer than the others: a node that is frozen or gone is noticed by its channel, and one that
  /// is merely slow is better waited for than doubted.
  Duration submit_attempt = std::chrono::seconds(3);
  /// How long an operation waits for the first node to be up.
  Duration connect_wait = std::chrono::seconds(10);
  /// Kept back from a submission's time, to find out what became of it; and from an answer that
  /// only trickles in, to ask another node.
  Duration reserve = std::chrono::seconds(1);
  /// Of retries: nodes were asked, none did it, all are asked again.
  breaker::BackoffOptions retry{.base = std::chrono::milliseconds(100),
                                .cap = std::chrono::seconds(30),
                                .tries_max = 5,
                                .floor = std::chrono::milliseconds(5)};
  /// Of pauses in which something else is to change (a connection, a window, the topology, the fate
  /// of a submission): the first, which doubles up to the last.
  Duration pause_first = std::chrono::milliseconds(10);
  Duration pause_max = std::chrono::milliseconds(500);
  bool all_replicas = false;                     // a write that is to be on all of them
  std::uint32_t reply_bytes_first = 256u << 10;  // of a get, before a larger one is known to come
  std::uint32_t list_bytes_first = 1u << 20;     // of a page, likewise
};

struct Submission {
  OperationId operation;
  protocol::WireWindow window;
  friend bool operator==(const Submission&, const Submission&) = default;
};

struct FlowResult {
  ErrorCode code = ErrorCode::ok;
  std::string detail;
  Submission submission;  // the last one; the one in doubt if the outcome is unknown
  OperationId version;    // as the node told, or the submission's if it was applied
  protocol::ResolveReply::Outcome resolution = protocol::ResolveReply::Outcome::unknown;
  std::uint32_t attempts = 0;       // that were sent to some node
  bool early = false;               // async: answered before it was known to be applied
  std::uint64_t expires_at_ms = 0;  // get, exists
};

struct Action {
  enum class Kind : std::uint8_t {
    send,   // `attempt` to `node`, with `at` as its deadline; then on_reply()
    wait,   // until `at`, or (if on_node_news) a node comes up or fails to; then on_wake()
    finish  // result() is the outcome
  };
  Kind kind = Kind::wait;
  NodeId node = 0;
  AttemptKind attempt = AttemptKind::read;
  Submission submission;              // submit: to be sent; resolve: in question
  std::uint32_t reply_bytes_max = 0;  // read
  MonotonicTime at{};
  MonotonicTime at_with_progress{};  // send: see rpc::CallOptions::deadline_with_progress
  bool on_node_news = false;
  bool refresh = false;  // the topology is to be asked for again
};

struct FlowReply {
  AttemptEnd end;
  std::uint32_t retry_after_ms = 0;
  OperationId version{};
  protocol::ResolveReply::Outcome resolution = protocol::ResolveReply::Outcome::unknown;
  std::string_view detail{};
  bool early = false;
  std::uint64_t expires_at_ms = 0;
  /// For this refusal the client asks less of the node at a time: a retry adds nothing to its load.
  bool has_yielded = false;
};

class Flow {
 public:
  /// `guide` outlives the flow. With type resolve, `question` is what it asks about. With type
  /// list, `token` is the prefix's; any node can make the page.
  Flow(OperationType type, cluster::Token token, const FlowOptions& options, Guide& guide,
       const Submission& question = {});

  Action start(MonotonicTime now, MonotonicTime deadline);
  /// The attempt has ended. Hints are taken in by the guide's owner before this.
  Action on_reply(const FlowReply& reply, MonotonicTime now);
  /// The attempt was not made, since too much is under way at its node. Waits until it is woken, or
  /// ends as overloaded if only a quarter of its time is left: begun later it might end in doubt.
  Action on_no_room(MonotonicTime now);
  Action on_wake(MonotonicTime now);
  /// The caller gives up. If an attempt is out, its end is awaited (the client cancels the call),
  /// because it says whether anything left, and nothing is to be done now; else this finishes.
  Action cancel(MonotonicTime now);

  OperationType type() const noexcept { return type_; }
  cluster::Token token() const noexcept { return token_; }
  bool is_read() const noexcept {
    return type_ == OperationType::get || type_ == OperationType::exists ||
           type_ == OperationType::list || type_ == OperationType::explain;
  }
  /// The attempt that is out is also made at `node` (a hedge): not to be asked again at once.
  void note_hedge(NodeId node) { tried_.push_back(node); }
  /// An attempt is out.
  bool is_asking() const noexcept { return phase_ == Phase::sent; }
  MonotonicTime deadline() const noexcept { return deadline_; }
  const FlowResult& result() const noexcept { return result_; }

 private:
  enum class Phase : std::uint8_t { idle, waiting, sent, over };
  struct Refusal {
    Error error;
    Duration retry_after{};  // as the node advises
    bool has_yielded = false;
  };

  Action next(MonotonicTime now);
  Action send(NodeId node, MonotonicTime now);
  Action pause(MonotonicTime now);
  void note_refusal(const FlowReply& reply);
  Action retry(MonotonicTime now);
  Action wait_until(MonotonicTime at);
  Action wait_for_nodes(MonotonicTime now);
  Action on_success(const FlowReply& reply, MonotonicTime now);
  Action expire();
  Action finish(ErrorCode code, std::string detail = {});
  bool has_write_in_doubt() const noexcept { return doubt_ && type_ != OperationType::resolve; }
  bool is_tried(NodeId node) const noexcept;
  std::uint32_t reply_bytes_full();

  OperationType type_;
  cluster::Token token_;
  FlowOptions options_;
  Guide& guide_;
  MonotonicTime deadline_{};
  MonotonicTime give_up_connecting_{};
  MonotonicTime give_up_home_{};
  MonotonicTime give_up_queueing_{};

  Phase phase_ = Phase::idle;
  AttemptKind attempt_ = AttemptKind::read;
  NodeId node_ = 0;
  MonotonicTime attempt_due_{};
  std::optional<Submission> doubt_;  // sent, and nobody knows what became of it
  bool cancelled_ = false;
  bool refresh_ = false;
  std::uint32_t reply_bytes_max_ = 0;
  std::uint32_t rewindows_ = 0;
  std::uint32_t pauses_ = 0;
  int timeouts_ = 0;  // attempts that have failed after all their time
  breaker::Backoff backoff_;
  Refusal refusal_;            // of the last node that was asked in this pass; ok: none was
  std::vector<NodeId> tried_;  // in this pass
  Error last_error_;           // of the last attempt, for the outcome at the deadline
  FlowResult result_;
};

}  // namespace grey::client
