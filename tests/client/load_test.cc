// What a client adds to the load of a cluster and what it takes on: hedged reads, retries, bounds.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <deque>
#include <functional>
#include <optional>

#include "client/testing/connected.h"
#include "tests/client/client_scene.h"

namespace grey::testing {
namespace {

using namespace std::chrono_literals;
using boost::system::error_code;
using client::testing::await_all_connected;
using client::testing::Behaviour;
namespace asio = boost::asio;

class ClientLoad : public ClientScene {
 protected:
  Client& connect(Options with) {
    client.emplace(io, std::move(with));
    return *client;
  }
  GetResult get(const std::string& key, error_code& ec) {
    Ending<GetResult> got;
    client->async_get(key, got.handler());
    ec = got.wait(io).error;
    return got.result;
  }
  error_code put(const std::string& key, std::string value = "v") {
    Ending<WriteResult> written;
    client->async_put(key, std::move(value), written.handler());
    return written.wait(io).error;
  }
  /// So many gets that the client knows how long they take; and the next goes to the key's home.
  void warm_up(const std::string& key) {
    ASSERT_FALSE(await_all_connected(*client, io));
    ASSERT_FALSE(put(key));
    error_code ec;
    for (int i = 0; i < 200; ++i) {
      get(key, ec);
      ASSERT_FALSE(ec) << ec.message();
    }
  }
  std::string key_at(NodeId node) {
    for (int i = 0;; ++i) {
      std::string key = "key" + std::to_string(i);
      if (cluster.home_of("tests", key) == node) return key;
    }
  }
  /// An attempt takes longer than any test, so that only hedging helps a get.
  Options patient(unsigned hedge_percent) const {
    Options with = options();
    with.timeout = with.attempt_timeout = 120s;
    with.hedge_percent = hedge_percent;
    return with;
  }

  asio::io_context io;
  std::optional<Client> client;
};

TEST_F(ClientLoad, AGetThatTakesLongIsAskedOfASecondNode) {
  connect(patient(100));
  const std::string key = key_at(2);
  warm_up(key);
  const std::uint64_t before = client->stats().hedges;
  cluster.set_behaviour(2, Behaviour::silent);
  error_code ec;
  EXPECT_EQ(get(key, ec).value, "v");
  EXPECT_FALSE(ec) << ec.message();
  const ClientStats stats = client->stats();
  EXPECT_EQ(stats.hedges, before + 1);
  EXPECT_GE(stats.hedges_won, 1u);
  EXPECT_EQ(stats.retries, 0u);
}

TEST_F(ClientLoad, OnlyAFewGetsAreHedged) {
  connect(patient(5));
  const std::string key = key_at(2);
  warm_up(key);
  const std::uint64_t before = client->stats().hedges;
  all_nodes(Behaviour::silent);
  std::deque<Ending<GetResult>> gets(100);
  for (Ending<GetResult>& ending : gets) client->async_get(key, ending.handler());
  const auto decided = [&] {
    const ClientStats stats = client->stats();
    return stats.hedges - before + stats.hedges_denied >= 100;
  };
  while (!decided()) io.run_one_for(10ms);
  // Ten saved up at most, and five for these hundred.
  EXPECT_LE(client->stats().hedges - before, 15u);
  client.reset();
  for (Ending<GetResult>& ending : gets) {
    EXPECT_EQ(ending.wait(io).error, asio::error::operation_aborted);
  }
  io.run();
}

TEST_F(ClientLoad, WritesAreNeverHedged) {
  Options with = options();
  with.write_attempt_timeout = 300ms;
  with.hedge_percent = 100;
  connect(with);
  const std::string key = key_at(2);
  warm_up(key);
  const std::uint64_t before = client->stats().hedges;
  cluster.set_behaviour(2, Behaviour::apply_silently);
  EXPECT_FALSE(put(key, "w"));
  const ClientStats stats = client->stats();
  EXPECT_EQ(stats.hedges, before);
  EXPECT_EQ(stats.resolves, 1u);
  const std::lock_guard lock(cluster.store.mutex);
  EXPECT_EQ(cluster.store.repeated, 0);
}

TEST_F(ClientLoad, HedgingCanBeTurnedOff) {
  Options with = options();
  with.hedge_percent = 0;
  with.attempt_timeout = 200ms;
  connect(with);
  const std::string key = key_at(2);
  warm_up(key);
  cluster.set_behaviour(2, Behaviour::silent);
  error_code ec;
  EXPECT_EQ(get(key, ec).value, "v") << "by the next attempt";
  EXPECT_EQ(client->stats().hedges, 0u);
}

TEST_F(ClientLoad, AHedgedGetCanBeCancelledAndDestroyed) {
  for (const bool cancels : {true, false}) {
    all_nodes(Behaviour::answer);
    connect(patient(100));
    const std::string key = key_at(2);
    warm_up(key);
    all_nodes(Behaviour::silent);
    const std::uint64_t before = client->stats().hedges;
    asio::cancellation_signal stop;
    Ending<GetResult> got;
    client->async_get(key, asio::bind_cancellation_slot(stop.slot(), got.handler()));
    while (client->stats().hedges == before) io.run_one_for(10ms);
    if (cancels) {
      stop.emit(asio::cancellation_type::total);
    } else {
      client.reset();
    }
    EXPECT_EQ(got.wait(io).error, asio::error::operation_aborted);
    EXPECT_EQ(got.calls, 1);
  }
}

TEST_F(ClientLoad, OverloadIsRetriedAFewTimesThenSaid) {
  connect(options());
  ASSERT_FALSE(put("k"));
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.overloaded_left = 1'000'000;
  }
  EXPECT_EQ(put("k"), errc::overloaded);
  EXPECT_EQ(client->stats().retries, 5u);
}

TEST_F(ClientLoad, RetriesOfAllOperationsTogetherAreBounded) {
  Options with = options();
  with.retry_percent = 0;
  with.retries_per_second = 0;
  connect(with);
  ASSERT_FALSE(put("k"));
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.overloaded_left = 1'000'000;
  }
  std::deque<Ending<WriteResult>> writes(40);
  for (Ending<WriteResult>& ending : writes) client->async_put("k", "v", ending.handler());
  for (Ending<WriteResult>& ending : writes) EXPECT_EQ(ending.wait(io).error, errc::overloaded);
  EXPECT_EQ(client->stats().retries, 100u + 39)
      << "what is saved up, one for each place given up, and not five for each";
  EXPECT_GT(client->stats().retries_denied, 0u);
}

