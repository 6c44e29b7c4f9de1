#include "bench/compare/peers/transport_load.h"

#include <deque>
#include <vector>

#include "bench/echo_streams.h"
#include "transport/select/make_transport.h"

namespace grey::compare {

namespace {

constexpr Duration connect_max = std::chrono::seconds(10);

class TransportLoad {
 public:
  TransportLoad(std::unique_ptr<transport::RunnableTransport> transport, const Shape& shape,
                Meter& meter)
      : transport_(std::move(transport)),
        shape_(shape),
        meter_(meter),
        message_(shape.value_bytes, 'm') {}

  Status run(std::uint16_t port) {
    for (int i = 0; i < shape_.connections; ++i) {
      attempts_.push_back(transport_->connect(
          {"127.0.0.1", port}, transport_->now() + connect_max, [this](auto stream) {
            if (!stream) {
              result_ = std::unexpected(stream.error());
              return transport_->stop();
            }
            askers_.push_back(std::make_unique<Asker>(std::move(*stream), *this));
            askers_.back()->start();
            if (askers_.size() == attempts_.size()) begin();
          }));
    }
    transport_->run();
    return result_;
  }

 private:
  class Asker final : public bench::Sender {
   public:
    Asker(std::unique_ptr<transport::Stream> stream, TransportLoad& load)
        : Sender(std::move(stream)), load_(load) {}
    void ask(int times, MonotonicTime now) {
      for (int i = 0; i < times; ++i) {
        append(load_.message_);
        asked_at_.push_back(now);
      }
      flush();
    }
    void on_receive(std::string_view bytes) override {
      received_ += bytes.size();
      const MonotonicTime now = load_.transport_->now();
      int answered = 0;
      for (; received_ >= load_.message_.size(); received_ -= load_.message_.size()) {
        load_.meter_.ended(asked_at_.front(), now);
        asked_at_.pop_front();
        ++answered;
      }
      ask(answered, now);
    }

   private:
    TransportLoad& load_;
    std::size_t received_ = 0;
    std::deque<MonotonicTime> asked_at_;
  };

  void begin() {
    const MonotonicTime now = transport_->now();
    meter_.begin(now);
    for (const auto& asker : askers_) asker->ask(shape_.depth, now);
    tick();
  }
  void tick() {
    if (meter_.is_over(transport_->now())) return transport_->stop();
    transport_->schedule_after(tick_interval, [this] { tick(); });
  }

  std::unique_ptr<transport::RunnableTransport> transport_;
  const Shape shape_;
  Meter& meter_;
  const Bytes message_;
  std::vector<std::unique_ptr<transport::ConnectAttempt>> attempts_;
  std::vector<std::unique_ptr<Asker>> askers_;
  Status result_;
};

}  // namespace

Status drive_transport(const std::string& transport, std::uint16_t port, const Shape& shape,
                       Meter& meter) {
  const auto kind = transport::parse_transport_kind(transport);
  if (!kind) return std::unexpected(kind.error());
  auto chosen = transport::make_transport(*kind);
  if (!chosen) return std::unexpected(chosen.error());
  return TransportLoad(std::move(chosen->transport), shape, meter).run(port);
}

}  // namespace grey::compare
