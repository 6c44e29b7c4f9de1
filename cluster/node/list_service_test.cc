// Listings over whole nodes in simulated time.
#include "cluster/node/list_service.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <optional>

#include "cluster/node/peer_messages.h"
#include "cluster/node/testing/node_world.h"
#include "protocol/list_messages.h"

namespace grey::cluster::testing {
namespace {

struct Listed {
  ErrorCode code = ErrorCode::ok;
  std::string detail;
  std::map<Bytes, std::optional<Bytes>> keys;  // with their values, if those were asked for
  std::vector<Bytes> in_order;
  std::optional<Bytes> continuation;
};

struct ListWorld : NodeWorld {
  using NodeWorld::NodeWorld;

  /// Puts "<prefix><number>" for all numbers below `count`, in three digits.
  void fill(rpc::Channel& channel, const std::string& prefix, int count) {
    std::vector<Ended> ended(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) {
      put(channel, key_of(prefix, i), &ended[static_cast<std::size_t>(i)], 10s);
    }
    ASSERT_TRUE(run_until_ended());
    for (const Ended& end : ended) ASSERT_EQ(end.code, ErrorCode::ok);
  }
  void put_value(rpc::Channel& channel, const std::string& key, const Bytes& value,
                 std::uint64_t ttl_ms = 0) {
    protocol::PutRequest request{.key = key,
                                 .operation = {{7, 7}, ++sequence},
                                 .window = {topology.epoch, {}, 1u << 20},
                                 .value = value};
    request.terms.ttl_ms = ttl_ms;
    Bytes head;
    protocol::encode_head(request, head);
    Ended ended;
    call(channel, protocol::method::put, head, SharedBytes(value), &ended);
    ASSERT_TRUE(run_until_ended());
    ASSERT_EQ(ended.code, ErrorCode::ok);
  }
  const ListingCounters& counters(NodeId node) { return process(node).node().lists().counters(); }
  static std::string key_of(const std::string& prefix, int number) {
    return prefix + std::to_string(1000 + number).substr(1);
  }
  void start_list(rpc::Channel& channel, const protocol::ListRequest& request, Listed* out,
                  std::uint32_t reply_bytes_max = 1u << 20, Duration timeout = 5s) {
    Bytes head;
    protocol::encode_head(request, head);
    ++calls_out;
    channel.call({.method = protocol::method::list,
                  .deadline = world.now() + timeout,
                  .reply_bytes_max = reply_bytes_max,
                  .tenant = "test",
                  .trace = {},
                  .idempotency = {}},
                 {.head = head, .value = {}}, [this, out](const rpc::Reply& reply) {
                   --calls_out;
                   take(reply, *out);
                 });
  }
  static void take(const rpc::Reply& reply, Listed& out) {
    out.code = reply.code;
    out.detail = Bytes(reply.detail);
    if (!reply.ok()) return;
    protocol::ListReply page;
    ASSERT_EQ(protocol::decode(reply.body, {}, page), ErrorCode::ok);
    for (const protocol::ListEntry& entry : page.entries) {
      EXPECT_TRUE(out.in_order.empty() || Bytes(entry.key) > out.in_order.back());
      out.in_order.emplace_back(entry.key);
      auto& value = out.keys[Bytes(entry.key)];
      if (entry.value) value = Bytes(*entry.value);
    }
    out.continuation.reset();
    if (page.continuation) out.continuation = Bytes(*page.continuation);
  }
  /// One page.
  Listed list(rpc::Channel& channel, const protocol::ListRequest& request,
              std::uint32_t reply_bytes_max = 1u << 20, Duration timeout = 5s) {
    Listed out;
    start_list(channel, request, &out, reply_bytes_max, timeout);
    EXPECT_TRUE(run_until_ended());
    return out;
  }
  /// All pages, of at most `keys_max` each.
  Listed list_all(rpc::Channel& channel, const std::string& prefix, std::uint64_t keys_max,
                  int* pages = nullptr) {
    Listed out;
    std::optional<Bytes> after;
    do {
      protocol::ListRequest request{.prefix = prefix, .after = {}, .keys_max = keys_max};
      if (after) request.after = *after;
      start_list(channel, request, &out);
      EXPECT_TRUE(run_until_ended());
      EXPECT_FALSE(after && out.continuation && *out.continuation <= *after) << "no further";
      after = out.continuation;
      if (pages != nullptr) ++*pages;
    } while (out.code == ErrorCode::ok && after);
    return out;
  }
};

TEST(ListService, EveryKeyOnceInOrderPageByPageThroughAnyNode) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  for (NodeId id = 1; id <= 3; ++id) {
    auto client = w.client_of(id);
    w.fill(*client, "user" + std::to_string(id) + "/", 100);
  }
  for (NodeId id = 1; id <= 3; ++id) {
    auto client = w.client_of(id);
    int pages = 0;
    const Listed all = w.list_all(*client, "user2/", 30, &pages);
    EXPECT_EQ(all.code, ErrorCode::ok);
    ASSERT_EQ(all.in_order.size(), 100u);
    for (int i = 0; i < 100; ++i) EXPECT_EQ(all.in_order[i], ListWorld::key_of("user2/", i));
    EXPECT_EQ(pages, 4);
    EXPECT_EQ(w.list_all(*client, "", 1000).in_order.size(), 300u);
    EXPECT_EQ(w.list_all(*client, "none", 1000).in_order.size(), 0u);
  }
  const ListingCounters& counters = w.process(1).node().lists().counters();
  EXPECT_GT(counters.names, 400u);
  EXPECT_EQ(counters.undecided, 0u) << "quiet replicas agree: nothing is read";
  EXPECT_EQ(counters.keys, 400u);
}

TEST(ListService, RemovedKeysAreNotListedAndWrittenAgainTheyAre) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  Ended removed;
  w.remove(*client, "k003", &removed);
  w.remove(*client, "k007", nullptr);
  ASSERT_TRUE(w.run_until_ended());
  ASSERT_EQ(removed.code, ErrorCode::ok);
  Listed all = w.list_all(*client, "k", 4);
  EXPECT_EQ(all.in_order.size(), 8u);
  EXPECT_FALSE(all.keys.contains("k003") || all.keys.contains("k007"));
  w.put(*client, "k003", nullptr);
  ASSERT_TRUE(w.run_until_ended());
  all = w.list_all(*client, "k", 4);
  EXPECT_EQ(all.in_order.size(), 9u);
  EXPECT_TRUE(all.keys.contains("k003"));
}

