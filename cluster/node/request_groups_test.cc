#include "cluster/node/request_groups.h"

#include <gtest/gtest.h>

#include "cluster/node/peer_messages.h"
#include "cluster/ring/token.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {
namespace {

using std::chrono::milliseconds;

struct Sent {
  NodeId to;
  protocol::Lane lane;
  rpc::CallOptions options;
  Bytes body;
  rpc::CallSink* sink;
  std::uint64_t cookie;
};

class RequestGroupsTest : public ::testing::Test, private GroupCarrier {
 protected:
  static ReplicaRequest prepare(const std::string& key) {
    return {1, 5, KeyName::make("t", key, token_of("t", key)),
            PrepareRequest{{1, 2, 3, 4, 5}, false}};
  }
  static ReplicaRequest accept(const std::string& key, std::size_t value_bytes = 3) {
    Record record;
    record.ballot = {1, 2, 3, 4, 5};
    record.kind = RecordKind::value;
    record.operation = {{1, 1}, 1};
    record.value = SharedBytes(Bytes(value_bytes, 'v'));
    return {1, 5, KeyName::make("t", key, token_of("t", key)), AcceptRequest{record}};
  }
  static ReplicaRequest learn(const std::string& key, std::size_t value_bytes = 3) {
    ReplicaRequest request = accept(key, value_bytes);
    request.body = LearnRequest{std::get<AcceptRequest>(request.body).record};
    return request;
  }
  static ReplicaRequest read(const std::string& key,
                             ReadRequest how = {.want_value = false, .likely_at_hand = true}) {
    return {1, 5, KeyName::make("t", key, token_of("t", key)), how};
  }
  void add(NodeId to, const ReplicaRequest& request) {
    groups_.add(to, {.operation = ++operations_, .step = 1}, request, false);
  }
  void add_unhurried(NodeId to, const ReplicaRequest& request) {
    groups_.add_unhurried(to, {.operation = ++operations_, .step = 1}, request, false);
  }
  void pass(Duration time) {
    bool over = false;
    executor_.schedule_after(time, [&] { over = true; });
    executor_.run_until([&] { return over; });
  }
  static std::vector<std::uint32_t> methods_in(const Sent& sent) {
    std::vector<std::uint32_t> out;
    GroupReader messages(sent.body);
    while (const auto next = messages.next()) {
      EXPECT_TRUE(decode_peer_request(next->number, next->message, {}).has_value());
      out.push_back(next->number);
    }
    EXPECT_TRUE(messages.is_whole());
    return out;
  }
  static void answer(const Sent& sent, ByteView body, ErrorCode code = ErrorCode::ok) {
    rpc::Reply reply;
    reply.code = code;
    reply.sent = reply.answered = code == ErrorCode::ok;
    reply.body = body;
    sent.sink->on_reply(sent.cookie, reply);
  }
  static Bytes granted(std::uint64_t epoch) {
    ReplicaReply reply;
    reply.epoch = epoch;
    reply.granted = true;
    Bytes head;
    encode_peer_reply(reply, head);
    return head;
  }

  storage::TestExecutor executor_;
  RequestGroups groups_{executor_, *this};
  std::uint64_t operations_ = 0;
  std::vector<Sent> sent_;
  std::vector<std::size_t> over_;
  // By operation: the epoch that its answer named, or 0 for none.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> answers_;
  std::function<void()> on_answer_ = [] {};

 private:
  void send_group(NodeId to, protocol::Lane lane, const rpc::CallOptions& options, ByteView body,
                  rpc::CallSink& sink, std::uint64_t cookie) override {
    sent_.push_back({to, lane, options, Bytes(body), &sink, cookie});
  }
  void on_group_over(NodeId, protocol::Lane, const rpc::Reply&, std::size_t count) override {
    over_.push_back(count);
  }
  void on_answer(NodeId, const RequestId& id, const ReplicaReply* reply) override {
    answers_.emplace_back(id.operation, reply == nullptr ? 0 : reply->epoch);
    on_answer_();
  }
};

TEST_F(RequestGroupsTest, WhatATurnHasForAPeerLeavesTogether) {
  add(2, accept("a"));
  add(3, accept("a"));
  add(2, prepare("c"));
  EXPECT_TRUE(sent_.empty());
  executor_.run_until_idle();
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[0].to, 2u);
  EXPECT_EQ(methods_in(sent_[0]),
            (std::vector<std::uint32_t>{peer_method::accept, peer_method::prepare}));
  EXPECT_EQ(methods_in(sent_[1]), std::vector<std::uint32_t>{peer_method::accept});
  add(2, accept("d"));
  executor_.run_until_idle();
  ASSERT_EQ(sent_.size(), 3u);
  EXPECT_EQ(methods_in(sent_[2]).size(), 1u);
}

