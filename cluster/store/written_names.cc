#include "cluster/store/written_names.h"

#include <algorithm>
#include <utility>

namespace grey::cluster {

// A new name can be taken for any of its segment: 2^13 at most, among 2^64 fingerprints.
static constexpr std::size_t segment_buckets_limit = 1024;
// Of 8. Up to here hardly a name finds both of its buckets full.
static constexpr std::size_t bucket_names_before_growth = 6;

// Each of them waits for memory twice; together they wait at the same time.
std::bitset<fetched_together_max> WrittenNames::insert(std::span<const ByteView> names) {
  if (!std::exchange(has_begun_, true)) begin();
  std::bitset<fetched_together_max> is_new;
  if (!hash_) return is_new.set();
  std::array<Place, fetched_together_max> room;
  for (std::size_t i = 0; i < names.size(); ++i) room.at(i) = place_of(names[i]);
  const auto places = std::span(room).first(names.size());
  for (const auto& [segment, print] : places) {
    if (segment->buckets.empty()) continue;
    for (const Bucket* const bucket : segment->buckets_of(print)) __builtin_prefetch(bucket);
  }
  for (std::size_t i = 0; i < places.size(); ++i) {
    const auto& [segment, print] = places[i];
    if (segment->find(print) != nullptr) continue;
    is_new.set(i);
    if (segment->names >= bucket_names_before_growth * segment->buckets.size()) grow(*segment);
    segment->add(print);
  }
  return is_new;
}

void WrittenNames::erase(ByteView name) noexcept {
  if (!hash_) return;
  const auto [segment, print] = place_of(name);
  if (Fingerprint* const slot = segment->find(print)) {
    *slot = 0;
    --segment->names;
  }
}

void WrittenNames::begin() {
  const std::size_t buckets_max = options_.bytes_max / sizeof(Bucket);
  if (buckets_max == 0) return;
  segments_.resize((buckets_max + segment_buckets_limit - 1) / segment_buckets_limit);
  segment_buckets_max_ = buckets_max / segments_.size();
  hash_ = SipHash::make(options_.key);
}

WrittenNames::Place WrittenNames::place_of(ByteView name) noexcept {
  const Hash128 hash = hash_->of(name);
  return {&segments_[hash.high % segments_.size()], std::max<Fingerprint>(hash.low, 1)};
}

void WrittenNames::grow(Segment& segment) {
  const std::size_t before = segment.buckets.size();
  if (before == segment_buckets_max_) return;
  Segment grown{std::vector<Bucket>(std::clamp<std::size_t>(2 * before, 1, segment_buckets_max_))};
  for (const Bucket& bucket : segment.buckets) {
    for (const Fingerprint print : bucket.slots) {
      if (print != 0) grown.add(print);
    }
  }
  buckets_ += grown.buckets.size() - before;
  segment = std::move(grown);
}

std::array<WrittenNames::Bucket*, 2> WrittenNames::Segment::buckets_of(Fingerprint print) noexcept {
  const auto bucket = [this](std::uint64_t bits) { return &buckets[bits * buckets.size() >> 32]; };
  return {bucket(print >> 32), bucket(print & 0xffff'ffff)};
}

WrittenNames::Fingerprint* WrittenNames::Segment::find(Fingerprint print) noexcept {
  if (buckets.empty()) return nullptr;
  for (Bucket* const bucket : buckets_of(print)) {
    const auto slot = std::ranges::find(bucket->slots, print);
    if (slot != bucket->slots.end()) return &*slot;
  }
  return nullptr;
}

// Where both are full another name is forgotten, so that those of long ago go in the end.
void WrittenNames::Segment::add(Fingerprint print) noexcept {
  const auto free_in = [](const Bucket* bucket) { return std::ranges::count(bucket->slots, 0u); };
  auto& slots = std::ranges::max(buckets_of(print), {}, free_in)->slots;
  const auto free = std::ranges::find(slots, 0u);
  if (free == slots.end()) {
    slots[print % slots.size()] = print;
  } else {
    *free = print;
    ++names;
  }
}

}  // namespace grey::cluster
