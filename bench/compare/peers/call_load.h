// The load generator for what is to pass all of Grey's layers: calls on rpc channels, on the same
// transport as the nodes'. What is asked, and of whom, is the derived class's. (The store is asked
// with less: load/session_load.h.)
#pragma once
#include <deque>
#include <memory>
#include <vector>

#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"
#include "breaker/circuit_breaker.h"
#include "rpc/channel.h"
#include "transport/stream.h"

namespace grey::compare {

class CallLoad : private rpc::CallSink {
 public:
  CallLoad(const Shape& shape, Meter& meter);
  ~CallLoad() override;

  /// Once. Returns when the meter has enough and every call has ended. Fails with connect_timeout.
  Status run();

 protected:
  /// A client's channel. To be called before run().
  rpc::Channel& open(const transport::Endpoint& endpoint, const ClientId& client,
                     protocol::Lane lane);
  /// Makes the next call of a hand, with begin_call().
  virtual void ask(std::size_t hand) = 0;
  /// Null, or what is wrong with an answer that is ok.
  virtual const char* hear(std::size_t hand, const rpc::Reply& reply) = 0;
  void begin_call(std::size_t hand, rpc::Channel& channel, const rpc::CallOptions& options,
                  const protocol::Body& body);
  /// Of a call that begins now.
  MonotonicTime deadline() const { return now_ + answer_max; }

  const Shape shape_;

 private:
  struct Asked {
    MonotonicTime at{};
    const rpc::Channel* channel = nullptr;
  };

  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;
  void tick();
  bool all_connected() const;

  Meter& meter_;
  std::unique_ptr<transport::RunnableTransport> transport_;
  std::deque<breaker::CircuitBreaker> breakers_;
  std::vector<std::unique_ptr<rpc::Channel>> channels_;
  std::vector<Asked> asked_;  // of each hand
  std::size_t outstanding_ = 0;
  MonotonicTime connect_end_{};
  MonotonicTime now_{};  // when the last answer came: the next call follows it at once
  bool begun_ = false;
  bool over_ = false;
  Status result_;
};

}  // namespace grey::compare
