// The event loops of one process, all of the transport that the machine allows, each on a thread of
// its own, and one listening address for all of them.
#pragma once
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transport/select/make_transport.h"

namespace grey::transport {

class LoopGroup {
 public:
  /// Which loop a connection belongs to that began with these bytes; nothing: it takes more to tell
  /// (asio/steered_listener.h). On a thread of the listener's.
  using Steer = std::function<std::optional<std::size_t>(std::string_view first_bytes)>;
  /// Takes a connection, on the thread of that loop.
  using Accept = std::function<void(std::size_t loop, std::unique_ptr<Stream>)>;

  /// `count` loops, at least one. Fails as make_transport() does.
  static Result<LoopGroup> make(TransportKind kind, std::size_t count);

  std::size_t size() const noexcept { return loops_.size(); }
  RunnableTransport& loop(std::size_t index) { return *loops_[index].transport; }
  /// Why this transport; for people.
  const std::string& reason() const noexcept { return loops_.front().reason; }

  /// Runs the first loop on the calling thread and the others on new ones; returns when all have
  /// ended. Once; no callback comes after it.
  void run();
  /// Ends them all; from any thread.
  void stop();

  /// So many connections at most are accepted by a listener and have not reached their loops.
  static std::size_t unsteered_max() noexcept;
  /// Accepts for all loops, until the listener is destroyed (which waits for its thread);
  /// connections that are on their way to a loop then still arrive. The group outlives it. Fails as
  /// Transport::listen() does.
  Result<std::unique_ptr<Listener>> listen(const Endpoint& endpoint, Steer steer, Accept accept);

 private:
  explicit LoopGroup(std::vector<ChosenTransport> loops) : loops_(std::move(loops)) {}
  std::vector<ChosenTransport> loops_;
};

}  // namespace grey::transport
