#include "flowcontrol/flow_counts.h"

#include <gtest/gtest.h>

namespace grey::flowcontrol {
namespace {

TEST(FlowCounts, AFlowCountsFromItsFirstPieceToItsLast) {
  constexpr FlowId last = FlowCounts::flows_max - 1;
  FlowCounts counts;
  for (const FlowId flow : {last, FlowId{0}, last}) counts.add(flow);
  EXPECT_EQ(counts.of(last), 2u);
  counts.remove(last);
  EXPECT_EQ(counts.flows(), 2u);
  counts.remove(last);
  EXPECT_EQ(counts.flows(), 1u);
  EXPECT_EQ(counts.of(0), 1u);
}

}  // namespace
}  // namespace grey::flowcontrol
