#include "protocol/list_messages.h"

#include "protocol/data_fields.h"

namespace grey::protocol {

namespace {

using fields::read_id;
using fields::write_id;
using msgpack::Reader;
using msgpack::Writer;

constexpr std::uint32_t request_fields = 4;
constexpr std::uint32_t reply_fields = 3;
constexpr std::uint32_t hint_fields = 2;
constexpr std::uint32_t entry_fields = 3;
constexpr std::uint64_t flag_values = 1;

constexpr msgpack::Limits limits_of_request{
    .depth_max = 8, .elements_max = 64, .str_bytes_max = 255, .bin_bytes_max = ~0u};
// A later version may say more of each key.
constexpr msgpack::Limits limits_of_reply{.depth_max = 8,
                                          .elements_max = 64 + 32 * limit::list_keys,
                                          .str_bytes_max = 255,
                                          .bin_bytes_max = ~0u};

void write_bound(Writer& out, const std::optional<ByteView>& bound) {
  if (bound) {
    out.bin(*bound);
  } else {
    out.nil();
  }
}

std::optional<ByteView> read_bound(Reader& in) noexcept {
  if (in.try_nil()) return std::nullopt;
  return in.read_bin();
}

ErrorCode finish_listing(const Reader& in, ErrorCode malformed) noexcept {
  return in.ok() && in.at_end() ? ErrorCode::ok : malformed;
}

bool is_too_large(const std::optional<ByteView>& bytes, std::size_t max) noexcept {
  return bytes && bytes->size() > max;
}

ListEntry read_entry(Reader& in) noexcept {
  const std::uint32_t fields = in.read_array_at_least(entry_fields);
  ListEntry entry;
  entry.key = in.read_bin();
  entry.version = read_id(in);
  entry.value = read_bound(in);
  in.skip_rest(fields, entry_fields);
  if (in.ok() && entry.key.empty()) in.reject();
  return entry;
}

}  // namespace

void encode_head(const ListRequest& request, Bytes& head) {
  Writer out(head);
  out.array(1).array(request_fields).bin(request.prefix);
  write_bound(out, request.after);
  out.uint(request.keys_max).uint(request.with_values ? flag_values : 0);
}

ErrorCode decode(ByteView body, const DataLimits& limits, ListRequest& out) noexcept {
  Reader in(body, limits_of_request);
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(request_fields);
  out.prefix = in.read_bin();
  out.after = read_bound(in);
  out.keys_max = in.read_uint();
  const std::uint64_t flags = in.read_uint(flag_values);
  out.with_values = flags == flag_values;
  in.skip_rest(fields, request_fields);
  in.skip_rest(parts, 1);
  if (out.keys_max == 0) in.reject();
  if (const ErrorCode error = finish_listing(in, ErrorCode::bad_request); error != ErrorCode::ok) {
    return error;
  }
  const bool too_large =
      out.prefix.size() > limits.key_bytes_max || is_too_large(out.after, limits.key_bytes_max);
  return too_large ? ErrorCode::key_too_large : ErrorCode::ok;
}

void encode(const ListReply& reply, Bytes& body) {
  std::size_t bytes = body.size() + limit::list_overhead_bytes;
  for (const ListEntry& entry : reply.entries) {
    bytes += limit::list_entry_overhead_bytes + entry.key.size() + entry.value.value_or("").size();
  }
  body.reserve(bytes);
  Writer out(body);
  out.array(1).array(reply_fields);
  out.array(hint_fields).uint(reply.round_seen).nil();
  out.array(reply.entries.size());
  for (const ListEntry& entry : reply.entries) {
    out.array(entry_fields).bin(entry.key);
    write_id(out, entry.version);
    write_bound(out, entry.value);
  }
  write_bound(out, reply.continuation);
}

ErrorCode decode(ByteView body, const DataLimits& limits, ListReply& out) {
  out = {};
  Reader in(body, limits_of_reply);
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(reply_fields);
  const std::uint32_t hint = in.read_array_at_least(hint_fields);
  out.round_seen = in.read_uint(limit::round_end - 1);
  in.skip_rest(hint, 1);
  const std::uint32_t entries = in.read_array();
  if (entries > limit::list_keys) in.reject();
  if (in.ok()) out.entries.reserve(entries);
  for (std::uint32_t i = 0; i < entries && in.ok(); ++i) out.entries.push_back(read_entry(in));
  out.continuation = read_bound(in);
  in.skip_rest(fields, reply_fields);
  in.skip_rest(parts, 1);
  const ErrorCode error = finish_listing(in, ErrorCode::bad_envelope);
  if (error != ErrorCode::ok) return error;
  if (is_too_large(out.continuation, limits.key_bytes_max)) return ErrorCode::bad_envelope;
  for (const ListEntry& entry : out.entries) {
    if (entry.key.size() > limits.key_bytes_max) return ErrorCode::key_too_large;
    if (is_too_large(entry.value, limits.value_bytes_max)) return ErrorCode::value_too_large;
  }
  return ErrorCode::ok;
}

}  // namespace grey::protocol
