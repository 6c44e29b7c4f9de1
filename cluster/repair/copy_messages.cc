#include "cluster/repair/copy_messages.h"

#include "base/endian.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "protocol/data_messages.h"
#include "protocol/messages.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {

using msgpack::Reader;
using msgpack::Writer;

// ROUND:  [[epoch, range]]
//   reply [[round, incarnation, has lost the range]]
// COPY:   [[epoch, range, first, last, after, up to, lives, known, fence if any]]
//   reply [[purge floor, [[name, record, its rest if any]…], stopped at or nil, missing]]
// Lives and marks are packed into binaries of 12 and 8 bytes each; a ballot is one of 36 bytes.
constexpr std::size_t marks_bytes_max = copy_limit::known * sizeof(RecordMark);
/// Of an answer with one record, all but the value: two names, the marks, and generously all heads.
constexpr std::size_t lone_overhead_bytes =
    2 * protocol::limit::full_name_bytes + marks_bytes_max + 1024;
static_assert(protocol::limit::envelope_head_bytes + lone_overhead_bytes +
                      protocol::limit::value_bytes <=
                  protocol::limit::message_bytes,
              "or the range of such a value could never be recovered");
/// No envelope has a longer binary, but the record of the largest value is longer.
constexpr std::size_t part_bytes_max = msgpack::Limits().bin_bytes_max;
constexpr std::size_t life_bytes = 12;
/// Nobody could outbid a higher one (peer_round_end in cluster/node).
constexpr std::uint64_t round_max = ~std::uint64_t{0} >> 1;
constexpr msgpack::Limits copy_limits{.depth_max = 5,
                                      .elements_max = 16 + 3 * copy_limit::records,
                                      .str_bytes_max = 255,
                                      .bin_bytes_max = ~0u};

void append_marks(const std::vector<RecordMark>& marks, Bytes& out) {
  Writer(out).bin_header(marks.size() * sizeof(RecordMark));
  for (const RecordMark mark : marks) append_be(out, mark);
}

/// `bytes` has whole marks.
std::vector<RecordMark> take_marks(ByteView bytes) {
  std::vector<RecordMark> marks;
  marks.reserve(bytes.size() / sizeof(RecordMark));
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(RecordMark)) {
    marks.push_back(load_be<RecordMark>(bytes.data() + at));
  }
  return marks;
}

Ballot read_ballot(Reader& in) {
  Ballot ballot;
  ByteView raw = in.read_bin_exactly(ballot_size_bytes);
  if (in.ok() && (!take_ballot(raw, ballot) || ballot.round > round_max)) in.reject();
  return ballot;
}

/// Of the same size for any floor.
Bytes copy_reply_head(const Ballot& purge_floor) {
  Bytes head;
  Writer(head).array(1).array(4).bin_header(ballot_size_bytes);
  append_ballot(head, purge_floor);
  return head;
}

/// A packed name; its token is computed, so that nothing is stored where nobody would look for it.
KeyName read_name(Reader& in) {
  KeyName name;
  const ByteView packed = in.read_bin(protocol::limit::full_name_bytes);
  const std::size_t tenant_size = packed.empty() ? 0 : static_cast<unsigned char>(packed[0]);
  if (packed.size() < 1 + tenant_size || tenant_size > protocol::limit::tenant_bytes) in.reject();
  if (!in.ok()) return name;
  name.packed = ShortBytes(packed);
  name.token = token_of(name.tenant(), name.key());
  return name;
}

/// One part with at least `known` fields.
struct Body {
  Body(ByteView body, std::uint32_t fields_known)
      : in(body, copy_limits),
        parts(in.read_array_at_least(1)),
        fields(in.read_array_at_least(fields_known)),
        known(fields_known) {}
  /// Whether there is one more field, which is then to be read.
  bool has_more() {
    if (fields <= known) return false;
    ++known;
    return true;
  }
  bool end() {
    in.skip_rest(fields, known);
    in.skip_rest(parts, 1);
    return in.ok() && in.at_end();
  }
  Reader in;
  std::uint32_t parts;
  std::uint32_t fields;
  std::uint32_t known;
};

}  // namespace

RecordMark mark_of(ByteView stored) noexcept { return load_be<std::uint64_t>(stored.data()); }

void encode(const RoundRequest& request, Bytes& out) {
  Writer(out).array(1).array(2).uint(request.epoch).uint(request.range);
}

Result<RoundRequest> decode_round_request(ByteView bytes) {
  Body body(bytes, 2);
  RoundRequest request;
  request.epoch = body.in.read_uint();
  request.range = body.in.read_uint();
  if (!body.end()) return fail(ErrorCode::bad_request, "malformed ROUND");
  return request;
}

void encode(const RoundReply& reply, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(3).uint(reply.round).uint(reply.incarnation).boolean(reply.has_lost_range);
}

