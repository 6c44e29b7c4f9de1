#include "cluster/listing/scan_messages.h"

#include <gtest/gtest.h>

#include "protocol/msgpack_reader.h"
#include "protocol/msgpack_writer.h"

namespace grey::cluster {
namespace {

constexpr protocol::DataLimits limits{.key_bytes_max = 16, .value_bytes_max = 16};

ScanRequest sample_request() {
  return {.epoch = 3,
          .tenant = "shop",
          .prefix = "k",
          .after = "k1",
          .names_max = 10,
          .bytes_max = 20'000,
          .values_for = 7};
}

NameEntry entry(Bytes key, NameKind kind = NameKind::value) {
  return {std::move(key), kind, {1, 2, 3, 4, 5}, {{6, 7}, 8}, 9};
}

Bytes bytes_of(const NamePage& page) {
  Bytes body;
  encode_scan_answer(page, body);
  return body;
}

TEST(ScanMessages, ARequestSurvivesTheWire) {
  for (const bool with_after : {false, true}) {
    ScanRequest request = sample_request();
    if (!with_after) request.after.reset();
    Bytes body;
    encode_scan_request(request, body);
    const auto out = decode_scan_request(body, limits);
    ASSERT_TRUE(out.has_value());
    EXPECT_EQ(out->epoch, 3u);
    EXPECT_EQ(out->tenant, "shop");
    EXPECT_EQ(out->prefix, "k");
    EXPECT_EQ(out->after, request.after);
    EXPECT_EQ(out->names_max, 10u);
    EXPECT_EQ(out->bytes_max, 20'000u);
    EXPECT_EQ(out->values_for, 7u);
  }
}

TEST(ScanMessages, ARequestOfAnEarlierVersionWantsNoValues) {
  Bytes body;
  msgpack::Writer(body).array(1).array(6).uint(3).bin("shop").bin("k").nil().uint(10).uint(20'000);
  const auto out = decode_scan_request(body, limits);
  ASSERT_TRUE(out.has_value());
  EXPECT_EQ(out->values_for, 0u);
}

TEST(ScanMessages, LimitsAreBroughtIntoBounds) {
  ScanRequest request = sample_request();
  request.names_max = 0;
  request.bytes_max = 1;
  Bytes body;
  encode_scan_request(request, body);
  auto out = decode_scan_request(body, limits);
  EXPECT_EQ(out->names_max, 1u);
  EXPECT_EQ(out->bytes_max, scan_limit::bytes_min);
  request.names_max = request.bytes_max = ~std::size_t{0};
  body.clear();
  encode_scan_request(request, body);
  out = decode_scan_request(body, limits);
  EXPECT_EQ(out->names_max, scan_limit::names_max);
  EXPECT_EQ(out->bytes_max, scan_limit::bytes_max);
}

TEST(ScanMessages, HostileRequestsAreRefused) {
  const auto refused = [](auto change) {
    ScanRequest request = sample_request();
    change(request);
    Bytes body;
    encode_scan_request(request, body);
    const auto out = decode_scan_request(body, limits);
    return !out && out.error().code == ErrorCode::bad_request;
  };
  EXPECT_TRUE(refused([](ScanRequest& r) { r.tenant.clear(); }));
  EXPECT_TRUE(refused([](ScanRequest& r) { r.tenant = Bytes(65, 't'); }));
  EXPECT_TRUE(refused([](ScanRequest& r) { r.prefix = Bytes(17, 'p'); }));
  EXPECT_TRUE(refused([](ScanRequest& r) { r.after = Bytes(17, 'a'); }));
  Bytes whole;
  encode_scan_request(sample_request(), whole);
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(decode_scan_request(ByteView(whole).substr(0, size), limits));
  }
}

TEST(ScanMessages, AnAnswerSurvivesTheWire) {
  NamePage page{
      4, "k5", {entry("k2"), entry("k3", NameKind::tombstone), entry("k4", NameKind::faulty)}};
  auto out = decode_scan_answer(bytes_of(page), sample_request());
  ASSERT_TRUE(out.has_value());
  EXPECT_EQ(out->epoch, 4u);
  EXPECT_EQ(out->seen_to, "k5");
  EXPECT_EQ(out->entries, page.entries);
  page.seen_to.reset();
  page.entries.clear();
  out = decode_scan_answer(bytes_of(page), sample_request());
  ASSERT_TRUE(out.has_value());
  EXPECT_FALSE(out->seen_to);
}

TEST(ScanMessages, ValuesAndTheirExpiriesSurviveTheWire) {
  NamePage page{4, {}, {entry("k2"), entry("k3"), entry("k4")}};
  page.entries[0].value = page.entries[1].value = "nine long";
  page.entries[1].expires_at_ms = page.entries[2].expires_at_ms = 77;
  const auto out = decode_scan_answer(bytes_of(page), sample_request());
  ASSERT_TRUE(out.has_value());
  EXPECT_EQ(out->entries, page.entries);
}

TEST(ScanMessages, ToAnEarlierVersionAValueThatExpiresHasNoVote) {
  NamePage page{4, {}, {entry("k2")}};
  page.entries[0].expires_at_ms = 77;
  const Bytes body = bytes_of(page);
  msgpack::Reader in(body, {.depth_max = 6, .elements_max = 64, .bin_bytes_max = 64});
  in.read_array();
  in.read_array();
  in.read_uint();
  ASSERT_TRUE(in.try_nil());
  in.read_array();
  in.read_array();
  ASSERT_EQ(in.read_bin(), "k2");
  EXPECT_EQ(in.read_uint(), std::to_underlying(NameKind::faulty));
}

TEST(ScanMessages, AnExpiryMakesNoValueOfATombstone) {
  NamePage page{4, {}, {entry("k2")}};
  page.entries[0].expires_at_ms = 77;
  Bytes body = bytes_of(page);
  char& kind = body.at(body.find("k2") + 2);
  ASSERT_EQ(kind, static_cast<char>(NameKind::faulty));
  kind = static_cast<char>(NameKind::tombstone);
  EXPECT_FALSE(decode_scan_answer(body, sample_request()));
}

TEST(ScanMessages, AValueThatCannotBeTheNamesIsRefused) {
  const auto refused = [](NameKind kind, std::size_t told_bytes, std::size_t bytes) {
    NamePage page{4, {}, {entry("k2", kind)}};
    page.entries[0].value_bytes = told_bytes;
    page.entries[0].value = Bytes(bytes, 'v');
    return !decode_scan_answer(bytes_of(page), sample_request());
  };
  constexpr std::size_t most = scan_limit::value_bytes_max;
  EXPECT_FALSE(refused(NameKind::value, most, most));
  EXPECT_TRUE(refused(NameKind::value, most + 1, most + 1));
  EXPECT_TRUE(refused(NameKind::value, 4, 3));
  EXPECT_TRUE(refused(NameKind::tombstone, 3, 3));
  EXPECT_TRUE(refused(NameKind::faulty, 3, 3));
}

TEST(ScanMessages, AnAnswerThatDoesNotFitItsRequestIsRefused) {
  const auto refused = [](NamePage page) {
    const auto out = decode_scan_answer(bytes_of(page), sample_request());
    return !out && out.error().code == ErrorCode::bad_envelope;
  };
  EXPECT_TRUE(refused({1, {}, {entry("k3"), entry("k2")}})) << "out of order";
  EXPECT_TRUE(refused({1, {}, {entry("k2"), entry("k2")}})) << "twice";
  EXPECT_TRUE(refused({1, {}, {entry("k1")}})) << "not beyond";
  EXPECT_TRUE(refused({1, {}, {entry("l")}})) << "another prefix";
  EXPECT_TRUE(refused({1, "k2", {entry("k3")}})) << "names beyond what was seen";
  EXPECT_TRUE(refused({1, "k1", {}})) << "no further than before";
  EXPECT_TRUE(refused({1, "l", {}})) << "beyond the prefix";
  NamePage many{1, {}, {}};
  for (char c = 'a'; c <= 'k'; ++c) many.entries.push_back(entry(Bytes("k2") + c));
  EXPECT_TRUE(refused(many)) << "more than were asked for";
  many.entries.pop_back();
  EXPECT_FALSE(refused(many));
}

TEST(ScanMessages, DamagedAnswersAreRefusedOrFitTheRequest) {
  const Bytes whole = bytes_of({1, "k5", {entry("k2"), entry("k3")}});
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(decode_scan_answer(ByteView(whole).substr(0, size), sample_request()));
  }
  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    Bytes damaged = whole;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
    const auto out = decode_scan_answer(damaged, sample_request());
    if (!out) continue;
    for (const NameEntry& name : out->entries) {
      EXPECT_GT(name.key, "k1");
      EXPECT_TRUE(name.key.starts_with("k"));
      EXPECT_TRUE(name.kind >= NameKind::tombstone && name.kind <= NameKind::faulty);
    }
  }
}

TEST(ScanMessages, TheOverheadThatPagesAreCutByIsEnough) {
  NameEntry largest = entry(Bytes(protocol::limit::key_bytes, 'k'));
  largest.operation = {{~0ull, ~0ull}, ~0ull};
  largest.value_bytes = ~0ull;
  const std::size_t empty = bytes_of({1, {}, {}}).size();
  const std::size_t one = bytes_of({1, {}, {largest}}).size();
  EXPECT_LE(one - empty, largest.key.size() + scan_limit::name_overhead_bytes);
  EXPECT_LE(one, scan_limit::bytes_min);
  largest.expires_at_ms = ~0ull;
  largest.value = Bytes(scan_limit::value_bytes_max, 'v');
  EXPECT_LE(bytes_of({1, {}, {largest}}).size() - empty, answer_bytes_of(largest));
}

}  // namespace
}  // namespace grey::cluster
