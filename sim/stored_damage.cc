#include "sim/stored_damage.h"

#include <algorithm>
#include <iterator>

#include "cluster/register/record_codec.h"
#include "storage/record_frame.h"

namespace grey::sim {

bool StoredDamage::rot(const cluster::KeyName& key, Random& random) {
  const Bytes candidates[] = {cluster::record_storage_key(key), cluster::promise_storage_key(key),
                              cluster::range_storage_key(ring_.end_of(ring_.range_of(key.token)))};
  const Bytes& chosen = candidates[random.below(std::size(candidates))];
  if (!disk_.rot_stored_bit(chosen, random)) return false;
  damaged_.insert(chosen);
  return true;
}

bool StoredDamage::misdirect(const cluster::KeyName& key, const cluster::KeyName& other) {
  const Bytes place = cluster::record_storage_key(key);
  const Bytes wrong_place = cluster::record_storage_key(other);
  // It may be an old record of `other`, which would be sound there: a loss that nobody can notice.
  if (!is_sound(place) || !disk_.misdirect(place, wrong_place)) return false;
  damaged_.insert(place);
  damaged_.insert(wrong_place);
  return true;
}

bool StoredDamage::is_healed() const {
  return std::ranges::all_of(damaged_, [this](const Bytes& key) { return is_sound(key); });
}

bool StoredDamage::is_sound(ByteView key) const {
  const Bytes* stored = disk_.durable(key);
  return stored == nullptr || storage::open_record(key, *stored, ~std::uint16_t{0}).has_value();
}

}  // namespace grey::sim
