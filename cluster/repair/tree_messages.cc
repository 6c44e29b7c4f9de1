#include "cluster/repair/tree_messages.h"

#include "base/endian.h"
#include "base/hash.h"
#include "cluster/register/record_codec.h"
#include "protocol/data_messages.h"
#include "protocol/messages.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {

using msgpack::Reader;
using msgpack::Writer;

// TREE:   [[epoch, range, whole or nil, spans]]        a span is two tokens of 8 bytes
//   reply [[same, words]]                              words of 8 bytes
// KEYS:   [[epoch, range, [[first, last, after, up to]…]]]
//   reply [[[keys]…]], or [keys, token, name] of a list that stopped early; a key is two words
// STATES: [[epoch, range, [[first, last, after, up to]…], fence]]
//   reply as to KEYS; a record is its token, its word, the name's size in 2 bytes, the name
// Spans, words and keys are packed into binaries: they are nearly all that is said.
constexpr msgpack::Limits tree_limits{.depth_max = 5,
                                      .elements_max = 16 + 8 * repair_limit::key_spans,
                                      .str_bytes_max = 255,
                                      .bin_bytes_max = repair_limit::message_bytes};

/// Any number of pairs of 64-bit numbers in one binary.
template <typename Pair>
std::vector<Pair> read_pairs(Reader& in, std::size_t count_max) {
  const ByteView raw = in.read_bin(count_max * 16);
  std::vector<Pair> pairs;
  if (raw.size() % 16 != 0) in.reject();
  if (!in.ok()) return pairs;
  pairs.reserve(raw.size() / 16);
  for (std::size_t at = 0; at < raw.size(); at += 16) {
    pairs.push_back(
        {load_be<std::uint64_t>(raw.data() + at), load_be<std::uint64_t>(raw.data() + at + 8)});
  }
  return pairs;
}

/// Begins a message of one part.
std::uint32_t begin(Reader& in, std::uint32_t& fields, std::uint32_t known) {
  const std::uint32_t parts = in.read_array_at_least(1);
  fields = in.read_array_at_least(known);
  return parts;
}

bool end(Reader& in, std::uint32_t parts, std::uint32_t fields, std::uint32_t known) {
  in.skip_rest(fields, known);
  in.skip_rest(parts, 1);
  return in.ok() && in.at_end();
}

void write_spans(Writer& out, const std::vector<RecordSpan>& spans) {
  out.array(spans.size());
  for (const RecordSpan& span : spans) {
    out.array(4).uint(span.tokens.first).uint(span.tokens.last).bin(span.after).bin(span.up_to);
  }
}

std::vector<RecordSpan> read_spans(Reader& in) {
  std::vector<RecordSpan> spans;
  const std::uint32_t count = in.read_array_at_least(1);
  if (count > repair_limit::key_spans) in.reject();
  for (std::uint32_t i = 0; i < count && in.ok(); ++i) {
    const std::uint32_t fields = in.read_array_at_least(4);
    RecordSpan span;
    span.tokens.first = in.read_uint();
    span.tokens.last = in.read_uint();
    span.after = Bytes(in.read_bin(protocol::limit::full_name_bytes));
    span.up_to = Bytes(in.read_bin(protocol::limit::full_name_bytes));
    if (span.tokens.first > span.tokens.last) in.reject();
    in.skip_rest(fields, 4);
    spans.push_back(std::move(span));
  }
  return spans;
}

void write_stop(Writer& out, const std::optional<RecordPlace>& stop) {
  if (stop) out.uint(stop->token).bin(stop->name);
}

/// The end of a list of `fields`, of which the first has been read.
std::optional<RecordPlace> read_stop(Reader& in, std::uint32_t fields) {
  std::optional<RecordPlace> stop;
  if (fields >= 3) {
    stop.emplace();
    stop->token = in.read_uint();
    stop->name = Bytes(in.read_bin(protocol::limit::full_name_bytes));
  }
  in.skip_rest(fields, fields >= 3 ? 3 : 1);
  return stop;
}

void append_state(Bytes& out, const RecordState& state) {
  append_be(out, state.place.token);
  append_be(out, state.record);
  append_be(out, static_cast<std::uint16_t>(state.place.name.size()));
  out += state.place.name;
}

std::vector<RecordState> read_states(Reader& in) {
  std::vector<RecordState> states;
  ByteView raw = in.read_bin(repair_limit::message_bytes);
  while (in.ok() && !raw.empty()) {
    constexpr std::size_t head_bytes = 8 + 8 + 2;
    if (raw.size() < head_bytes) {
      in.reject();
      break;
    }
    const std::size_t size = load_be<std::uint16_t>(raw.data() + 16);
    RecordState state{{load_be<Token>(raw.data()), Bytes(raw.substr(head_bytes, size))},
                      load_be<std::uint64_t>(raw.data() + 8)};
    if (state.place.name.size() != size || size > protocol::limit::full_name_bytes) in.reject();
    raw.remove_prefix(head_bytes + state.place.name.size());
    states.push_back(std::move(state));
  }
  return states;
}

}  // namespace

