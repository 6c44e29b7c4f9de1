// Grey in the forms that are compared.
#pragma once
#include "bench/compare/run/system.h"

namespace grey::compare {

/// Three nodes, the first of them the home of all keys, asked over the protocol, as the peers are.
std::unique_ptr<System> make_grey(const Programs& programs);
/// The same, but each node is the home of some keys.
std::unique_ptr<System> make_grey_spread(const Programs& programs);
/// The same, but they let operations wait for longer before they refuse any.
std::unique_ptr<System> make_grey_patient(const Programs& programs);
/// The same through the client library.
std::unique_ptr<System> make_grey_library(const Programs& programs);
/// The same, but one node does not run while it is under load.
std::unique_ptr<System> make_grey_frozen(const Programs& programs);
/// Through the library's blocking calls.
std::unique_ptr<System> make_grey_blocking(const Programs& programs);
/// As make_grey(), where io_uring is forbidden.
std::unique_ptr<System> make_grey_on_asio(const Programs& programs);
/// Of five and of nine nodes; of three with two event loops each (through the library).
std::unique_ptr<System> make_grey_5_nodes(const Programs& programs);
std::unique_ptr<System> make_grey_9_nodes(const Programs& programs);
std::unique_ptr<System> make_grey_2_shards(const Programs& programs);

/// One node on the memory engine.
std::unique_ptr<System> make_grey_memory(const Programs& programs);
/// Calls over a data lane, answered with what they brought, or with nothing.
std::unique_ptr<System> make_grey_echo(const Programs& programs);
/// The same with four times the window, and four times the calls to fill it.
std::unique_ptr<System> make_grey_wide_window(const Programs& programs);
/// Bytes over the transport seam.
std::unique_ptr<System> make_uring_echo(const Programs& programs);
std::unique_ptr<System> make_asio_echo(const Programs& programs);

}  // namespace grey::compare
