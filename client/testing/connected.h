// A client sends to whom it has reached, and hundreds of operations may end before a node whose
// thread was not scheduled has said hello. A test that counts on a key's home waits here first.
#pragma once
#include <grey/client.h>

#include <boost/asio/io_context.hpp>

namespace grey::client::testing {

/// Turns `context`, which is the client's, until every node of the topology is connected; the
/// test's time limit ends a wait for ever. Returns the error if the topology cannot be had.
[[nodiscard]] boost::system::error_code await_all_connected(Client& client,
                                                            boost::asio::io_context& context);

}  // namespace grey::client::testing
