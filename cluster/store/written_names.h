// Names that a replica has put into its index and not removed since, as many as there is room for.
// A busy range does not read, so it cannot tell a new key from an old one; this spares it writing
// the name again with each value (ADR 0051).
//
// It may forget any name, which costs a write. That it knows one which it was never given would
// keep a key out of this replica's listings: the chance is below 2^-51 for each new name, whatever
// names clients choose.
//
// Not thread-safe.
#pragma once
#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "base/prefetch.h"
#include "cluster/store/sip_hash.h"

namespace grey::cluster {

struct WrittenNamesOptions {
  /// 8 bytes a name when it is full; taken as names come, and kept. Below 64 it remembers nothing.
  std::size_t bytes_max = 8u << 20;
  SipHash::Key key = {};  // a secret, wherever clients are not trusted
};

class WrittenNames {
 public:
  explicit WrittenNames(const WrittenNamesOptions& options) : options_(options) {}

  /// fetched_together_max names at most, one after the other. A name's bit is clear if it was known
  /// already; else the caller has to write it.
  std::bitset<fetched_together_max> insert(std::span<const ByteView> names);
  /// To be called for each name that leaves the index.
  void erase(ByteView name) noexcept;

  /// Of the names; 0.05 % of `bytes_max` come on top.
  std::size_t memory_bytes() const noexcept { return buckets_ * sizeof(Bucket); }

 private:
  using Fingerprint = std::uint64_t;  // 0: the slot is free
  struct alignas(64) Bucket {
    std::array<Fingerprint, 8> slots = {};
  };
  // Each grows by itself, so the loop never stands still for long. That takes its fingerprints to
  // tell their buckets; which segment a name has, other bits of the hash tell.
  struct Segment {
    /// Of its two buckets, the emptier one takes it (Azar et al., "Balanced allocations", 1994).
    std::array<Bucket*, 2> buckets_of(Fingerprint print) noexcept;
    Fingerprint* find(Fingerprint print) noexcept;
    void add(Fingerprint print) noexcept;

    std::vector<Bucket> buckets;
    std::size_t names = 0;
  };
  struct Place {
    Segment* segment;
    Fingerprint print;
  };

  void begin();
  Place place_of(ByteView name) noexcept;
  void grow(Segment& segment);

  const WrittenNamesOptions options_;
  bool has_begun_ = false;  // most replicas never have a busy range
  std::optional<SipHash> hash_;
  std::vector<Segment> segments_;
  std::size_t segment_buckets_max_ = 0;
  std::size_t buckets_ = 0;
};

}  // namespace grey::cluster
