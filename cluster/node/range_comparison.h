// Compares a range of this shard with one other replica of it: sums first, then the keys of the
// leaves that differ (cluster/repair has the exchange). Whoever compares decides when, and what
// becomes of the result: RangeSweeps repairs it.
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "cluster/node/peer_calls.h"
#include "cluster/repair/compared_range.h"
#include "cluster/repair/key_compare.h"
#include "cluster/repair/tree_compare.h"
#include "cluster/store/store_node.h"
#include "storage/engine.h"

namespace grey::cluster {

class RangeComparer {
 public:
  using Done = std::move_only_function<void(Result<ComparedRange>)>;

  /// All outlive it; see shut_down() for `peers`.
  RangeComparer(StoreNode& store, PeerCalls& peers, storage::Engine& engine)
      : store_(store), peers_(peers), engine_(engine) {}
  RangeComparer(const RangeComparer&) = delete;
  RangeComparer& operator=(const RangeComparer&) = delete;

  /// `done` is called once, unless this shuts down before. Fails with not_replica if this node does
  /// not hold the range, otherwise as the peer's answers and the engine's reads do.
  void compare(RangeToken range, NodeId peer, Done done);
  /// The same, without keys, of what this replica held at one moment: `own` is a snapshot of the
  /// range's leaves.
  void compare_sums(std::shared_ptr<const LeafTree> own, RangeToken range, NodeId peer, Done done);
  /// Drops what is under way; the links may go after this.
  void shut_down();

 private:
  struct Running {
    RangeToken range;
    NodeId peer;
    Done done;
    std::shared_ptr<const LeafTree> own;  // none: the replica's leaves as they change
    TreeComparison trees;
    std::optional<KeyComparison> keys{};
    std::size_t outstanding = 0;  // questions about trees
    std::uint64_t bytes = 0;
  };

  void begin(std::shared_ptr<const LeafTree> own, const LeafTree& tree, RangeToken range,
             NodeId peer, Done done);
  void ask_for_trees(std::uint64_t id);
  void compare_keys(std::uint64_t id);
  void ask_for_keys(std::uint64_t id, std::vector<RecordPage> own);
  void finish_at_rest(std::uint64_t id);
  void finish(std::uint64_t id, Status status);
  /// `take` gets the answer while the comparison lives; without an answer it ends.
  void call(std::uint64_t id, std::uint32_t method, Bytes body,
            std::move_only_function<Status(Running&, ByteView)> take);
  Running* find(std::uint64_t id);

  StoreNode& store_;
  PeerCalls& peers_;
  storage::Engine& engine_;
  std::map<std::uint64_t, Running> running_;
  std::uint64_t next_id_ = 1;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
