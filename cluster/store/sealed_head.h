// A record whose head has a frame of its own inside the record's, so that it can be trusted without
// a look at the value (ADR 0046). The payload of record_version_sealed_head, big-endian:
//
//   size  field
//      1  length of the next three
//     10  a frame (storage/record_frame.h) over the next two, with the version of the head
//      8  length of the value
//      H  the head, as in a record of that version
//      N  the value
//
// Free functions without state, for any thread.
#pragma once
#include <cstdint>
#include <optional>

#include "cluster/register/record_codec.h"
#include "storage/engine.h"
#include "storage/record_frame.h"

namespace grey::cluster {

/// A value up to this size comes from a device about as fast as its head would; and faster where
/// its neighbours are wanted, too, since the kernel then reads ahead.
inline constexpr std::size_t plain_value_bytes_max = 32u << 10;
/// So much of a stored record has its sealed head, or is more than all of it; unless an earlier
/// program has written it.
inline constexpr std::size_t record_beginning_bytes =
    storage::record_frame_bytes + record_head_bytes_max + plain_value_bytes_max + 1;

/// What is stored in front of `value`. `head` is what encode_record_head() made in `version`.
Bytes seal_head(ByteView key, std::uint16_t version, ByteView head, ByteView value);

/// A record as encode_record() made it, in the bytes that were opened.
struct EncodedRecord {
  std::uint16_t version = 0;
  ByteView bytes;
  std::optional<std::uint64_t> unread_value_bytes = {};  // if so, `bytes` is the head alone
};

/// Checks all of a stored record of any version. Fails as storage::open_record() does.
Result<EncodedRecord> open_whole(ByteView key, ByteView stored);
/// The same, but of a record with a sealed head only that. `stored` is of read_to_head().
Result<EncodedRecord> open_head(ByteView key, ByteView stored);

/// What open_head() needs of a record whose first record_beginning_bytes are `beginning`: mostly
/// just those. None: it is gone by now. Fails as the reader does.
Result<std::optional<Bytes>> read_to_head(storage::BlockingReader& reader, ByteView key,
                                          Bytes beginning);
/// The same with nothing at hand.
Result<std::optional<Bytes>> read_to_head(storage::BlockingReader& reader, ByteView key);

}  // namespace grey::cluster
