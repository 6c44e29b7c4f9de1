// Records of one node that cannot be read for a while, and are what they were afterwards: the fault
// was in the reading. No data is lost by that, so it may come on top of any other damage, anywhere.
// And what a replica has wrongly done without such a record shows when the record is back.
#pragma once
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "cluster/register/record.h"
#include "storage/memory/memory_disk.h"

namespace grey::sim {

class PassingDamage {
 public:
  /// `disk` outlives it.
  explicit PassingDamage(storage::MemoryDisk& disk) : disk_(disk) {}

  /// Flips a bit of the key's durable record. False if there is no sound one, or it is being
  /// replaced.
  bool begin(const cluster::KeyName& key, Random& random);
  /// All records that are still as begin() has left them are sound again, also on a disk that has
  /// come back from a backup. One that is being replaced stays as it is.
  void end();

 private:
  struct Flip {
    Bytes key;  // of the engine
    Bytes damaged;
    Random bit;  // draws it again
  };
  bool flip_durable(ByteView key, const Random& bit);

  storage::MemoryDisk& disk_;
  std::vector<Flip> flips_;
};

}  // namespace grey::sim
