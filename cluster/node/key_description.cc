#include "cluster/node/key_description.h"

#include <utility>

#include "cluster/node/peer_messages.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

KeyDescription description_of(ReplicaReply reply) {
  if (!reply.record.has_value()) return {std::move(reply)};
  const SharedBytes value = std::exchange(reply.record.value, {});
  reply.value_included = false;
  return {std::move(reply), value.size(), xxh3_128(value.view())};
}

Bytes encode_description(const KeyDescription& description) {
  Bytes reply, body;
  encode_peer_reply(description.reply, reply);
  msgpack::Writer out(body);
  out.array(1).array(4).bin(reply).uint(description.value_bytes);
  out.uint(description.value_hash.high).uint(description.value_hash.low);
  return body;
}

Result<KeyDescription> decode_description(ByteView body) {
  msgpack::Reader in(
      body, {.depth_max = 4, .elements_max = 64, .str_bytes_max = 255, .bin_bytes_max = 1024});
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(4);
  auto reply = decode_peer_reply(in.read_bin());
  const std::uint64_t value_bytes = in.read_uint();
  const Hash128 value_hash{.high = in.read_uint(), .low = in.read_uint()};
  in.skip_rest(fields, 4);
  in.skip_rest(parts, 1);
  if (!in.ok() || !in.at_end() || !reply || !reply->record.value.empty()) {
    return fail(ErrorCode::bad_envelope, "malformed answer to DESCRIBE");
  }
  return KeyDescription{*std::move(reply), value_bytes, value_hash};
}

}  // namespace grey::cluster
