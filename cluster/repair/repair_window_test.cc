// The window as a repairer uses it, with replicas that take their time.
#include "cluster/repair/repair_window.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "base/random.h"
#include "cluster/repair/repairer.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t small_bytes = RepairWindow::small_value_bytes_max;
constexpr std::size_t large_bytes = small_bytes + 1;

/// Node 1 repairs. One replica of each key has an older, small value.
class RepairsInTime : public ::testing::Test, RepairEnvironment {
 protected:
  void miss(int count, std::size_t value_bytes, NodeId stale) {
    for (int i = 0; i < count; ++i) {
      const KeyName name = KeyName::make("t", std::to_string(keys_.size()), 1);
      keys_[Bytes(name.packed)] = {value_bytes, stale};
      repairer_.note_lagging(name, stale, now_);
    }
  }
  /// Until all is healed. Returns the keys a second.
  double run() {
    const MonotonicTime began = now_ + RepairOptions().hint_delay;
    while (!answers_.empty() || repairer_.next_deadline() != never) {
      if (answers_.empty() || repairer_.next_deadline() < answers_.begin()->first) {
        repairer_.tick(now_ = std::max(now_, repairer_.next_deadline()));
      } else {
        const auto next = answers_.extract(answers_.begin());
        now_ = next.key();
        deliver(next.mapped());
      }
      repairer_.check_invariants();
      if (repairer_.counters().keys_healed == keys_.size()) break;
    }
    EXPECT_EQ(repairer_.counters().keys_healed, keys_.size());
    return static_cast<double>(keys_.size()) / std::chrono::duration<double>(now_ - began).count();
  }

  ReplicaSet replicas_{{1, 2, 3}, 3};
  Duration round_trip_ = 1ms;
  Duration jitter_{};
  std::size_t at_once_max_ = 0;  // keys that had been begun and were not healed
  std::size_t heavy_max_ = 0;    // of those: with a value asked for, or a large one read

 private:
  struct Key {
    std::size_t value_bytes;
    NodeId stale;
  };
  struct Asked {
    NodeId node;
    RequestId id;
    ReplicaRequest request;
  };

  void deliver(const Asked& asked) {
    const Key& key = keys_.at(Bytes(asked.request.key.packed));
    const bool is_stale = asked.node == key.stale;
    ReplicaReply reply;
    reply.granted = true;
    if (std::holds_alternative<ReadRequest>(asked.request.body)) {
      reply.record.kind = RecordKind::value;
      reply.record.ballot = {1, is_stale ? 1u : 2u, 1, 1, 1};
      reply.value_included = wants_value(asked.request);
      if (reply.value_included) {
        reply.record.value = SharedBytes(Bytes(is_stale ? 1 : key.value_bytes, 'v'));
        if (reply.record.value.size() <= small_bytes) heavy_.erase(asked.id.operation);
      }
    } else {
      EXPECT_TRUE(is_stale);
      EXPECT_EQ(record_of(asked.request)->value.size(), key.value_bytes);
      heavy_.erase(asked.id.operation);
    }
    repairer_.on_reply(asked.node, asked.id, reply, now_);
  }
  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override {
    if (wants_value(request)) heavy_.insert(id.operation);
    heavy_max_ = std::max(heavy_max_, heavy_.size());
    const RepairCounters& counted = repairer_.counters();
    at_once_max_ = std::max<std::size_t>(at_once_max_, counted.keys_checked - counted.keys_healed);
    const Duration takes = to == 1 ? Duration(100us) : round_trip_;
    answers_.emplace(now_ + takes + random_.between(Duration(0), jitter_), Asked{to, id, request});
  }
  Placement placement_of(const KeyName&) const override { return {1, replicas_}; }
  void settle(std::uint64_t, const KeyName&) override { ADD_FAILURE(); }
  bool reachable(NodeId) const override { return true; }

  MonotonicTime now_{1s};
  Random random_{1};
  std::map<Bytes, Key> keys_;
  std::multimap<MonotonicTime, Asked> answers_;
  std::set<std::uint64_t> heavy_;
  Repairer repairer_{{.self = 1, .bugs = {}}, *this};
};

TEST_F(RepairsInTime, WhereAnswersComeQuicklyAFewKeysAreEnough) {
  miss(3000, 100, 3);
  EXPECT_GT(run(), 7000);
  EXPECT_LE(at_once_max_, 3 * RepairWindow::keys_at_any_rate) << "before the pace is known";
}

TEST_F(RepairsInTime, WhereTheyTakeLongThePaceIsKeptAndNotExceeded) {
  round_trip_ = 40ms;
  miss(5000, small_bytes, 3);
  EXPECT_NEAR(run(), 1000, 30);
}

TEST_F(RepairsInTime, HoweverLongTheyTakeTheKeysAreBounded) {
  round_trip_ = 1s;
  miss(1000, 100, 3);
  run();
  EXPECT_EQ(at_once_max_, RepairWindow::keys_max);
}

TEST_F(RepairsInTime, LargeValuesBehindSmallOnesAreFewAtOnce) {
  round_trip_ = 100ms;
  miss(500, 100, 3);
  miss(500, large_bytes, 3);
  run();
  EXPECT_EQ(heavy_max_, RepairWindow::places_max);
}

TEST_F(RepairsInTime, SoAreThoseThatHaveReplacedASmallOneHere) {
  round_trip_ = 100ms;
  miss(500, large_bytes, 1);
  run();
  EXPECT_GT(at_once_max_, RepairWindow::places_max);
  EXPECT_EQ(heavy_max_, RepairWindow::places_max);
}

TEST_F(RepairsInTime, AndThoseOfWhichThisNodeIsNoReplica) {
  replicas_ = {{2, 3, 4}, 3};
  round_trip_ = 100ms;
  miss(500, large_bytes, 3);
  run();
  EXPECT_EQ(heavy_max_, RepairWindow::places_max);
}

TEST_F(RepairsInTime, AllIsHealedInWhateverOrderTheAnswersCome) {
  jitter_ = 300ms;
  Random random(2);
  for (int i = 0; i < 200; ++i) {
    miss(static_cast<int>(random.below(20)), random.below(4) == 0 ? large_bytes : small_bytes,
         static_cast<NodeId>(1 + random.below(3)));
  }
  run();
  EXPECT_LE(at_once_max_, RepairWindow::keys_max);
  EXPECT_EQ(heavy_max_, RepairWindow::places_max);
}

}  // namespace
}  // namespace grey::cluster
