#include "cluster/node/peer_messages.h"

#include "base/check.h"
#include "base/endian.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "protocol/messages.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {

using msgpack::Reader;

// READ:          [[epoch, range, key, want_value]]
// PREPARE:       [[epoch, range, key, ballot, want_value]]
// ACCEPT:        [[epoch, range, key, record...], value]
// PREPARE_RANGE: [[epoch, range, ballot]]
// RAISE_FLOOR:   the same
// LEARN:         as ACCEPT
// record...:     ballot, kind, base or nil, client id and sequence, and of a value that expires
//                its expiry
// reply:         [[epoch, granted, range promise, key promise, purge floor, value included,
//                  record...], value]
//                or, if it is no vote, [error code]
//                or, if it is a plain one, [nil, epoch]
// Ballots and ids are binaries of 36 and 16 bytes: nodes of one cluster run close versions, and
// these are most of what they say.
constexpr msgpack::Limits limits_of_body{
    .depth_max = 4, .elements_max = 64, .str_bytes_max = 255, .bin_bytes_max = ~0u};
constexpr std::uint32_t record_fields = 5;

/// Of what is put in front of a value, but for the key.
constexpr std::size_t head_bytes_max = 5 * (2 + ballot_size_bytes) + 80;
static_assert(head_bytes_max + 2 * msgpack::header_bytes_max <= grouped_answer_bytes_max);

char* put_ballot(char* to, const Ballot& ballot) noexcept {
  to = msgpack::put_bin_header(to, ballot_size_bytes);
  store_ballot(to, ballot);
  return to + ballot_size_bytes;
}

void read_ballot(Reader& in, Ballot& ballot) {
  ByteView raw = in.read_bin_exactly(ballot_size_bytes);
  if (in.ok() && (!take_ballot(raw, ballot) || ballot.round >= peer_round_end)) {
    in.reject();
  }
}

std::uint32_t fields_of(const Record& record) noexcept {
  return record_fields + (record.expires_at_ms != 0 ? 1 : 0);
}

char* put_record(char* to, const Record& record) noexcept {
  to = put_ballot(to, record.ballot);
  to = msgpack::put_uint(to, static_cast<std::uint64_t>(record.kind));
  to = record.base ? put_ballot(to, *record.base) : msgpack::put_nil(to);
  to = msgpack::put_bin_header(to, 16);
  store_be(to, record.operation.client.high);
  store_be(to + 8, record.operation.client.low);
  to = msgpack::put_uint(to + 16, record.operation.sequence);
  if (record.expires_at_ms != 0) to = msgpack::put_uint(to, record.expires_at_ms);
  return msgpack::put_bin_header(to, static_cast<std::uint32_t>(record.value.size()));
}

/// Appends what `put` puts, which is at most `size_max` long.
template <typename Put>
void append(Bytes& out, std::size_t size_max, Put put) {
  const std::size_t size_before = out.size();
  char* const begin = resize_for_overwrite(out, size_before + size_max);
  out.resize(static_cast<std::size_t>(put(begin + size_before) - begin));
}

/// `has_expiry`: the array in which the record stands goes on behind its five elements.
void read_record(Reader& in, bool has_expiry, Record& record) {
  read_ballot(in, record.ballot);
  record.kind = static_cast<RecordKind>(in.read_uint(2));
  if (!in.try_nil()) read_ballot(in, record.base.emplace());
  const ByteView raw = in.read_bin_exactly(16);
  record.operation.sequence = in.read_uint();
  if (has_expiry) record.expires_at_ms = in.read_uint();
  if (!record.has_value() && record.expires_at_ms != 0) in.reject();
  if (!in.ok()) return;
  record.operation.client = {load_be<std::uint64_t>(raw.data()),
                             load_be<std::uint64_t>(raw.data() + 8)};
  if (record.base && *record.base >= record.ballot) in.reject();
}

