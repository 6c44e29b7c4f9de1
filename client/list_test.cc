// Listings and batches of the client against fake nodes.
#include <gtest/gtest.h>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <optional>
#include <set>

#include <grey/sync_client.h>

#include "client/testing/fake_cluster.h"

namespace grey {
namespace {

using namespace std::chrono_literals;
using boost::system::error_code;
using client::testing::Behaviour;
using client::testing::FakeCluster;
namespace asio = boost::asio;

class ListAndBatch : public ::testing::Test {
 protected:
  Options options() {
    Options out;
    out.seeds = cluster.endpoints();
    out.tenant = "tests";
    return out;
  }
  static std::string key_of(int number) { return "key" + std::to_string(1000 + number); }
  void fill(SyncClient& client, int count) {
    std::vector<Operation> operations;
    for (int i = 0; i < count; ++i)
      operations.push_back(Operation::put(key_of(i), "v" + key_of(i)));
    error_code ec;
    const BatchResult result = client.batch(std::move(operations), ec);
    ASSERT_FALSE(ec) << ec.message();
    ASSERT_EQ(result.outcomes.size(), static_cast<std::size_t>(count));
    for (const OperationOutcome& outcome : result.outcomes) {
      ASSERT_FALSE(outcome.error) << outcome.error.message();
      EXPECT_TRUE(outcome.version);
    }
  }
  FakeCluster cluster;
};

TEST_F(ListAndBatch, APageAndTheNextOne) {
  SyncClient client(options());
  fill(client, 25);
  error_code ec;
  ListPage page = client.list("key", ec, {.page_keys = 10});
  ASSERT_FALSE(ec) << ec.message();
  ASSERT_EQ(page.keys.size(), 10u);
  EXPECT_EQ(page.keys[0].key, key_of(0));
  EXPECT_TRUE(page.keys[0].version);
  EXPECT_EQ(page.keys[0].value, "");
  ASSERT_TRUE(page.next);
  page = client.list("key", ec, {.after = page.next, .values = true});
  EXPECT_EQ(page.keys.size(), 15u);
  EXPECT_EQ(page.keys[0].key, key_of(10));
  EXPECT_EQ(page.keys[0].value, "v" + key_of(10));
  EXPECT_FALSE(page.next);
  EXPECT_TRUE(client.list("none", ec).keys.empty());
  EXPECT_EQ(client.list("", ec).keys.size(), 25u);
}

TEST_F(ListAndBatch, AWalkOverAllPages) {
  SyncClient client(options());
  fill(client, 103);
  std::vector<std::string> keys;
  error_code ec;
  const ListVisitor visitor = [&](const ListPage& page) {
    for (const ListedKey& key : page.keys) keys.push_back(key.key);
    return true;
  };
  ListSummary summary = client.list_all("key", visitor, ec, {.page_keys = 10});
  ASSERT_FALSE(ec) << ec.message();
  EXPECT_EQ(summary.keys, 103u);
  EXPECT_FALSE(summary.next);
  ASSERT_EQ(keys.size(), 103u);
  for (int i = 0; i < 103; ++i) EXPECT_EQ(keys[static_cast<std::size_t>(i)], key_of(i));

  keys.clear();
  summary =
      client.async().async_list_all("key", {.page_keys = 10}, visitor, asio::use_future).get();
  EXPECT_EQ(summary.keys, 103u);
  EXPECT_EQ(keys.size(), 103u);
  EXPECT_FALSE(summary.next);
}

TEST_F(ListAndBatch, AVisitorEndsTheWalkWhereItLikes) {
  SyncClient client(options());
  fill(client, 50);
  int pages = 0;
  const ListSummary summary =
      client.async()
          .async_list_all(
              "key", {.page_keys = 10}, [&](const ListPage&) { return ++pages < 2; },
              asio::use_future)
          .get();
  EXPECT_EQ(pages, 2);
  EXPECT_EQ(summary.keys, 20u);
  EXPECT_EQ(summary.next, key_of(19));
}

TEST_F(ListAndBatch, APageIsMadeByAnotherNodeWhenOneIsSilentOrGone) {
  Options impatient = options();
  impatient.timeout = 20s;
  SyncClient client(impatient);
  fill(client, 5);
  const NodeId first = cluster.home_of("tests", "key");
  cluster.stop(first);
  error_code ec;
  EXPECT_EQ(client.list("key", ec).keys.size(), 5u);
  EXPECT_FALSE(ec) << ec.message();
  cluster.start(first);
  cluster.set_behaviour(first, Behaviour::silent);
  EXPECT_EQ(client.list("key", ec).keys.size(), 5u);
  EXPECT_FALSE(ec) << ec.message();
}

TEST_F(ListAndBatch, AValueThatDoesNotFitIsAskedForWithMoreRoom) {
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.value_bytes_max = 3u << 20;
  }
  SyncClient client(options());
  error_code ec;
  client.put("large", std::string(2u << 20, 'x'), ec);
  ASSERT_FALSE(ec);
  const ListPage page = client.list("large", ec, {.values = true});
  ASSERT_FALSE(ec) << ec.message();
  ASSERT_EQ(page.keys.size(), 1u);
  EXPECT_EQ(page.keys[0].value.size(), 2u << 20);
}

TEST_F(ListAndBatch, APageEndsByItsTimeout) {
  SyncClient client(options());
  fill(client, 5);
  for (const NodeId node : {1, 2, 3}) cluster.set_behaviour(node, Behaviour::silent);
  error_code ec;
  const ListPage page = client.list("key", ec, {.timeout = 300ms});
  EXPECT_EQ(ec, errc::deadline_exceeded) << ec.message();
  const ListSummary summary = client.list_all("key", [](const ListPage&) { return true; }, ec,
                                              {.after = "key3", .timeout = 300ms});
  EXPECT_EQ(ec, errc::deadline_exceeded);
  EXPECT_EQ(summary.next, "key3") << "where to go on";
}

TEST_F(ListAndBatch, AWalkCanBeCancelled) {
  asio::io_context io;
  Client client(io, options());
  {
    SyncClient filler(options());
    fill(filler, 50);
  }
  asio::cancellation_signal signal;
  error_code outcome;
  ListSummary summary;
  bool done = false;
  client.async_list_all(
      "key", {.page_keys = 10},
      [&](const ListPage&) {
        signal.emit(asio::cancellation_type::total);
        return true;
      },
      asio::bind_cancellation_slot(signal.slot(), [&](error_code ec, ListSummary s) {
        outcome = ec;
        summary = std::move(s);
        done = true;
      }));
  while (!done) io.run_one_for(10s);
  EXPECT_EQ(outcome, asio::error::operation_aborted);
  EXPECT_EQ(summary.keys, 10u);
  EXPECT_EQ(summary.next, key_of(9));
}

TEST_F(ListAndBatch, EachOperationHasItsOwnOutcome) {
  SyncClient client(options());
  error_code ec;
  client.put("a", "1", ec);
  client.put("b", "1", ec);
  std::vector<Operation> operations = {
      Operation::get("a"),
      Operation::get("none"),
      Operation::put("", "x"),
      Operation::cas("b", Expect::value("2"), "3"),
      Operation::cas("c", Expect::absent(), "4"),
      Operation::remove("d"),
  };
  const BatchResult result = client.batch(std::move(operations), ec);
  ASSERT_FALSE(ec) << ec.message();
  ASSERT_EQ(result.outcomes.size(), 6u);
  EXPECT_FALSE(result.outcomes[0].error);
  EXPECT_EQ(result.outcomes[0].value, "1");
  EXPECT_TRUE(result.outcomes[0].version);
  EXPECT_EQ(result.outcomes[1].error, errc::not_found);
  EXPECT_EQ(result.outcomes[2].error, errc::bad_request);
  EXPECT_EQ(result.outcomes[3].error, errc::precondition_failed);
  EXPECT_TRUE(result.outcomes[3].version) << "of what stood in the way";
  EXPECT_FALSE(result.outcomes[4].error);
  EXPECT_TRUE(result.outcomes[4].token);
  EXPECT_FALSE(result.outcomes[5].error);
  EXPECT_FALSE(result.outcomes[5].version);
  EXPECT_TRUE(client.batch({}, ec).outcomes.empty());
  EXPECT_FALSE(ec);
}

TEST_F(ListAndBatch, OperationsOfOneKeyKeepTheirOrderThoughOneIsRetriedAndOneFails) {
  SyncClient client(options());
  fill(client, 1);
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.overloaded_left = 1;
  }
  error_code ec;
  const BatchResult result =
      client.batch({Operation::put("a", "first"), Operation::get("a"),
                    Operation::cas("a", Expect::absent(), "no"), Operation::put("a", "last")},
                   ec);
  ASSERT_EQ(result.outcomes.size(), 4u);
  EXPECT_EQ(result.outcomes[1].value, "first");
  EXPECT_EQ(result.outcomes[2].error, errc::precondition_failed);
  EXPECT_EQ(client.batch({Operation::get("a")}, ec).outcomes.at(0).value, "last");
}

