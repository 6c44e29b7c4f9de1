// What a replica says that its cache takes, against what the heap says. A program of its own, since
// it has its allocator replaced.
#include "base/testing/heap_allocations.h"
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster::testing {
namespace {

// The parameter: how many requests wait for each key while it is loaded.
class ReplicaFootprint : public ReplicaTest, public ::testing::WithParamInterface<int> {
 protected:
  static constexpr int keys = 3000;

  template <typename Body>
  void ask_for_each_key(const Body& body, int times) {
    int answered = 0;
    for (int key = 0; key < keys; ++key) {
      for (int i = 0; i < times; ++i) {
        replica_->handle({1, range, name_of(std::to_string(key)), body},
                         [&](const ReplicaReply& reply) {
                           if (reply.error == ErrorCode::ok) ++answered;
                         });
      }
      run();
    }
    EXPECT_EQ(answered, keys * times);
  }
};

TEST_P(ReplicaFootprint, LoadedKeysTakeWhatIsCounted) {
  boot();
  ask_for_each_key(AcceptRequest{value_at(at(1), Bytes(100, 'v'))}, 1);
  reboot();
  run();
  const std::int64_t before = heap_held_bytes();
  ask_for_each_key(ReadRequest{true}, GetParam());
  const auto taken = static_cast<double>(heap_held_bytes() - before) / keys;
  const auto counted = static_cast<double>(replica_->cached_bytes()) / keys;
  EXPECT_NEAR(taken, counted, counted / 10);
}

INSTANTIATE_TEST_SUITE_P(Waiting, ReplicaFootprint, ::testing::Values(1, 8));

// A swap's message has the expected value, too.
TEST_F(ReplicaTest, ValuesOutOfLargerMessagesTakeWhatIsCounted) {
  constexpr std::size_t value_bytes = 100'000;
  boot();
  for (int key = 0; key < 100; ++key) {
    const SharedBytes message(Bytes(2 * value_bytes, 'v'));
    Record record = value_at(at(1), Bytes(value_bytes, 'v'));
    record.value = SharedBytes::keep(message.view().substr(value_bytes), message);
    replica_->handle({1, range, name_of(std::to_string(key)), AcceptRequest{record}},
                     [](const ReplicaReply& reply) { EXPECT_EQ(reply.error, ErrorCode::ok); });
    run();
  }
  const auto counted = static_cast<double>(replica_->cached_bytes());
  const std::int64_t before = heap_held_bytes();
  replica_.reset();
  EXPECT_NEAR(static_cast<double>(before - heap_held_bytes()), counted, counted / 10);
}

}  // namespace
}  // namespace grey::cluster::testing
