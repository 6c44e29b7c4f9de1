// Connections accepted in one place and served by several loops, of both real transports.
#include "transport/asio/steered_listener.h"

#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <map>
#include <thread>

#include "transport/select/make_transport.h"

namespace grey::transport {
namespace {

namespace net = boost::asio;
using std::chrono::hours;
using std::chrono::milliseconds;

// A loop on a thread of its own that answers each byte with its own name.
class NamingLoop {
 public:
  NamingLoop(TransportKind kind, char name) : name_(name) {
    auto chosen = make_transport(kind);
    EXPECT_TRUE(chosen.has_value());
    chosen_ = *std::move(chosen);
    thread_ = std::thread([this] { chosen_.transport->run(); });
  }
  ~NamingLoop() {
    chosen_.transport->stop();
    thread_.join();
    served_.clear();
  }
  NamingLoop(const NamingLoop&) = delete;
  NamingLoop& operator=(const NamingLoop&) = delete;

  /// From any thread.
  void take(Descriptor descriptor) {
    chosen_.transport->post_from_any_thread([this, d = std::move(descriptor)]() mutable {
      served_.push_back(std::make_unique<Served>(chosen_.adopt(std::move(d)), name_));
      ++adopted_;
    });
  }
  int adopted() const { return adopted_.load(); }

 private:
  struct Served : StreamHandler {
    Served(std::unique_ptr<Stream> s, char n) : stream(std::move(s)), name(n) {
      stream->start(*this);
    }
    void on_receive(std::string_view bytes) override {
      unanswered += bytes.size();
      answer();
    }
    void on_receive_end() override { stream->close(); }
    void on_sent(SendBatch) override {
      is_sending = false;
      answer();
    }
    void on_closed(const Error&) override {}
    void answer() {
      if (is_sending || unanswered == 0) return;
      SendBatch batch;
      batch.append(Bytes(unanswered, name));
      unanswered = 0;
      is_sending = true;
      stream->send(std::move(batch));
    }
    std::unique_ptr<Stream> stream;
    char name;
    std::size_t unanswered = 0;
    bool is_sending = false;
  };

  const char name_;
  ChosenTransport chosen_;
  std::vector<std::unique_ptr<Served>> served_;  // loop's thread
  std::atomic<int> adopted_ = 0;
  std::thread thread_;
};

// The first two bytes say which loop: 'L' and a digit.
std::optional<std::size_t> by_digit(std::string_view bytes) {
  if (bytes.size() < 2) return std::nullopt;
  return static_cast<std::size_t>(bytes[1] - '0');
}

class Steering : public ::testing::TestWithParam<TransportKind> {
 protected:
  void listen(asio::SteeringOptions options) {
    options.loops = 2;
    auto made = asio::SteeredListener::listen(
        {"127.0.0.1", 0}, options, by_digit,
        [this](std::size_t loop, Descriptor d, auto) { (loop == 0 ? a_ : b_).take(std::move(d)); });
    ASSERT_TRUE(made.has_value()) << made.error().message();
    listener_ = *std::move(made);
  }
  net::ip::tcp::socket connect() {
    net::ip::tcp::socket socket(context_);
    socket.connect({net::ip::make_address("127.0.0.1"), listener_->local_endpoint().port});
    return socket;
  }
  static void say(net::ip::tcp::socket& socket, std::string_view text) {
    net::write(socket, net::buffer(text));
  }
  static std::string hear(net::ip::tcp::socket& socket, std::size_t size) {
    std::string text(size, 0);
    net::read(socket, net::buffer(text));
    return text;
  }

  NamingLoop a_{GetParam(), 'a'};
  NamingLoop b_{GetParam(), 'b'};
  net::io_context context_;
  std::unique_ptr<asio::SteeredListener> listener_;
};

TEST_P(Steering, EachConnectionReachesTheLoopThatItAsksForWithAllItsBytes) {
  listen({.wait_max = hours(1)});
  std::vector<net::ip::tcp::socket> sockets;
  for (int i = 0; i < 20; ++i) sockets.push_back(connect());
  for (std::size_t i = 0; i < sockets.size(); ++i)
    say(sockets[i], i % 2 == 0 ? "L0more" : "L1more");
  for (std::size_t i = 0; i < sockets.size(); ++i) {
    EXPECT_EQ(hear(sockets[i], 6), i % 2 == 0 ? "aaaaaa" : "bbbbbb");
    say(sockets[i], "!");
    EXPECT_EQ(hear(sockets[i], 1), i % 2 == 0 ? "a" : "b");
  }
  EXPECT_EQ(a_.adopted(), 10);
  EXPECT_EQ(b_.adopted(), 10);
}

TEST_P(Steering, BytesThatDoNotSufficeAreWaitedFor) {
  listen({.wait_max = hours(1)});
  auto socket = connect();
  say(socket, "L");
  auto other = connect();
  say(other, "L0");
  EXPECT_EQ(hear(other, 2), "aa") << "nobody waits behind it";
  say(socket, "1");
  EXPECT_EQ(hear(socket, 2), "bb");
}

TEST_P(Steering, TheSilentGoToTheLoopsInTurn) {
  listen({.wait_max = milliseconds(1)});
  auto first = connect();
  auto second = connect();
  while (a_.adopted() + b_.adopted() < 2) std::this_thread::yield();
  EXPECT_EQ(a_.adopted(), 1);
  EXPECT_EQ(b_.adopted(), 1);
  say(first, "x");
  EXPECT_EQ(hear(first, 1).size(), 1u);
}

TEST_P(Steering, MoreThanCanBeWaitedForAreHandedOverAtOnce) {
  listen({.wait_max = hours(1), .waiting_max = 4});
  std::vector<net::ip::tcp::socket> silent;
  for (int i = 0; i < 10; ++i) silent.push_back(connect());
  while (a_.adopted() + b_.adopted() < 6) std::this_thread::yield();
  auto socket = connect();
  say(socket, "L1");
  EXPECT_EQ(hear(socket, 2), "bb");
}

TEST_P(Steering, ConnectionsThatWaitEndWithTheListener) {
  listen({.wait_max = hours(1)});
  auto socket = connect();
  auto served = connect();
  say(served, "L0");
  EXPECT_EQ(hear(served, 2), "aa");
  listener_.reset();
  boost::system::error_code error;
  char byte = 0;
  net::read(socket, net::buffer(&byte, 1), error);
  EXPECT_TRUE(error) << "closed";
  say(served, "!");
  EXPECT_EQ(hear(served, 1), "a") << "what was handed over lives on";
}

TEST_P(Steering, AnAddressInUseIsAClearError) {
  listen({});
  const auto again = asio::SteeredListener::listen(listener_->local_endpoint(), {}, by_digit,
                                                   [](auto, auto, auto) {});
  ASSERT_FALSE(again.has_value());
  EXPECT_EQ(again.error().code, ErrorCode::address_in_use);
}

INSTANTIATE_TEST_SUITE_P(Transports, Steering,
                         ::testing::Values(TransportKind::automatic, TransportKind::asio),
                         [](const auto& kind) {
                           return kind.param == TransportKind::asio ? "asio" : "automatic";
                         });

}  // namespace
}  // namespace grey::transport