Result<RoundReply> decode_round_reply(ByteView bytes) {
  Body body(bytes, 2);
  RoundReply reply;
  reply.round = body.in.read_uint(round_max);
  reply.incarnation = body.in.read_uint();
  reply.has_lost_range = body.has_more() && body.in.read_bool();
  if (!body.end()) return fail(ErrorCode::bad_envelope, "malformed answer to ROUND");
  return reply;
}

void encode(const CopyRequest& request, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(request.fence ? 9 : 8).uint(request.epoch).uint(request.range);
  writer.uint(request.span.tokens.first).uint(request.span.tokens.last);
  writer.bin(request.span.after).bin(request.span.up_to);
  writer.bin_header(request.lives.size() * life_bytes);
  for (const Life& life : request.lives) {
    append_be(out, life.node);
    append_be(out, life.incarnation);
  }
  append_marks(request.known, out);
  if (!request.fence) return;
  writer.bin_header(ballot_size_bytes);
  append_ballot(out, *request.fence);
}

Result<CopyRequest> decode_copy_request(ByteView bytes) {
  Body body(bytes, 8);
  Reader& in = body.in;
  CopyRequest request;
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  request.span.tokens.first = in.read_uint();
  request.span.tokens.last = in.read_uint();
  request.span.after = Bytes(in.read_bin(protocol::limit::full_name_bytes));
  request.span.up_to = Bytes(in.read_bin(protocol::limit::full_name_bytes));
  const ByteView lives = in.read_bin(copy_limit::lives * life_bytes);
  const ByteView known = in.read_bin(marks_bytes_max);
  if (body.has_more()) request.fence = read_ballot(in);
  if (request.span.tokens.first > request.span.tokens.last) in.reject();
  if (lives.size() % life_bytes != 0 || known.size() % sizeof(RecordMark) != 0) in.reject();
  if (!body.end()) return fail(ErrorCode::bad_request, "malformed COPY");
  for (std::size_t at = 0; at < lives.size(); at += life_bytes) {
    request.lives.push_back({load_be<NodeId>(lives.data() + at),
                             load_be<std::uint64_t>(lives.data() + at + sizeof(NodeId))});
  }
  request.known = take_marks(known);
  return request;
}

std::size_t copy_reply_bytes_max(std::size_t value_bytes_max) noexcept {
  constexpr std::size_t record_overhead_bytes = 1 + 2 * msgpack::header_bytes_max;
  // The sum, though one of the two would do: earlier versions send a large record behind others.
  return lone_overhead_bytes + value_bytes_max + copy_limit::bytes +
         copy_limit::records * record_overhead_bytes;
}

void encode(const CopyReply& reply, Bytes& out) {
  std::size_t size = 256 + reply.missing.size() * sizeof(RecordMark);
  for (const CopiedRecord& record : reply.records) {
    size += record.key.packed.size() + record.stored.size() + 2 * msgpack::header_bytes_max;
  }
  out.reserve(out.size() + size);
  out += copy_reply_head(reply.purge_floor);
  Writer writer(out);
  writer.array(reply.records.size());
  for (const CopiedRecord& record : reply.records) {
    const ByteView stored = record.stored;
    if (stored.size() <= part_bytes_max) {
      writer.array(2).bin(record.key.packed).bin(stored);
    } else {
      writer.array(3).bin(record.key.packed).bin(stored.substr(0, part_bytes_max));
      writer.bin(stored.substr(part_bytes_max));
    }
  }
  if (reply.stopped_at) {
    writer.bin(reply.stopped_at->name);
  } else {
    writer.nil();
  }
  append_marks(reply.missing, out);
}

void set_purge_floor(Bytes& body, const Ballot& floor) {
  const Bytes head = copy_reply_head(floor);
  body.replace(0, head.size(), head);
}

Result<CopyReply> decode_copy_reply(ByteView bytes) {
  Body body(bytes, 4);
  Reader& in = body.in;
  CopyReply reply;
  reply.purge_floor = read_ballot(in);
  const std::uint32_t records = in.read_array();
  if (records > copy_limit::records) in.reject();
  for (std::uint32_t i = 0; i < records && in.ok(); ++i) {
    const std::uint32_t fields = in.read_array_at_least(2);
    CopiedRecord record;
    record.key = read_name(in);
    const ByteView first = in.read_bin();
    const ByteView rest = fields > 2 ? in.read_bin() : ByteView();
    record.stored.reserve(first.size() + rest.size());
    record.stored.append(first).append(rest);
    in.skip_rest(fields, 3);
    reply.records.push_back(std::move(record));
  }
  if (!in.try_nil()) reply.stopped_at = place_of(read_name(in));
  const ByteView missing = in.read_bin(marks_bytes_max);
  if (missing.size() % sizeof(RecordMark) != 0) in.reject();
  if (!body.end()) return fail(ErrorCode::bad_envelope, "malformed answer to COPY");
  reply.missing = take_marks(missing);
  return reply;
}

}  // namespace grey::cluster
