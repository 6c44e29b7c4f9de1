// More streams with large messages than the quota has buffers for, turn after turn (connection.h).
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "transport/uring/testing/world.h"

namespace grey::transport::uring {
namespace {

/// Connections on each of which a message goes back and forth.
class UringCrowd : public testing::Test {
 protected:
  static constexpr std::size_t connections = 100;

  UringCrowd() {
    world.on_server = [this](Peer& peer) { join(peer); };
    for (std::size_t i = 0; i < connections; ++i) {
      world.connect([this](Peer& peer) { join(peer); });
    }
  }

  /// Runs until `done`, which is asked once all are connected and have begun.
  bool run_until(const std::function<bool()>& done) {
    return world.run_until([&] {
      if (world.clients.size() < connections || world.servers.size() < connections) return false;
      if (!std::exchange(has_begun_, true)) {
        for (const auto& client : world.clients) client->on_receive(message_.view());
      }
      return done();
    });
  }

  /// The round trips of the slowest client.
  int rounds() const {
    int least = world.clients[0]->sent;
    for (std::size_t i = 1; i < connections; ++i) least = std::min(least, world.clients[i]->sent);
    return least;
  }

  World world;
  bool is_talking = true;
  std::function<void(Peer&)> on_piece;

 private:
  void join(Peer& peer) {
    peer.then_sent = [this, &peer](SendBatch) { answer(peer); };
    peer.then = [this, &peer] {
      answer(peer);
      if (on_piece) on_piece(peer);
    };
  }
  void answer(Peer& peer) {
    int& begun = sends_begun_[&peer];
    if (peer.closed || peer.received.size() < message_.size() || peer.sent < begun) return;
    ASSERT_TRUE(peer.received == message_.view());
    peer.received.clear();
    if (!is_talking) return;
    ++begun;
    peer.stream->send(shared_batch(message_));
  }

  const SharedBytes message_{pattern(32u << 10)};
  std::map<const Peer*, int> sends_begun_;
  bool has_begun_ = false;
};

TEST_F(UringCrowd, FewReceivesFailForWantOfABuffer) {
  ASSERT_TRUE(run_until([&] { return rounds() >= 50; }));
  const Counters& counters = world.transport->counters();
  EXPECT_LT(counters.buffers_exhausted, counters.receives / 2);
}

TEST_F(UringCrowd, NobodyFallsBehind) {
  ASSERT_TRUE(run_until([&] {
    return std::ranges::any_of(world.clients, [](const auto& peer) { return peer->sent >= 50; });
  }));
  EXPECT_GE(rounds(), 25);
}

// Each burst is a few buffers, and the next comes only when the socket has been found empty.
TEST_F(UringCrowd, AStreamWithMoreThanABufferDoesNotQueueForEach) {
  constexpr int bursts = 40;
  const SharedBytes burst(pattern(std::size_t{3} * Options().buffers.buffer_bytes));
  Peer* sender = nullptr;
  int bursts_received = 0, rounds_within_bursts = 0;
  std::optional<int> rounds_at_first_piece;
  const auto take_piece = [&](Peer& receiver) {
    if (!rounds_at_first_piece) rounds_at_first_piece = rounds();
    if (receiver.received.size() < burst.size()) return;
    EXPECT_TRUE(std::exchange(receiver.received, {}) == burst.view());
    rounds_within_bursts += rounds() - std::exchange(rounds_at_first_piece, {}).value_or(0);
    if (++bursts_received < bursts) sender->stream->send(shared_batch(burst));
  };
  bool has_connected = false;
  ASSERT_TRUE(run_until([&] {
    if (rounds() >= 10 && !std::exchange(has_connected, true)) {
      world.on_server = [&](Peer& peer) { peer.then = [&] { take_piece(peer); }; };
      world.connect([&](Peer& peer) {
        sender = &peer;
        peer.stream->send(shared_batch(burst));
      });
    }
    return bursts_received == bursts;
  }));
  EXPECT_LT(rounds_within_bursts, bursts / 3);
}

TEST_F(UringCrowd, ThoseWhoQueuedForNothingAreHeardLater) {
  bool has_ended = false;
  std::uint64_t completions_before = 0;
  ASSERT_TRUE(run_until([&] {
    if (rounds() >= 10) is_talking = false;
    if (is_talking) return false;
    const std::uint64_t completions = world.transport->counters().completions;
    const bool is_quiet = completions == std::exchange(completions_before, completions);
    if (is_quiet && !std::exchange(has_ended, true)) {
      for (const auto& client : world.clients) client->stream->shutdown_send();
    }
    return std::ranges::all_of(world.servers, [](const auto& peer) { return peer->ended; });
  }));
}

TEST_F(UringCrowd, StreamsPauseAndGoAwayInTheirCallbacksAndInTheQueue) {
  std::size_t pieces = 0, closed = 0;
  on_piece = [&](Peer& peer) {
    if (peer.closed || ++pieces % 7 != 0) return;
    // Itself, or one that is most likely in the queue.
    Peer& chosen = pieces % 2 == 0 ? peer : *world.servers[pieces % world.servers.size()];
    if (pieces % 23 == 0 && closed < connections / 4) {
      ++closed;
      return chosen.stream->close();
    }
    chosen.stream->pause_receive();
    world.transport->post_after_poll([&chosen] { chosen.stream->resume_receive(); });
  };
  ASSERT_TRUE(run_until([&] {
    return closed == connections / 4 && std::ranges::all_of(world.clients, [](const auto& peer) {
             return peer->sent >= 50 || peer->ended || peer->closed;
           });
  }));
}

}  // namespace
}  // namespace grey::transport::uring
