#include "sim/passing_damage.h"

#include <utility>

#include "cluster/register/record_codec.h"
#include "storage/record_frame.h"

namespace grey::sim {

bool PassingDamage::begin(const cluster::KeyName& name, Random& random) {
  Bytes key = cluster::record_storage_key(name);
  const Bytes* const stored = disk_.durable(key);
  if (stored == nullptr || !storage::open_record(key, *stored, ~std::uint16_t{0})) return false;
  const Random bit = random.fork();
  if (!flip_durable(key, bit)) return false;
  flips_.push_back({std::move(key), *stored, bit});
  return true;
}

void PassingDamage::end() {
  for (const Flip& flip : flips_) {
    const Bytes* const stored = disk_.durable(flip.key);
    if (stored != nullptr && *stored == flip.damaged) flip_durable(flip.key, flip.bit);
  }
}

// The disk damages the newest version, which need not be durable yet.
bool PassingDamage::flip_durable(ByteView key, const Random& bit) {
  const Bytes before = *disk_.durable(key);
  Random drawn = bit;
  disk_.rot_stored_bit(key, drawn);
  if (*disk_.durable(key) != before) return true;
  drawn = bit;
  disk_.rot_stored_bit(key, drawn);
  return false;
}

}  // namespace grey::sim