std::uint64_t key_word(ByteView packed_name) noexcept { return xxh3_64(packed_name); }

void encode(const TreeRequest& request, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(4).uint(request.epoch).uint(request.range);
  if (request.whole) {
    writer.uint(*request.whole);
  } else {
    writer.nil();
  }
  writer.bin_header(request.spans.size() * 16);
  for (const Span& span : request.spans) {
    append_be(out, span.first);
    append_be(out, span.last);
  }
}

Result<TreeRequest> decode_tree_request(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 4);
  TreeRequest request;
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  if (!in.try_nil()) request.whole = in.read_uint();
  request.spans = read_pairs<Span>(in, repair_limit::tree_spans);
  for (const Span& span : request.spans) {
    if (span.first > span.last) in.reject();
  }
  if (!end(in, parts, fields, 4)) return fail(ErrorCode::bad_request, "malformed TREE");
  return request;
}

void encode(const TreeReply& reply, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(2).boolean(reply.same).bin_header(reply.words.size() * 8);
  for (const std::uint64_t word : reply.words) append_be(out, word);
}

Result<TreeReply> decode_tree_reply(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 2);
  TreeReply reply;
  reply.same = in.read_bool();
  const ByteView raw = in.read_bin();
  if (raw.size() % 8 != 0) in.reject();
  if (!end(in, parts, fields, 2)) return fail(ErrorCode::bad_envelope, "malformed answer to TREE");
  reply.words.reserve(raw.size() / 8);
  for (std::size_t at = 0; at < raw.size(); at += 8) {
    reply.words.push_back(load_be<std::uint64_t>(raw.data() + at));
  }
  return reply;
}

void encode(const KeysRequest& request, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(3).uint(request.epoch).uint(request.range);
  write_spans(writer, request.spans);
}

Result<KeysRequest> decode_keys_request(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 3);
  KeysRequest request;
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  request.spans = read_spans(in);
  if (!end(in, parts, fields, 3)) return fail(ErrorCode::bad_request, "malformed KEYS");
  return request;
}

void encode(const KeysReply& reply, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(1).array(reply.lists.size());
  for (const KeyList& list : reply.lists) {
    writer.array(list.stopped_at ? 3 : 1).bin_header(list.keys.size() * 16);
    for (const KeyHashes& hashes : list.keys) {
      append_be(out, hashes.key);
      append_be(out, hashes.record);
    }
    write_stop(writer, list.stopped_at);
  }
}

Result<KeysReply> decode_keys_reply(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 1);
  KeysReply reply;
  const std::uint32_t lists = in.read_array_at_least(1);
  if (lists > repair_limit::key_spans) in.reject();
  for (std::uint32_t i = 0; i < lists && in.ok(); ++i) {
    const std::uint32_t list_fields = in.read_array_at_least(1);
    KeyList list;
    list.keys = read_pairs<KeyHashes>(in, repair_limit::keys);
    list.stopped_at = read_stop(in, list_fields);
    reply.lists.push_back(std::move(list));
  }
  if (!end(in, parts, fields, 1)) return fail(ErrorCode::bad_envelope, "malformed answer to KEYS");
  return reply;
}

void encode(const StatesRequest& request, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(4).uint(request.epoch).uint(request.range);
  write_spans(writer, request.spans);
  Bytes fence;
  append_ballot(fence, request.fence);
  writer.bin(fence);
}

Result<StatesRequest> decode_states_request(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 4);
  StatesRequest request;
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  request.spans = read_spans(in);
  ByteView fence = in.read_bin_exactly(ballot_size_bytes);
  if (in.ok() && !take_ballot(fence, request.fence)) in.reject();
  if (!end(in, parts, fields, 4)) return fail(ErrorCode::bad_request, "malformed STATES");
  return request;
}

void encode(const StatesReply& reply, Bytes& out) {
  Writer writer(out);
  writer.array(1).array(1).array(reply.pages.size());
  for (const StatePage& page : reply.pages) {
    Bytes records;
    for (const RecordState& state : page.records) append_state(records, state);
    writer.array(page.stopped_at ? 3 : 1).bin(records);
    write_stop(writer, page.stopped_at);
  }
}

Result<StatesReply> decode_states_reply(ByteView body) {
  Reader in(body, tree_limits);
  std::uint32_t fields = 0;
  const std::uint32_t parts = begin(in, fields, 1);
  StatesReply reply;
  const std::uint32_t pages = in.read_array_at_least(1);
  if (pages > repair_limit::key_spans) in.reject();
  for (std::uint32_t i = 0; i < pages && in.ok(); ++i) {
    const std::uint32_t page_fields = in.read_array_at_least(1);
    StatePage page;
    page.records = read_states(in);
    page.stopped_at = read_stop(in, page_fields);
    reply.pages.push_back(std::move(page));
  }
  if (!end(in, parts, fields, 1)) {
    return fail(ErrorCode::bad_envelope, "malformed answer to STATES");
  }
  return reply;
}

}  // namespace grey::cluster
