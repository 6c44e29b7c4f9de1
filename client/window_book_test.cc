#include "client/window_book.h"

#include <gtest/gtest.h>

#include <array>

#include "cluster/ring/shard.h"

namespace grey::client {
namespace {

using protocol::WireBallot;

constexpr std::array<cluster::Token, 10> book_ends = {10, 20, 30, 40, 50, 60, 70, 80, 90, 100};

WindowBook book_of_epoch(std::uint64_t epoch) {
  WindowBook book;
  book.reset(epoch, book_ends);
  return book;
}

TEST(WindowBook, StartsFromNothing) {
  EXPECT_EQ(book_of_epoch(3).window(5), (protocol::WireWindow{3, {}, 64}));
}

TEST(WindowBook, FollowsTheHomeUpwards) {
  WindowBook book = book_of_epoch(1);
  book.note_hint(5, {7, WireBallot{1, 7, 2, 1, 40}});
  EXPECT_EQ(book.window(5).low, (WireBallot{1, 7, 2, 1, 40}));
  EXPECT_EQ(book.window(5).round_high, 71u);
  book.note_hint(5, {6, WireBallot{1, 6, 1, 1, 1}});
  EXPECT_EQ(book.window(5).low.round, 7u) << "a late answer takes nothing back";
  EXPECT_EQ(book.window(4).low, WireBallot{});
  EXPECT_EQ(book.window(4).round_high, 71u) << "rounds are the cluster's";
}

TEST(WindowBook, IgnoresBallotsOfAnotherEpoch) {
  WindowBook book = book_of_epoch(2);
  book.note_hint(5, {7, WireBallot{3, 9, 2, 1, 40}});
  book.note_homes({3, 2, 1, {{40, {{book_ends[5], 9}}}}});
  EXPECT_EQ(book.window(5).low, WireBallot{});
}

TEST(WindowBook, StaysBelowTheEndOfRounds) {
  WindowBook book = book_of_epoch(1);
  book.note_round(~0ull);
  EXPECT_LT(book.window(0).round_high, protocol::limit::round_end);
}

TEST(WindowBook, TakesTheRangesThatAHomeTellsOfAndNoOthers) {
  WindowBook book = book_of_epoch(1);
  book.note_homes({1, 2, 3, {{40, {{20, 7}, {35, 8}, {100, 9}, {101, 6}}}}});
  EXPECT_EQ(book.window(1).low, (WireBallot{1, 7, 2, 3, 40}));
  EXPECT_EQ(book.window(9).low, (WireBallot{1, 9, 2, 3, 40}));
  for (const std::size_t range : {0, 2, 3, 8}) EXPECT_EQ(book.window(range).low, WireBallot{});
}

TEST(WindowBook, AHintCountsForTheOtherRangesOfItsShardOnly) {
  WindowBook book = book_of_epoch(1);
  protocol::HomesReply homes{1, 2, 3, {{40, {}}, {41, {}}}};
  for (const cluster::Token end : book_ends) {
    homes.shards[cluster::shard_of(end, 2)].ranges.push_back({end, end});
  }
  for (const protocol::ShardHomes& shard : homes.shards) ASSERT_GT(shard.ranges.size(), 1u);
  book.note_homes(homes);
  book.note_hint(0, {10, WireBallot{1, 10, 2, 3, 900}});
  book.note_hint(0, {10, WireBallot{1, 10, 2, 3, 800}});
  for (std::size_t range = 0; range < book_ends.size(); ++range) {
    const std::uint16_t shard = cluster::shard_of(book_ends[range], 2);
    const bool is_same = shard == cluster::shard_of(book_ends[0], 2);
    EXPECT_EQ(book.window(range).low,
              (WireBallot{1, book_ends[range], 2, 3, is_same ? 900u : 40u + shard}));
  }
}

TEST(WindowBook, SequencesStayWithTheProcessThatHasToldOfItsShards) {
  WindowBook book = book_of_epoch(1);
  book.note_hint(0, {7, WireBallot{1, 7, 2, 2, 5}});  // an earlier one of the node
  book.note_homes({1, 2, 3, {{40, {{book_ends[1], 7}}}}});
  book.note_hint(2, {7, WireBallot{1, 7, 2, 4, 900}});  // a later one
  book.note_hint(3, {7, WireBallot{1, 7, 1, 3, 6}});    // another node, which has not
  book.note_hint(4, {7, WireBallot{1, 7, 1, 3, 901}});
  EXPECT_EQ(book.window(0).low.sequence, 5u);
  EXPECT_EQ(book.window(1).low.sequence, 40u);
  EXPECT_EQ(book.window(3).low.sequence, 6u);
}

TEST(WindowBook, KeepsItsHomesWhileEpochAndRangesStay) {
  WindowBook book = book_of_epoch(1);
  const protocol::WireHint hint{7, WireBallot{1, 7, 2, 1, 40}};
  book.note_hint(5, hint);
  book.reset(1, book_ends);
  EXPECT_EQ(book.window(5).low, hint.home);
  book.reset(1, std::span(book_ends).subspan(1));
  EXPECT_EQ(book.window(5).low, WireBallot{});
  book.note_hint(5, hint);
  book.reset(2, std::span(book_ends).subspan(1));
  EXPECT_EQ(book.window(5), (protocol::WireWindow{2, {}, 71}));
}

}  // namespace
}  // namespace grey::client
