#include <gtest/gtest.h>

#include <cstring>
#include <set>

#include "base/endian.h"
#include "base/error.h"
#include "base/random.h"
#include "base/send_batch.h"

namespace grey {
namespace {

TEST(ErrorTable, NumbersAreUniqueAndNamed) {
  std::set<int> seen{0};
#define GREY_ERROR(name, number, text)              \
  EXPECT_TRUE(seen.insert(number).second) << #name; \
  EXPECT_EQ(error_name(ErrorCode::name), #name);    \
  EXPECT_FALSE(error_text(ErrorCode::name).empty());
#include "base/error_table.def"
#undef GREY_ERROR
  EXPECT_FALSE(is_known_error(65535));
}

TEST(Random, SameSeedSameSequenceOnEveryMachine) {
  Random r(42);
  EXPECT_EQ(r.next(), 1546998764402558742ULL);
  for (int i = 0; i < 1000; ++i) EXPECT_LT(r.below(7), 7u);
}

TEST(SendBatch, KeepsOrderAcrossCopiedAndSharedPieces) {
  SendBatch batch;
  batch.append("abc");
  batch.append("def");
  const SharedBytes large(Bytes(SendBatch::share_threshold_bytes, 'x'));
  batch.append_shared(large);
  batch.append_shared(SharedBytes::copy_of("small"));
  batch.append("end");
  EXPECT_EQ(batch.piece_count(), 3u);
  EXPECT_EQ(batch.piece(1).data(), large.view().data()) << "a large piece is not copied";
  EXPECT_EQ(batch.flatten(), "abcdef" + Bytes(large.view()) + "smallend");
  EXPECT_EQ(batch.size(), batch.flatten().size());
  batch.clear();
  EXPECT_TRUE(batch.empty());
}

TEST(SharedBytes, KeepsLittleBesideAPartUnlessThatIsLarge) {
  const auto is_shared = [](std::size_t part_bytes, std::size_t rest_bytes) {
    const SharedBytes whole(Bytes(rest_bytes, 'r') + Bytes(part_bytes, 'p'));
    const ByteView part = whole.view().substr(rest_bytes);
    const SharedBytes kept = SharedBytes::keep(part, whole);
    EXPECT_TRUE(kept.view() == part);
    return kept.owner() == whole.owner();
  };
  constexpr std::size_t large = SharedBytes::large_bytes;
  EXPECT_FALSE(is_shared(0, 1));
  EXPECT_TRUE(is_shared(1600, 100));
  EXPECT_FALSE(is_shared(1600, 101));
  EXPECT_FALSE(is_shared(large - 1, large));
  EXPECT_TRUE(is_shared(large, 2 * large));
  EXPECT_FALSE(is_shared(large, 2 * large + 1));
  EXPECT_EQ(SharedBytes::keep("of nothing", {}).view(), "of nothing");
}

TEST(SendBatch, SharesPartsAndLendsRoom) {
  SendBatch batch;
  std::memcpy(batch.extend(3), "abc", 3);
  const SharedBytes large(Bytes(SendBatch::share_threshold_bytes, 'x') + "tail");
  batch.append_shared(large, 4, SendBatch::share_threshold_bytes);
  batch.append_shared(large, 1, 2);
  EXPECT_EQ(batch.piece_count(), 3u);
  EXPECT_EQ(batch.piece(1).data(), large.view().data() + 4);
  EXPECT_EQ(batch.flatten(), "abc" + Bytes(SendBatch::share_threshold_bytes - 4, 'x') + "tailxx");
  batch.clear();
  Bytes all;
  for (int i = 0; i < 100; ++i) batch.append("seven b"), all += "seven b";
  EXPECT_EQ(batch.flatten(), all) << "also when the arena grows";
}

TEST(SendBatch, HasWhatWasAppendedThroughMovesAndClears) {
  Random random(1);
  Bytes source(3 * SendBatch::share_threshold_bytes, '\0');
  for (char& byte : source) byte = static_cast<char>(random.next());
  const SharedBytes shared = SharedBytes::copy_of(source);
  SendBatch batch;
  for (int round = 0; round < 200; ++round) {
    Bytes expected;
    for (auto left = round == 100 ? 600 : random.below(6); left > 0; --left) {
      const std::size_t offset = random.below(100), size = random.below(source.size() - offset);
      batch.append_shared(shared, offset, size);
      expected += source.substr(offset, size);
    }
    SendBatch moved = std::move(batch);
    ASSERT_EQ(batch.size() + batch.piece_count(), 0u);  // NOLINT(*-use-after-move, *.Move)
    ASSERT_EQ(moved.size(), expected.size());
    ASSERT_TRUE(moved.flatten() == expected);
    for (std::size_t i = 0; i < moved.piece_count(); ++i) ASSERT_FALSE(moved.piece(i).empty());
    moved.clear(random.below(20'000));
    ASSERT_EQ(shared.owner().use_count(), 1);
    batch = std::move(moved);
  }
}

TEST(Endian, RoundTrip) {
  char raw[8];
  store_be<std::uint64_t>(raw, 0x0102030405060708ULL);
  EXPECT_EQ(raw[0], 1);
  EXPECT_EQ(load_be<std::uint64_t>(raw), 0x0102030405060708ULL);
}

}  // namespace
}  // namespace grey
