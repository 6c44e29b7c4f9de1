// The load generator for Grey's own protocol: its sessions over bare io_uring, as the generator for
// byte streams has it (stream_load.h), so that it is never what limits. What is asked, and of whom,
// is the derived class's.
#pragma once
#include <memory>
#include <vector>

#include "base/send_batch.h"
#include "bench/bare_ring.h"
#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"
#include "protocol/session.h"

namespace grey::compare {

class SessionLoad {
 public:
  SessionLoad(const Shape& shape, Meter& meter);
  virtual ~SessionLoad();
  SessionLoad(const SessionLoad&) = delete;
  SessionLoad& operator=(const SessionLoad&) = delete;

  /// Once. Returns when the meter has enough and everything that was asked is answered. Fails with
  /// connect_timeout, with what ended a session, and with no_quorum if answers do not come.
  Status run();

 protected:
  class Line;  // a connection

  /// To be called before run().
  Line& open(std::uint16_t port, const ClientId& client);
  /// Makes the next call of a hand, with begin_call().
  virtual void ask(std::size_t hand) = 0;
  /// Whether the operation takes another call after this answer: ask() makes it.
  virtual bool goes_on(std::size_t /*hand*/, const protocol::ResponseView&) { return false; }
  /// Null, or what is wrong with the body of an answer that is ok.
  virtual const char* hear(std::size_t hand, ByteView body) = 0;
  /// Fills in the deadline.
  void begin_call(std::size_t hand, Line& line, protocol::RequestOptions options,
                  const protocol::Body& body);

  const Shape shape_;

 private:
  protocol::Instant instant() const noexcept { return {now_, unix_ns_}; }
  void connect_some();
  void receive(Line& line, ByteView bytes);
  void on_response(std::size_t hand, const protocol::ResponseView& response);
  void begin_operation(std::size_t hand);
  void flush(Line& line);
  void turn();

  Meter& meter_;
  const SystemClock clock_;
  std::vector<std::unique_ptr<Line>> lines_;
  std::vector<Line*> spoken_;            // that may have something to send
  std::vector<MonotonicTime> asked_at_;  // of each hand
  SendBatch batch_;
  MonotonicTime now_{};  // when the last bytes came: what they bring about follows at once
  std::int64_t unix_ns_ = 0;
  MonotonicTime heard_{};  // the last answer
  std::size_t outstanding_ = 0;
  std::size_t connected_ = 0;  // of lines_, the first
  std::size_t established_ = 0;
  bool begun_ = false;
  bool over_ = false;
  Status result_;
  bench::BareRing ring_;  // the first to go: the kernel knows where the lines are
};

}  // namespace grey::compare
