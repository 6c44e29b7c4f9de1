#include "protocol/data_fields.h"

#include "base/endian.h"

namespace grey::protocol::fields {

namespace {

ByteView read_limited(Reader& in, std::size_t size_max, ErrorCode too_large) noexcept {
  const ByteView bytes = in.read_bin();
  if (bytes.size() <= size_max) return bytes;
  in.reject(too_large);
  return {};
}

}  // namespace

char* put_id(char* to, const OperationId& id) noexcept {
  to = msgpack::put_bin_header(msgpack::put_array_header(to, 2), 16);
  store_be(to, id.client.high);
  store_be(to + 8, id.client.low);
  return msgpack::put_uint(to + 16, id.sequence);
}

void write_id(Writer& out, const OperationId& id) {
  char piece[id_bytes_max];
  out.raw({piece, put_id(piece, id)});
}

void write_id_or_nil(Writer& out, const OperationId& id) {
  if (id) {
    write_id(out, id);
  } else {
    out.nil();
  }
}

OperationId read_id(Reader& in) noexcept {
  Array array(in, 2);
  OperationId id;
  const ByteView raw = in.read_bin_exactly(16);
  id.sequence = in.read_uint();
  array.close();
  if (!in.ok()) return {};
  id.client = {load_be<std::uint64_t>(raw.data()), load_be<std::uint64_t>(raw.data() + 8)};
  if (!id) in.reject();  // all zero names no operation
  return id;
}

OperationId read_id_or_nil(Reader& in) noexcept {
  return in.try_nil() ? OperationId{} : read_id(in);
}

static char* put_ballot(char* to, const WireBallot& ballot) noexcept {
  to = msgpack::put_uint(msgpack::put_array_header(to, 5), ballot.epoch);
  to = msgpack::put_uint(msgpack::put_uint(to, ballot.round), ballot.node);
  return msgpack::put_uint(msgpack::put_uint(to, ballot.incarnation), ballot.sequence);
}

void write_ballot(Writer& out, const WireBallot& ballot) {
  char piece[ballot_bytes_max];
  out.raw({piece, put_ballot(piece, ballot)});
}

WireBallot read_ballot(Reader& in) noexcept {
  Array array(in, 5);
  WireBallot b;
  b.epoch = in.read_uint();
  b.round = in.read_uint(limit::round_end - 1);
  b.node = static_cast<NodeId>(in.read_uint(UINT32_MAX));
  b.incarnation = in.read_uint();
  b.sequence = in.read_uint();
  array.close();
  return b;
}

void write_window(Writer& out, const WireWindow& window) {
  out.array(3).uint(window.epoch);
  write_ballot(out, window.low);
  out.uint(window.round_high);
}

WireWindow read_window(Reader& in) noexcept {
  Array array(in, 3);
  WireWindow window;
  window.epoch = in.read_uint();
  window.low = read_ballot(in);
  window.round_high = in.read_uint(limit::round_end - 1);
  array.close();
  const WireBallot& low = window.low;
  const bool room =
      low.epoch < window.epoch || (low.epoch == window.epoch && low.round <= window.round_high);
  if (!room || window.round_high == 0) in.reject();
  return window;
}

char* put_hint(char* to, const WireHint& hint) noexcept {
  to = msgpack::put_uint(msgpack::put_array_header(to, 2), hint.round_seen);
  return hint.home ? put_ballot(to, *hint.home) : msgpack::put_nil(to);
}

void write_hint(Writer& out, const WireHint& hint) {
  char piece[hint_bytes_max];
  out.raw({piece, put_hint(piece, hint)});
}

WireHint read_hint(Reader& in) noexcept {
  Array array(in, 2);
  WireHint hint;
  hint.round_seen = in.read_uint(limit::round_end - 1);
  if (!in.try_nil()) hint.home = read_ballot(in);
  array.close();
  return hint;
}

ByteView read_key(Reader& in, const DataLimits& limits) noexcept {
  const ByteView key = read_limited(in, limits.key_bytes_max, ErrorCode::key_too_large);
  if (key.empty()) in.reject();
  return key;
}

ByteView read_value(Reader& in, const DataLimits& limits) noexcept {
  return read_limited(in, limits.value_bytes_max, ErrorCode::value_too_large);
}

ErrorCode finish(Reader& in, OpenBody& body, ErrorCode malformed) noexcept {
  body.outer.close();
  if (in.ok() && !in.at_end()) in.reject();
  switch (in.error()) {
    case ErrorCode::ok:
    case ErrorCode::key_too_large:
    case ErrorCode::value_too_large:
      return in.error();
    default:
      return malformed;
  }
}

}  // namespace grey::protocol::fields