TEST(ListService, ManyTombstonesArePassedInFewRounds) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 900);
  for (int i = 0; i < 899; ++i) w.remove(*client, ListWorld::key_of("k", i), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  w.world.run_for(100ms);
  EXPECT_EQ(w.list(*client, {.keys_max = 1}).in_order, std::vector<Bytes>{"k899"});
  EXPECT_LE(w.counters(1).scans, 2 * 6u);
}

TEST(ListService, ValuesComeIfTheyAreAskedFor) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(2);
  w.fill(*client, "k", 50);
  const Listed page = w.list(*client, {.prefix = "k", .after = {}, .with_values = true});
  ASSERT_EQ(page.keys.size(), 50u);
  for (const auto& [key, value] : page.keys) EXPECT_EQ(value, "value of " + key);
  EXPECT_FALSE(page.continuation);
}

TEST(ListService, SmallValuesNeedNoReadsOfTheirOwn) {
  for (const std::size_t nodes : {1, 3, 6}) {
    ListWorld w(1, {}, {}, nodes);
    ASSERT_TRUE(w.start());
    auto client = w.client_of(1);
    w.fill(*client, "k", 200);
    const Bytes large(scan_limit::value_bytes_max + 1, 'v');
    w.put_value(*client, "k100", large);
    w.world.run_for(100ms);
    const Listed page = w.list(*client, {.prefix = "k", .after = {}, .with_values = true});
    ASSERT_EQ(page.keys.size(), 200u);
    for (const auto& [key, value] : page.keys) {
      EXPECT_EQ(value, key == "k100" ? large : "value of " + key);
    }
    EXPECT_EQ(w.counters(1).reads, 1u) << nodes << " nodes";
  }
}

