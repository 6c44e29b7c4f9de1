#include "cluster/store/written_names.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "base/random.h"

namespace grey::cluster {
namespace {

bool insert(WrittenNames& names, ByteView name) { return names.insert({&name, 1})[0]; }

/// Of the numbers from `first` on, how many it did not know.
int insert_numbers(WrittenNames& names, int first, int count) {
  int unknown = 0;
  for (int i = first; i < first + count; ++i) unknown += insert(names, std::to_string(i)) ? 1 : 0;
  return unknown;
}

TEST(WrittenNames, KnowsNoNameThatIsNotInTheIndexAndKeepsItsBound) {
  for (const std::size_t bytes_max : {0u, 63u, 64u, 1'000u, 70'000u, 1u << 20}) {
    SCOPED_TRACE(bytes_max);
    Random random(bytes_max);
    WrittenNames names({.bytes_max = bytes_max});
    std::set<std::string> index;
    int known = 0;
    for (int step = 0; step < 60'000; ++step) {
      const std::string name = std::to_string(random.below(step % 2 == 0 ? 20'000 : 20));
      if (random.chance(0.2)) {
        names.erase(name);
        index.erase(name);
      } else if (insert(names, name)) {
        index.insert(name);
      } else {
        ASSERT_TRUE(index.contains(name)) << name;
        ++known;
      }
      ASSERT_LE(names.memory_bytes(), bytes_max);
    }
    EXPECT_EQ(known > 0, bytes_max >= 64);
  }
}

// Sixteen make the only segment grow twice.
TEST(WrittenNames, SeveralAtOnceAreAsOneAfterTheOther) {
  WrittenNames together({.bytes_max = 1'000}), singly({.bytes_max = 1'000});
  Random random(1);
  for (int step = 0; step < 500; ++step) {
    std::vector<std::string> names(step == 0 ? 16 : random.below(17));
    for (std::string& name : names) name = std::to_string(random.below(step % 2 == 0 ? 300 : 10));
    const auto is_new = together.insert(std::vector<ByteView>(names.begin(), names.end()));
    for (std::size_t i = 0; i < names.size(); ++i) ASSERT_EQ(is_new[i], insert(singly, names[i]));
  }
}

TEST(WrittenNames, TakesMemoryAsNamesComeAndForgetsHardlyOneWhileItGrows) {
  WrittenNames names({.bytes_max = 80u << 20});
  names.erase("never written");
  EXPECT_EQ(names.memory_bytes(), 0u);
  EXPECT_EQ(insert_numbers(names, 0, 100'000), 100'000);
  EXPECT_LT(names.memory_bytes(), 100'000u * 22);
  EXPECT_LT(insert_numbers(names, 0, 100'000), 100);
}

TEST(WrittenNames, HoldsNearlyOneInEightBytes) {
  WrittenNames names({.bytes_max = 900'000});
  insert_numbers(names, 0, 100'000);
  EXPECT_LT(insert_numbers(names, 0, 100'000), 2'000);
}

TEST(WrittenNames, MakesRoomForThoseThatAreWrittenNow) {
  WrittenNames names({.bytes_max = 80'000});
  insert_numbers(names, 0, 50'000);
  for (int pass = 0; pass < 3; ++pass) insert_numbers(names, 100'000, 1'000);
  EXPECT_LT(insert_numbers(names, 100'000, 1'000), 150);
}

}  // namespace
}  // namespace grey::cluster
