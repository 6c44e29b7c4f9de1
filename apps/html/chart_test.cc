#include "apps/html/chart.h"

#include <gtest/gtest.h>

namespace grey::html {
namespace {

TEST(Chart, LinearAxesEndAtARoundNumberAboveTheHighest) {
  for (const double high : {0.003, 0.7, 1.0, 4.9, 99.0, 101.0, 12'345.0, 7e6}) {
    const Axis axis = linear_axis(high, "");
    EXPECT_GE(axis.high, high * 0.999999);
    EXPECT_LE(axis.high, high * 2);
    EXPECT_GE(axis.ticks.size(), 3u);
    EXPECT_LE(axis.ticks.size(), 7u);
  }
  EXPECT_EQ(linear_axis(0, "").ticks.front().label, "0");
  EXPECT_EQ(linear_axis(20'000, "").ticks.back().label, "20k");
}

TEST(Chart, DurationAxesAreWholeDecades) {
  const Axis axis = duration_axis(0.00034, 0.2);
  EXPECT_DOUBLE_EQ(axis.low, 0.0001);
  EXPECT_DOUBLE_EQ(axis.high, 1);
  EXPECT_EQ(axis.ticks.front().label, "100 µs");
  EXPECT_EQ(axis.ticks.back().label, "1 s");
  EXPECT_GT(duration_axis(0.001, 0.001).high, 0.001);  // never empty
  EXPECT_GT(duration_axis(0, 0).high, 0);
}

TEST(Chart, GapsAreNoLines) {
  Chart chart{.id = "c",
              .title = "a < b",
              .x_name = "x",
              .x = linear_axis(4, ""),
              .y = linear_axis(10, "")};
  chart.at = {0, 1, 2, 3, 4};
  chart.lines = {{.name = "one", .colour = "c1", .values = {1, 2, std::nullopt, 3, 4}},
                 {.name = "two", .colour = "c2", .values = {{}, {}, 5, {}, {}}}};
  const std::string svg = draw(chart);
  const auto count = [&](const std::string& what) {
    std::size_t out = 0;
    for (auto at = svg.find(what); at != std::string::npos; at = svg.find(what, at + 1)) ++out;
    return out;
  };
  EXPECT_EQ(count("<path class=\"line c1\""), 2u);
  EXPECT_EQ(count("<circle class=\"dot c2\""), 1u);
  EXPECT_EQ(count("a &lt; b"), 2u);
  EXPECT_EQ(count("a < b"), 0u);
}

}  // namespace
}  // namespace grey::html
