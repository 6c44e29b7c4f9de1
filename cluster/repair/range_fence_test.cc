#include "cluster/repair/range_fence.h"

#include <gtest/gtest.h>

#include <map>
#include <vector>

namespace grey::cluster {
namespace {

class RangeFencesTest : public ::testing::Test, private FenceEnvironment {
 protected:
  static constexpr RangeToken range = 42;

  std::uint64_t begin(std::uint16_t excepted = 0) {
    return fences_.begin({range, {{1, 2, 3}, 3}}, 7, excepted, now_);
  }
  /// Has the node answer its latest request, having promised `promise` to somebody.
  void answer(NodeId node, const Ballot& promise, ErrorCode error = ErrorCode::ok) {
    const auto& [id, ballot] = asked_.at(node);
    ReplicaReply reply;
    reply.error = error;
    reply.granted = ballot >= promise;
    reply.range_promise = std::max(ballot, promise);
    fences_.on_reply(node, id, reply);
  }

  RangeFences fences_{1, std::chrono::seconds(1), *this};
  MonotonicTime now_{std::chrono::seconds(100)};
  std::map<NodeId, std::pair<RequestId, Ballot>> asked_;
  std::map<std::uint64_t, Result<Ballot>> ended_;

 private:
  Ballot mint_above(RangeToken of, std::uint64_t round) override {
    EXPECT_EQ(of, range);
    return {1, round + 1, 2, 1, ++sequence_};
  }
  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override {
    EXPECT_TRUE(id.for_range && id.for_repair);
    EXPECT_EQ(request.range, range);
    asked_[to] = {id, std::get<PrepareRangeRequest>(request.body).ballot};
  }
  void fenced(std::uint64_t fence, Result<Ballot> result) override {
    EXPECT_TRUE(ended_.emplace(fence, std::move(result)).second);
  }

  std::uint64_t sequence_ = 0;
};

TEST_F(RangeFencesTest, StandOnceAllHavePromised) {
  const std::uint64_t id = begin();
  answer(1, {});
  answer(1, {});  // a second time
  answer(3, {});
  EXPECT_TRUE(ended_.empty());
  answer(2, {});
  EXPECT_EQ(ended_.at(id).value(), (Ballot{1, 8, 2, 1, 1}));
  EXPECT_EQ(fences_.next_deadline(), never);
}

TEST_F(RangeFencesTest, DoNotAskWhoIsExcepted) {
  const std::uint64_t id = begin(0b010);
  EXPECT_FALSE(asked_.contains(2));
  answer(1, {});
  answer(3, {});
  EXPECT_TRUE(ended_.at(id).has_value());
}

TEST_F(RangeFencesTest, GoAboveWhatRefusesThem) {
  const std::uint64_t id = begin();
  answer(1, {});
  answer(2, {1, 50, 3, 1, 1});
  EXPECT_TRUE(ended_.empty());
  for (const NodeId node : {1, 2, 3}) {
    EXPECT_EQ(asked_.at(node).second.round, 51u);
    answer(node, {});  // the first promise counts for nothing
  }
  EXPECT_EQ(ended_.at(id).value().round, 51u);
}

TEST_F(RangeFencesTest, FailWithoutOneOfTheReplicas) {
  const std::uint64_t silent = begin();
  answer(1, {});
  answer(2, {});
  fences_.tick(now_);
  EXPECT_TRUE(ended_.empty());
  fences_.tick(fences_.next_deadline());
  EXPECT_EQ(ended_.at(silent).error().code, ErrorCode::no_quorum);
  answer(3, {});  // too late

  const std::uint64_t gone = begin();
  fences_.on_no_reply(2, asked_.at(2).first);
  EXPECT_EQ(ended_.at(gone).error().code, ErrorCode::no_quorum);

  const std::uint64_t refused = begin();
  answer(2, {}, ErrorCode::wrong_epoch);
  EXPECT_EQ(ended_.at(refused).error().code, ErrorCode::wrong_epoch);

  const std::uint64_t outbid = begin();
  for (std::uint64_t round = 100; !ended_.contains(outbid); round += 100) {
    ASSERT_LT(round, 1000u);
    answer(1, {1, round, 3, 1, 1});
  }
  EXPECT_EQ(ended_.at(outbid).error().code, ErrorCode::no_quorum);
}

}  // namespace
}  // namespace grey::cluster
