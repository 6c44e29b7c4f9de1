#include "protocol/explain_messages.h"

#include "base/endian.h"
#include "protocol/data_fields.h"

namespace grey::protocol {

namespace {

using namespace fields;

constexpr std::uint32_t explanation_fields = 7;
constexpr std::uint32_t replica_fields = 10;

constexpr msgpack::Limits reply_limits{.depth_max = 8,
                                       .elements_max = 4096,
                                       .str_bytes_max = limit::explained_text_bytes,
                                       .bin_bytes_max = limit::key_bytes};

std::string_view cut(std::string_view text) noexcept {
  return text.substr(0, limit::explained_text_bytes);
}

void write_replica(Writer& out, const ExplainedReplica& replica) {
  out.array(replica_fields).uint(replica.node).uint(static_cast<std::uint8_t>(replica.state));
  write_ballot(out, replica.promised);
  write_ballot(out, replica.accepted);
  write_id_or_nil(out, replica.version);
  char hash[16];
  store_be(hash, replica.value_hash.high);
  store_be(hash + 8, replica.value_hash.low);
  out.uint(replica.value_bytes).bin({hash, sizeof hash}).uint(replica.expires_at_ms);
  out.uint(static_cast<std::uint64_t>(replica.error)).str(cut(replica.detail));
}

ExplainedReplica read_replica(Reader& in) noexcept {
  Array array(in, replica_fields);
  ExplainedReplica replica;
  replica.node = static_cast<NodeId>(in.read_uint(UINT32_MAX));
  // A state of a later version is one that this one cannot name: no vote that it knows of.
  const std::uint64_t state = in.read_uint();
  replica.state = static_cast<HeldState>(
      std::min<std::uint64_t>(state, static_cast<std::uint8_t>(HeldState::silent)));
  replica.promised = read_ballot(in);
  replica.accepted = read_ballot(in);
  replica.version = read_id_or_nil(in);
  replica.value_bytes = in.read_uint();
  const ByteView hash = in.read_bin_exactly(16);
  replica.expires_at_ms = in.read_uint();
  replica.error = static_cast<ErrorCode>(in.read_uint(0xffff));
  replica.detail = in.read_str();
  array.close();
  if (!in.ok()) return {};
  replica.value_hash = {load_be<std::uint64_t>(hash.data()),
                        load_be<std::uint64_t>(hash.data() + 8)};
  return replica;
}

}  // namespace

void encode_head(const ExplainRequest& request, Bytes& head) {
  Writer(head).array(1).array(1).bin(request.key);
}

ErrorCode decode(ByteView bytes, const DataLimits& limits, ExplainRequest& out) noexcept {
  Reader in(bytes, body_limits);
  OpenBody body(in, 1, 1);
  out.key = read_key(in, limits);
  body.fields.close();
  return finish(in, body, ErrorCode::bad_request);
}

void encode(const ExplainReply& reply, Bytes& bytes) {
  Writer out(bytes);
  out.array(1).array(explanation_fields);
  write_hint(out, {reply.round_seen, std::nullopt});
  out.uint(reply.token).array(2).uint(reply.range_begin).uint(reply.range_end);
  out.uint(reply.home).uint(static_cast<std::uint8_t>(reply.outlook)).str(cut(reply.sentence));
  out.array(reply.replicas.size());
  for (const ExplainedReplica& replica : reply.replicas) write_replica(out, replica);
}

ErrorCode decode(ByteView bytes, ExplainReply& out) {
  out = {};
  Reader in(bytes, reply_limits);
  OpenBody body(in, 1, explanation_fields);
  out.round_seen = read_hint(in).round_seen;
  out.token = in.read_uint();
  Array range(in, 2);
  out.range_begin = in.read_uint();
  out.range_end = in.read_uint();
  range.close();
  out.home = static_cast<NodeId>(in.read_uint(UINT32_MAX));
  out.outlook =
      static_cast<WireOutlook>(in.read_uint(static_cast<std::uint8_t>(WireOutlook::no_quorum)));
  out.sentence = in.read_str();
  const std::uint32_t replicas = in.read_array();
  if (replicas > limit::explained_replicas) in.reject();
  if (in.ok()) out.replicas.reserve(replicas);
  for (std::uint32_t i = 0; i < replicas && in.ok(); ++i) out.replicas.push_back(read_replica(in));
  body.fields.close();
  return finish(in, body, ErrorCode::bad_envelope);
}

}  // namespace grey::protocol
