// Who may destroy a client, when and where: anybody, always, anywhere; and what becomes of the
// operations then.
#include <grey/sync_client.h>

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <memory>
#include <optional>
#include <thread>

#include "tests/client/client_scene.h"

namespace grey::testing {
namespace {

using namespace std::chrono_literals;
using boost::system::error_code;
using client::testing::Behaviour;
namespace asio = boost::asio;

class Lifetimes : public ClientScene {};

/// Timers fire all the time, so that a destruction beside one is met.
Options lively(Options options) {
  options.ping_interval = 1ms;
  options.liveness_timeout = 5s;
  return options;
}

TEST_F(Lifetimes, ACoroutinesFrameOwnsTheClientAndEndsOnAnyThread) {
  asio::thread_pool pool(4);
  std::atomic<int> ended = 0, failed = 0;
  constexpr int coroutines = 40;
  for (int i = 0; i < coroutines; ++i) {
    asio::co_spawn(
        pool,
        [&, i]() -> asio::awaitable<void> {
          Client owned(pool.get_executor(), lively(options()));
          error_code ec;
          const std::string key = "k" + std::to_string(i);
          co_await owned.async_put(key, key, asio::redirect_error(asio::use_awaitable, ec));
          if (ec) ++failed;
          const GetResult got =
              co_await owned.async_get(key, asio::redirect_error(asio::use_awaitable, ec));
          if (ec || got.value != key) ++failed;
          ++ended;
        },
        asio::detached);
  }
  pool.join();  // the clients are gone, so nothing keeps it
  EXPECT_EQ(ended, coroutines);
  EXPECT_EQ(failed, 0);
}

TEST_F(Lifetimes, TheLastOwnerIsAnOperationThatWasNeverStarted) {
  asio::thread_pool pool(2);
  for (int i = 0; i < 20; ++i) {
    auto client = std::make_unique<Client>(pool.get_executor(), lively(options()));
    client->async_put("k", "v", asio::use_future).get();
    auto never_started =
        std::make_optional(client->async_get("k", asio::deferred));  // owns the client's inside
    client.reset();
    std::thread([&] { never_started.reset(); }).join();
  }
  pool.join();
}

TEST_F(Lifetimes, AnOperationStartedAfterItsClientIsGoneIsAborted) {
  asio::io_context io;
  std::optional<Client> client(std::in_place, io, options());
  auto late = client->async_get("k", asio::deferred);
  client.reset();
  Ending<GetResult> ending;
  std::move(late)(ending.handler());
  EXPECT_EQ(ending.wait(io).error, asio::error::operation_aborted);
  io.run();
}

TEST_F(Lifetimes, DestroyedOnAnotherThreadWithOperationsUnderWay) {
  asio::thread_pool pool(3);
  for (int round = 0; round < 10; ++round) {
    auto client = std::make_unique<Client>(pool.get_executor(), lively(options()));
    client->async_put("warm", "v", asio::use_future).get();
    all_nodes(round % 2 == 0 ? Behaviour::silent : Behaviour::answer);
    std::atomic<int> gets = 0, puts = 0, wrong = 0;
    for (int i = 0; i < 20; ++i) {
      client->async_get("k", [&](error_code ec, GetResult) {
        ++gets;
        if (ec && ec != asio::error::operation_aborted && ec != errc::not_found) ++wrong;
      });
      client->async_put("k", "v", [&](error_code ec, WriteResult written) {
        ++puts;
        const bool honest = !ec || ec == asio::error::operation_aborted ||
                            (ec == errc::outcome_unknown && written.token);
        if (!honest) ++wrong;
      });
    }
    std::thread([&] { client.reset(); }).join();
    while (gets + puts < 40) std::this_thread::yield();
    EXPECT_EQ(wrong, 0);
    all_nodes(Behaviour::answer);
  }
  pool.join();
}

TEST_F(Lifetimes, DestroyedInsideAHandler) {
  asio::io_context io;
  auto client = std::make_unique<Client>(io, options());
  Ending<GetResult> other;
  client->async_put("k", "v", [&](error_code ec, WriteResult) {
    EXPECT_FALSE(ec);
    all_nodes(Behaviour::silent);
    client->async_get("k", other.handler());
    client.reset();
  });
  io.run();
  EXPECT_EQ(other.calls, 1);
  EXPECT_EQ(other.error, asio::error::operation_aborted);
}

TEST_F(Lifetimes, WithTheContextStoppedHandlersAreCalledWhenItRunsAgain) {
  asio::io_context io;
  auto client = std::make_unique<Client>(io, options());
  Ending<WriteResult> first, written;
  Ending<GetResult> got;
  client->async_put("k", "v", first.handler());
  ASSERT_FALSE(first.wait(io).error);
  all_nodes(Behaviour::silent);
  const int before = requests();
  client->async_put("k", "w", written.handler());
  client->async_get("k", got.handler());
  while (requests() < before + 2) io.run_one_for(10ms);
  io.stop();
  client.reset();
  EXPECT_EQ(written.calls + got.calls, 0);
  io.restart();
  io.run();
  EXPECT_EQ(written.calls, 1);
  EXPECT_EQ(got.calls, 1);
  EXPECT_EQ(written.error, errc::outcome_unknown);
  EXPECT_EQ(got.error, asio::error::operation_aborted);
}

TEST_F(Lifetimes, TheContextMayGoAtAnyMomentAfterTheClient) {
  for (int turns = 0; turns < 30; ++turns) {
    auto io = std::make_unique<asio::io_context>();
    auto client = std::make_unique<Client>(*io, options());
    auto token = std::make_shared<int>();  // freed when the handlers are
    for (int i = 0; i < 3; ++i) {
      client->async_get("k", [token](error_code, GetResult) {});
      client->async_put("k", "v", [token](error_code, WriteResult) {});
    }
    for (int i = 0; i < turns; ++i) io->run_one_for(1ms);
    client.reset();
    if (turns % 2 == 0) io->poll_one();
    io.reset();
    EXPECT_EQ(token.use_count(), 1) << "handlers that nobody will call are destroyed";
  }
}

TEST_F(Lifetimes, ACoroutineThatOwnsItsClientMayBeDestroyedWithTheContext) {
  all_nodes(Behaviour::silent);
  auto io = std::make_unique<asio::io_context>();
  asio::co_spawn(
      *io,
      [&]() -> asio::awaitable<void> {
        Client owned(*io, options());
        co_await owned.async_get("k", asio::use_awaitable);
      },
      asio::detached);
  while (requests() == 0) io->run_one_for(10ms);
  io.reset();
}

TEST_F(Lifetimes, AMovedClientGoesOn) {
  asio::io_context io;
  Client first(io, options());
  Ending<WriteResult> written;
  first.async_put("k", "v", written.handler());
  Client second = std::move(first);
  EXPECT_FALSE(written.wait(io).error);
  first = Client(io, options());
  Ending<GetResult> got;
  first.async_get("k", got.handler());
  second = std::move(first);
  EXPECT_EQ(got.wait(io).result.value, "v");
}

TEST_F(Lifetimes, ABlockingClientIsDestroyedInsideAHandlerOfItsOwn) {
  auto client = std::make_unique<SyncClient>(options());
  std::promise<void> done;
  error_code ec, inside;
  client->put("k", "v", ec);
  ASSERT_FALSE(ec) << ec.message();
  client->async().async_get("k", [&](error_code, GetResult) {
    const GetResult refused = client->get("k", inside);  // it would wait for itself
    EXPECT_FALSE(refused.detail.empty());
    client.reset();
    done.set_value();
  });
  done.get_future().wait();
  EXPECT_EQ(inside, errc::usage);
}

/// Exits with 3 as soon as a handler has destroyed its client, on that handler's thread or not.
[[noreturn]] void exit_after_destruction_in_a_handler(bool in_the_handler) {
  Options nobody;
  nobody.seeds = {"127.0.0.1:1"};
  nobody.timeout = 1ms;
  auto client = std::make_unique<SyncClient>(nobody);
  std::promise<void> started, destroyed;
  client->async().async_get("k", [&](error_code, GetResult) {
    started.get_future().wait();
    client.reset();
    if (in_the_handler) std::exit(3);
    destroyed.set_value();
    std::this_thread::sleep_for(200ms);  // a process that does not wait is gone by then
    std::fputs("the handler has ended", stderr);
  });
  started.set_value();
  destroyed.get_future().wait();
  std::exit(3);
}

TEST(LifetimesDeathTest, ExitWaitsForTheThreadOfAClientThatWasDestroyedOnIt) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(exit_after_destruction_in_a_handler(false), ::testing::ExitedWithCode(3),
              "the handler has ended");
}

TEST(LifetimesDeathTest, ThatThreadMayExitItself) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(exit_after_destruction_in_a_handler(true), ::testing::ExitedWithCode(3), "");
}

