// The timer of a group that waits for a straggler; replica_service_test.cc has what a peer sees.
#include "cluster/node/group_answers.h"

#include <gtest/gtest.h>

#include <boost/smart_ptr/intrusive_ptr.hpp>

#include "transport/sim/world.h"

namespace grey::cluster {
namespace {

TEST(GroupAnswers, LeavesNoTimerIfItIsDroppedWhileTheLoopRunsOn) {
  transport::sim::World world(1);
  boost::intrusive_ptr answers(new GroupAnswers(world.executor(1), {}, {}));
  answers->expect();
  answers->expect();
  answers->end(true);
  ReplicaReply vote;
  vote.granted = true;
  answers->add(0, vote);
  world.run_for(GroupAnswers::straggler_patience / 2);
  answers.reset();
  EXPECT_FALSE(world.step());
}

}  // namespace
}  // namespace grey::cluster
