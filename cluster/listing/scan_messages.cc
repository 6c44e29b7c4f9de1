#include "cluster/listing/scan_messages.h"

#include <algorithm>
#include <limits>

#include "base/endian.h"
#include "cluster/register/record_codec.h"
#include "protocol/messages.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {

using msgpack::Reader;
using msgpack::Writer;

// request: [[epoch, tenant, prefix, after or nil, names_max, bytes_max, values_for]]
// answer:  [[epoch, seen_to or nil, [name…]]]
// name:    [key, kind, ballot, client id, sequence, value_bytes, expires_at_ms, value]
// Those that there must be; earlier versions know no others.
constexpr std::uint32_t request_fields = 6;
constexpr std::uint32_t answer_fields = 3;
constexpr std::uint32_t name_fields = 6;

constexpr msgpack::Limits limits_of_request{
    .depth_max = 4, .elements_max = 64, .str_bytes_max = 255, .bin_bytes_max = ~0u};
// A later version may say more of each name.
constexpr msgpack::Limits limits_of_answer{.depth_max = 6,
                                           .elements_max = 64 + 16 * scan_limit::names_max,
                                           .str_bytes_max = 255,
                                           .bin_bytes_max = ~0u};

std::optional<Bytes> read_bound(Reader& in, std::size_t size_max) {
  if (in.try_nil()) return std::nullopt;
  return Bytes(in.read_bin(size_max));
}

void write_bound(Writer& out, const std::optional<Bytes>& bound) {
  if (bound) {
    out.bin(*bound);
  } else {
    out.nil();
  }
}

void write_name(Writer& out, const NameEntry& entry, Bytes& scratch) {
  scratch.clear();
  append_ballot(scratch, entry.ballot);
  // Who knows nothing of expires_at_ms must not take it for a value that stays (rule 19).
  const NameKind kind = entry.expires_at_ms != 0 ? NameKind::faulty : entry.kind;
  const std::uint32_t more = entry.value ? 2 : entry.expires_at_ms != 0 ? 1 : 0;
  out.array(name_fields + more).bin(entry.key).uint(static_cast<std::uint64_t>(kind)).bin(scratch);
  char id[16];
  store_be(id, entry.operation.client.high);
  store_be(id + 8, entry.operation.client.low);
  out.bin({id, sizeof id}).uint(entry.operation.sequence).uint(entry.value_bytes);
  if (more > 0) out.uint(entry.expires_at_ms);
  if (more > 1) out.bin(*entry.value);
}

NameEntry read_name(Reader& in) {
  const std::uint32_t fields = in.read_array_at_least(name_fields);
  NameEntry entry;
  entry.key = Bytes(in.read_bin(protocol::limit::key_bytes));
  const std::uint64_t kind = in.read_uint(static_cast<std::uint64_t>(NameKind::faulty));
  if (kind == 0) in.reject();
  entry.kind = static_cast<NameKind>(kind);
  ByteView ballot = in.read_bin_exactly(ballot_size_bytes);
  const ByteView id = in.read_bin_exactly(16);
  entry.operation.sequence = in.read_uint();
  entry.value_bytes = in.read_uint();
  if (fields > name_fields) entry.expires_at_ms = in.read_uint();
  if (fields > name_fields + 1) entry.value = read_bound(in, scan_limit::value_bytes_max);
  if (entry.expires_at_ms != 0) {
    if (entry.kind != NameKind::faulty) in.reject();
    entry.kind = NameKind::value;
  }
  if (entry.value && (entry.kind != NameKind::value || entry.value->size() != entry.value_bytes)) {
    in.reject();
  }
  if (!in.ok()) return entry;
  (void)take_ballot(ballot, entry.ballot);
  entry.operation.client = {load_be<std::uint64_t>(id.data()),
                            load_be<std::uint64_t>(id.data() + 8)};
  in.skip_rest(fields, std::min(fields, name_fields + 2));
  return entry;
}

bool is_within(const NamePage& page, const ScanRequest& request) {
  const Bytes* last = request.after ? &*request.after : nullptr;
  for (const NameEntry& entry : page.entries) {
    if (!entry.key.starts_with(request.prefix) || entry.key.empty()) return false;
    if (last != nullptr && entry.key <= *last) return false;
    last = &entry.key;
  }
  if (!page.seen_to) return true;
  const bool covers = page.entries.empty() || *page.seen_to >= *last;
  return covers && page.seen_to->starts_with(request.prefix) &&
         (!request.after || *page.seen_to > *request.after);
}

}  // namespace

void encode_scan_request(const ScanRequest& request, Bytes& body) {
  Writer out(body);
  out.array(1).array(request_fields + 1).uint(request.epoch);
  out.bin(request.tenant).bin(request.prefix);
  write_bound(out, request.after);
  out.uint(request.names_max).uint(request.bytes_max).uint(request.values_for);
}

Result<ScanRequest> decode_scan_request(ByteView body, const protocol::DataLimits& limits) {
  Reader in(body, limits_of_request);
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(request_fields);
  ScanRequest request;
  request.epoch = in.read_uint();
  request.tenant = Bytes(in.read_bin(protocol::limit::tenant_bytes));
  request.prefix = Bytes(in.read_bin(limits.key_bytes_max));
  request.after = read_bound(in, limits.key_bytes_max);
  const std::uint64_t names = in.read_uint();
  const std::uint64_t bytes = in.read_uint();
  if (fields > request_fields) {
    request.values_for = static_cast<NodeId>(in.read_uint(std::numeric_limits<NodeId>::max()));
  }
  in.skip_rest(fields, std::min(fields, request_fields + 1));
  in.skip_rest(parts, 1);
  if (request.tenant.empty()) in.reject();
  if (!in.ok() || !in.at_end()) return fail(ErrorCode::bad_request, "malformed scan request");
  request.names_max = std::clamp<std::uint64_t>(names, 1, scan_limit::names_max);
  request.bytes_max =
      std::clamp<std::uint64_t>(bytes, scan_limit::bytes_min, scan_limit::bytes_max);
  return request;
}

void encode_scan_answer(const NamePage& page, Bytes& body) {
  std::size_t bytes = body.size();
  for (const NameEntry& entry : page.entries) bytes += answer_bytes_of(entry);
  body.reserve(bytes);
  Writer out(body);
  out.array(1).array(answer_fields).uint(page.epoch);
  write_bound(out, page.seen_to);
  out.array(page.entries.size());
  Bytes scratch;
  for (const NameEntry& entry : page.entries) write_name(out, entry, scratch);
}

Result<NamePage> decode_scan_answer(ByteView body, const ScanRequest& request) {
  Reader in(body, limits_of_answer);
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(answer_fields);
  NamePage page;
  page.epoch = in.read_uint();
  page.seen_to = read_bound(in, protocol::limit::key_bytes);
  const std::uint32_t names = in.read_array();
  if (names > request.names_max) in.reject();
  if (in.ok()) page.entries.reserve(names);
  for (std::uint32_t i = 0; i < names && in.ok(); ++i) page.entries.push_back(read_name(in));
  in.skip_rest(fields, answer_fields);
  in.skip_rest(parts, 1);
  if (!in.ok() || !in.at_end() || !is_within(page, request)) {
    return fail(ErrorCode::bad_envelope, "malformed scan answer");
  }
  return page;
}

}  // namespace grey::cluster
