#include "client/testing/connected.h"

#include <algorithm>
#include <chrono>
#include <optional>

namespace grey::client::testing {

boost::system::error_code await_all_connected(Client& client, boost::asio::io_context& context) {
  constexpr std::chrono::milliseconds pause(10);
  for (;;) {
    std::optional<boost::system::error_code> ended;
    bool are_all = false;
    client.async_cluster({}, [&](boost::system::error_code error, const ClusterView& view) {
      ended = error;
      are_all = std::ranges::all_of(view.nodes, &NodeView::connected);
    });
    while (!ended) context.run_one_for(pause);
    if (*ended || are_all) return *ended;
    context.run_one_for(pause);
  }
}

}  // namespace grey::client::testing
