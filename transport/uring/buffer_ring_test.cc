// Streams that share receive buffers: when these run out, who gets them, and how many are in use.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "transport/uring/testing/world.h"

namespace grey::transport::uring {
namespace {

TEST(Uring, SurvivesExhaustionOfItsReceiveBuffers) {
  World world({.ring = {}, .buffers = {.count = 2, .buffer_bytes = 1024}});
  const Bytes data = pattern(300'000);
  for (int i = 0; i < 8; ++i) {
    world.connect([&](Peer& peer) { peer.stream->send(batch_of(data)); });
  }
  EXPECT_TRUE(world.run_until([&] {
    if (world.servers.size() != 8) return false;
    for (const auto& server : world.servers) {
      if (server->received.size() < data.size()) return false;
    }
    return true;
  }));
  for (const auto& server : world.servers) EXPECT_EQ(server->received, data);
  EXPECT_GT(world.transport->counters().buffers_exhausted, 0u);
}

TEST(Uring, APreferredStreamNeedNotWaitForAllThatOthersHaveBrought) {
  constexpr int others = 3, pieces_each = 16;
  World world({.ring = {}, .buffers = {.count = 64, .buffer_bytes = 4096}});
  const Bytes much = pattern(pieces_each * 4096);
  std::size_t bytes_sent = 0;
  int pieces = 0, pieces_before = -1;
  const auto on_piece = [&] {
    if (++pieces == 1) world.clients[0]->stream->send(batch_of("ping"));
  };
  world.on_server = [&](Peer& server) {
    if (world.servers.size() == 1) {
      server.stream->prefer();
      server.then = [&] { pieces_before = pieces; };
    } else {
      server.stream->pause_receive();
      server.then = on_piece;
    }
  };
  world.connect([&](Peer&) {
    for (int i = 0; i < others; ++i) {
      world.connect([&](Peer& peer) {
        peer.then_sent = [&](SendBatch) { bytes_sent += much.size(); };
        peer.stream->send(batch_of(much));
      });
    }
  });
  bool resumed = false;
  EXPECT_TRUE(world.run_until([&] {
    if (!resumed && world.servers.size() == 1 + others && bytes_sent == others * much.size()) {
      resumed = true;  // all of it has arrived before the loop takes any
      for (int i = 1; i <= others; ++i) world.servers[i]->stream->resume_receive();
    }
    return pieces_before >= 0 && pieces >= others * pieces_each;
  }));
  EXPECT_LT(pieces_before, pieces_each);
}

TEST(Uring, APausedStreamHoldsTheSenderBackAndPinsNoBuffers) {
  World world({.ring = {}, .buffers = {.count = 4, .buffer_bytes = 4096}});
  const Bytes data = pattern(32 << 20);  // more than the kernel's socket buffers take
  const Bytes note = "still served";
  world.on_server = [&](Peer& server) {
    if (world.servers.size() > 1) return;
    server.then = [&server] {
      if (server.pieces == 1) server.stream->pause_receive();
    };
  };
  world.connect([&](Peer& peer) {
    peer.stream->send(batch_of(data));
    world.connect([&](Peer& second) { second.stream->send(batch_of(note)); });
  });
  std::size_t at_pause = 0;
  bool resumed = false;
  EXPECT_TRUE(world.run_until([&] {
    if (world.servers.size() < 2 || world.servers[1]->received.size() < note.size()) return false;
    if (!resumed) {
      at_pause = world.servers[0]->received.size();
      EXPECT_EQ(world.servers[0]->pieces, 1);
      EXPECT_EQ(world.clients[0]->sent, 0) << "the peer's window is closed";
      world.servers[0]->stream->resume_receive();
      resumed = true;
    }
    return world.servers[0]->received.size() == data.size();
  }));
  EXPECT_LE(at_pause, 4096u);
  EXPECT_EQ(world.servers[0]->received, data);
  EXPECT_EQ(world.servers[1]->received, note);
}

TEST(Uring, PausingAndResumingAtEveryPieceLosesNothing) {
  World world({.ring = {}, .buffers = {.count = 8, .buffer_bytes = 512}});
  const Bytes data = pattern(200'000);
  world.on_server = [&](Peer& server) {
    server.then = [&] {
      server.stream->pause_receive();
      if (server.pieces % 3 == 0) {
        server.stream->resume_receive();
        server.stream->pause_receive();
      }
      world.transport->post([&] { server.stream->resume_receive(); });
    };
  };
  world.connect([&](Peer& peer) {
    peer.then_sent = [&](SendBatch) { peer.stream->shutdown_send(); };
    peer.stream->send(batch_of(data));
  });
  EXPECT_TRUE(
      world.run_until([&] { return world.servers.size() == 1 && world.servers[0]->ended; }));
  EXPECT_EQ(world.servers[0]->received, data);
}

// Sends of this size are submitted in the middle of a turn. If the kernel received then, too, those
// who have buffers would get them again before any who wait.
TEST(Uring, LargeMessagesOfMoreStreamsThanBuffersTakeTurns) {
  Options options;
  options.buffers.count = 16;
  World world(options);
  constexpr std::size_t connections = 100;
  const SharedBytes message(Bytes(32u << 10, 'm'));
  const auto send_back = [&](Peer& peer) {
    peer.then = [&, begun = peer.sent]() mutable {
      if (peer.closed || peer.received.size() < message.size() || peer.sent < begun) return;
      peer.received.clear();
      ++begun;
      peer.stream->send(shared_batch(message));
    };
    peer.then_sent = [&](SendBatch) { peer.then(); };
  };
  world.on_server = send_back;
  for (std::size_t i = 0; i < connections; ++i) world.connect(send_back);
  bool has_begun = false;
  ASSERT_TRUE(world.run_until([&] {
    if (world.clients.size() < connections || world.servers.size() < connections) return false;
    if (!std::exchange(has_begun, true)) {
      for (const auto& client : world.clients) client->on_receive(message.view());
    }
    return std::ranges::any_of(world.clients, [](const auto& peer) { return peer->sent >= 100; });
  }));
  for (const auto& client : world.clients) ASSERT_GE(client->sent, 50);
}

/// Sends for as long as the loop runs.
void flood(Peer& peer) {
  peer.then_sent = [&peer, data = SharedBytes(Bytes(1u << 20, 'f'))](SendBatch) {
    peer.stream->send(shared_batch(data));
  };
  peer.then_sent({});
}

// The first who tries takes all buffers. Those who tried behind it once lost their order, and some
// were never the first.
TEST(Uring, StreamsThatCouldEachTakeAllBuffersTakeTurns) {
  constexpr std::size_t connections = 8;
  World world({.ring = {}, .buffers = {.count = 4, .buffer_bytes = 512}});
  for (std::size_t i = 0; i < connections; ++i) world.connect(flood);
  ASSERT_TRUE(world.run_until([&] {
    return world.servers.size() == connections &&
           std::ranges::any_of(world.servers,
                               [](const auto& peer) { return peer->pieces >= 2000; });
  }));
  for (const auto& server : world.servers) EXPECT_GE(server->pieces, 1000);
}

TEST(Uring, APreferredStreamDoesNotQueueForBuffersBehindOthers) {
  constexpr int others = 40, pings = 50;
  World world({.ring = {}, .buffers = {.count = 2, .buffer_bytes = 512}});
  int pieces = 0, pieces_at_ping = 0, pieces_between_max = 0;
  const auto ping = [&] {
    pieces_at_ping = pieces;
    world.clients[0]->stream->send(batch_of("ping"));
  };
  world.on_server = [&](Peer& server) {
    if (world.servers.size() == 1) {
      server.stream->prefer();
      server.then = [&] {
        pieces_between_max = std::max(pieces_between_max, pieces - pieces_at_ping);
      };
    } else {
      server.then = [&] {
        if (++pieces % (10 * others) == 0) ping();
      };
    }
  };
  world.connect([&](Peer&) {
    for (int i = 0; i < others; ++i) world.connect(flood);
  });
  ASSERT_TRUE(
      world.run_until([&] { return !world.servers.empty() && world.servers[0]->pieces >= pings; }));
  EXPECT_LT(pieces_between_max, others);
}

TEST(Uring, AStreamThatIsPreferredInTheMiddleOfMuchLosesNothing) {
  World world({.ring = {}, .buffers = {.count = 8, .buffer_bytes = 512}});
  const Bytes data = pattern(2'000'000);
  world.on_server = [&](Peer& server) {
    server.then = [&server] {
      if (server.pieces == 3) server.stream->prefer();
    };
  };
  world.connect([&](Peer& peer) { peer.stream->send(batch_of(data)); });
  ASSERT_TRUE(world.run_until(
      [&] { return !world.servers.empty() && world.servers[0]->received.size() >= data.size(); }));
  EXPECT_EQ(world.servers[0]->received, data);
}

TEST(Uring, LargeMessagesGoRoundInFewBuffers) {
  World world;
  std::set<const char*> buffers;
  world.on_server = [&](Peer& server) {
    server.then = [&] {
      server.received.clear();
      if (server.pieces > 1000) buffers.insert(server.last_place);
    };
  };
  world.connect(flood);
  ASSERT_TRUE(
      world.run_until([&] { return !world.servers.empty() && world.servers[0]->pieces > 2000; }));
  EXPECT_LT(buffers.size(), Options().buffers.count / 2);
}

}  // namespace
}  // namespace grey::transport::uring