void read_key(Reader& in, const protocol::DataLimits& limits, KeyName& name) {
  const ByteView packed = in.read_bin();
  if (!in.ok()) return;
  const std::size_t tenant_size = packed.empty() ? 0 : static_cast<unsigned char>(packed[0]);
  if (tenant_size > protocol::limit::tenant_bytes || packed.size() < 2 + tenant_size ||
      packed.size() > 1 + tenant_size + limits.key_bytes_max) {
    return in.reject();
  }
  packed.copy(name.packed.overwrite(packed.size()), packed.size());
  name.token = token_of(packed.substr(1, tenant_size), packed.substr(1 + tenant_size));
}

}  // namespace

std::uint32_t method_of(const ReplicaRequest& request) {
  GREY_CHECK(!std::holds_alternative<DropRequest>(request.body));
  if (std::holds_alternative<RaiseFloorRequest>(request.body)) return peer_method::raise_floor;
  return peer_method::read + static_cast<std::uint32_t>(request.body.index());
}

SharedBytes encode_peer_request(const ReplicaRequest& request, Bytes& head) {
  const Record* const record = record_of(request);
  append(head, head_bytes_max + request.key.packed.size(), [&](char* to) {
    const auto begin = [&](std::uint32_t parts, std::uint32_t fields) {
      to = msgpack::put_array_header(msgpack::put_array_header(to, parts), fields);
      to = msgpack::put_uint(msgpack::put_uint(to, request.epoch), request.range);
    };
    if (record != nullptr) {
      begin(2, 3 + fields_of(*record));
      to = put_record(msgpack::put_bin(to, request.key.packed), *record);
    } else if (const auto* read = std::get_if<ReadRequest>(&request.body)) {
      begin(1, 4);
      to = msgpack::put_bool(msgpack::put_bin(to, request.key.packed), read->want_value);
    } else if (const auto* prepare = std::get_if<PrepareRequest>(&request.body)) {
      begin(1, 5);
      to = put_ballot(msgpack::put_bin(to, request.key.packed), prepare->ballot);
      to = msgpack::put_bool(to, prepare->want_value);
    } else if (const auto* range = std::get_if<PrepareRangeRequest>(&request.body)) {
      begin(1, 3);
      to = put_ballot(to, range->ballot);
    } else if (const auto* raise = std::get_if<RaiseFloorRequest>(&request.body)) {
      begin(1, 3);
      to = put_ballot(to, raise->floor);
    }
    return to;
  });
  return record == nullptr ? SharedBytes() : record->value;
}

Result<ReplicaRequest> decode_peer_request(std::uint32_t method, ByteView body,
                                           const protocol::DataLimits& limits,
                                           const SharedBytes& chunked) {
  ReplicaRequest request;
  const ErrorCode bad = decode_peer_request_into(request, method, body, limits, chunked);
  if (bad == ErrorCode::ok) return request;
  return fail(bad, bad == ErrorCode::bad_request ? "malformed replica request" : "");
}

ErrorCode decode_peer_request_into(ReplicaRequest& request, std::uint32_t method, ByteView body,
                                   const protocol::DataLimits& limits, const SharedBytes& chunked) {
  Reader in(body, limits_of_body);
  const bool has_value = method == peer_method::accept || method == peer_method::learn;
  const bool of_range = method == peer_method::prepare_range || method == peer_method::raise_floor;
  std::uint32_t known = has_value ? 3 + record_fields : of_range ? 3 : 4;
  const std::uint32_t parts = in.read_array_at_least(has_value ? 2 : 1);
  const std::uint32_t fields = in.read_array_at_least(known);
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  if (!of_range) read_key(in, limits, request.key);
  switch (method) {
    case peer_method::read:
      request.body = ReadRequest{in.read_bool()};
      break;
    case peer_method::prepare: {
      auto& prepare = request.body.emplace<PrepareRequest>();
      read_ballot(in, prepare.ballot);
      prepare.want_value = fields == known || in.read_bool();
      if (fields > known) ++known;
      break;
    }
    case peer_method::prepare_range:
      read_ballot(in, request.body.emplace<PrepareRangeRequest>().ballot);
      break;
    case peer_method::raise_floor:
      read_ballot(in, request.body.emplace<RaiseFloorRequest>().floor);
      break;
    case peer_method::accept:
    case peer_method::learn: {
      Record& record = method == peer_method::accept ? request.body.emplace<AcceptRequest>().record
                                                     : request.body.emplace<LearnRequest>().record;
      read_record(in, fields > known, record);
      in.skip_rest(fields, known + 1);
      const ByteView value = in.read_bin(limits.value_bytes_max);
      if (record.kind == RecordKind::absent || (!record.has_value() && !value.empty())) {
        in.reject();
      }
      if (in.ok() && record.has_value()) record.value = SharedBytes::keep(value, chunked);
      break;
    }
    default:
      return ErrorCode::unknown_method;
  }
  if (!has_value) in.skip_rest(fields, known);
  in.skip_rest(parts, has_value ? 2 : 1);
  return in.ok() && in.at_end() ? ErrorCode::ok : ErrorCode::bad_request;
}

