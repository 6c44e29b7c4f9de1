// For tests: one loop with both ends of its connections.
#pragma once
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/check.h"
#include "transport/uring/transport.h"

namespace grey::transport::uring {

inline std::unique_ptr<UringTransport> make(const Options& options = {}) {
  auto transport = UringTransport::create(options);
  GREY_CHECK(transport.has_value());
  return std::move(*transport);
}

inline SendBatch shared_batch(const SharedBytes& bytes) {
  SendBatch batch;
  batch.append_shared(bytes);
  return batch;
}

inline SendBatch batch_of(ByteView bytes) {
  SendBatch batch;
  batch.append(bytes);
  return batch;
}

/// A stream's owner that records what it is told.
struct Peer : StreamHandler {
  explicit Peer(std::unique_ptr<Stream> s) : stream(std::move(s)) { stream->start(*this); }
  void on_receive(std::string_view bytes) override {
    received += bytes;
    last_place = bytes.data();
    ++pieces;
    if (then) then();
  }
  void on_receive_end() override { ended = true; }
  void on_sent(SendBatch batch) override {
    EXPECT_TRUE(batch.empty());
    ++sent;
    if (then_sent) then_sent(std::move(batch));
  }
  void on_closed(const Error& reason) override {
    EXPECT_FALSE(closed.has_value());
    closed = reason.code;
    if (then) then();
  }
  std::unique_ptr<Stream> stream;
  Bytes received;
  const char* last_place = nullptr;  // of the last piece; not to be read
  int pieces = 0;
  int sent = 0;
  bool ended = false;
  std::optional<ErrorCode> closed;
  std::function<void()> then;
  std::function<void(SendBatch)> then_sent;
};

/// A transport with a listener, run until `done` or a bound.
struct World {
  explicit World(const Options& options = {}) : transport(make(options)) {
    auto made = transport->listen({"127.0.0.1", 0}, [this](std::unique_ptr<Stream> stream) {
      servers.push_back(std::make_unique<Peer>(std::move(stream)));
      if (on_server) on_server(*servers.back());
    });
    GREY_CHECK(made.has_value());
    listener = std::move(*made);
  }
  void connect(std::function<void(Peer&)> then) {
    attempts.push_back(
        transport->connect(listener->local_endpoint(), transport->now() + std::chrono::seconds(30),
                           [this, then = std::move(then)](Result<std::unique_ptr<Stream>> stream) {
                             ASSERT_TRUE(stream.has_value()) << stream.error().message();
                             clients.push_back(std::make_unique<Peer>(std::move(*stream)));
                             then(*clients.back());
                           }));
  }
  /// Runs until `done`, asked after every millisecond.
  bool run_until(std::function<bool()> done) {
    bool reached = false;
    const MonotonicTime give_up = transport->now() + std::chrono::seconds(60);
    std::function<void()> look = [&] {
      reached = done();
      if (reached || transport->now() > give_up) return transport->stop();
      transport->schedule_after(std::chrono::milliseconds(1), [&] { look(); });
    };
    transport->post([&] { look(); });
    transport->run();
    return reached;
  }

  std::unique_ptr<UringTransport> transport;
  std::unique_ptr<Listener> listener;
  std::function<void(Peer&)> on_server;
  std::vector<std::unique_ptr<ConnectAttempt>> attempts;
  std::vector<std::unique_ptr<Peer>> servers, clients;
};

inline Bytes pattern(std::size_t size) {
  Bytes bytes(size, 0);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<char>(i * 31 + (i >> 8));
  return bytes;
}

}  // namespace grey::transport::uring
