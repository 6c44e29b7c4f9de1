#include "cluster/store/recoveries.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "cluster/store/testing/recovering_stores.h"

namespace grey::cluster {
namespace {

/// A node that starts without its memory, and hears of another loss while it recovers.
class TwoLosses : RecoveringStores {
 public:
  TwoLosses() : RecoveringStores(3, 10) {
    for (const KeyName& key : keys_) {
      for (const NodeId id : {2, 3}) ask_replica(id, key, AcceptRequest{value_of_round(1)});
    }
    boot(1, true);
    RecoveryPeers& peers = *this;
    recoveries_.emplace(store(1), peers, executor_, members_[0]->engine, [](const std::string&) {});
    recoveries_->start();
  }

  /// False if the first recovery was over before that.
  bool lose_again_after(int tasks) {
    for (; tasks > 0; --tasks) {
      if (recoveries_->progress().ranges_left == 0 || !executor_.run_one()) return false;
    }
    copy_requests_.clear();
    recoveries_->recover_all("once more");
    return true;
  }

  void expect_vote_after_a_whole_copy() {
    ASSERT_TRUE(
        comes_about([&] { return store(1).replica().memory_of(range_) == RangeMemory::whole; }));
    for (const KeyName& key : keys_) {
      const auto asks_for_key = [&](const CopyRequest& request) {
        return request.span.contains(key.token, key.packed);
      };
      ASSERT_GE(std::ranges::count_if(copy_requests_, asks_for_key), 2) << "of both others";
    }
    ASSERT_TRUE(comes_about([&] { return recoveries_->progress().ranges_left == 0; }));
    for (const KeyName& key : keys_) {
      EXPECT_EQ(ask_replica(1, key, ReadRequest{}).record.ballot, in_round(1));
    }
    store(1).check_invariants();
  }

 private:
  bool comes_about(const auto& condition) {
    const MonotonicTime end = executor_.now() + std::chrono::minutes(1);
    while (!condition() && executor_.now() < end && executor_.run_one()) continue;
    return condition();
  }

  const std::vector<KeyName> keys_ = keys_of_range(40);
  std::optional<Recoveries> recoveries_;
};

// What was copied before the second loss may be gone with it.
TEST(Recoveries, ARangeThatIsLostAgainAtAnyMomentIsCopiedAnewBeforeItVotes) {
  int tasks = 0;
  for (;; ++tasks) {
    TwoLosses node;
    if (!node.lose_again_after(tasks)) break;
    ASSERT_NO_FATAL_FAILURE(node.expect_vote_after_a_whole_copy()) << "after " << tasks << " tasks";
  }
  EXPECT_GT(tasks, 20) << "there were moments to try";
}

}  // namespace
}  // namespace grey::cluster
