#include "cluster/repair/missed_keys.h"

#include "base/endian.h"
#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {

namespace {

// [[epoch, range, [[first, last, keys]...]]]: the keys of a span are one binary, 8 bytes each.
constexpr msgpack::Limits missed_limits{.depth_max = 5,
                                        .elements_max = 16 + 4 * repair_limit::key_spans,
                                        .str_bytes_max = 0,
                                        .bin_bytes_max = 8 * repair_limit::keys};

}  // namespace

std::vector<MissedRequest> tell_missed(const std::vector<KeyDifference>& differences,
                                       std::uint64_t epoch, RangeToken range) {
  std::vector<MissedRequest> requests;
  std::size_t keys = 0;  // in the last one
  for (const KeyDifference& difference : differences) {
    if (difference.own) continue;
    const auto goes_on = [&] {
      const std::vector<MissedKeys>& spans = requests.back().spans;
      return spans.back().tokens == difference.tokens;
    };
    if (requests.empty() || keys == repair_limit::keys ||
        (requests.back().spans.size() == repair_limit::key_spans && !goes_on())) {
      requests.push_back({epoch, range, {{difference.tokens, {}}}});
      keys = 0;
    } else if (!goes_on()) {
      requests.back().spans.push_back({difference.tokens, {}});
    }
    requests.back().spans.back().keys.push_back(difference.key);
    ++keys;
  }
  return requests;
}

void tell_doubtful(const std::vector<Span>& doubtful, std::uint64_t epoch, RangeToken range,
                   std::vector<MissedRequest>& requests) {
  for (std::size_t i = 0; i < doubtful.size(); ++i) {
    if (i % repair_limit::key_spans == 0) requests.push_back({epoch, range, {}});
    requests.back().spans.push_back({doubtful[i], {}});
  }
}

void encode(const MissedRequest& request, Bytes& out) {
  msgpack::Writer writer(out);
  writer.array(1).array(3).uint(request.epoch).uint(request.range).array(request.spans.size());
  for (const MissedKeys& span : request.spans) {
    writer.array(3).uint(span.tokens.first).uint(span.tokens.last).bin_header(8 * span.keys.size());
    for (const std::uint64_t key : span.keys) append_be(out, key);
  }
}

Result<MissedRequest> decode_missed_request(ByteView body) {
  msgpack::Reader in(body, missed_limits);
  const std::uint32_t parts = in.read_array_at_least(1);
  const std::uint32_t fields = in.read_array_at_least(3);
  MissedRequest request;
  request.epoch = in.read_uint();
  request.range = in.read_uint();
  const std::uint32_t spans = in.read_array_at_least(1);
  if (spans > repair_limit::key_spans) in.reject();
  std::size_t keys = 0;
  for (std::uint32_t i = 0; i < spans && in.ok(); ++i) {
    const std::uint32_t span_fields = in.read_array_at_least(3);
    MissedKeys span;
    span.tokens.first = in.read_uint();
    span.tokens.last = in.read_uint();
    const ByteView raw = in.read_bin();
    in.skip_rest(span_fields, 3);
    keys += raw.size() / 8;
    if (span.tokens.first > span.tokens.last || raw.size() % 8 != 0 || keys > repair_limit::keys) {
      in.reject();
    }
    if (!in.ok()) break;
    for (std::size_t at = 0; at < raw.size(); at += 8) {
      span.keys.push_back(load_be<std::uint64_t>(raw.data() + at));
    }
    request.spans.push_back(std::move(span));
  }
  in.skip_rest(fields, 3);
  in.skip_rest(parts, 1);
  if (!in.ok() || !in.at_end()) return fail(ErrorCode::bad_request, "malformed MISSED");
  return request;
}

}  // namespace grey::cluster
