#include "protocol/homes_messages.h"

#include <algorithm>
#include <span>

#include "protocol/data_fields.h"

namespace grey::protocol {

namespace {

constexpr std::uint32_t homes_fields = 4;

// With as much again for what later versions may add.
constexpr msgpack::Limits homes_limits{.depth_max = 8,
                                       .elements_max = 4 * limit::told_ranges,
                                       .str_bytes_max = 255,
                                       .bin_bytes_max = limit::homes_bytes};

ShardHomes read_shard(msgpack::Reader& in, std::size_t ranges_max) {
  fields::Array array(in, 2);
  ShardHomes shard;
  shard.sequence = in.read_uint();
  const std::uint32_t numbers = in.read_array();
  if (numbers % 2 != 0 || numbers / 2 > ranges_max) in.reject();
  for (std::uint32_t i = 0; i < numbers / 2 && in.ok(); ++i) {
    shard.ranges.push_back({.end = in.read_uint(), .round = in.read_uint(limit::round_end - 1)});
  }
  array.close();
  return shard;
}

}  // namespace

void encode(const HomesReply& reply, Bytes& body) {
  msgpack::Writer out(body);
  out.array(1).array(homes_fields).uint(reply.epoch).uint(reply.node).uint(reply.incarnation);
  out.array(reply.shards.size());
  std::size_t room = limit::told_ranges;
  for (const ShardHomes& shard : reply.shards) {
    const auto told = std::span(shard.ranges).first(std::min(room, shard.ranges.size()));
    room -= told.size();
    out.array(2).uint(shard.sequence).array(2 * told.size());
    for (const HeldRange& range : told) out.uint(range.end).uint(range.round);
  }
}

ErrorCode decode(ByteView bytes, HomesReply& out) {
  out = {};
  msgpack::Reader in(bytes, homes_limits);
  fields::OpenBody body(in, 1, homes_fields);
  out.epoch = in.read_uint();
  out.node = static_cast<NodeId>(in.read_uint(UINT32_MAX));
  out.incarnation = in.read_uint();
  const std::uint32_t shards = in.read_array();
  if (shards == 0 || shards > limit::told_shards) in.reject();
  std::size_t room = limit::told_ranges;
  for (std::uint32_t i = 0; i < shards && in.ok(); ++i) {
    room -= out.shards.emplace_back(read_shard(in, room)).ranges.size();
  }
  body.fields.close();
  return fields::finish(in, body, ErrorCode::bad_envelope);
}

}  // namespace grey::protocol