TEST_F(ListAndBatch, AnOperationThatWaitsForItsKeyHoldsUpNoOtherAndIsNotInDoubt) {
  SyncClient client(options());
  fill(client, 1);
  for (const NodeId node : {1, 2, 3}) cluster.set_behaviour(node, Behaviour::silent);
  error_code ec;
  const BatchResult result = client.batch({Operation::remove("a"), Operation::remove("a"),
                                           Operation::remove("a"), Operation::remove("b")},
                                          ec, {.timeout = 500ms});
  ASSERT_EQ(result.outcomes.size(), 4u);
  for (const std::size_t i : {0, 3}) EXPECT_EQ(result.outcomes[i].error, errc::outcome_unknown);
  for (const std::size_t i : {1, 2}) EXPECT_EQ(result.outcomes[i].error, errc::deadline_exceeded);
}

// More than may be under way: they take turns instead of failing, and leave room for others.
TEST_F(ListAndBatch, ABatchOfAnySizeFitsIntoASmallTable) {
  Options narrow = options();
  narrow.operations_max = 4;
  SyncClient client(narrow);
  fill(client, 200);
  std::vector<std::future<BatchResult>> together;
  for (int i = 0; i < 6; ++i) {
    std::vector<Operation> gets;
    for (int k = 0; k < 40; ++k) gets.push_back(Operation::get(key_of(k)));
    together.push_back(client.async().async_batch(std::move(gets), {}, asio::use_future));
  }
  for (auto& one : together) {
    const BatchResult got = one.get();
    for (int k = 0; k < 40; ++k) {
      EXPECT_EQ(got.outcomes[static_cast<std::size_t>(k)].value, "v" + key_of(k));
    }
  }
}

