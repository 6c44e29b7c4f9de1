// A transport whose endpoints may be host names, over one whose may not.
//
// A connection attempt to a name looks it up, then tries its addresses, families taking turns: the
// next one 250 ms after the last, or as soon as that has failed (RFC 8305, "Happy Eyeballs"); the
// first connection wins. All of it ends by the attempt's deadline, with an error that names the
// name. Numeric endpoints go straight through.
//
// Only for the loop's thread.
#pragma once
#include "client/names/resolver.h"
#include "transport/stream.h"

namespace grey::client {

class NamedTransport final : public transport::Transport {
 public:
  /// Both outlive it.
  NamedTransport(transport::Transport& inner, Resolver& resolver)
      : inner_(inner), resolver_(resolver) {}

  MonotonicTime now() const override { return inner_.now(); }
  std::int64_t unix_time_ns() const override { return inner_.unix_time_ns(); }
  void post(Task task) override { inner_.post(std::move(task)); }
  void post_after_poll(Task task) override { inner_.post_after_poll(std::move(task)); }
  void post_from_any_thread(Task task) override { inner_.post_from_any_thread(std::move(task)); }
  transport::TimerId schedule_at(MonotonicTime at, Task task) override {
    return inner_.schedule_at(at, std::move(task));
  }
  bool cancel(transport::TimerId id) override { return inner_.cancel(id); }
  Result<std::unique_ptr<transport::Listener>> listen(
      const transport::Endpoint& endpoint, transport::AcceptCallback on_accept) override {
    return inner_.listen(endpoint, std::move(on_accept));
  }
  std::unique_ptr<transport::ConnectAttempt> connect(const transport::Endpoint& endpoint,
                                                     MonotonicTime deadline,
                                                     transport::ConnectCallback done) override;
  std::string_view name() const override { return inner_.name(); }

 private:
  transport::Transport& inner_;
  Resolver& resolver_;
};

/// The families taking turns, IPv6 first; within each the order stays.
Addresses interleaved(const Addresses& addresses);

}  // namespace grey::client
