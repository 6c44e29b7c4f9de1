// Cancellation at every stage of an operation's life: the slot is heard at each, the operation ends
// once, and a write says whether it may have left.
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "tests/client/client_scene.h"

namespace grey::testing {
namespace {

using namespace std::chrono_literals;
using boost::system::error_code;
using client::testing::Behaviour;
namespace asio = boost::asio;

class Cancellation : public ClientScene {
 protected:
  Client& connect(Options with) {
    client.emplace(io, std::move(with));
    return *client;
  }
  /// Until the topology is known and something was answered.
  void warm_up() {
    Ending<WriteResult> first;
    client->async_put("warm", "v", first.handler());
    ASSERT_FALSE(first.wait(io).error) << first.error.message();
  }
  void start_both() {
    client->async_get("k", asio::bind_cancellation_slot(stop_get.slot(), got.handler()));
    client->async_put("k", "v", asio::bind_cancellation_slot(stop_put.slot(), written.handler()));
  }
  void stop_both(asio::cancellation_type type = asio::cancellation_type::terminal) {
    stop_get.emit(type);
    stop_put.emit(type);
  }
  void expect(const error_code& get_error, const error_code& put_error) {
    EXPECT_EQ(got.wait(io).error, get_error);
    EXPECT_EQ(written.wait(io).error, put_error);
    client.reset();
    io.run();
    EXPECT_EQ(got.calls, 1);
    EXPECT_EQ(written.calls, 1);
  }