TEST_F(ListAndBatch, ABatchEndsByItsTimeoutWithTheTruthOfEach) {
  Options narrow = options();
  narrow.operations_max = 4;
  SyncClient client(narrow);
  fill(client, 1);
  for (const NodeId node : {1, 2, 3}) cluster.set_behaviour(node, Behaviour::silent);
  std::vector<Operation> operations;
  for (int i = 0; i < 10; ++i) operations.push_back(Operation::put(key_of(i), "late"));
  error_code ec;
  const BatchResult result = client.batch(std::move(operations), ec, {.timeout = 500ms});
  EXPECT_FALSE(ec);
  int unknown = 0, not_applied = 0;
  for (const OperationOutcome& outcome : result.outcomes) {
    unknown += outcome.error == errc::outcome_unknown ? 1 : 0;
    not_applied += outcome.error == errc::deadline_exceeded ? 1 : 0;
    if (outcome.error == errc::outcome_unknown) {
      EXPECT_TRUE(outcome.token);
    }
  }
  EXPECT_EQ(unknown, 2) << "as many as were under way";
  EXPECT_EQ(not_applied, 8);
}

TEST_F(ListAndBatch, ABatchCanBeCancelled) {
  asio::io_context io;
  Options narrow = options();
  narrow.operations_max = 4;
  Client client(io, narrow);
  for (const NodeId node : {1, 2, 3}) cluster.set_behaviour(node, Behaviour::silent);
  std::vector<Operation> operations;
  for (int i = 0; i < 10; ++i) operations.push_back(Operation::get(key_of(i / 3)));
  asio::cancellation_signal signal;
  std::optional<error_code> outcome;
  BatchResult result;
  client.async_batch(std::move(operations), {},
                     asio::bind_cancellation_slot(signal.slot(), [&](error_code ec, BatchResult r) {
                       outcome = ec;
                       result = std::move(r);
                     }));
  while (cluster.requests_of(1) + cluster.requests_of(2) + cluster.requests_of(3) == 0) {
    io.run_one_for(100ms);
  }
  signal.emit(asio::cancellation_type::terminal);
  while (!outcome) io.run_one_for(10s);
  EXPECT_EQ(*outcome, asio::error::operation_aborted);
  ASSERT_EQ(result.outcomes.size(), 10u);
  for (const OperationOutcome& one : result.outcomes) {
    EXPECT_EQ(one.error, asio::error::operation_aborted);
  }
}

TEST_F(ListAndBatch, TheClientMayGoWhileTheyAreUnderWay) {
  for (int i = 0; i < 10; ++i) {
    asio::thread_pool pool(2);
    std::future<BatchResult> batch;
    std::future<ListSummary> walk;
    {
      Client client(pool.get_executor(), options());
      std::vector<Operation> operations;
      for (int k = 0; k < 100; ++k) operations.push_back(Operation::put(key_of(k), "v"));
      batch = client.async_batch(std::move(operations), {}, asio::use_future);
      walk = client.async_list_all(
          "key", {.page_keys = 1}, [](const ListPage&) { return true; }, asio::use_future);
      if (i % 2 == 1) std::this_thread::sleep_for(std::chrono::milliseconds(i));
    }
    batch.wait();
    walk.wait();
    pool.join();
  }
}

}  // namespace
}  // namespace grey
