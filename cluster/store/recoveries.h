// All that this shard's replica has lost and is getting back (register.md, rules 16 and 17): ranges
// that it has forgotten, and keys whose records cannot be read. A few at a time; what fails is
// begun again after a while, for as long as it takes, and says whom it waits for.
//
// Who finds that data are lost calls recover_all() or recover_keys(); nothing else has to be done.
// Requests that meet a faulty record, and the start of a node, do so by themselves. What other
// replicas have lost, too, is held up until an operator calls accept_loss().
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/store/range_recovery.h"

namespace grey::cluster {

struct RecoveryOptions {
  std::size_t at_once_max = 4;
  Duration retry_delay = std::chrono::seconds(1);
  /// It doubles up to this for a key that is faulty elsewhere, too: that may be for good, and each
  /// try costs the range's home its promise.
  Duration held_up_delay_max = std::chrono::hours(1);
  [[no_unique_address]] PlantedBugs bugs;
};

/// How far it is. Parts of the ring are in 2^-40 of it, so that those of all shards add up.
struct RecoveryProgress {
  std::size_t ranges_lost = 0;     // since the last time that nothing was lost
  std::size_t ranges_left = 0;     // without a vote
  std::size_t ranges_held_up = 0;  // of those: found lost at another replica, too
  std::uint64_t parts_lost = 0;
  std::uint64_t parts_left = 0;
  std::size_t keys_left = 0;                     // faulty ones that are known
  std::size_t keys_held_up = 0;                  // of those: faulty at another replica, too
  std::map<NodeId, std::size_t> waits_for = {};  // recoveries, by the node that did not answer
};

struct AcceptedLoss {
  std::size_t ranges = 0;
  std::size_t keys = 0;
};

class Recoveries {
 public:
  /// For people: once when something is lost, when it is back, and when it has to wait.
  using Say = std::function<void(const std::string&)>;

  /// All outlive it; see shut_down() for `peers`.
  Recoveries(StoreNode& store, RecoveryPeers& peers, transport::Executor& executor,
             storage::Engine& engine, Say say, const RecoveryOptions& options = {});
  ~Recoveries() { shut_down(); }
  Recoveries(const Recoveries&) = delete;
  Recoveries& operator=(const Recoveries&) = delete;

  /// After the store has opened: goes on with what was lost before.
  void start();
  /// Any record may be gone or older than it was. No range gives a vote from here on, and each has
  /// it back once everything is there again.
  void recover_all(const std::string& reason);
  /// Records or promises of keys with this token are there and cannot be read: they have no vote
  /// anyway. The range keeps its vote on all other keys.
  void recover_keys(RangeToken range, Token token);
  /// All that is held up now, and nothing that is found later, goes on with the newest records that
  /// any replica can still read: acknowledged writes may be undone (rule 21). It still waits for
  /// nodes that do not answer. A restart forgets it.
  AcceptedLoss accept_loss();
  /// Drops what is under way; the links may go after this.
  void shut_down();

  RecoveryProgress progress() const;
  const RecoveryCounters& counters() const noexcept { return counters_; }

 private:
  /// A range, or keys of one.
  struct Loss {
    RangeToken range = 0;
    std::optional<Token> part;
    friend auto operator<=>(const Loss&, const Loss&) = default;
  };
  struct Waiting {
    MonotonicTime not_before{};
    NodeId for_node = 0;
  };

  struct HeldUp {
    Duration delay{};  // the last one
    std::string why;
  };

  void forget(RangeToken range);
  void add(const Loss& loss);
  void run_soon();
  void run();
  void begin(const Loss& loss);
  void end(const Loss& loss, std::optional<RangeRecovery::Failure> failure);
  void hold_up(const Loss& loss, const RangeRecovery::Failure& failure);
  std::uint64_t parts_of(RangeToken range) const;

  StoreNode& store_;
  RecoveryPeers& peers_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  const Say say_;
  const RecoveryOptions options_;
  std::map<Loss, Waiting> waiting_;
  std::map<Loss, std::unique_ptr<RangeRecovery>> running_;
  // Of the waiting and the running ones; none is in both.
  std::map<Loss, HeldUp> held_up_;
  std::set<Loss> accepted_;
  std::size_t ranges_lost_ = 0;
  std::uint64_t parts_lost_ = 0;
  std::string last_said_;
  transport::TimerId timer_ = 0;
  RecoveryCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