TEST(ListService, ValuesOfMoreThanOneScanComeWhole) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  const auto value_of = [](const Bytes& key) { return key + Bytes(3000, 'v'); };
  for (int i = 0; i < 150; ++i) {
    w.put_value(*client, ListWorld::key_of("k", i), value_of(ListWorld::key_of("k", i)));
  }
  w.world.run_for(100ms);
  const Listed page = w.list(*client, {.prefix = "k", .after = {}, .with_values = true});
  ASSERT_EQ(page.keys.size(), 150u);
  for (const auto& [key, value] : page.keys) EXPECT_EQ(value, value_of(key));
  EXPECT_GT(w.counters(1).scans, 3u);
  EXPECT_EQ(w.counters(1).reads, 0u);
}

TEST(ListService, RecordsInMemoryAreNotReadFromTheEngineAndOthersAre) {
  ListWorld w(1, {}, {}, 1);
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 100);
  const auto gets_of_a_listing = [&] {
    const auto gets = [&] { return w.process(1).engine().counters().gets; };
    const std::uint64_t before = gets();
    const Listed page = w.list(*client, {.prefix = "k", .after = {}, .with_values = true});
    EXPECT_EQ(page.keys.size(), 100u);
    for (const auto& [key, value] : page.keys) EXPECT_EQ(value, "value of " + key);
    return gets() - before;
  };
  EXPECT_EQ(gets_of_a_listing(), 0u);
  w.process(1).kill();
  ASSERT_TRUE(w.start());
  client = w.client_of(1, 51);
  for (int i = 0; i < 100; i += 4) w.get(*client, ListWorld::key_of("k", i), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  w.world.run_for(1s);
  EXPECT_EQ(gets_of_a_listing(), 75u);
}

TEST(ListService, AValueThatExpiresIsReadOnlyOnceItHas) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.put_value(*client, "early", "one", 2000);
  w.put_value(*client, "late", "two", 60'000);
  w.world.run_for(100ms);
  Listed page = w.list(*client, {.with_values = true});
  EXPECT_EQ(page.keys, (decltype(page.keys){{"early", "one"}, {"late", "two"}}));
  EXPECT_EQ(w.counters(1).reads, 0u);
  w.world.run_for(2s);
  page = w.list(*client, {});
  EXPECT_EQ(page.in_order, std::vector<Bytes>{"late"});
  EXPECT_EQ(w.process(1).node().store().coordinator().counters().expiry_writes, 1u);
}

TEST(ListService, AMajorityIsAskedAndTheThirdInPlaceOfOneThatIsSilent) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(3);
  w.fill(*client, "k", 10);
  w.world.run_for(100ms);
  const auto scans_at = [&](NodeId id) {
    return w.process(id).node().store().scanner().counters().scans;
  };
  EXPECT_EQ(w.list(*client, {}).in_order.size(), 10u);
  EXPECT_EQ(scans_at(1), 1u);
  EXPECT_EQ(scans_at(2), 0u);
  w.process(1).pause();
  const MonotonicTime before = w.world.now();
  EXPECT_EQ(w.list(*client, {}).in_order.size(), 10u);
  EXPECT_LT(w.world.now() - before, 2 * ListingLimits().settle_time);
  EXPECT_EQ(scans_at(2), 1u);
  w.process(1).resume();
}

TEST(ListService, ANodeInDoubtIsNotWaitedFor) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.world.run_for(5s);
  w.process(2).pause();  // whom node 1 prefers
  const PeerLinks& links = w.process(1).node().peers();
  ASSERT_TRUE(w.world.run_until([&] { return !links.reachable(2); }, 10s));
  ASSERT_TRUE(links.is_connected(2));
  const MonotonicTime before = w.world.now();
  EXPECT_EQ(w.list(*client, {}).in_order.size(), 10u);
  EXPECT_LT(w.world.now() - before, ListingLimits().settle_time);
  EXPECT_EQ(w.counters(1).scans, 2u);
  w.process(2).resume();
}