  asio::io_context io;
  std::optional<Client> client;
  asio::cancellation_signal stop_get, stop_put;
  Ending<GetResult> got;
  Ending<WriteResult> written;
};

const error_code aborted = asio::error::operation_aborted;

TEST_F(Cancellation, BeforeAnythingRan) {
  connect(options());
  start_both();
  stop_both();
  expect(aborted, aborted);
}

TEST_F(Cancellation, WhileConnecting) {
  const MuteNode mute;
  connect(options_for({mute.endpoint()}));
  start_both();
  io.run_for(30ms);
  stop_both();
  expect(aborted, aborted);
}

TEST_F(Cancellation, InAPauseBeforeTheNextTry) {
  connect(options());
  warm_up();
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.overloaded_left = 1'000'000;
  }
  client->async_put("k", "v", asio::bind_cancellation_slot(stop_put.slot(), written.handler()));
  const int before = requests();
  while (requests() < before + 3) io.run_one_for(10ms);
  stop_put.emit(asio::cancellation_type::total);
  // Refused every time; but a try whose refusal is still on its way is in doubt for who gives up.
  const auto error = written.wait(io).error;
  EXPECT_TRUE(error == aborted || error == errc::outcome_unknown) << error;
}

TEST_F(Cancellation, WhileAnAnswerIsAwaited) {
  connect(options());
  warm_up();
  all_nodes(Behaviour::silent);
  const int before = requests();
  start_both();
  while (requests() < before + 2) io.run_one_for(10ms);
  stop_both(asio::cancellation_type::partial);
  expect(aborted, errc::outcome_unknown);
  EXPECT_TRUE(written.result.token);
}

TEST_F(Cancellation, WhileTheFateOfAWriteIsAskedFor) {
  Options with = options();
  with.write_attempt_timeout = 50ms;
  connect(with);
  warm_up();
  all_nodes(Behaviour::silent);
  const int before = requests();
  client->async_put("k", "v", asio::bind_cancellation_slot(stop_put.slot(), written.handler()));
  while (requests() < before + 2) io.run_one_for(10ms);  // the second is a RESOLVE
  stop_put.emit(asio::cancellation_type::terminal);
  EXPECT_EQ(written.wait(io).error, errc::outcome_unknown);
}

TEST_F(Cancellation, AfterTheEndItDoesNothing) {
  connect(options());
  start_both();
  EXPECT_EQ(got.wait(io).calls + written.wait(io).calls, 2);
  stop_both();
  EXPECT_FALSE(written.error);
  client.reset();
  io.run();
  EXPECT_EQ(got.calls + written.calls, 2);
}

TEST_F(Cancellation, AfterTheClientIsGoneItDoesNothing) {
  connect(options());
  warm_up();
  all_nodes(Behaviour::silent);
  start_both();
  client.reset();
  stop_both();
  EXPECT_EQ(got.wait(io).error, aborted);
  EXPECT_NE(written.wait(io).error, error_code());
}

TEST_F(Cancellation, QueriesToo) {
  const MuteNode mute;
  connect(options_for({mute.endpoint()}));
  Ending<ClusterView> view;
  Ending<StatusResult> status;
  client->async_cluster({}, asio::bind_cancellation_slot(stop_get.slot(), view.handler()));
  client->async_status(1, {}, asio::bind_cancellation_slot(stop_put.slot(), status.handler()));
  io.run_for(20ms);
  stop_both();
  EXPECT_EQ(view.wait(io).error, aborted);
  EXPECT_EQ(status.wait(io).error, aborted);
}

TEST_F(Cancellation, QueriesEndWithTheirClient) {
  const MuteNode mute;
  connect(options_for({mute.endpoint()}));
  Ending<ClusterView> view;
  Ending<StatusResult> status;
  client->async_cluster({}, view.handler());
  client->async_status(1, {}, status.handler());
  io.run_for(20ms);
  client.reset();
  EXPECT_EQ(view.wait(io).error, aborted);
  EXPECT_EQ(status.wait(io).error, aborted);
}

// It was begun before any node was reachable; how long that may take is of no interest any more.
TEST_F(Cancellation, AStatusThatWasAskedForWaitsUntilThen) {
  Options with = options();
  with.connect_wait = 2s;
  all_nodes(Behaviour::silent);
  for (const NodeId node : {2, 3}) cluster.stop(node);
  connect(with);
  Ending<StatusResult> status;
  client->async_status(1, {.timeout = 100s},
                       asio::bind_cancellation_slot(stop_get.slot(), status.handler()));
  io.run_for(with.connect_wait + 100ms);
  EXPECT_EQ(requests(), 1);
  stop_both();
  EXPECT_EQ(status.wait(io).error, aborted);
}

// Of many coroutines on many threads, each with a strand of its own on which it is cancelled.
TEST_F(Cancellation, OfCoroutinesOnManyThreads) {
  asio::thread_pool pool(4);
  auto shared = std::make_unique<Client>(pool.get_executor(), options());
  shared->async_put("k", "v", asio::use_future).get();
  all_nodes(Behaviour::silent);
  constexpr int coroutines = 40;
  std::atomic<int> ended = 0, wrong = 0;
  std::vector<std::unique_ptr<asio::cancellation_signal>> stops;
  for (int i = 0; i < coroutines; ++i) {
    const auto strand = asio::make_strand(pool);
    asio::cancellation_signal& stop =
        *stops.emplace_back(std::make_unique<asio::cancellation_signal>());
    asio::co_spawn(
        strand,
        [&]() -> asio::awaitable<void> { co_await shared->async_get("k", asio::use_awaitable); },
        asio::bind_cancellation_slot(stop.slot(),
                                     asio::bind_executor(strand, [&](std::exception_ptr problem) {
                                       try {
                                         if (problem) std::rethrow_exception(problem);
                                         ++wrong;  // nobody answers
                                       } catch (const boost::system::system_error& error) {
                                         if (error.code() != aborted) ++wrong;
                                       }
                                       ++ended;
                                     })));
    asio::post(strand, [&stop] { stop.emit(asio::cancellation_type::terminal); });
  }
  while (ended < coroutines) std::this_thread::yield();
  EXPECT_EQ(wrong, 0);
  shared.reset();
  pool.join();
}

}  // namespace
}  // namespace grey::testing
