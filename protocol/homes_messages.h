// HOMES: how far a node has got with the ballots of all ranges that it is the home of
// (docs/data-methods.md). What a hint tells of one range, for a client that has had no answer yet.
//
//   request  no fields
//   answer   [[epoch, node, incarnation, [[sequence, [range, round, range, round...]]...]]]
//
// The decoder takes anything, as those of data_messages.h do.
#pragma once
#include <vector>

#include "protocol/data_messages.h"

namespace grey::protocol {

namespace method {
inline constexpr std::uint32_t homes = 3;
}

namespace limit {
/// In an answer to HOMES, of all shards together; further ones are left out.
inline constexpr std::size_t told_ranges = 16'384;
inline constexpr std::size_t told_shards = 64;
/// No such answer is larger.
inline constexpr std::uint32_t homes_bytes = 18 * told_ranges + 16 * told_shards + 64;
}  // namespace limit

struct HeldRange {
  std::uint64_t end = 0;    // the token that names it
  std::uint64_t round = 0;  // of its promise
  friend bool operator==(const HeldRange&, const HeldRange&) = default;
};

struct ShardHomes {
  /// All later ballots of the shard have a higher one, whatever their range.
  std::uint64_t sequence = 0;
  std::vector<HeldRange> ranges;
  friend bool operator==(const ShardHomes&, const ShardHomes&) = default;
};

struct HomesReply {
  std::uint64_t epoch = 0;
  NodeId node = 0;
  std::uint64_t incarnation = 0;
  std::vector<ShardHomes> shards;  // all of the node's, in their order: 1 to limit::told_shards
  friend bool operator==(const HomesReply&, const HomesReply&) = default;
};

void encode(const HomesReply& reply, Bytes& body);
/// ok or bad_envelope. Allocates the lists, within their limits.
ErrorCode decode(ByteView body, HomesReply& out);

}  // namespace grey::protocol
