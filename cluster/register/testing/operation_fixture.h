// What tests of one operation share: a source of ballots, and replies written by hand.
#pragma once
#include <gtest/gtest.h>

#include <optional>

#include "cluster/register/operation.h"

namespace grey::cluster {

inline constexpr std::uint64_t test_epoch = 1;
inline constexpr NodeId test_self = 9;

/// A ballot of another coordinator, unless `node` says otherwise.
inline Ballot foreign(std::uint64_t round, std::uint64_t sequence = 1, NodeId node = 5) {
  return {test_epoch, round, node, 1, sequence};
}

inline OperationId operation_id(std::uint64_t number) { return {{1, 2}, number}; }

inline Record value_record(const Ballot& ballot, ByteView value, std::uint64_t operation,
                           std::optional<Ballot> base = {}) {
  Record record;
  record.ballot = ballot;
  record.kind = RecordKind::value;
  record.base = base;
  record.operation = operation_id(operation);
  record.value = SharedBytes::copy_of(value);
  return record;
}

inline Record tombstone_record(const Ballot& ballot, std::uint64_t operation,
                               std::optional<Ballot> base = {}) {
  Record record = value_record(ballot, "", operation, base);
  record.kind = RecordKind::tombstone;
  return record;
}

class TestBallots final : public BallotSource {
 public:
  Ballot mint(std::uint64_t round) override {
    return {test_epoch, round, test_self, 1, ++sequence_};
  }
  std::uint64_t epoch() const override { return test_epoch; }
  std::uint64_t unix_time_ms() const override { return unix_ms; }

  std::uint64_t unix_ms = 0;

 private:
  std::uint64_t sequence_ = 0;
};

/// A step with what the operation held for it at that moment.
struct SeenStep : Step {
  Ballot ballot;           // prepare
  Record record;           // accept
  OperationResult result;  // finish
};

/// An operation whose steps can still be looked at when it has gone on.
class SeenOperation : public Operation {
 public:
  using Operation::Operation;

  SeenStep begin_read() { return see(Operation::begin_read()); }
  SeenStep begin_prepare() { return see(Operation::begin_prepare()); }
  SeenStep begin_home_accept(const Ballot& home, const Record* cached) {
    return see(Operation::begin_home_accept(home, cached));
  }
  SeenStep begin_home_read(const Ballot& home) { return see(Operation::begin_home_read(home)); }
  SeenStep on_reply(std::size_t replica, const ReplicaReply& reply) {
    return see(Operation::on_reply(replica, reply));
  }
  SeenStep on_no_reply(std::size_t replica) { return see(Operation::on_no_reply(replica)); }
  SeenStep on_timeout() { return see(Operation::on_timeout()); }

 private:
  SeenStep see(Step step) {
    return {step, step.kind == Step::Kind::prepare ? ballot() : Ballot(),
            step.kind == Step::Kind::accept ? record() : Record(),
            step.kind == Step::Kind::finish ? take_result() : OperationResult()};
  }
};

class OperationFixture : public ::testing::Test {
 protected:
  static constexpr std::uint64_t mine = 77;  // the operation under test

  static OperationRequest request(OperationKind kind, ByteView value = "new") {
    OperationRequest r;
    r.kind = kind;
    r.key = KeyName::make("t", "k", 1);
    r.placement.range = 42;
    r.placement.replicas.nodes = {1, 2, 3};
    r.placement.replicas.count = 3;
    r.id = operation_id(mine);
    r.window = {test_epoch, {}, 100};
    r.value = SharedBytes::copy_of(value);
    return r;
  }
  static OperationRequest cas(ByteView expected, ByteView value) {
    OperationRequest r = request(OperationKind::cas, value);
    r.expected.kind = Expectation::Kind::value;
    r.expected.value = SharedBytes::copy_of(expected);
    return r;
  }
  SeenOperation operation(OperationRequest r, std::uint64_t round_seen = 0) {
    SeenOperation made(std::move(r), round_seen, ballots_);
    made.set_turn(true);
    return made;
  }

  // Replies.
  static ReplicaReply reply() {
    ReplicaReply r;
    r.epoch = test_epoch;
    r.granted = true;
    return r;
  }
  /// To READ, or (with promise_at) to PREPARE.
  static ReplicaReply holds(const Record& record, const Ballot& range_promise = {}) {
    ReplicaReply r = reply();
    r.record = record;
    r.key_promise = record.ballot;
    r.range_promise = range_promise;
    r.value_included = true;
    return r;
  }
  static ReplicaReply digest_of(const Record& record) {
    ReplicaReply r = holds(record);
    r.record.value = {};
    r.value_included = !record.has_value();
    return r;
  }
  static ReplicaReply absent(const Ballot& purge_floor = {}) {
    ReplicaReply r = reply();
    r.record.ballot = purge_floor;
    r.purge_floor = purge_floor;
    r.range_promise = purge_floor;
    r.value_included = true;
    return r;
  }
  static ReplicaReply refused(const Ballot& promise) {
    ReplicaReply r = reply();
    r.granted = false;
    r.key_promise = promise;
    return r;
  }
  static ReplicaReply accepted() { return reply(); }
  static ReplicaReply failed(ErrorCode error) {
    ReplicaReply r = reply();
    r.error = error;
    r.granted = false;
    return r;
  }

  /// Both of the first two replicas answer the same.
  static SeenStep majority(SeenOperation& op, const ReplicaReply& r) { return both(op, r, r); }
  static SeenStep both(SeenOperation& op, const ReplicaReply& first, const ReplicaReply& second) {
    const SeenStep step = op.on_reply(0, first);
    EXPECT_EQ(step.kind, Step::Kind::wait);
    SeenStep last = op.on_reply(1, second);
    op.check_invariants();
    return last;
  }
  /// All acceptors refuse; the pause is over; the next PREPARE.
  static SeenStep prepare_after_refusal(SeenOperation& op, const Ballot& promise) {
    EXPECT_EQ(majority(op, refused(promise)).kind, Step::Kind::pause);
    SeenStep step = op.on_timeout();
    EXPECT_EQ(step.kind, Step::Kind::prepare);
    return step;
  }
  /// The same of a get, up to the READ that comes before its next PREPARE.
  static void read_after_refusal(SeenOperation& op, const Ballot& promise) {
    EXPECT_EQ(majority(op, refused(promise)).kind, Step::Kind::pause);
    EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  }

  TestBallots ballots_;
};

}  // namespace grey::cluster