TEST_F(ClientLoad, WhatItHoldsIsBounded) {
  Options with = options();
  with.bytes_max = 1000;
  connect(with);
  ASSERT_FALSE(put("k"));
  all_nodes(Behaviour::silent);
  Ending<WriteResult> first, second, third;
  client->async_put("k", std::string(600, 'v'), first.handler());
  client->async_put("k", std::string(600, 'v'), second.handler());
  EXPECT_EQ(client->stats().bytes_now, 601u);
  EXPECT_EQ(client->stats().operations_now, 1u);
  EXPECT_EQ(second.wait(io).error, errc::overloaded);
  EXPECT_FALSE(second.result.detail.empty());
  client->async_put("k", std::string(300, 'v'), third.handler());
  EXPECT_EQ(client->stats().operations_now, 2u);
  EXPECT_EQ(client->stats().refused, 1u);
  client.reset();
  first.wait(io);
  third.wait(io);
}

TEST_F(ClientLoad, RoomComesBackWithEveryEnd) {
  Options with = options();
  with.bytes_max = 1000;
  with.operations_max = 1;
  connect(with);
  for (int i = 0; i < 20; ++i) EXPECT_FALSE(put("k", std::string(900, 'v')));
  EXPECT_FALSE(put("k", std::string(5000, 'v'))) << "too large for the room, but alone";
  const ClientStats stats = client->stats();
  EXPECT_EQ(stats.bytes_now, 0u);
  EXPECT_EQ(stats.operations_now, 0u);
  EXPECT_EQ(stats.operations, 21u);
}

// A chain begins its next operation inside the handler of the last: its room is free by then.
TEST_F(ClientLoad, AHandlerMayBeginTheNextOperation) {
  Options with = options();
  with.operations_max = 4;
  connect(with);
  int ended = 0, failed = 0;
  std::function<void()> next = [&] {
    client->async_put("k", "v", [&](error_code ec, WriteResult) {
      if (ec) ++failed;
      if (++ended < 200) next();
    });
  };
  for (int i = 0; i < 4; ++i) next();
  while (ended < 203) io.run_one_for(30s);
  EXPECT_EQ(failed, 0);
}

}  // namespace
}  // namespace grey::testing
