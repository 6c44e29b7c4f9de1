#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include <grey/sync_client.h>

#include "bench/compare/client/loads.h"
#include "bench/compare/run/value_cycle.h"

namespace grey::compare {

namespace {

class BlockingLoad {
 public:
  BlockingLoad(const Options& options, const Shape& shape, Meter& meter)
      : shape_(shape), meter_(meter), keys_(shape), values_(shape.value_bytes) {
    for (int i = 0; i < shape.connections; ++i) clients_.emplace_back(options);
  }

  void run() {
    // One operation of each client first: its connections are not what is measured.
    for (SyncClient& client : clients_) (void)ask(client, keys_.next(), values_.next().view());
    meter_.begin(clock_.now());
    std::vector<std::jthread> threads;
    for (SyncClient& client : clients_) {
      for (int i = 0; i < shape_.depth; ++i) threads.emplace_back([&] { keep_asking(client); });
    }
  }

 private:
  void keep_asking(SyncClient& client) {
    std::unique_lock lock(mutex_);
    while (!meter_.is_over(clock_.now())) {
      const std::uint64_t key = keys_.next();
      const ByteView value = values_.next().view();
      lock.unlock();
      const MonotonicTime asked_at = clock_.now();
      const boost::system::error_code error = ask(client, key, value);
      const MonotonicTime answered_at = clock_.now();
      lock.lock();
      if (error) {
        meter_.failed(error.message());
      } else {
        meter_.ended(asked_at, answered_at);
      }
    }
  }
  boost::system::error_code ask(SyncClient& client, std::uint64_t key, ByteView value) const {
    boost::system::error_code error;
    if (shape_.operation == Operation::get) {
      client.get(Bytes(key_name(key)), error);
    } else {
      client.put(Bytes(key_name(key)), Bytes(value), error);
    }
    return error;
  }

  const Shape shape_;
  const SystemClock clock_;
  std::deque<SyncClient> clients_;
  std::mutex mutex_;  // of what follows
  Meter& meter_;
  KeyOrder keys_;
  ValueCycle values_;
};

}  // namespace

void drive_blocking(const Options& options, const Shape& shape, Meter& meter) {
  BlockingLoad(options, shape, meter).run();
}

}  // namespace grey::compare
