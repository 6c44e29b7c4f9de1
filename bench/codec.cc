// What a message costs between a socket and the code that acts on it, part by part, and what a
// record costs on its way to the disk and back. One thread, no I/O.
#include <benchmark/benchmark.h>

#include <string>

#include "base/check.h"
#include "cluster/config/load.h"
#include "cluster/register/record_codec.h"
#include "protocol/compression.h"
#include "protocol/frame_reader.h"
#include "protocol/frame_writer.h"
#include "protocol/msgpack_writer.h"
#include "protocol/payload_opener.h"
#include "protocol/testing/session_pair.h"

namespace grey {
namespace {

using namespace protocol;

/// Text-like bytes: LZ4 makes about half of them.
Bytes text_of(std::size_t size) {
  Bytes out;
  for (std::uint64_t i = 0; out.size() < size; ++i) {
    out += "field" + std::to_string(i * 2'654'435'761 % 1'000'003) + "=some value; ";
  }
  out.resize(size);
  return out;
}

Bytes request_of(const Bytes& value) {
  Bytes envelope(limit::envelope_head_bytes, '\0');
  const char* const end = encode_head(RequestView{.request_id = 4711,
                                                  .method = 2,
                                                  .deadline_ms = 1000,
                                                  .reply_bytes_max = 65536,
                                                  .tenant = "shop",
                                                  .idempotency = {.client = {1, 2}, .sequence = 3}},
                                      envelope.data());
  envelope.resize(static_cast<std::size_t>(end - envelope.data()));
  msgpack::Writer(envelope).bin_header(value.size());
  return envelope + value;
}

void count_bytes(benchmark::State& state, std::size_t each) {
  state.SetBytesProcessed(static_cast<std::int64_t>(each) * state.iterations());
}

void frame_encode(benchmark::State& state) {
  const Bytes envelope = request_of(text_of(static_cast<std::size_t>(state.range(0))));
  FrameWriter writer;
  SendBatch batch;
  for (auto _ : state) {
    writer.write(batch, 0, 1, {.head = envelope});
    benchmark::DoNotOptimize(batch.size());
    batch.clear();
  }
  count_bytes(state, envelope.size());
}

void frame_decode(benchmark::State& state) {
  const Bytes envelope = request_of(text_of(static_cast<std::size_t>(state.range(0))));
  FrameWriter writer;
  SendBatch batch;
  writer.write(batch, 0, 1, {.head = envelope});
  const Bytes stream = batch.flatten();
  FrameReader reader;
  PayloadOpener opener;
  const FrameRules rules{.flags_allowed = flag::all, .payload_bytes_max = 2u << 20};
  for (auto _ : state) {
    ByteView rest = stream, frame, opened;
    GREY_CHECK(reader.next(rest, rules, MonotonicTime(), frame) == ErrorCode::ok);
    GREY_CHECK(opener.open(frame, rules.payload_bytes_max, opened) == ErrorCode::ok);
    benchmark::DoNotOptimize(opened);
  }
  count_bytes(state, envelope.size());
}

void envelope_decode(benchmark::State& state) {
  const Bytes envelope = request_of(text_of(static_cast<std::size_t>(state.range(0))));
  for (auto _ : state) {
    RequestView request;
    GREY_CHECK(decode(envelope, {}, request) == ErrorCode::ok);
    benchmark::DoNotOptimize(request);
  }
}

void decompression(benchmark::State& state) {
  const Bytes raw = text_of(static_cast<std::size_t>(state.range(0)));
  Bytes packed, out;
  GREY_CHECK(compress(raw, packed));
  for (auto _ : state) {
    GREY_CHECK(decompress(packed, raw.size(), out) == ErrorCode::ok);
    benchmark::DoNotOptimize(out.data());
  }
  count_bytes(state, raw.size());
}

/// Events of a session that answers every request with its own body.
struct Echo final : SessionEvents {
  void established(const PeerInfo&) override {}
  void request(const RequestView& request, ReplyTo to, CreditToken token,
               const SharedBytes&) override {
    GREY_CHECK(session->send_response(to, {}, {.head = request.body}, at).has_value());
    session->release(token, at);
  }
  void oneway(const OnewayView&, CreditToken, const SharedBytes&) override {}
  void response(const ResponseView&, std::uint64_t, const std::shared_ptr<Bytes>&) override {
    ++responses;
  }
  void cancel(std::uint64_t, ErrorCode) override {}
  void pong(std::uint64_t) override {}
  void goaway(const GoAway&) override {}
  void send_possible() override {}
  bool admit(std::uint64_t) override { return true; }
  void unadmit(std::uint64_t) override {}
  void failed(const Error& error) override { GREY_CHECK(!error); }

  Session* session = nullptr;
  Instant at{MonotonicTime(std::chrono::hours(1)), 1};
  std::uint64_t responses = 0;
};

void session_round_trip(benchmark::State& state) {
  Echo here, there;
  Session client(testing::example_config(SessionRole::initiator), here);
  Session server(testing::example_config(SessionRole::acceptor), there);
  here.session = &client;
  there.session = &server;
  const Instant at = here.at;
  client.start(at);
  server.start(at);
  SendBatch batch;
  const auto carry = [&](Session& from, Session& to) {
    if (!from.has_output()) return false;
    from.take_output(batch, at);
    for (std::size_t i = 0; i < batch.piece_count(); ++i) to.receive(batch.piece(i), at);
    batch.clear();
    return true;
  };
  const auto settle = [&] {
    while (carry(client, server) || carry(server, client)) continue;
  };
  settle();
  Bytes body;
  msgpack::Writer(body).bin_header(static_cast<std::size_t>(state.range(0)));
  body.resize(body.size() + static_cast<std::size_t>(state.range(0)), 'x');
  const RequestOptions options{.method = 2, .reply_bytes_max = 1u << 20};
  for (auto _ : state) {
    GREY_CHECK(client.send_request(options, {.head = body}, at).has_value());
    settle();
  }
  GREY_CHECK(here.responses == static_cast<std::uint64_t>(state.iterations()));
  state.SetItemsProcessed(state.iterations());
}

cluster::Record record_of(std::size_t value_bytes) {
  cluster::Record record;
  record.ballot = {.epoch = 1, .round = 7, .node = 2, .incarnation = 3, .sequence = 9};
  record.base = {.epoch = 1, .round = 6, .node = 2, .incarnation = 3, .sequence = 8};
  record.kind = cluster::RecordKind::value;
  record.operation = {.client = {1, 2}, .sequence = 3};
  record.value = SharedBytes::copy_of(text_of(value_bytes));
  return record;
}

void record_encode(benchmark::State& state) {
  const cluster::Record record = record_of(static_cast<std::size_t>(state.range(0)));
  for (auto _ : state) benchmark::DoNotOptimize(cluster::encode_record(record));
  count_bytes(state, record.value.size());
}

void record_decode(benchmark::State& state) {
  const Bytes stored = cluster::encode_record(record_of(static_cast<std::size_t>(state.range(0))));
  for (auto _ : state) {
    const auto record = cluster::decode_record(stored, cluster::record_version_plain);
    GREY_CHECK(record.has_value());
    benchmark::DoNotOptimize(record->ballot);
  }
  count_bytes(state, static_cast<std::size_t>(state.range(0)));
}

void config_parse(benchmark::State& state) {
  std::string text = "cluster:\n  id: bench\n  nodes:\n";
  for (std::int64_t i = 1; i <= state.range(0); ++i) {
    const std::string id = std::to_string(i);
    text += "    - {id: " + id + ", endpoint: \"10.0.0.1:" + id + "\", rack: r" + id + "}\n";
  }
  text += "node: 1\ndata_dir: data\nmemory: {budget_bytes: 64GiB}\n";
  for (auto _ : state) {
    GREY_CHECK(cluster::load_config(text, "bench.yaml", {}).has_value());
  }
}

void value_sizes(benchmark::internal::Benchmark* benchmark) {
  benchmark->ArgName("bytes")->Arg(100)->Arg(4096)->Arg(65536);
}

BENCHMARK(frame_encode)->Apply(value_sizes);
BENCHMARK(frame_decode)->Apply(value_sizes);
BENCHMARK(envelope_decode)->Apply(value_sizes);
BENCHMARK(decompression)->Apply(value_sizes);
BENCHMARK(session_round_trip)->Apply(value_sizes);
BENCHMARK(record_encode)->Apply(value_sizes);
BENCHMARK(record_decode)->Apply(value_sizes);
BENCHMARK(config_parse)->ArgName("nodes")->Arg(3)->Arg(100)->Unit(benchmark::kMicrosecond);

}  // namespace
}  // namespace grey
