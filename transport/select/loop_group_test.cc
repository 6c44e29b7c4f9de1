// Several loops of a process behind one address, on both real transports.
#include "transport/select/loop_group.h"

#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <thread>

namespace grey::transport {
namespace {

namespace net = boost::asio;

class Groups : public ::testing::TestWithParam<TransportKind> {
 protected:
  Groups() {
    auto made = LoopGroup::make(GetParam(), 3);
    EXPECT_TRUE(made.has_value());
    group_ = std::make_unique<LoopGroup>(*std::move(made));
  }
  std::unique_ptr<LoopGroup> group_;
};

TEST_P(Groups, EachLoopHasAThreadAndAllEndTogether) {
  std::vector<std::thread::id> seen(group_->size());
  std::atomic<std::size_t> missing = group_->size();
  for (std::size_t i = 0; i < group_->size(); ++i) {
    group_->loop(i).post_from_any_thread([&, i] {
      seen[i] = std::this_thread::get_id();
      if (--missing == 0) group_->stop();
    });
  }
  group_->run();
  EXPECT_EQ(seen[0], std::this_thread::get_id());
  EXPECT_NE(seen[1], seen[0]);
  EXPECT_NE(seen[2], seen[0]);
  EXPECT_NE(seen[1], seen[2]);
}

TEST_P(Groups, ConnectionsArriveOnTheLoopThatTheyAskFor) {
  std::atomic<int> arrived = 0;
  std::array<std::atomic<int>, 3> by_loop = {};
  auto listener = group_->listen(
      {"127.0.0.1", 0},
      [](std::string_view bytes) -> std::optional<std::size_t> {
        return static_cast<std::size_t>(bytes[0] - '0');
      },
      [&](std::size_t loop, std::unique_ptr<Stream> stream) {
        EXPECT_NE(stream, nullptr);
        ++by_loop[loop];
        if (++arrived == 6) group_->stop();
      });
  ASSERT_TRUE(listener.has_value()) << listener.error().message();
  net::io_context context;
  std::vector<net::ip::tcp::socket> sockets;
  for (int i = 0; i < 6; ++i) {
    sockets.emplace_back(context).connect(
        {net::ip::make_address("127.0.0.1"), (*listener)->local_endpoint().port});
    const char loop = static_cast<char>('0' + i % 3);
    net::write(sockets.back(), net::buffer(&loop, 1));
  }
  group_->run();
  for (const auto& count : by_loop) EXPECT_EQ(count, 2);
}

INSTANTIATE_TEST_SUITE_P(Real, Groups,
                         ::testing::Values(TransportKind::automatic, TransportKind::asio),
                         [](const auto& kind) {
                           return kind.param == TransportKind::asio ? "asio" : "automatic";
                         });

}  // namespace
}  // namespace grey::transport