TEST_F(RequestGroupsTest, WhatNobodyWaitsForLeavesTogetherAfterTenMilliseconds) {
  add_unhurried(2, accept("a"));
  pass(milliseconds(6));
  add_unhurried(3, accept("b"));
  add_unhurried(2, accept("c"));
  EXPECT_TRUE(sent_.empty());
  pass(milliseconds(5));
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[0].to, 2u);
  EXPECT_EQ(methods_in(sent_[0]).size(), 2u);
  add_unhurried(2, accept("d"));
  pass(milliseconds(11));
  EXPECT_EQ(sent_.size(), 3u);
}

TEST_F(RequestGroupsTest, WhatNobodyWaitsForLeavesWithTheNextThatSomebodyDoes) {
  add_unhurried(2, accept("a"));
  add_unhurried(3, accept("a"));
  add(2, accept("b"));
  add_unhurried(2, accept("c"));
  pass(Duration(1));
  ASSERT_EQ(sent_.size(), 1u);
  EXPECT_EQ(methods_in(sent_[0]).size(), 3u);
  groups_.hurry(3);
  groups_.hurry(2);  // there is nothing for it
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[1].to, 3u);
  for (int i = 0; i < 1000; ++i) add_unhurried(2, prepare("key"));
  EXPECT_GE(sent_.size(), 5u) << "they do not pile up";
  groups_.send_all();
  std::size_t messages = 0;
  for (const Sent& sent : sent_) messages += methods_in(sent).size();
  EXPECT_EQ(messages, 1004u);
}

TEST_F(RequestGroupsTest, AFullGroupDoesNotWaitForTheEndOfTheTurn) {
  for (int i = 0; i < 70; ++i) add(2, accept("key", 4096));
  EXPECT_GT(sent_.size(), 3u);
  for (const Sent& sent : sent_) EXPECT_LT(sent.body.size(), 64u << 10);
  for (int i = 0; i < 1000; ++i) add(2, prepare("key"));
  executor_.run_until_idle();
  std::size_t messages = 0;
  for (const Sent& sent : sent_) messages += methods_in(sent).size();
  EXPECT_EQ(messages, 1070u);
}

TEST_F(RequestGroupsTest, AnswersFindTheirOperationsInAnyOrder) {
  for (const char* const key : {"a", "b", "c"}) add(2, accept(key));
  executor_.run_until_idle();
  GroupWriter body;
  for (const std::uint32_t number : {2u, 0u, 1u}) body.add(number, granted(10 + number));
  answer(sent_[0], body.body());
  using Answers = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  EXPECT_EQ(answers_, (Answers{{3, 12}, {1, 10}, {2, 11}}));
  EXPECT_EQ(over_, std::vector<std::size_t>{3});
}

TEST_F(RequestGroupsTest, EveryMessageIsAnsweredOnceWhateverComesBack) {
  for (const char* const key : {"a", "b", "c"}) add(2, accept(key));
  executor_.run_until_idle();
  GroupWriter body;
  body.add(1, granted(7));
  body.add(1, granted(8));    // twice
  body.add(9, granted(9));    // nobody asked
  body.add(2, "no message");  // malformed
  answer(sent_[0], body.body());
  using Answers = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  EXPECT_EQ(answers_, (Answers{{2, 7}, {1, 0}, {3, 0}}));

  answers_.clear();
  for (const char* const key : {"a", "b"}) add(3, prepare(key));
  executor_.run_until_idle();
  answer(sent_[1], {}, ErrorCode::idle_timeout);
  EXPECT_EQ(answers_, (Answers{{4, 0}, {5, 0}}));
}

