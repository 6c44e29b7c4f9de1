// One recovery of what a replica has lost of a range (register.md, rules 16 and 17): all of it, or
// the few keys whose records cannot be read. Afterwards the replica is as good as if it had never
// forgotten anything:
//
//   1. ROUND   Every node of the cluster says which rounds its coordinator has used, and in which
//              life it is. A promise that this replica gave and has forgotten may still be counted.
//   2. fence   The other replicas promise a ballot above all of these, and so does this one. What
//              is older can be accepted nowhere any more.
//   3. COPY    They accept nothing from nodes' earlier lives any more either, and of every key this
//              replica takes over the newest record that any of them has. What it has already is
//              not sent again.
//
// A key that is faulty at one of the others becomes faulty here, too, and the range goes on without
// it. Then it may vote. Why this is enough, and nothing less: docs/register.md, "Why a replica may
// vote again".
//
// If another replica has lost the same, that is not to be had, and the recovery is held up. Told to
// accept the loss, it goes on with the newest record that any replica can still read (rule 21).
//
// Thread-safety: loop's thread only.
#pragma once
#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <unordered_set>
#include <vector>

#include "cluster/repair/copy_messages.h"
#include "cluster/store/record_copy.h"
#include "cluster/store/store_node.h"

namespace grey::cluster {

/// How a replica that recovers reaches the other nodes.
class RecoveryPeers {
 public:
  template <typename Reply>
  using Answered = std::move_only_function<void(Result<Reply>)>;

  virtual ~RecoveryPeers() = default;
  /// `done` is called once, never from inside this call; with an error if no answer comes in time.
  virtual void ask(NodeId to, const RoundRequest& request, Answered<RoundReply> done) = 0;
  /// The answer is as CopyAnswers::on_copy() has encoded it.
  virtual void ask(NodeId to, const CopyRequest& request, Answered<SharedBytes> done) = 0;
};

struct RecoveryCounters {
  std::uint64_t ranges = 0;            // that have their vote back
  std::uint64_t keys = 0;              // faulty ones that were mended
  std::uint64_t keys_left_faulty = 0;  // by recoveries of ranges
  std::uint64_t losses_accepted = 0;   // ranges and keys that came back by rule 21
  std::uint64_t records = 0;           // taken over
  std::uint64_t bytes = 0;             // of these
  std::uint64_t pages = 0;
  std::uint64_t failures = 0;  // recoveries that have to be begun again
};

/// What a recovery does where other replicas have lost the same.
enum class SharedLoss { holds_up, is_accepted };

class RangeRecovery {
 public:
  struct Failure {
    Error error;
    NodeId node = 0;  // which one does not answer, or cannot; 0: none of them is to blame
    /// That node has lost the same, or there is no other replica: waiting is unlikely to help.
    bool is_held_up = false;
  };
  /// No failure: it is over. Called at the end of a step, from no method of this.
  using Done = std::move_only_function<void(std::optional<Failure>)>;

  /// `part`: only the faulty keys with this token; the range keeps its vote on all others. None:
  /// the range has been forgotten (Replica::forget()) durably. All else outlives the recovery.
  RangeRecovery(StoreNode& store, RecoveryPeers& peers, transport::Executor& executor,
                storage::Engine& engine, RangeToken range, std::optional<Token> part,
                RecoveryCounters& counters, PlantedBugs bugs);
  ~RangeRecovery() { end_mending(); }
  RangeRecovery(const RangeRecovery&) = delete;
  RangeRecovery& operator=(const RangeRecovery&) = delete;

  void start(Done done, SharedLoss shared_loss = SharedLoss::holds_up);

  /// Of the range's tokens, those that are still to be copied.
  std::uint64_t tokens_left() const noexcept;
  /// Of keys that it has left faulty, because another replica cannot read them.
  const std::vector<Token>& left_faulty() const noexcept { return left_faulty_; }

 private:
  /// What one of the others has said of the page, but for its records.
  struct Answer {
    Ballot purge_floor;
    std::size_t known_before = 0;  // of `known_`, those that it was asked about
    std::unordered_set<RecordMark> missing;
    std::vector<KeyName> faulty;
  };
  /// What all of them say of a key.
  struct Findings {
    Record newest;
    std::uint16_t holders = 0;  // who has any record of it; bit i: others_[i]
    bool is_faulty = false;     // here
    bool is_faulty_elsewhere = false;
  };

  void ask_for_rounds();
  void take_round(NodeId node, const RoundReply& reply);
  void make_fence();
  void next_page();
  void take_own(OwnPage own);
  void begin_mending(Token token);
  void end_mending();
  void ask_for_copies(std::size_t peer);
  void shorten_page();
  void open_answer(std::size_t peer, SharedBytes body);
  void take_copies(CopiedPage page);
  bool is_lost(NodeId node) const { return std::ranges::find(lost_, node) != lost_.end(); }
  /// Ends the recovery if another replica has started again, and says whether it has.
  bool cancel_after_restart();
  /// The largest purge floor of those who have no record of the key and have lost none: what is
  /// older was removed.
  Ballot removed_up_to(std::uint16_t holders) const;
  void restore();
  void restore(const KeyName& key, RestoreRequest request);
  void end_page();
  void regain();
  void finish(std::optional<Failure> failure);
  /// Wraps a callback: it runs only while the recovery lives and goes on.
  template <typename Function>
  auto guarded(Function function);

  StoreNode& store_;
  RecoveryPeers& peers_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  const RangeToken range_;
  const std::optional<Token> part_;
  RecoveryCounters& counters_;
  [[no_unique_address]] PlantedBugs bugs_;
  /// Replicas; who is asked first gives most of the records. For an accepted loss this one is last.
  std::vector<NodeId> others_;
  Done done_;
  bool accepts_loss_ = false;

  std::uint64_t round_ = 0;
  std::vector<Life> lives_;
  std::vector<NodeId> lost_;  // replicas that have lost the range; with the fence, this one too
  std::size_t awaited_ = 0;
  Ballot fence_;
  Ballot purge_floor_;
  std::deque<RecordSpan> spans_;  // not copied yet
  std::vector<Token> left_faulty_;

  // The page under way: a part of the first span.
  MonotonicTime page_began_{};
  std::uint64_t requests_before_ = 0;  // that the replica had got
  RecordSpan page_;
  std::vector<KnownRecord> known_;
  std::vector<KeyName> faulty_;  // nobody has sent them yet
  std::set<Token> mending_;      // keys that may be erased; `known_` has no own record of them
  std::vector<OpenedCopy> copied_;
  std::vector<Answer> answers_;  // of `others_`, in their order

  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
