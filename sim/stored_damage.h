// Damage to what one node has stored, told to nobody: bits that have rotten, and writes that went
// to the wrong place. Remembers it until it is healed, because a key whose records are damaged at a
// majority of its replicas is lost.
#pragma once
#include <set>

#include "base/bytes.h"
#include "base/random.h"
#include "cluster/register/record.h"
#include "cluster/ring/ring.h"
#include "storage/memory/memory_disk.h"

namespace grey::sim {

class StoredDamage {
 public:
  /// `disk` and `ring` outlive it.
  StoredDamage(storage::MemoryDisk& disk, const cluster::Ring& ring) : disk_(disk), ring_(ring) {}

  /// One stored bit of something about the key is another one now: of its record, its promise, or
  /// its range's state. False if there is no such thing.
  bool rot(const cluster::KeyName& key, Random& random);
  /// The last write of one key's record went to the place of the other's. False if either has none,
  /// or if the first one's is damaged.
  bool misdirect(const cluster::KeyName& key, const cluster::KeyName& other);
  /// The disk holds something else from now on.
  void forget() { damaged_.clear(); }

  /// All that was damaged is sound again, or gone.
  bool is_healed() const;

 private:
  bool is_sound(ByteView key) const;

  storage::MemoryDisk& disk_;
  const cluster::Ring& ring_;
  std::set<Bytes> damaged_;  // engine keys
};

}  // namespace grey::sim