TEST_F(RequestGroupsTest, WhoeverIsAnsweredMayAskAgain) {
  for (int i = 0; i < 200; ++i) add(2, prepare("key"));
  executor_.run_until_idle();
  on_answer_ = [this] { add(3, accept("next", 4096)); };
  answer(sent_[0], {}, ErrorCode::idle_timeout);
  on_answer_ = [] {};
  executor_.run_until_idle();
  std::size_t messages = 0;
  for (std::size_t i = 1; i < sent_.size(); ++i) messages += methods_in(sent_[i]).size();
  EXPECT_EQ(messages, 200u);
  for (std::size_t i = 1; i < sent_.size(); ++i) answer(sent_[i], {}, ErrorCode::idle_timeout);
  EXPECT_EQ(answers_.size(), 400u);
}

TEST_F(RequestGroupsTest, ReadsLeaveTogetherAheadOfWritesAndTakeNoneAlong) {
  using Methods = std::vector<std::uint32_t>;
  add(2, accept("a"));
  add(2, read("a"));
  add_unhurried(3, accept("a"));
  add(3, read("b"));
  add(2, read("c"));
  pass(Duration(1));
  ASSERT_EQ(sent_.size(), 3u);
  EXPECT_EQ(sent_[0].to, 3u);
  EXPECT_EQ(methods_in(sent_[0]), Methods{peer_method::read});
  EXPECT_EQ(methods_in(sent_[1]), (Methods{peer_method::read, peer_method::read}));
  EXPECT_EQ(methods_in(sent_[2]), Methods{peer_method::accept});
}

TEST_F(RequestGroupsTest, RepairHasGroupsOfItsOwnOnTheBulkLane) {
  using Methods = std::vector<std::uint32_t>;
  add(2, accept("a"));
  groups_.add(2, {.operation = 1, .step = 1, .for_repair = true}, learn("b"), false);
  add(2, read("c"));
  groups_.add(2, {.operation = 2, .step = 1, .for_repair = true}, read("d", {false}), false);
  pass(Duration(1));
  ASSERT_EQ(sent_.size(), 3u);
  EXPECT_EQ(methods_in(sent_[0]), Methods{peer_method::read});
  EXPECT_EQ(methods_in(sent_[1]), Methods{peer_method::accept});
  EXPECT_EQ(methods_in(sent_[2]), (Methods{peer_method::learn, peer_method::read}));
  EXPECT_EQ(sent_[0].lane, protocol::Lane::data);
  EXPECT_EQ(sent_[1].lane, protocol::Lane::data);
  EXPECT_EQ(sent_[2].lane, protocol::Lane::bulk);
}

TEST_F(RequestGroupsTest, TakeOfRepairWhatIsSmallAndHasASmallAnswer) {
  const RequestId id{.operation = 1, .for_repair = true};
  EXPECT_TRUE(RequestGroups::takes(id, read("a", {false})));
  EXPECT_FALSE(RequestGroups::takes(id, read("a", {true})));
  EXPECT_TRUE(RequestGroups::takes(id, learn("a", 4096)));
  EXPECT_FALSE(RequestGroups::takes(id, learn("a", 4097)));
  EXPECT_FALSE(RequestGroups::takes({.operation = 1}, learn("a")));
}

TEST_F(RequestGroupsTest, TakeOnlyReadsThatAreLikelyAtHandAndWantNoValue) {
  EXPECT_TRUE(RequestGroups::takes({.operation = 1}, read("a")));
  for (const ReadRequest how : {ReadRequest{.want_value = true, .likely_at_hand = true},
                                ReadRequest{.want_value = false, .may_overtake = true}}) {
    EXPECT_FALSE(RequestGroups::takes({.operation = 1}, read("a", how)));
  }
}

TEST_F(RequestGroupsTest, TakeOnlySmallWritesThatAreNotOfARangeOrRepair) {
  EXPECT_TRUE(RequestGroups::takes({.operation = 1}, accept("a", 4096)));
  EXPECT_FALSE(RequestGroups::takes({.operation = 1}, accept("a", 4097)));
  EXPECT_TRUE(RequestGroups::takes({.operation = 1}, prepare("a")));
  ReplicaRequest other = prepare("a");
  other.body = PrepareRequest{{1, 2, 3, 4, 5}, true};  // wants the value
  EXPECT_FALSE(RequestGroups::takes({.operation = 1}, other));
  other.body = ReadRequest{false};
  EXPECT_FALSE(RequestGroups::takes({.operation = 1}, other));
  EXPECT_FALSE(RequestGroups::takes({.operation = 1, .for_range = true}, prepare("a")));
  EXPECT_FALSE(RequestGroups::takes({.operation = 1, .for_repair = true}, prepare("a")));
}

}  // namespace
}  // namespace grey::cluster