SharedBytes encode_peer_reply(const ReplicaReply& reply, Bytes& head) {
  if (reply.error != ErrorCode::ok) {
    append(head, head_bytes_max, [&reply](char* to) {
      return msgpack::put_uint(msgpack::put_array_header(to, 1),
                               static_cast<std::uint16_t>(reply.error));
    });
    return {};
  }
  append(head, head_bytes_max, [&reply](char* to) {
    to = msgpack::put_array_header(to, 2);
    to = msgpack::put_array_header(to, 6 + fields_of(reply.record));
    to = msgpack::put_bool(msgpack::put_uint(to, reply.epoch), reply.granted);
    to = put_ballot(to, reply.range_promise);
    to = put_ballot(to, reply.key_promise);
    to = put_ballot(to, reply.purge_floor);
    return put_record(msgpack::put_bool(to, reply.value_included), reply.record);
  });
  return reply.record.value;
}

void encode_plain_vote(const ReplicaReply& reply, Bytes& head) {
  append(head, head_bytes_max, [&reply](char* to) {
    to = msgpack::put_nil(msgpack::put_array_header(to, 2));
    return msgpack::put_uint(to, reply.epoch);
  });
}

static void read_reply(Reader& in, const SharedBytes& chunked, ReplicaReply& reply) {
  const std::uint32_t parts = in.read_array_at_least(1);
  if (parts == 1) {
    reply.error = static_cast<ErrorCode>(in.read_uint(~std::uint16_t{0}));
    if (reply.error == ErrorCode::ok) in.reject();
    return;
  }
  if (in.try_nil()) {
    reply.epoch = in.read_uint();
    reply.granted = true;
    in.skip_rest(parts, 2);
    return;
  }
  const std::uint32_t fields = in.read_array_at_least(6 + record_fields);
  reply.epoch = in.read_uint();
  reply.granted = in.read_bool();
  read_ballot(in, reply.range_promise);
  read_ballot(in, reply.key_promise);
  read_ballot(in, reply.purge_floor);
  reply.value_included = in.read_bool();
  read_record(in, fields > 6 + record_fields, reply.record);
  in.skip_rest(fields, 6 + record_fields + 1);
  const ByteView value = in.read_bin();
  if (!reply.record.has_value() && !value.empty()) in.reject();
  in.skip_rest(parts, 2);
  if (in.ok() && !value.empty()) reply.record.value = SharedBytes::keep(value, chunked);
}

Result<ReplicaReply> decode_peer_reply(ByteView body, const SharedBytes& chunked) {
  Reader in(body, limits_of_body);
  Result<ReplicaReply> reply;  // the only thing returned, so that it is read where it stays
  read_reply(in, chunked, *reply);
  if (!in.ok() || !in.at_end()) reply = fail(ErrorCode::bad_envelope, "malformed replica reply");
  return reply;
}

}  // namespace grey::cluster
