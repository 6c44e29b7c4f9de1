#include "apps/grey_torture/core/live_keys.h"

#include <gtest/gtest.h>

#include <set>

namespace grey::torture {
namespace {

using lincheck::Kind;
using lincheck::Outcome;
using lincheck::Record;
using std::chrono::seconds;

class LiveKeysTest : public ::testing::Test {
 protected:
  Record record(const LiveKeys::Turn& turn, Outcome outcome = Outcome::ok) {
    Record out;
    out.kind = turn.is_last ? Kind::get : Kind::put;
    out.key = turn.key;
    out.outcome = outcome;
    return out;
  }

  MonotonicTime now_{seconds(100)};
  int made_ = 0;
  LiveKeys keys_{{.groups = 1, .keys = 8, .wanted_keys = 2, .records_max = 20, .unknown_max = 3},
                 [this](std::size_t) { return "k" + std::to_string(++made_); },
                 1,
                 now_};
};

TEST_F(LiveKeysTest, EachKeyEndsWithAReadAndIsHandedOutOnce) {
  std::set<std::string> over;
  std::size_t records = 0;
  for (int i = 0; i < 5'000; ++i) {
    const LiveKeys::Turn turn = keys_.begin(0, now_);
    const auto history = keys_.end(turn, record(turn));
    EXPECT_EQ(history.has_value(), turn.is_last);
    if (!history) continue;
    EXPECT_TRUE(over.insert(history->key).second);
    EXPECT_LE(history->records.size(), 21u);
    EXPECT_EQ(history->records.back().kind, Kind::get);
    records += history->records.size();
  }
  EXPECT_GT(over.size(), 200u);
  for (const KeyHistory& history : keys_.take_all()) {
    EXPECT_TRUE(over.insert(history.key).second);
    records += history.records.size();
  }
  EXPECT_EQ(records, 5'000u);
  EXPECT_EQ(over.size(), static_cast<std::size_t>(made_));
}

TEST_F(LiveKeysTest, AKeyDoesNotEndWhileSomethingIsUnderWay) {
  const LiveKeys::Turn slow = keys_.begin(0, now_);
  now_ += seconds(20);  // all are over
  for (int i = 0; i < 500; ++i) {
    const LiveKeys::Turn turn = keys_.begin(0, now_);
    EXPECT_NE(turn.key, slow.key);
    (void)keys_.end(turn, record(turn));
  }
  EXPECT_FALSE(keys_.end(slow, record(slow)).has_value());
  for (int i = 0; i < 100; ++i) {
    const LiveKeys::Turn turn = keys_.begin(0, now_);
    const auto history = keys_.end(turn, record(turn));
    if (history && history->key == slow.key) return;
  }
  FAIL() << slow.key << " was forgotten";
}

TEST_F(LiveKeysTest, TheLastReadIsRepeatedUntilItIsAnswered) {
  int unanswered = 0;
  for (int i = 0; i < 2'000; ++i) {
    const LiveKeys::Turn turn = keys_.begin(0, now_);
    const bool fails = turn.is_last && i < 1'500;
    unanswered += fails;
    const auto history = keys_.end(turn, record(turn, fails ? Outcome::unknown : Outcome::ok));
    EXPECT_FALSE(fails && history.has_value());
    if (!history) continue;
    for (const Record& each : history->records) EXPECT_EQ(each.outcome, Outcome::ok);
  }
  EXPECT_GT(unanswered, 100);
}

}  // namespace
}  // namespace grey::torture
