// What this replica remembers of the lives of all nodes: the newest incarnation of each that it has
// heard of. Ballots of earlier ones can still be on their way; they are accepted no more, so that a
// replica that has lost its memory need not fear promises that it gave to the dead (register.md,
// rule 17). And a node that comes with an incarnation that is no news has an old copy of its data.
//
// An old copy that was started often enough is news again. So each node remembers all processes
// that it has been itself: one that another node has met, and that these data know nothing of, was
// a later one.
//
// On disk each life has an entry of its own, so that the shards of a node, which share the disk, do
// not overwrite one another's:
//
//   'w' node(4) incarnation(8)   the nonce of the process (8), or 0; framed
//
// Not thread-safe.
#pragma once
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "cluster/register/ballot.h"
#include "cluster/repair/copy_messages.h"
#include "storage/engine.h"

namespace grey::cluster {

/// What a life of a node was in: see protocol::Hello. Nonce 0: not known.
struct Process {
  std::uint64_t incarnation = 0;
  std::uint64_t nonce = 0;
};

class KnownLives {
 public:
  /// `self` is this node.
  explicit KnownLives(NodeId self) : self_(self) {}

  static Bytes storage_key(const Life& life);
  /// First and one-past-last engine key of the entries.
  static std::pair<Bytes, Bytes> storage_bounds();
  /// An entry that is on disk. One that cannot be read is as good as any: its key says it all.
  void load(const storage::KeyValue& stored);

  /// This process begins, after all has been loaded. `memory_lost`: the earlier ones do not matter
  /// any more, since everything that they have said is known to be forgotten.
  void begin(const Process& process, bool memory_lost, storage::WriteBatch& batch);
  /// Whether this node has been that process, as far as its data go back. If not, they are old.
  bool have_been(const Process& process) const;

  /// The last process of a node that was heard of; none: incarnation 0.
  Process last_of(NodeId node) const;

  /// Notes a life of another node. What has to be on disk for it is added to `batch`; false if it
  /// is no news.
  bool note(const Life& life, std::uint64_t nonce, storage::WriteBatch& batch);
  /// How often note() has been told of a newer incarnation.
  std::uint32_t news() const noexcept { return news_; }
  /// Whether a process may be what it says: `life` is the newest, and this is its only process.
  /// Fails with disk_rolled_back.
  Status check(const Life& life, std::uint64_t nonce) const;
  /// Whether the ballot is of a life that is over.
  bool is_over(const Ballot& ballot) const noexcept;

 private:
  NodeId self_;
  std::map<NodeId, Process> newest_;
  std::uint32_t news_ = 0;
  std::map<std::uint64_t, std::uint64_t> own_nonces_;  // by incarnation; 0: cannot be read
};

}  // namespace grey::cluster
