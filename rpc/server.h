// The accepting side: listens, shakes hands, keeps every connection in a table and hands requests
// to one handler. Every connection's receive window is reserved in the ingress budget, so that the
// credit granted altogether never exceeds it. The first clients get large windows, later ones
// smaller ones, and so many bytes are always left that the last one within the limit gets the
// smallest.
//
// Who has not said HELLO yet holds no window and one of a few places: when those are taken, the one
// that has been silent for longest is cut off. So neither connections that say nothing nor clients
// at their limit keep nodes out.
//
// Loop's thread only.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "rpc/connection.h"
#include "transport/stream.h"

namespace grey::rpc {

/// Peers beyond the connection limit that are told so at a time; more are just cut off.
inline constexpr std::size_t refusals_at_once = 64;

/// 32 fresh bytes from a cryptographic source (in the simulator: from its seed).
using RandomBytes = std::function<std::array<char, 32>()>;

/// Receive windows of clients, when a budget limits their sum.
struct ClientWindows {
  std::uint64_t bytes_min = 16u << 10;  // powers of two
  std::uint64_t bytes_max = 1u << 20;
  std::uint64_t messages_max = 1024;
};

/// The window for the next client: an eighth of what is left once the smallest window is set aside
/// for each of the `others` that may come; never less than the smallest, never above the largest.
std::uint64_t next_window_bytes(std::uint64_t available_bytes, std::uint64_t others,
                                const ClientWindows& windows) noexcept;

struct ServerOptions {
  protocol::SessionConfig session;  // template: role, random and client_limits are filled in
  ConnectionOptions connection;
  ClientWindows client_windows;  // with a budget; without one clients get the lanes' windows
  std::uint32_t connections_max = 1024;
  std::uint32_t handshakes_max = 64;  // connections that have not said HELLO
  /// Clients are refused beyond connections_max less so many, so that they never keep nodes out.
  std::uint32_t connections_for_nodes = 0;
  RandomBytes random;
  /// Decides who may connect; an error refuses the peer with its code. Empty: anyone.
  std::function<Status(const protocol::PeerInfo&)> authorise;
};

struct ServerStats {
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;  // beyond the limit or the budget, or silent when places ran out
  std::uint64_t closed = 0;
  std::map<ErrorCode, std::uint64_t> closed_by_code;
};

class Server {
 public:
  /// `transport` and `handler` outlive the server.
  Server(transport::Transport& transport, ServerOptions options, RequestHandler& handler);
  ~Server();
  Server(Server&&) = delete;

  /// Fails as Transport::listen() does.
  Status listen(const transport::Endpoint& endpoint);
  /// Takes a connection that was accepted elsewhere, as if it had come to this server.
  void accept(std::unique_ptr<transport::Stream> stream);
  /// With the port that the system chose. Valid after listen().
  transport::Endpoint local_endpoint() const;

  /// Accepts no more and drains every connection; `done` is called (not from inside) once none is
  /// left, at `deadline` at the latest.
  void drain(MonotonicTime deadline, Task done);
  /// Accepts no more and closes every connection.
  void close();

  std::size_t connection_count() const noexcept;
  /// Established ones.
  std::size_t client_count() const noexcept;
  std::size_t node_connection_count() const noexcept;
  ServerStats stats() const;
  /// Of every connection, oldest first.
  std::vector<protocol::SessionStats> connection_stats() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace grey::rpc
