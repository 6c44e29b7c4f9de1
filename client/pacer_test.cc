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
  for (int i = 0; i < 200; ++i) pacer.note_size(bytes);
}

/// One that has found its link to be fast.
Pacer wide_open() {
  Pacer pacer;
  answer_often(pacer, Pacer::bytes_max);
  for (const Pacer::Claim claim :
       {pacer.claim_of_write(Pacer::bytes_max), pacer.claim_of_write(0), pacer.claim_of_get()}) {
    for (std::uint64_t i = 0; i < Pacer::calls_max; ++i) {
      fill(claim);
      pacer.note_end(claim, {}, true, {});
    }
    claim.window->leave(claim.window->used());
  }
  answer_often(pacer, 0);
  return pacer;
}

TEST(Pacer, LargeWritesAreBoundedByBytesSmallOnesAndGetsByNumberAndEachByItself) {
  Pacer pacer = wide_open();
  EXPECT_EQ(fill(pacer.claim_of_write(Pacer::bytes_max / 4)), 4u);
  EXPECT_EQ(fill(pacer.claim_of_write(0)), Pacer::calls_max + 1) << "the cost is rounded down";
  EXPECT_EQ(fill(pacer.claim_of_get()), Pacer::calls_max);
}

TEST(Pacer, GetsFollowTheSizeOfAnswersBothWays) {
  Pacer pacer = wide_open();
  answer_often(pacer, Pacer::bytes_max / 4);
  EXPECT_EQ(fill(pacer.claim_of_get()), 4u);
  answer_often(pacer, 0);
  EXPECT_EQ(fill(pacer.claim_of_get()), Pacer::calls_max - 4);
}

TEST(Pacer, WhatIsSlowNarrowsItsOwnKindOnly) {
  constexpr std::uint64_t bytes = Pacer::bytes_max / 4;
  Pacer pacer = wide_open();
  answer_often(pacer, bytes);
  for (int i = 0; i < 4; ++i) {
    pacer.note_end(pacer.claim_of_write(bytes), 2 * Pacer::delay_target, true, {});
    pacer.note_end(pacer.claim_of_get(), 4 * Pacer::delay_target, true, {});
  }
  EXPECT_EQ(fill(pacer.claim_of_write(bytes)), 2u);
  EXPECT_EQ(fill(pacer.claim_of_get()), 1u);
  EXPECT_GE(fill(pacer.claim_of_write(0)), Pacer::calls_max);
}

TEST(Pacer, RefusalsNarrowTheirOwnKindToOne) {
  Pacer pacer = wide_open();
  for (const Pacer::Claim claim : {pacer.claim_of_write(0), pacer.claim_of_get()}) {
    ASSERT_GE(fill(claim), Pacer::calls_max);
    while (pacer.note_refusal(claim, {})) {
      claim.window->leave(claim.cost);
      ASSERT_EQ(fill(claim), 0u);
    }
    EXPECT_EQ(claim.window->used(), claim.cost);
  }
  EXPECT_EQ(fill(pacer.claim_of_write(Pacer::bytes_max / 4)), 4u);
}

TEST(Pacer, NothingIsTooLargeToGoAlone) {
  Pacer pacer;
  answer_often(pacer, 16 * Pacer::bytes_max);
  EXPECT_EQ(fill(pacer.claim_of_get()), 1u);
  EXPECT_EQ(fill(pacer.claim_of_write(16 * Pacer::bytes_max)), 1u);
}

}  // namespace
}  // namespace grey::client