TEST(ListService, TheThirdIsAskedAtOnceInPlaceOfOneThatCannotRead) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.world.run_for(100ms);
  w.process(2).disk().options().read_io_error_chance = 1;
  const MonotonicTime before = w.world.now();
  EXPECT_EQ(w.list(*client, {}).in_order.size(), 10u);
  EXPECT_EQ(w.counters(1).scans_lost, 1u);
  EXPECT_LT(w.world.now() - before, ListingLimits().settle_time);
}

TEST(ListService, APageEndsWhereItsAnswerIsFull) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 50);
  const std::uint32_t room = protocol::limit::list_overhead_bytes + 500;
  Listed page = w.list(*client, {.prefix = "k", .after = {}, .with_values = true}, room);
  EXPECT_EQ(page.code, ErrorCode::ok);
  EXPECT_GE(page.in_order.size(), 5u);
  EXPECT_LE(page.in_order.size(), 10u);
  EXPECT_EQ(page.continuation, page.in_order.back());
  page = w.list(*client, {.prefix = "k", .after = {}}, protocol::limit::list_overhead_bytes + 20);
  EXPECT_EQ(page.code, ErrorCode::reply_too_large);
}

TEST(ListService, OneNodeAwayIsTolerated) {
  for (const bool frozen : {false, true}) {
    ListWorld w;
    ASSERT_TRUE(w.start());
    auto client = w.client_of(1);
    w.fill(*client, "k", 100);
    if (frozen) {
      w.process(3).pause();  // nobody is told
    } else {
      w.process(3).kill();
    }
    const MonotonicTime before = w.world.now();
    const Listed all = w.list_all(*client, "k", 40);
    EXPECT_EQ(all.code, ErrorCode::ok);
    EXPECT_EQ(all.in_order.size(), 100u);
    EXPECT_LT(w.world.now() - before, 500ms) << "nobody waits for the one that is away";
    if (frozen) w.process(3).resume();
  }
}

TEST(ListService, WithoutAMajorityItSaysWhoIsMissing) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.process(2).kill();
  w.process(3).kill();
  w.world.run_for(1s);
  const Listed page = w.list(*client, {.prefix = "k", .after = {}});
  EXPECT_EQ(page.code, ErrorCode::no_quorum);
  EXPECT_NE(page.detail.find("without nodes 2, 3"), std::string::npos) << page.detail;
}

// A replica that was away knows nothing of what was written meanwhile, and the one that knows is
// away now: what is listed is found out key by key, and is a majority's again afterwards.
TEST(ListService, WhatOnlyOneReplicaKnowsIsSettledThroughTheRegister) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "a", 20);
  w.process(3).kill();
  w.fill(*client, "b", 20);
  for (int i = 0; i < 10; ++i) w.remove(*client, ListWorld::key_of("a", i), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  // Nobody who knows what node 3 has missed is there to tell it.
  w.process(1).kill();
  w.process(2).kill();
  w.process(3).boot();
  w.process(1).boot();
  const auto sees_another = [&] { return w.process(3).node().peers().reachable(1); };
  ASSERT_TRUE(w.world.run_until(sees_another, 10s));
  auto other = w.client_of(3, 51);
  const Listed all = w.list_all(*other, "", 7);
  EXPECT_EQ(all.code, ErrorCode::ok);
  EXPECT_EQ(all.in_order.size(), 30u);
  EXPECT_FALSE(all.keys.contains("a009"));
  EXPECT_TRUE(all.keys.contains("a010") && all.keys.contains("b000"));
  const ListingCounters& counters = w.process(3).node().lists().counters();
  EXPECT_GE(counters.undecided, 30u);
  const std::uint64_t before = counters.undecided;
  EXPECT_EQ(w.list_all(*other, "", 1000).in_order.size(), 30u);
  EXPECT_EQ(counters.undecided, before) << "the reads have settled them";
}

