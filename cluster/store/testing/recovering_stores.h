// Stores that all hold every range, on one executor in virtual time. The first one recovers from
// the others.
#pragma once
#include <gtest/gtest.h>

#include <functional>
#include <optional>

#include "cluster/store/range_recovery.h"
#include "storage/memory/memory_engine.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {

class RecoveringStores : private PeerSender, public RecoveryPeers {
 protected:
  struct Member {
    Member(transport::Executor& executor, NodeId id) : disk(Random(id)), engine(disk, executor) {}
    storage::MemoryDisk disk;
    storage::MemoryEngine engine;
    std::optional<StoreNode> store;
  };

  RecoveringStores(NodeId replicas, std::size_t value_bytes)
      : ring_(Ring::make(everybody_has_all(replicas)).value()), value_bytes_(value_bytes) {
    for (NodeId id = 1; id <= replicas; ++id) {
      members_.push_back(std::make_unique<Member>(executor_, id));
      boot(id, false);
    }
  }

  void boot(NodeId id, bool memory_lost) {
    StoreNodeOptions options;
    options.coordinator.self = id;
    options.coordinator.incarnation = memory_lost ? 2 : 1;
    options.replica.memory_lost = memory_lost;
    options.replica.waiting_max = 500;  // a page is more than it takes at once
    PeerSender& peers = *this;
    Member& member = *members_[id - 1];
    member.store.emplace(options, ring_, executor_, member.engine, peers, Random(id),
                         [](const Error&) { ADD_FAILURE(); });
    EXPECT_TRUE(await<Status>([&](auto done) { member.store->open(done); }));
  }

  static Topology everybody_has_all(NodeId replicas) {
    Topology topology;
    topology.cluster_id = "test";
    topology.virtual_nodes = 1;
    topology.replication_factor = replicas;
    for (NodeId id = 1; id <= replicas; ++id) {
      topology.nodes.push_back({id, "10.0.0." + std::to_string(id) + ":1", "", ""});
    }
    return topology;
  }
  /// Of the range in which tokens wrap around: it has two spans.
  std::vector<KeyName> keys_of_range(int count) const {
    std::vector<KeyName> keys;
    for (int i = 0; std::ssize(keys) < count; ++i) {
      const std::string key = std::to_string(i);
      const Token token = token_of("t", key);
      if (ring_.end_of(ring_.range_of(token)) == range_)
        keys.push_back(KeyName::make("t", key, token));
    }
    return keys;
  }
  static Ballot in_round(std::uint64_t round) { return {1, round, 2, 1, 1}; }
  Record value_of_round(std::uint64_t round) const {
    Record record;
    record.ballot = in_round(round);
    record.kind = RecordKind::value;
    record.operation = {{1, 1}, round};
    record.value = SharedBytes(Bytes(value_bytes_, static_cast<char>('0' + round)));
    return record;
  }

  StoreNode& store(NodeId id) { return *members_[id - 1]->store; }
  template <typename Value>
  Value await(auto begin) {
    std::optional<Value> ended;
    begin([&](Value value) { ended = std::move(value); });
    executor_.run_until([&] { return ended.has_value(); });
    return std::move(ended).value();
  }
  ReplicaReply ask_replica(NodeId id, const KeyName& key, auto body) {
    return await<ReplicaReply>(
        [&](auto done) { store(id).replica().handle({1, range_, key, std::move(body)}, done); });
  }

  /// Once, and all of the range.
  std::optional<RangeRecovery::Failure> recover(RecoveryCounters& counters) {
    RangeRecovery recovery(store(1), *this, executor_, members_[0]->engine, range_, std::nullopt,
                           counters, {});
    return await<std::optional<RangeRecovery::Failure>>([&](auto done) { recovery.start(done); });
  }

  storage::TestExecutor executor_;
  const Ring ring_;
  const RangeToken range_ = ring_.end_of(ring_.range_of(0));
  std::vector<std::unique_ptr<Member>> members_;
  std::vector<CopyRequest> copy_requests_;          // all that were made
  std::function<void(Bytes& body)> change_copies_;  // on their way

 private:
  // Only the first node asks anything.
  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override {
    executor_.post([=, this] {
      store(to).on_peer_request(
          request, [=, this](const ReplicaReply& reply) { store(1).on_peer_reply(to, id, reply); });
    });
  }
  bool reachable(NodeId) const override { return true; }
  void ask(NodeId to, const RoundRequest& request, Answered<RoundReply> done) override {
    executor_.post([=, this, done = std::move(done)]() mutable {
      done(store(to).copies().on_round(request));
    });
  }
  // As bytes, for the limits of what is decoded.
  void ask(NodeId to, const CopyRequest& request, Answered<SharedBytes> done) override {
    copy_requests_.push_back(request);
    executor_.post([=, this, done = std::move(done)]() mutable {
      auto asked = decode_copy_request(encoded(request));
      if (!asked) return done(std::unexpected(asked.error()));
      store(to).copies().on_copy(*asked,
                                 [this, done = std::move(done)](Result<Bytes> body) mutable {
                                   if (!body) return done(std::unexpected(body.error()));
                                   EXPECT_LE(body->size(), copy_reply_bytes_max(value_bytes_));
                                   if (change_copies_) change_copies_(*body);
                                   done(SharedBytes(*std::move(body)));
                                 });
    });
  }
  static Bytes encoded(const auto& message) {
    Bytes bytes;
    encode(message, bytes);
    return bytes;
  }

  const std::size_t value_bytes_;
};

}  // namespace grey::cluster
