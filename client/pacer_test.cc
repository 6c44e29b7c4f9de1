#include "client/pacer.h"

#include <gtest/gtest.h>

namespace grey::client {
namespace {

/// How many more of these enter.
std::uint64_t fill(Pacer::Claim claim) {
  std::uint64_t count = 0;
  while (claim.window->enter_or_wait(0, claim.cost)) ++count;
  claim.window->stop_waiting(0);
  return count;
}

void answer_often(Pacer& pacer, std::uint64_t bytes) {
  for (int i = 0; i < 200; ++i) pacer.note_answer(bytes);
}

TEST(Pacer, LargeWritesAreBoundedByBytesSmallOnesAndGetsByNumberAndEachByItself) {
  Pacer pacer;
  EXPECT_EQ(fill(pacer.claim_of_write(Pacer::bytes_max / 4)), 4u);
  EXPECT_EQ(fill(pacer.claim_of_write(0)), Pacer::calls_max + 1) << "the cost is rounded down";
  EXPECT_EQ(fill(pacer.claim_of_get()), Pacer::calls_max);
}

TEST(Pacer, GetsFollowTheSizeOfAnswersBothWays) {
  Pacer pacer;
  answer_often(pacer, Pacer::bytes_max / 4);
  EXPECT_FALSE(pacer.do_answers_crowd());
  EXPECT_EQ(fill(pacer.claim_of_get()), 4u);
  EXPECT_TRUE(pacer.do_answers_crowd());
  answer_often(pacer, 0);
  EXPECT_EQ(fill(pacer.claim_of_get()), Pacer::calls_max - 4);
  EXPECT_FALSE(pacer.do_answers_crowd()) << "full, but not for their size";
}

TEST(Pacer, NothingIsTooLargeToGoAlone) {
  Pacer pacer;
  answer_often(pacer, 16 * Pacer::bytes_max);
  EXPECT_EQ(fill(pacer.claim_of_get()), 1u);
  EXPECT_EQ(fill(pacer.claim_of_write(16 * Pacer::bytes_max)), 1u);
}

}  // namespace
}  // namespace grey::client
