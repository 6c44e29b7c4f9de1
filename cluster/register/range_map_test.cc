#include "cluster/register/range_map.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"

namespace grey::cluster {
namespace {

TEST(RangeMap, FindsWhatIsThereWhereItWasMade) {
  Random random(1);
  RangeMap<int> ranges;
  EXPECT_EQ(ranges.find(7), nullptr);
  std::map<RangeToken, int*> made;
  for (int i = 0; i < 1000; ++i) {
    // Half of them belong to few places.
    const RangeToken range = i % 2 == 0 ? random.next() : random.next() << 60;
    int& value = ranges[range];
    if (const auto [known, is_new] = made.try_emplace(range, &value); is_new) {
      EXPECT_EQ(value, 0);
      value = i;
    } else {
      EXPECT_EQ(known->second, &value);
    }
    EXPECT_EQ(ranges.size(), made.size());
  }
  for (const auto& [range, value] : made) EXPECT_EQ(&ranges.find(range)->second, value);
  EXPECT_EQ(ranges.find(random.next()), nullptr);
}

TEST(RangeMap, GoesThroughThemInOrder) {
  RangeMap<char> ranges;
  for (const RangeToken range : {30u, 10u, 20u}) ranges.find_or_make(range, 'x');
  RangeToken last = 0;
  for (const auto& [range, value] : ranges) {
    EXPECT_EQ(range, last + 10);
    EXPECT_EQ(value, 'x');
    last = range;
  }
}

}  // namespace
}  // namespace grey::cluster
