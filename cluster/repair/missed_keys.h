// What the side that compares cannot repair by itself: keys of which only the other side has a
// record. It knows them by their hashes, so it tells them back (MISSED), and the other side, which
// has their names, repairs them. Nor can it mend the other side's sums: tokens without any key say
// that those differ there although the keys are alike, and have the other side count them anew.
//
// Pure.
#pragma once
#include <cstdint>
#include <vector>

#include "base/error.h"
#include "cluster/repair/key_compare.h"
#include "cluster/repair/span.h"

namespace grey::cluster {

struct MissedKeys {
  Span tokens;                      // where they are
  std::vector<std::uint64_t> keys;  // key_word() of each
  friend bool operator==(const MissedKeys&, const MissedKeys&) = default;
};

/// At most repair_limit::key_spans spans, and repair_limit::keys keys in all.
struct MissedRequest {
  std::uint64_t epoch = 0;
  RangeToken range = 0;
  std::vector<MissedKeys> spans;
};

/// The requests that tell the other side of all `differences` of which this one has no record.
std::vector<MissedRequest> tell_missed(const std::vector<KeyDifference>& differences,
                                       std::uint64_t epoch, RangeToken range);

/// Adds those that have it count its leaves in `doubtful`.
void tell_doubtful(const std::vector<Span>& doubtful, std::uint64_t epoch, RangeToken range,
                   std::vector<MissedRequest>& requests);

void encode(const MissedRequest& request, Bytes& out);
/// Fails with bad_request for whatever is not well formed or beyond the limits.
Result<MissedRequest> decode_missed_request(ByteView body);

}  // namespace grey::cluster
