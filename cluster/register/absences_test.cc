#include "cluster/register/absences.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

constexpr MonotonicTime at_second(int seconds) {
  return MonotonicTime{std::chrono::seconds(seconds)};
}

ReplicaSet set_of(std::initializer_list<NodeId> nodes) {
  ReplicaSet replicas;
  for (const NodeId node : nodes) replicas.nodes[replicas.count++] = node;
  return replicas;
}

TEST(Absences, AMajorityIsLostWithTheReplicaThatItCannotDoWithout) {
  Absences absences;
  for (const NodeId node : {4, 2, 5, 1})
    absences.note(node, false, at_second(10 * static_cast<int>(node)));
  EXPECT_EQ(absences.majority_lost_at(set_of({3})), never);
  EXPECT_EQ(absences.majority_lost_at(set_of({3, 5})), at_second(50));
  EXPECT_EQ(absences.majority_lost_at(set_of({3, 6, 1})), never);
  EXPECT_EQ(absences.majority_lost_at(set_of({4, 3, 1})), at_second(40));
  EXPECT_EQ(absences.majority_lost_at(set_of({5, 2, 1})), at_second(20));
  EXPECT_EQ(absences.majority_lost_at(set_of({5, 4, 3, 2, 1})), at_second(40));
}

TEST(Absences, AnAbsenceBeginsWhenItIsFirstSeenAndEndsWithAConnection) {
  Absences absences;
  absences.note(1, false, at_second(1));
  absences.note(1, false, at_second(2));
  EXPECT_EQ(absences.majority_lost_at(set_of({1})), at_second(1));
  absences.note(1, true, at_second(3));
  EXPECT_TRUE(absences.empty());
  absences.note(1, false, at_second(4));
  EXPECT_EQ(absences.majority_lost_at(set_of({1})), at_second(4));
}

}  // namespace
}  // namespace grey::cluster
