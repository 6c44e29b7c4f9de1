#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>

#include "bench/compare/client/loads.h"
#include "bench/compare/run/value_cycle.h"

namespace grey::compare {

namespace {

class AsyncLoad {
 public:
  AsyncLoad(const Options& options, const Shape& shape, Meter& meter)
      : shape_(shape), meter_(meter), keys_(shape), values_(shape.value_bytes) {
    for (int i = 0; i < shape.connections; ++i) {
      clients_.emplace_back(context_, options);
    }
  }

  void run() {
    // One operation of each client first: its connections are not what is measured.
    for (Client& client : clients_) ask(client);
    run_until_idle();
    meter_.begin(clock_.now());
    begun_ = true;
    for (Client& client : clients_) {
      for (int i = 0; i < shape_.depth; ++i) ask(client);
    }
    tick();
    while (!over_) context_.run_one();
    run_until_idle();
  }

 private:
  // Not a look at the clock after each handler, of which an operation has several.
  void tick() {
    over_ = meter_.is_over(clock_.now());
    if (over_) return;
    timer_.expires_after(std::chrono::milliseconds(5));
    timer_.async_wait([this](const boost::system::error_code&) { tick(); });
  }
  void run_until_idle() {
    while (outstanding_ > 0) context_.run_one_for(std::chrono::milliseconds(5));
  }
  void ask(Client& client) {
    ++outstanding_;
    const MonotonicTime asked_at = clock_.now();
    if (shape_.operation == Operation::get) {
      client.async_get(
          Bytes(key_name(keys_.next())),
          [this, &client, asked_at](const boost::system::error_code& error, const GetResult&) {
            hear(client, asked_at, error);
          });
    } else {
      client.async_put(
          Bytes(key_name(keys_.next())), Bytes(values_.next().view()),
          [this, &client, asked_at](const boost::system::error_code& error, const WriteResult&) {
            hear(client, asked_at, error);
          });
    }
  }
  void hear(Client& client, MonotonicTime asked_at, const boost::system::error_code& error) {
    --outstanding_;
    if (!begun_) return;
    if (error) {
      meter_.failed(error.message());
    } else {
      meter_.ended(asked_at, clock_.now());
    }
    if (!over_) ask(client);
  }

  const Shape shape_;
  Meter& meter_;
  KeyOrder keys_;
  ValueCycle values_;
  const SystemClock clock_;
  boost::asio::io_context context_{1};
  boost::asio::steady_timer timer_{context_};
  std::deque<Client> clients_;
  std::size_t outstanding_ = 0;
  bool begun_ = false;
  bool over_ = false;
};

}  // namespace

void drive_async(const Options& options, const Shape& shape, Meter& meter) {
  AsyncLoad(options, shape, meter).run();
}

}  // namespace grey::compare