TEST(ListService, KeysOfManyRangesOnMoreNodesThanReplicas) {
  ListWorld w(1, {}, {}, 6);
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 300);
  w.process(5).kill();
  w.world.run_for(1s);
  for (const NodeId id : {1, 4}) {
    auto any = w.client_of(id, 60 + id);
    const Listed all = w.list_all(*any, "k", 70);
    EXPECT_EQ(all.code, ErrorCode::ok);
    EXPECT_EQ(all.in_order.size(), 300u);
  }
}

TEST(ListService, AListingNobodyWaitsForIsDropped) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.process(2).pause();
  w.process(3).pause();
  Listed out;
  w.start_list(*client, {.prefix = "k", .after = {}}, &out);
  const ListService& lists = w.process(1).node().lists();
  ASSERT_TRUE(w.world.run_until([&] { return lists.under_way() == 1; }, 1s));
  client.reset();
  w.process(2).resume();
  w.process(3).resume();
  EXPECT_TRUE(w.world.run_until([&] { return lists.under_way() == 0; }, 10s));
  EXPECT_NE(out.code, ErrorCode::ok);
}

TEST(ListService, ItEndsByItsDeadline) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.process(2).pause();
  w.process(3).pause();
  const MonotonicTime before = w.world.now();
  const Listed page = w.list(*client, {.prefix = "k", .after = {}}, 1u << 20, 400ms);
  EXPECT_EQ(page.code, ErrorCode::no_quorum);
  EXPECT_LE(w.world.now() - before, 450ms);
  w.process(2).resume();
  w.process(3).resume();
}

TEST(ListService, MoreListingsThanThereIsMemoryForWait) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  std::vector<Listed> out(100);
  for (Listed& one : out) w.start_list(*client, {.prefix = "k", .after = {}}, &one, 16u << 10);
  const ListService& lists = w.process(1).node().lists();
  ASSERT_TRUE(w.world.run_until([&] { return lists.waiting() > 0; }, 1s));
  lists.check_invariants();
  ASSERT_TRUE(w.run_until_ended());
  for (const Listed& one : out) EXPECT_EQ(one.in_order.size(), 10u) << one.detail;
  EXPECT_EQ(lists.under_way() + lists.waiting(), 0u);
}

TEST(ListService, ListingsThatWaitKeepNoOtherWorkOut) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  const std::array clients = {w.client_of(1), w.client_of(1, 51)};  // one may not ask so much
  w.process(2).pause();
  w.process(3).pause();
  std::vector<Listed> out(ListingLimits().waiting_max + 100);
  for (std::size_t i = 0; i < out.size(); ++i) w.start_list(*clients[i % 2], {}, &out[i], 5000, 2s);
  w.world.run_for(100ms);
  const Node& node = w.process(1).node();
  EXPECT_EQ(node.lists().waiting(), ListingLimits().waiting_max);
  EXPECT_EQ(node.admission().waiting(), 0u);
  w.process(2).resume();
  w.process(3).resume();
  ASSERT_TRUE(w.run_until_ended());
}

TEST(ListService, AnotherClientsListingGetsIntoAFullLineAndIsNextButOne) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  const std::array clients = {w.client_of(1), w.client_of(1, 51)};  // of one id
  const auto neighbour = w.other_client_of(1);
  w.process(2).pause();
  w.process(3).pause();
  std::vector<Listed> out(ListingLimits().waiting_max + 100);
  for (std::size_t i = 0; i < out.size(); ++i) w.start_list(*clients[i % 2], {}, &out[i], 5000, 2s);
  w.world.run_for(50ms);
  Listed listed;
  listed.code = ErrorCode::cancelled;
  w.start_list(*neighbour, {}, &listed, 5000, 2s);
  w.world.run_for(50ms);
  const ListService& lists = w.process(1).node().lists();
  lists.check_invariants();
  EXPECT_EQ(lists.waiting(), ListingLimits().waiting_max);
  w.process(2).resume();
  w.process(3).resume();
  ASSERT_TRUE(w.world.run_until([&] { return listed.code != ErrorCode::cancelled; }, 1s));
  EXPECT_EQ(listed.code, ErrorCode::ok);
  EXPECT_GT(lists.waiting(), ListingLimits().waiting_max - 4 * ListingLimits().listings_max);
  ASSERT_TRUE(w.run_until_ended());
}

