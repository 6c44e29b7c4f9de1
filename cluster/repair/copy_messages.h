// What a replica that has lost its memory asks the others (register.md, rules 16 and 17), and its
// bytes: which rounds are in use (ROUND), and their records, whole and as they are stored (COPY).
// The side that answers keeps nothing between two requests.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "base/error.h"
#include "cluster/register/record.h"
#include "cluster/repair/span.h"

namespace grey::cluster {

namespace copy_limit {
/// Records of its own that the asking side takes into one page.
inline constexpr std::size_t own = 3'600;
inline constexpr std::size_t lives = 1'024;  // nodes of a topology
/// Records in an answer, and their bytes with their names. A record that has more comes alone.
inline constexpr std::size_t records = 2'000;
inline constexpr std::size_t bytes = 1u << 20;
/// Records that a request names as known: its own, and what one other replica has sent.
inline constexpr std::size_t known = own + records;
}  // namespace copy_limit

/// One life of a node, which ballots name. Once the next one has begun, whatever the last one has
/// still on its way is worth nothing.
struct Life {
  NodeId node = 0;
  std::uint64_t incarnation = 0;
  friend bool operator==(const Life&, const Life&) = default;
};

/// Asks for the highest round that the node's coordinator of the range has used or seen in this
/// life of its, or that its replica has promised the range.
struct RoundRequest {
  std::uint64_t epoch = 0;
  RangeToken range = 0;
};
struct RoundReply {
  std::uint64_t round = 0;
  std::uint64_t incarnation = 0;
  bool has_lost_range = false;
};

/// Names a stored record: the checksum that it has on disk. It covers key, value and all else.
using RecordMark = std::uint64_t;
/// `stored` has been opened, so it is long enough.
RecordMark mark_of(ByteView stored) noexcept;

/// Asks for the records of `span`, but for those that are known. Before it looks, the other side
/// makes sure that it accepts nothing from earlier lives of the nodes any more.
struct CopyRequest {
  std::uint64_t epoch = 0;
  RangeToken range = 0;
  RecordSpan span;
  std::vector<Life> lives;
  std::vector<RecordMark> known;
  /// Only where an operator has accepted a loss (rule 21): the other side answers with what it has
  /// left even if it has lost the range, and first promises this fence.
  std::optional<Ballot> fence = {};
};

struct CopiedRecord {
  KeyName key;
  Bytes stored;  // under its checksum, as on disk; empty if it cannot be read there
};

struct CopyReply {
  Ballot purge_floor;
  std::vector<CopiedRecord> records;
  /// Of the known ones, those that this replica does not have in the part that it has looked at.
  std::vector<RecordMark> missing;
  std::optional<RecordPlace> stopped_at;  // as in RecordPage
};

/// No encoded CopyReply is longer where no value is longer than `value_bytes_max`.
std::size_t copy_reply_bytes_max(std::size_t value_bytes_max) noexcept;

// Decoders fail with bad_request (requests) or bad_envelope (replies) for whatever is not well
// formed or beyond the limits, before they take memory for it.
void encode(const RoundRequest& request, Bytes& out);
Result<RoundRequest> decode_round_request(ByteView body);
void encode(const RoundReply& reply, Bytes& out);
Result<RoundReply> decode_round_reply(ByteView body);
void encode(const CopyRequest& request, Bytes& out);
Result<CopyRequest> decode_copy_request(ByteView body);
void encode(const CopyReply& reply, Bytes& out);
Result<CopyReply> decode_copy_reply(ByteView body);
/// Changes that of an encoded CopyReply, without touching its records.
void set_purge_floor(Bytes& body, const Ballot& floor);

}  // namespace grey::cluster
