// The leader's side of a skeleton (skeleton.h), whatever its clients speak: its log, its two
// followers, and how much of what was appended two of the three have.
#pragma once
#include <array>
#include <vector>

#include "bench/compare/servers/bare_server.h"
#include "bench/compare/servers/group_log.h"

namespace grey::compare {

class Quorum {
 public:
  Quorum(std::uint16_t port, const std::vector<std::uint16_t>& followers,
         const std::string& log_file, const GroupLog::Reader& reader);

  bench::BareRing& ring() noexcept { return server_.ring(); }
  /// Returns where they end in the log.
  std::uint64_t append(ByteView records);

  /// `on_bytes(client, bytes)`, and after each turn `on_durable(end)`.
  template <typename OnBytes, typename OnDurable>
  [[noreturn]] void serve(OnBytes on_bytes, OnDurable on_durable) {
    server_.serve(
        [&](BareServer::Client& client, ByteView bytes) {
          for (Follower& follower : followers_) {
            if (&follower == &client) return hear(follower, bytes);
          }
          on_bytes(client, bytes);
        },
        [this](std::uint64_t, int result) { log_.written(result); },
        [&] { on_durable(end_turn()); });
  }

 private:
  struct Follower : BareServer::Client {
    std::uint64_t durable = 0;
  };

  static void hear(Follower& follower, ByteView bytes);
  std::uint64_t end_turn();

  BareServer server_;
  GroupLog log_;
  std::array<Follower, 2> followers_;
  std::uint64_t appended_ = 0;
};

}  // namespace grey::compare
