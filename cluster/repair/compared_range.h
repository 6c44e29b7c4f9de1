// What one comparison of a range between two replicas has found.
#pragma once
#include <cstdint>
#include <vector>

#include "cluster/repair/key_compare.h"

namespace grey::cluster {

/// Where two replicas differed. All that was compared was durable by the end of it, on both sides.
/// A record that was written meanwhile may be in it, or not.
struct ComparedRange {
  std::vector<Span> different;  // leaves
  std::vector<Span> uncounted;  // not compared: one side has no sum of them yet
  std::vector<KeyDifference> keys;
  std::uint64_t bytes = 0;  // of messages, both ways
};

}  // namespace grey::cluster
