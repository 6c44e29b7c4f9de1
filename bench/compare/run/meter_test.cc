#include "bench/compare/run/meter.h"

#include <gtest/gtest.h>

namespace grey::compare {
namespace {

MonotonicTime at_ms(int ms) { return MonotonicTime(std::chrono::milliseconds(ms)); }

TEST(Meter, CountsWhatSucceededAfterTheWarmUpOverTheTimeThatReallyPassed) {
  Meter meter(
      {.warm_up = std::chrono::seconds(1), .measured = std::chrono::seconds(1), .counted = {}});
  meter.begin(at_ms(0));
  meter.ended(at_ms(0), at_ms(900));
  ASSERT_FALSE(meter.is_over(at_ms(1000)));
  for (int i = 0; i < 10; ++i) meter.ended(at_ms(1000), at_ms(1002));
  meter.failed("first");
  meter.failed("second");
  ASSERT_FALSE(meter.is_over(at_ms(1999)));
  ASSERT_TRUE(meter.is_over(at_ms(3000)));  // the generator was held up

  const Reading& reading = meter.reading();
  EXPECT_EQ(reading.sample.measures.at(measure::per_second), 5);
  EXPECT_NEAR(reading.sample.measures.at(measure::p999_us), 2000, 20);
  EXPECT_GT(reading.sample.measures.at(measure::clock_ghz), 0);
  EXPECT_EQ(reading.operations, 11u);
  EXPECT_EQ(reading.failures, 2u);
  EXPECT_EQ(reading.first_failure, "first");
}

TEST(Meter, FillingEndsByNumberAndNotByTime) {
  Meter meter({.operations = 2});
  meter.begin(at_ms(0));
  meter.ended(at_ms(0), at_ms(1));
  EXPECT_FALSE(meter.is_over(at_ms(1'000'000)));
  meter.failed("full");
  EXPECT_TRUE(meter.is_over(at_ms(1'000'000)));
  EXPECT_TRUE(meter.reading().sample.measures.empty());
}

}  // namespace
}  // namespace grey::compare
