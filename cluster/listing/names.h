// What a replica says of the names that it has records for: one page of them, in byte order, each
// with what a READ of its key would report. Small values come along from one replica of each key.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "cluster/register/ballot.h"

namespace grey::cluster {

namespace scan_limit {
/// Of one SCAN answer, whatever is asked for.
inline constexpr std::size_t names_max = 4096;
inline constexpr std::size_t bytes_max = 1u << 20;
/// Below this not even one name of any length fits.
inline constexpr std::size_t bytes_min = 8u << 10;
/// What a name takes in an answer beside its bytes and those of its value, at most.
inline constexpr std::size_t name_overhead_bytes = 112;
/// Larger values do not come along: beside what they cost anyway, a GET of their own is little.
inline constexpr std::size_t value_bytes_max = 4096;
}  // namespace scan_limit

/// A page of the names that begin with `prefix` and come after `after`.
struct ScanRequest {
  std::uint64_t epoch = 0;
  Bytes tenant = {};
  Bytes prefix = {};
  std::optional<Bytes> after = {};  // none: from the first
  std::size_t names_max = scan_limit::names_max;
  std::size_t bytes_max = scan_limit::bytes_max;  // of the answer
  NodeId values_for = 0;  // the node that asks, if it wants values: see supplier_of()
};

/// Which of a key's `replicas` sends its value along to the node that asks.
inline NodeId supplier_of(std::span<const NodeId> replicas, NodeId asking) noexcept {
  return std::ranges::find(replicas, asking) != replicas.end() ? asking : replicas.front();
}

enum class NameKind : std::uint8_t {
  tombstone = 1,
  value = 2,
  faulty = 3  // no vote, but the name is known: the record failed its checksum (rule 16)
};

struct NameEntry {
  Bytes key;
  NameKind kind = NameKind::value;
  Ballot ballot;          // of the accepted record
  OperationId operation;  // that wrote it
  std::uint64_t value_bytes = 0;
  std::uint64_t expires_at_ms = 0;  // of a value; 0: never
  std::optional<Bytes> value = {};
  friend bool operator==(const NameEntry&, const NameEntry&) = default;
};

/// What it takes in an answer, at most.
inline std::size_t answer_bytes_of(const NameEntry& entry) noexcept {
  return scan_limit::name_overhead_bytes + entry.key.size() +
         (entry.value ? entry.value->size() : 0);
}

/// Every name of the replica's in (after, seen_to] is in `entries`; those of keys that it has no
/// record of are not, and that is a vote, too.
struct NamePage {
  std::uint64_t epoch = 0;
  std::optional<Bytes> seen_to;  // none: to the end of the prefix
  std::vector<NameEntry> entries;
};

}  // namespace grey::cluster
