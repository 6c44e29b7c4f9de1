#include "apps/greyctl/core/rebuild_report.h"

#include <gtest/gtest.h>

namespace grey::ctl {
namespace {

using std::chrono::seconds;

RebuildState state(std::uint64_t ranges_left, std::uint64_t parts_left, std::uint64_t bytes) {
  return {.ranges_lost = 10,
          .ranges_left = ranges_left,
          .parts_lost = 1000,
          .parts_left = parts_left,
          .keys_left = 0,
          .records = 7,
          .bytes = bytes,
          .waits_for = {}};
}

TEST(RebuildReport, ReadsWhatANodeSaysAndWhomItWaitsFor) {
  const RebuildState read = rebuild_state_of({{"counters",
                                               {{"recovery_ranges_lost", 10u},
                                                {"recovery_ranges_left", 4u},
                                                {"recovered_bytes", 99u},
                                                {"recovery_waits_for_node_3", 4u}}}});
  EXPECT_EQ(read.ranges_lost, 10u);
  EXPECT_EQ(read.ranges_left, 4u);
  EXPECT_EQ(read.bytes, 99u);
  EXPECT_EQ(read.waits_for, std::vector<std::uint32_t>{3});
  EXPECT_FALSE(read.done());
  EXPECT_TRUE(rebuild_state_of(Json::object()).done());  // an older node
}

TEST(RebuildReport, TheLineHasRateAndTimeLeft) {
  const RebuildView view{2, state(10, 1000, 0), state(8, 750, 20 << 20), seconds(10)};
  EXPECT_EQ(progress_line(view),
            "[#######.....................]  25 %  2/10 ranges  20.0 MiB  2.0 MiB/s  left 30s");
  RebuildView waiting = view;
  waiting.now = waiting.first;
  waiting.now.waits_for = {1, 3};
  EXPECT_EQ(progress_line(waiting),
            "[............................]   0 %  0/10 ranges  0 B  0 B/s  waits for nodes 1, 3");
}

TEST(RebuildReport, TheEndIsSaidForPeopleAndPrograms) {
  const RebuildView done{2, state(10, 1000, 0), state(0, 0, 20 << 20), seconds(10)};
  EXPECT_EQ(print_rebuild(done, OutputFormat::table),
            "node 2 has its data back and votes everywhere: 7 records, 20.0 MiB, in 10s\n");
  const Json json = Json::parse(print_rebuild(done, OutputFormat::json));
  EXPECT_EQ(json["schema"], "grey/rebuild/1");
  EXPECT_EQ(json["complete"], true);
  EXPECT_EQ(json["bytes_per_s"], 2 << 20);
  const RebuildView nothing{2, {}, {}, {}};
  EXPECT_EQ(print_rebuild(nothing, OutputFormat::table),
            "node 2 has all of its data and votes everywhere\n");
}

TEST(RebuildReport, KeysThatAreDamagedElsewhereTooAreNotWaitedFor) {
  const auto with_keys = [](unsigned left, unsigned held_up) {
    return rebuild_state_of(
        {{"counters", {{"recovery_keys_left", left}, {"recovery_keys_held_up", held_up}}}});
  };
  const RebuildView mending{2, {}, with_keys(2, 1), {}};
  EXPECT_FALSE(mending.now.is_over());
  EXPECT_EQ(print_rebuild(mending, OutputFormat::table), "node 2 has no vote yet on 2 keys\n");
  RebuildView held_up{2, {}, with_keys(1, 1), {}};
  EXPECT_TRUE(held_up.now.is_over());
  EXPECT_TRUE(print_rebuild(held_up, OutputFormat::table)
                  .starts_with("node 2 votes in all of its ranges, but not on 1 key that"));
  const Json json = Json::parse(print_rebuild(held_up, OutputFormat::json));
  EXPECT_EQ(json["complete"], false);
  EXPECT_EQ(json["keys_held_up"], 1);
  held_up.now.ranges_left = 1;
  EXPECT_FALSE(held_up.now.is_over());
}

TEST(RebuildReport, RangesThatAreLostElsewhereTooAreNotWaitedFor) {
  RebuildView view{2, {}, {}, {}};
  view.now = rebuild_state_of({{"counters",
                                {{"recovery_ranges_left", 5u},
                                 {"recovery_ranges_held_up", 5u},
                                 {"recovery_waits_for_node_3", 5u}}}});
  EXPECT_TRUE(view.now.is_over());
  EXPECT_EQ(print_rebuild(view, OutputFormat::table),
            "node 2 has no vote in 5 ranges, and cannot get it back: the same is lost at node 3.\n"
            "`greyd accept-loss --help` tells how to go on with what is left.\n");
  EXPECT_EQ(Json::parse(print_rebuild(view, OutputFormat::json))["ranges_held_up"], 5);
  view.now.ranges_left = 6;
  EXPECT_FALSE(view.now.is_over());
}

}  // namespace
}  // namespace grey::ctl
