// What an operation of the client library asks of the heap in the steady state, Asio's part
// included. With many under way, as in a service: Asio then has too few blocks to use again.
#include <algorithm>
#include <limits>

#include "base/testing/heap_allocations.h"
#include "tests/client/client_scene.h"

namespace grey::testing {
namespace {

class ClientAllocations : public ClientScene {
 protected:
  /// For each that `start(handler)` begins, rounded. Of the best round: others have connected, or
  /// met a PING.
  template <typename Start>
  std::uint64_t allocations_of(Start start) {
    constexpr std::uint64_t at_once = 256;
    std::uint64_t least = std::numeric_limits<std::uint64_t>::max();
    for (int round = 0; round < 20; ++round) {
      const std::uint64_t before = heap_allocations();
      std::uint64_t ended = 0;
      for (std::uint64_t i = 0; i < at_once; ++i) {
        start([&ended](boost::system::error_code error, const auto&) {
          EXPECT_FALSE(error) << error.message();
          ++ended;
        });
      }
      while (ended < at_once) io.run_one();
      least = std::min(least, heap_allocations() - before);
    }
    return (least + at_once / 2) / at_once;
  }

  boost::asio::io_context io;
  Client client{io, options()};
};

// The handler, the request, its place in the table, and the owner of a put's value. And Asio's, for
// an any_io_executor: two onto the strand, two back. These strings need none.
TEST_F(ClientAllocations, AreFewForPutsAndGets) {
  EXPECT_LE(allocations_of([&](auto handler) { client.async_put("k", "v", handler); }), 8u);
  EXPECT_LE(allocations_of([&](auto handler) { client.async_get("k", handler); }), 7u);
}

}  // namespace
}  // namespace grey::testing
