// The stored form of a register: what goes into the engine's values, inside the checksummed
// envelope of storage/. Little state, fixed layout, big-endian; docs/adr/0003-disk-layout.md has
// the tables.
#pragma once
#include "base/bytes.h"
#include "base/error.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// Bytes of an encoded ballot.
inline constexpr std::size_t ballot_size_bytes = 36;

void append_ballot(Bytes& out, const Ballot& ballot);
/// The same into ballot_size_bytes at `to`.
void store_ballot(char* to, const Ballot& ballot) noexcept;
/// Takes a ballot off the front of `in`; false if `in` is too short.
bool take_ballot(ByteView& in, Ballot& ballot);

// Every encoder leaves `room` zero bytes in front, for the envelope that is filled in place.

/// Versions of a record's payload: one that expires is of version 2, all others are of version 1.
inline constexpr std::uint16_t record_version_plain = 1;
inline constexpr std::uint16_t record_version_expiring = 2;
/// One of those two, wrapped (cluster/store/sealed_head.h): nothing here takes it.
inline constexpr std::uint16_t record_version_sealed_head = 3;
inline constexpr std::uint16_t record_version_max = record_version_sealed_head;
inline std::uint16_t version_of(const Record& record) noexcept {
  return record.expires_at_ms == 0 ? record_version_plain : record_version_expiring;
}

/// A tombstone or value record, in version_of(record). The promise is not in it: accepting at a
/// ballot promises it.
Bytes encode_record(const Record& record, std::size_t room = 0);
/// The same in place of what `out` has, in its memory.
void assign_record(Bytes& out, const Record& record, std::size_t room);
/// The same without the value, which comes last.
Bytes encode_record_head(const Record& record, std::size_t room = 0);
/// Fails with storage_corrupt for anything that encode_record() does not write in that version.
/// If `bytes` is a part of `whole`, a value that is most of that shares it.
Result<Record> decode_record(ByteView bytes, std::uint16_t version, const SharedBytes& whole = {});
/// The same of encode_record_head(): a value lacks its bytes.
Result<Record> decode_record_head(ByteView bytes, std::uint16_t version);
/// What an encoded record says in front of its value: everything but that, with the value's hash.
/// Looks at nothing else, so it costs the same for any value.
ByteView head_of_record(ByteView encoded, std::uint16_t version);
/// Whether an encoded record is a tombstone, and its ballot, without a look at the rest.
bool is_tombstone(ByteView encoded) noexcept;
Result<Ballot> ballot_of_record(ByteView encoded);
inline constexpr std::size_t record_head_bytes_max = 1 + 2 * ballot_size_bytes + 24 + 8 + 16;

inline constexpr std::uint16_t promise_version = 1;
Bytes encode_promise(const Ballot& promised, std::size_t room = 0);
Result<Ballot> decode_promise(ByteView bytes);

/// Version 2 says also that the range's memory is lost; a whole one stays readable for programs
/// that know only version 1.
inline constexpr std::uint16_t range_version_recovering = 2;
inline constexpr std::uint16_t range_version_max = range_version_recovering;
inline std::uint16_t version_of(const RangeState& state) noexcept {
  return state.memory == RangeMemory::whole ? 1 : range_version_recovering;
}
Bytes encode_range_state(const RangeState& state, std::size_t room = 0);
/// A fence does not outlive the process that made it: such a range is read as lost.
Result<RangeState> decode_range_state(ByteView bytes, std::uint16_t version);

/// Engine keys. Records sort by token, then by packed key name; promises likewise; the index sorts
/// by packed key name, for listings by prefix.
inline constexpr char record_key_prefix = 'r';  // and then a token, which is a hash
Bytes record_storage_key(const KeyName& key);
/// The same, in the memory that `out` has.
void assign_record_storage_key(Bytes& out, const KeyName& key);
/// The key whose record is stored there; fails with storage_corrupt.
Result<KeyName> parse_record_storage_key(ByteView key);
Result<KeyName> parse_tombstone_storage_key(ByteView key);
Bytes promise_storage_key(const KeyName& key);
Bytes index_storage_key(const KeyName& key);
/// Beside the record of a key that is a tombstone, so that it is found (rule 13).
Bytes tombstone_storage_key(const KeyName& key);
Bytes range_storage_key(RangeToken range);
/// First and one-past-last engine key of all range states.
std::pair<Bytes, Bytes> range_storage_bounds();
/// First and one-past-last engine key of the records from token `first` to token `last`, both
/// included.
std::pair<Bytes, Bytes> record_storage_bounds(std::uint64_t first, std::uint64_t last);
/// The same for promises, and the key that one is of.
std::pair<Bytes, Bytes> promise_storage_bounds(std::uint64_t first, std::uint64_t last);
Result<KeyName> parse_promise_storage_key(ByteView key);
std::pair<Bytes, Bytes> tombstone_storage_bounds(std::uint64_t first, std::uint64_t last);
/// The range that range_storage_key() named; fails with storage_corrupt.
Result<RangeToken> parse_range_storage_key(ByteView key);

}  // namespace grey::cluster