TEST(ListService, ReadsOfValuesWaitForTheDeviceInTheTurnsOfTheirClient) {
  ListWorld w(1, {.is_device_bound = true}, {}, 1);
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  const Bytes large(scan_limit::value_bytes_max + 1, 'v');
  for (const char* key : {"own", "other"}) w.put_value(*client, key, large);
  w.process(1).kill();  // and with it what was in memory
  ASSERT_TRUE(w.start());
  client = w.client_of(1, 51);
  const auto neighbour = w.other_client_of(1);
  w.world.run_for(5s);
  w.process(1).disk().options().read_interval = 2ms;

  for (int i = 0; i < 600; ++i) w.get(*client, ListWorld::key_of("cold", i), nullptr);
  Listed own, other;
  w.start_list(*client, {.prefix = "own", .after = {}, .with_values = true}, &own);
  w.start_list(*neighbour, {.prefix = "other", .after = {}, .with_values = true}, &other);
  const Coordinator& coordinator = w.process(1).node().store().coordinator();
  ASSERT_TRUE(w.world.run_until([&] { return !other.keys.empty(); }, 5s));
  EXPECT_GT(coordinator.waiting_for_room(), 200u) << "it has waited for another's gets";
  ASSERT_TRUE(w.world.run_until([&] { return !own.keys.empty(); }, 5s));
  EXPECT_EQ(coordinator.waiting_for_room(), 0u) << "it has passed those of its own client";
  ASSERT_TRUE(w.run_until_ended());
}

TEST(ListService, ListingsThatWaitForLongAreOverloaded) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.fill(*client, "k", 10);
  w.process(2).pause();
  w.process(3).pause();
  std::vector<Listed> out(100);
  for (Listed& one : out) w.start_list(*client, {.prefix = "k", .after = {}}, &one, 16u << 10);
  w.world.run_for(ListingLimits().wait_max + 50ms);
  w.process(2).resume();
  w.process(3).resume();
  ASSERT_TRUE(w.run_until_ended());
  const auto overloaded = std::ranges::count(out, ErrorCode::overloaded, &Listed::code);
  const auto ok = std::ranges::count(out, ErrorCode::ok, &Listed::code);
  EXPECT_GT(overloaded, 0);
  EXPECT_GT(ok, 0);
  EXPECT_EQ(ok + overloaded, 100);
  for (const Listed& one : out) {
    EXPECT_EQ(one.in_order.size(), one.code == ErrorCode::ok ? 10u : 0u);
  }
  const ListService& lists = w.process(1).node().lists();
  EXPECT_EQ(lists.under_way(), 0u);
  EXPECT_EQ(lists.counters().refused, static_cast<std::uint64_t>(overloaded));
  EXPECT_EQ(w.list(*client, {.prefix = "k", .after = {}}).code, ErrorCode::ok) << "it came back";
}

TEST(ListService, HostileRequestsAreRefused) {
  ListWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  Ended ended;
  w.call(*client, peer_method::scan, Bytes("\x90", 1), {}, &ended);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(ended.code, ErrorCode::unauthorised);
  w.call(*client, protocol::method::list, Bytes("\x90", 1), {}, &ended);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(ended.code, ErrorCode::bad_request);
  const Bytes long_key(5000, 'k');
  EXPECT_EQ(w.list(*client, {.prefix = long_key, .after = {}}).code, ErrorCode::key_too_large);
}

}  // namespace
}  // namespace grey::cluster::testing
