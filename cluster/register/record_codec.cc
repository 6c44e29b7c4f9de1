#include "cluster/register/record_codec.h"

#include <algorithm>

#include "base/endian.h"
#include "base/hash.h"

namespace grey::cluster {

namespace {

// Record flags. A reader refuses flags that it does not know: it could not tell what they change.
constexpr std::uint8_t flag_value = 1;  // else a tombstone
constexpr std::uint8_t flag_base_known = 2;
constexpr std::uint8_t flags_known = flag_value | flag_base_known;

constexpr char prefix_index = 'i';
constexpr char prefix_promise = 'p';
constexpr char prefix_range = 'R';
constexpr char prefix_tombstone = 't';

bool take(ByteView& in, std::size_t size, ByteView& out) {
  if (in.size() < size) return false;
  out = in.substr(0, size);
  in.remove_prefix(size);
  return true;
}

template <typename T>
bool take_be(ByteView& in, T& value) {
  ByteView raw;
  if (!take(in, sizeof(T), raw)) return false;
  value = load_be<T>(raw.data());
  return true;
}

std::unexpected<Error> corrupt(const char* what) { return fail(ErrorCode::storage_corrupt, what); }

Bytes key_with_token(char prefix, const KeyName& key, Bytes out = {}) {
  char* const to = resize_for_overwrite(out, 1 + 8 + key.packed.size());
  to[0] = prefix;
  store_be(to + 1, key.token);
  key.packed.view().copy(to + 9, key.packed.size());
  return out;
}

Result<KeyName> name_behind(char prefix, ByteView key, const char* what) {
  constexpr std::size_t name_offset = 1 + 8;
  if (key.size() <= name_offset || key[0] != prefix) return corrupt(what);
  KeyName name;
  name.token = load_be<std::uint64_t>(key.data() + 1);
  name.packed = ShortBytes(key.substr(name_offset));
  return name;
}

std::pair<Bytes, Bytes> bounds_of(char prefix, std::uint64_t first, std::uint64_t last) {
  std::pair<Bytes, Bytes> bounds(Bytes(1, prefix), Bytes(1, static_cast<char>(prefix + 1)));
  append_be(bounds.first, first);
  if (last != ~std::uint64_t{0}) {
    bounds.second = Bytes(1, prefix);
    append_be(bounds.second, last + 1);
  }
  return bounds;
}

}  // namespace

void store_ballot(char* to, const Ballot& ballot) noexcept {
  static_assert(4 * sizeof(std::uint64_t) + sizeof(ballot.node) == ballot_size_bytes);
  store_be(to, ballot.epoch);
  store_be(to + 8, ballot.round);
  store_be(to + 16, ballot.node);
  store_be(to + 20, ballot.incarnation);
  store_be(to + 28, ballot.sequence);
}

void append_ballot(Bytes& out, const Ballot& ballot) {
  char raw[ballot_size_bytes];
  store_ballot(raw, ballot);
  out.append(raw, sizeof raw);
}

bool take_ballot(ByteView& in, Ballot& ballot) {
  ByteView raw;
  if (!take(in, ballot_size_bytes, raw)) return false;
  ballot.epoch = load_be<std::uint64_t>(raw.data());
  ballot.round = load_be<std::uint64_t>(raw.data() + 8);
  ballot.node = load_be<NodeId>(raw.data() + 16);
  ballot.incarnation = load_be<std::uint64_t>(raw.data() + 20);
  ballot.sequence = load_be<std::uint64_t>(raw.data() + 28);
  return true;
}

namespace {

// flags (1), ballot (36), base (36, if known), operation (24), expiry (8, in version 2), value hash
// (16, if a value); the value comes behind that. Writes up to record_head_bytes_max at `to`, and
// returns the end.
char* store_head(char* to, const Record& record) {
  const auto put = [&to](auto value) {
    store_be(to, value);
    to += sizeof value;
  };
  const auto put_ballot = [&to](const Ballot& ballot) {
    store_ballot(to, ballot);
    to += ballot_size_bytes;
  };
  std::uint8_t flags = 0;
  if (record.has_value()) flags |= flag_value;
  if (record.base) flags |= flag_base_known;
  put(flags);
  put_ballot(record.ballot);
  if (record.base) put_ballot(*record.base);
  put(record.operation.client.high);
  put(record.operation.client.low);
  put(record.operation.sequence);
  if (version_of(record) == record_version_expiring) put(record.expires_at_ms);
  if (record.has_value()) {
    const Hash128 hash = xxh3_128(record.value.view());
    put(hash.high);
    put(hash.low);
  }
  return to;
}

}  // namespace

void assign_record(Bytes& out, const Record& record, std::size_t room) {
  const ByteView value = record.value.view();
  char* const begin = resize_for_overwrite(out, room + record_head_bytes_max + value.size());
  std::fill_n(begin, room, '\0');
  char* const head_end = store_head(begin + room, record);
  out.resize(static_cast<std::size_t>(head_end + value.copy(head_end, value.size()) - begin));
}

Bytes encode_record(const Record& record, std::size_t room) {
  Bytes out;
  assign_record(out, record, room);
  return out;
}

Bytes encode_record_head(const Record& record, std::size_t room) {
  Bytes out(room + record_head_bytes_max, '\0');
  out.resize(static_cast<std::size_t>(store_head(out.data() + room, record) - out.data()));
  return out;
}

// Leaves the value in `in`.
static Status take_head(ByteView& in, std::uint16_t version, Record& record, Hash128& hash) {
  std::uint8_t flags = 0;
  if (!take_be(in, flags)) return corrupt("record is empty");
  if ((flags & ~flags_known) != 0) return corrupt("record has flags of a newer version");
  if (!take_ballot(in, record.ballot) || !record.ballot) return corrupt("record has no ballot");
  if ((flags & flag_base_known) != 0) {
    if (!take_ballot(in, record.base.emplace())) return corrupt("record has no base");
    if (*record.base >= record.ballot) return corrupt("record's base is not below its ballot");
  }
  if (!take_be(in, record.operation.client.high) || !take_be(in, record.operation.client.low) ||
      !take_be(in, record.operation.sequence)) {
    return corrupt("record has no operation id");
  }
  if (version == record_version_expiring) {
    const bool possible = take_be(in, record.expires_at_ms) && record.expires_at_ms != 0;
    if (!possible || (flags & flag_value) == 0) return corrupt("record has no expiry");
  }
  record.kind = RecordKind::tombstone;
  if ((flags & flag_value) != 0) {
    record.kind = RecordKind::value;
    if (!take_be(in, hash.high) || !take_be(in, hash.low)) return corrupt("record has no hash");
  } else if (!in.empty()) {
    return corrupt("tombstone has a value");
  }
  return {};
}

Result<Record> decode_record(ByteView in, std::uint16_t version, const SharedBytes& whole) {
  Record record;
  Hash128 hash;
  if (Status taken = take_head(in, version, record, hash); !taken) {
    return std::unexpected(std::move(taken.error()));
  }
  if (!record.has_value()) return record;
  if (xxh3_128(in) != hash) return corrupt("value does not match its hash");
  record.value = SharedBytes::keep(in, whole);
  return record;
}

Result<Record> decode_record_head(ByteView in, std::uint16_t version) {
  Record record;
  Hash128 hash;
  if (Status taken = take_head(in, version, record, hash); !taken) {
    return std::unexpected(std::move(taken.error()));
  }
  if (!in.empty()) return corrupt("record's head is too long");
  return record;
}

ByteView head_of_record(ByteView encoded, std::uint16_t version) {
  if (encoded.empty()) return encoded;
  const auto flags = static_cast<std::uint8_t>(encoded[0]);
  std::size_t size = 1 + ballot_size_bytes + 24;
  if ((flags & flag_base_known) != 0) size += ballot_size_bytes;
  if (version == record_version_expiring) size += 8;
  if ((flags & flag_value) != 0) size += 16;
  return encoded.substr(0, size);
}

bool is_tombstone(ByteView encoded) noexcept {
  return !encoded.empty() && (static_cast<std::uint8_t>(encoded[0]) & flag_value) == 0;
}

Result<Ballot> ballot_of_record(ByteView encoded) {
  Ballot ballot;
  std::uint8_t flags = 0;
  if (!take_be(encoded, flags) || !take_ballot(encoded, ballot)) {
    return corrupt("record has no ballot");
  }
  return ballot;
}

Bytes encode_promise(const Ballot& promised, std::size_t room) {
  Bytes out(room, '\0');
  append_ballot(out, promised);
  return out;
}

Result<Ballot> decode_promise(ByteView in) {
  Ballot promised;
  if (!take_ballot(in, promised) || !in.empty()) return corrupt("promise has a wrong size");
  return promised;
}

Bytes encode_range_state(const RangeState& state, std::size_t room) {
  Bytes out(room, '\0');
  append_ballot(out, state.promised);
  append_ballot(out, state.purge_floor);
  return out;
}

Result<RangeState> decode_range_state(ByteView in, std::uint16_t version) {
  RangeState state;
  if (!take_ballot(in, state.promised) || !take_ballot(in, state.purge_floor) || !in.empty()) {
    return corrupt("range state has a wrong size");
  }
  if (version == range_version_recovering) state.memory = RangeMemory::lost;
  if (state.purge_floor > state.promised) return corrupt("purge floor above the promise");
  return state;
}

Bytes record_storage_key(const KeyName& key) { return key_with_token(record_key_prefix, key); }
void assign_record_storage_key(Bytes& out, const KeyName& key) {
  out = key_with_token(record_key_prefix, key, std::move(out));
}
Bytes promise_storage_key(const KeyName& key) { return key_with_token(prefix_promise, key); }

Bytes tombstone_storage_key(const KeyName& key) { return key_with_token(prefix_tombstone, key); }

Result<KeyName> parse_record_storage_key(ByteView key) {
  return name_behind(record_key_prefix, key, "not a record's key");
}
Result<KeyName> parse_promise_storage_key(ByteView key) {
  return name_behind(prefix_promise, key, "not a promise's key");
}
Result<KeyName> parse_tombstone_storage_key(ByteView key) {
  return name_behind(prefix_tombstone, key, "not a tombstone's key");
}

std::pair<Bytes, Bytes> promise_storage_bounds(std::uint64_t first, std::uint64_t last) {
  return bounds_of(prefix_promise, first, last);
}

std::pair<Bytes, Bytes> record_storage_bounds(std::uint64_t first, std::uint64_t last) {
  return bounds_of(record_key_prefix, first, last);
}

std::pair<Bytes, Bytes> tombstone_storage_bounds(std::uint64_t first, std::uint64_t last) {
  return bounds_of(prefix_tombstone, first, last);
}

Bytes index_storage_key(const KeyName& key) { return Bytes(1, prefix_index).append(key.packed); }

Bytes range_storage_key(RangeToken range) {
  Bytes out(1, prefix_range);
  append_be(out, range);
  return out;
}

std::pair<Bytes, Bytes> range_storage_bounds() {
  return {Bytes(1, prefix_range), Bytes(1, static_cast<char>(prefix_range + 1))};
}

Result<RangeToken> parse_range_storage_key(ByteView key) {
  if (key.size() != 9 || key[0] != prefix_range) return corrupt("not a range key");
  return load_be<RangeToken>(key.data() + 1);
}

}  // namespace grey::cluster
