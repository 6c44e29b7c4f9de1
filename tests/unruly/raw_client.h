// A client of one node that reads and writes only when it is told to: a protocol session over a
// plain non-blocking socket.
//
// Thread-safety: none.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "protocol/client_events.h"
#include "protocol/session.h"

namespace grey::unruly {

class RawClient final : private protocol::ClientEvents {
 public:
  /// Connects to a port of this machine and shakes hands, within ten seconds. `number` tells
  /// clients apart. Null if that fails.
  static std::unique_ptr<RawClient> connect(std::uint16_t port, std::uint64_t number);
  ~RawClient() override;

  /// Gives a request to the session: overloaded once its queues are full.
  Status get(const std::string& key, std::uint32_t reply_bytes_max);
  Status put(const std::string& key, const SharedBytes& value);

  /// Writes what the socket takes now.
  void send();
  /// Reads what has arrived. Not called: a client that does not read.
  void receive();
  /// False once the node has ended the connection, also if that has not been read.
  bool is_connected();
  /// The answers received so far, by their codes.
  const std::map<ErrorCode, std::uint64_t>& answers() const noexcept { return answers_; }
  std::uint64_t answer_count() const noexcept;
  /// The longest time to come back that was asked for.
  std::uint32_t retry_after_ms_max() const noexcept { return retry_after_ms_max_; }
  protocol::SessionStats stats() const { return session_.stats(); }

 private:
  RawClient(int socket, std::uint64_t number);
  protocol::Instant instant() const { return {clock_.now(), clock_.unix_time_ns()}; }
  bool shake_hands();
  Status ask(std::uint32_t method, const Bytes& head, const SharedBytes& value,
             std::uint32_t reply_bytes_max);

  void response(const protocol::ResponseView& response, std::uint64_t context,
                const std::shared_ptr<Bytes>& chunked) override;
  void failed(const Error&) override {}

  SystemClock clock_;
  int socket_;
  protocol::Session session_;
  SendBatch batch_;
  std::size_t piece_ = 0;   // of batch_, being written
  std::size_t offset_ = 0;  // into it
  bool is_broken_ = false;
  ClientId client_;
  std::uint64_t sequence_ = 0;
  std::map<ErrorCode, std::uint64_t> answers_;
  std::uint32_t retry_after_ms_max_ = 0;
};

/// Waits until one of the sockets is ready, for a few milliseconds at most; then all send, and read
/// if `read` is set.
void pump(const std::vector<std::unique_ptr<RawClient>>& clients, bool read);

}  // namespace grey::unruly
