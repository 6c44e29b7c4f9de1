// A replica over the simulator's engine, for tests: asked directly, its answers noted in order.
#pragma once
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/register/record_codec.h"
#include "cluster/store/replica.h"
#include "storage/memory/memory_engine.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster::testing {

using std::chrono::milliseconds;

inline constexpr RangeToken range = 42;

inline Ballot at(std::uint64_t round, std::uint64_t sequence = 1) {
  return {1, round, 7, 1, sequence};
}

inline KeyName name_of(ByteView key) { return KeyName::make("t", key, 5); }

inline Record value_at(const Ballot& ballot, ByteView value) {
  Record record;
  record.ballot = ballot;
  record.kind = RecordKind::value;
  record.operation = {{1, 1}, ballot.round};
  record.value = SharedBytes::copy_of(value);
  return record;
}

class ReplicaTest : public ::testing::Test {
 protected:
  ~ReplicaTest() override { shut_down(); }

  void boot() {
    engine_ = std::make_unique<storage::MemoryEngine>(disk_, executor_);
    replica_ = std::make_unique<Replica>(options_, Shard(), executor_, *engine_,
                                         [this](Error error) { fatal_.push_back(error.code); });
    Status opened = fail(ErrorCode::cancelled);
    replica_->open([&](Status status) { opened = std::move(status); });
    while (!opened && opened.error().code == ErrorCode::cancelled && executor_.run_one()) {
    }
    opened_ = opened ? ErrorCode::ok : opened.error().code;
  }
  void shut_down() {
    replica_.reset();
    engine_.reset();
  }
  void reboot() {
    shut_down();
    boot();
  }
  void crash() {
    disk_.crash(random_);
    reboot();
  }
  void run() { executor_.run_until_idle(); }

  struct Asked {
    std::optional<ReplicaReply> reply;
    int order = 0;
  };
  using Question = std::shared_ptr<Asked>;

  template <typename Body>
  Question ask(ByteView key, Body body) {
    auto asked = std::make_shared<Asked>();
    const bool for_range =
        std::is_same_v<Body, PrepareRangeRequest> || std::is_same_v<Body, RaiseFloorRequest>;
    replica_->handle({1, range, for_range ? KeyName{} : name_of(key), std::move(body)},
                     [this, asked](ReplicaReply reply) {
                       EXPECT_FALSE(asked->reply.has_value());
                       asked->reply = std::move(reply);
                       asked->order = ++answers_;
                     });
    replica_->check_invariants();
    return asked;
  }
  Question prepare(ByteView key, const Ballot& b) { return ask(key, PrepareRequest{b}); }
  Question accept(ByteView key, const Ballot& b, ByteView value = "v") {
    return ask(key, AcceptRequest{value_at(b, value)});
  }
  Question read(ByteView key) { return ask(key, ReadRequest{}); }
  Question prepare_range(const Ballot& b) { return ask("", PrepareRangeRequest{b}); }

  Question remove(ByteView key, const Ballot& b) {
    Record tombstone = value_at(b, "");
    tombstone.kind = RecordKind::tombstone;
    return ask(key, AcceptRequest{std::move(tombstone)});
  }
  /// As a recovery does with a key that it has found to be faulty.
  Question mend(ByteView key, Record record) {
    replica_->begin_mending(name_of(key).token);
    return ask(key, RestoreRequest{std::move(record)});
  }
  /// As after a purge: all that is removed up to `floor` may go.
  Question raise_floor(const Ballot& floor) {
    prepare_range(floor);
    return ask("", RaiseFloorRequest{floor});
  }

  ReplicaReply answer(const Question& asked) {
    run();
    replica_->check_invariants();
    EXPECT_TRUE(asked->reply.has_value());
    return asked->reply.value_or(ReplicaReply{});
  }
  std::optional<Bytes> stored(ByteView key) {
    std::optional<Bytes> found;
    engine_->get(key, nullptr, [&](auto result) { found = *std::move(result); });
    run();
    return found;
  }

  storage::TestExecutor executor_;
  Random random_{21};
  storage::MemoryDisk disk_{Random(22)};
  ReplicaOptions options_;
  std::unique_ptr<storage::MemoryEngine> engine_;
  std::unique_ptr<Replica> replica_;
  std::vector<ErrorCode> fatal_;
  ErrorCode opened_ = ErrorCode::ok;
  int answers_ = 0;
};

}  // namespace grey::cluster::testing
