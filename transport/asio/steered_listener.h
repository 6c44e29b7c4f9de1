// One listening address for several loops. It accepts on a thread of its own, looks at the first
// bytes of each connection without taking them, and hands the connection to the loop that it asks
// for; a loop adopts it (AsioTransport::adopt, UringTransport::adopt) and finds the bytes still to
// be received.
//
// Steering only saves work: whoever says nothing within `wait_max`, or is one too many to wait for,
// goes to the loops in turn, whose own limits and deadlines then hold. So silent connections cost
// nobody else anything here.
//
// Thread-safety: made and destroyed by one thread; destruction blocks until the thread has ended.
#pragma once
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "base/error.h"
#include "transport/descriptor.h"
#include "transport/stream.h"

namespace grey::transport::asio {

struct SteeringOptions {
  std::size_t loops = 1;
  Duration wait_max = std::chrono::milliseconds(200);  // for the first bytes of a connection
  std::size_t waiting_max = 1024;                      // connections waited for at once
  std::size_t passages_max = 16;  // with so many on their way to loops, no more is accepted
};

class SteeredListener {
 public:
  /// Which loop (taken modulo their number) a connection belongs to that began with these bytes
  /// (at most first_bytes_max); nothing: it takes more to tell. On the listener's thread.
  using Steer = std::function<std::optional<std::size_t>(std::string_view first_bytes)>;
  /// Kept while a connection is on its way; destroyed on any thread, also after the listener.
  using Passage = std::shared_ptr<const void>;
  /// Takes a connected, blocking socket for that loop. On the listener's thread.
  using Deliver = std::function<void(std::size_t loop, Descriptor descriptor, Passage passage)>;

  static constexpr std::size_t first_bytes_max = 8192;

  /// Fails as Transport::listen() does.
  static Result<std::unique_ptr<SteeredListener>> listen(const Endpoint& endpoint,
                                                         const SteeringOptions& options,
                                                         Steer steer, Deliver deliver);
  ~SteeredListener();
  SteeredListener(const SteeredListener&) = delete;
  SteeredListener& operator=(const SteeredListener&) = delete;

  /// With the port that the system chose.
  Endpoint local_endpoint() const;

 private:
  class Impl;
  explicit SteeredListener(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace grey::transport::asio