TEST_F(Lifetimes, ABlockingClientServesManyThreads) {
  SyncClient client(options());
  std::vector<std::thread> threads;
  std::atomic<int> wrong = 0;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&, t] {
      const std::string key = std::to_string(t);
      for (int i = 0; i < 25; ++i) {
        error_code ec;
        client.put(key, key, ec);
        if (ec) ++wrong;
        if (client.get(key, ec).value != key || ec) ++wrong;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(wrong, 0);
}

TEST_F(Lifetimes, AClusterThatStopsAndStartsIsWaitedFor) {
  asio::thread_pool pool(2);
  auto client = std::make_unique<Client>(pool.get_executor(), lively(options()));
  client->async_put("k", "v", asio::use_future).get();
  for (NodeId node = 1; node <= 3; ++node) cluster.stop(node);
  auto got = client->async_get("k", asio::use_future);
  auto written = client->async_put("k", "w", asio::use_future);
  GetOptions hasty;
  hasty.timeout = 50ms;
  std::promise<error_code> hasty_end;
  client->async_get("k", hasty, [&](error_code ec, GetResult) { hasty_end.set_value(ec); });
  EXPECT_TRUE(hasty_end.get_future().get()) << "nobody is there";
  for (NodeId node = 1; node <= 3; ++node) cluster.start(node);
  EXPECT_NO_THROW(got.get());
  EXPECT_NO_THROW(written.get());
  client.reset();
  pool.join();
}

TEST(LifetimesAlone, ANodeThatAcceptsAndSaysNothing) {
  const MuteNode mute;
  asio::io_context io;
  Options options = options_for({mute.endpoint()});
  options.timeout = 300ms;
  Client client(io, options);
  Ending<GetResult> got;
  Ending<WriteResult> written;
  Ending<ClusterView> view;
  client.async_get("k", got.handler());
  client.async_put("k", "v", written.handler());
  client.async_cluster({}, view.handler());
  // Nothing of the write can have been applied, and it says so. Nothing worse than time running out
  // is known of the node.
  const auto says_not_applied = [](error_code ec) {
    return ec == errc::deadline_exceeded || ec == condition::unreachable;
  };
  EXPECT_TRUE(says_not_applied(got.wait(io).error)) << got.error.message();
  EXPECT_TRUE(says_not_applied(written.wait(io).error)) << written.error.message();
  EXPECT_TRUE(says_not_applied(view.wait(io).error)) << view.error.message();
}

}  // namespace
}  // namespace grey::testing
