#include "apps/load/bench_run.h"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <thread>

#include <grey/error.h>

namespace grey::load {

namespace {

// Nodes write and sync for many at once: with 64 the keys took nearly twice as long.
constexpr std::size_t load_outstanding_max = 512;
// More would only wait in the client, until they are refused or out of time.
constexpr std::size_t load_bytes_max = 16u << 20;
// How long after the end what was due before it may still be sent, if the generator was held up.
constexpr Duration send_grace = std::chrono::seconds(1);
constexpr Duration progress_interval = std::chrono::milliseconds(200);
// Many hands on one key: each round one of them succeeds, so this many would have to be unlucky.
constexpr unsigned modify_tries = 100;

ErrorCode code_of(const boost::system::error_code& error) {
  if (!error) return ErrorCode::ok;
  if (error.category() == error_category()) return static_cast<ErrorCode>(error.value());
  if (error == boost::asio::error::operation_aborted) return ErrorCode::cancelled;
  return ErrorCode::transport_io;
}

}  // namespace

BenchRun::BenchRun(SyncClient& client, BenchOptions options)
    : client_(client),
      options_(std::move(options)),
      values_(options_.value_bytes, options_.seed),
      steps_(*options_.mix, options_.keys, options_.seed),
      inserted_(options_.keys),
      account_(options_.warm_up, options_.duration) {}

std::string BenchRun::new_value() {
  const std::scoped_lock lock(mutex_);
  return values_.next();
}

std::optional<LoadFailure> BenchRun::load() {
  std::optional<LoadFailure> failure;  // guarded by mutex_
  MonotonicTime told = options_.clock->now();
  for (std::uint64_t number = 0; number < options_.keys; ++number) {
    std::string value;
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [&] {
        return under_way_ < load_outstanding_max &&
               under_way_ * options_.value_bytes < load_bytes_max;
      });
      if (failure) break;
      ++under_way_;
      value = values_.next();
    }
    std::string key = key_name(options_.prefix, number);
    client_.async().async_put(
        key, std::move(value),
        [this, key, &failure](boost::system::error_code error, const WriteResult& result) {
          const std::scoped_lock lock(mutex_);
          if (error && !failure) failure = LoadFailure{key, error, result.detail};
          --under_way_;
          changed_.notify_all();
        });
    if (options_.load_progress && options_.clock->now() - told >= progress_interval) {
      told = options_.clock->now();
      options_.load_progress(number + 1, options_.keys);
    }
  }
  wait_for_all();
  if (options_.load_progress && !failure) options_.load_progress(options_.keys, options_.keys);
  return failure;
}

Results BenchRun::run() {
  started_ = options_.clock->now();
  if (is_closed_loop()) {
    begin_closed_loop();
  } else {
    send_at_rate();
  }
  std::unique_lock lock(mutex_);
  while (!changed_.wait_for(lock, progress_interval, [&] { return under_way_ == 0; })) {
    lock.unlock();
    tell_progress();
    lock.lock();
  }
  return account_.results();
}

// From then on each operation's handler sends the next one: waking this thread for it would cost
// more than the operation.
void BenchRun::begin_closed_loop() {
  for (std::size_t i = 0; i < options_.outstanding; ++i) {
    std::unique_lock lock(mutex_);
    const Duration now = since_start();
    if (now >= end()) return;
    ++under_way_;
    send_next(std::move(lock), now, now);
  }
}

void BenchRun::send_at_rate() {
  const Duration last_send = end() + send_grace;
  std::uint64_t number = 0;
  for (; due_at(number) < end(); ++number) {
    wait_until(due_at(number));
    std::unique_lock lock(mutex_);
    if (!wait_for_room(lock, last_send)) break;
    ++under_way_;
    send_next(std::move(lock), due_at(number), since_start());
    tell_progress();
  }
  const std::scoped_lock lock(mutex_);
  for (; due_at(number) < end(); ++number) account_.add_unsent(due_at(number));
}

Duration BenchRun::due_at(std::uint64_t number) const {
  return Duration(static_cast<std::int64_t>(static_cast<double>(number) * 1e9 / options_.rate));
}

void BenchRun::wait_until(Duration moment) {
  for (Duration left = moment - since_start(); left > Duration{0}; left = moment - since_start()) {
    std::this_thread::sleep_for(std::min(left, progress_interval));
    tell_progress();
  }
}

bool BenchRun::wait_for_room(std::unique_lock<std::mutex>& lock, Duration limit) {
  for (Duration left = limit - since_start(); left > Duration{0}; left = limit - since_start()) {
    if (under_way_ < options_.outstanding) return true;
    changed_.wait_for(lock, std::min(left, progress_interval));
  }
  return false;
}

void BenchRun::wait_for_all() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return under_way_ == 0; });
}

void BenchRun::tell_progress() {
  if (!options_.run_progress) return;
  const Duration now = since_start();
  if (now - told_ < progress_interval) return;
  told_ = now;
  options_.run_progress(std::min(now, end()), end());
}

void BenchRun::send_next(std::unique_lock<std::mutex> lock, Duration due, Duration now) {
  const Step step = steps_.next(inserted_.existing());
  lock.unlock();
  send({step, due, now});
}

void BenchRun::send(const Operation& operation) {
  using boost::system::error_code;
  Client& client = client_.async();
  std::string key = key_name(options_.prefix, operation.step.key);
  switch (operation.step.kind) {
    case Kind::read:
      client.async_get(std::move(key), [this, operation](error_code error, const GetResult&) {
        if (error == errc::not_found) {
          const std::scoped_lock lock(mutex_);
          account_.add_absent(operation.due);
          error = {};
        }
        ended(operation, error);
      });
      break;
    case Kind::update:
    case Kind::insert:
      client.async_put(
          std::move(key), new_value(),
          [this, operation](error_code error, const WriteResult&) { ended(operation, error); });
      break;
    case Kind::scan: {
      ListOptions options;
      options.page_keys = operation.step.scan_keys;
      options.values = true;
      client.async_list(
          scan_prefix(options_.prefix, operation.step.key), std::move(options),
          [this, operation](error_code error, const ListPage&) { ended(operation, error); });
      break;
    }
    case Kind::read_modify_write:
      modify(operation, new_value(), modify_tries);
      break;
  }
}

void BenchRun::modify(const Operation& operation, std::string value, unsigned tries) {
  using boost::system::error_code;
  const std::string key = key_name(options_.prefix, operation.step.key);
  client_.async().async_get(key, [this, operation, key, value = std::move(value), tries](
                                     error_code error, const GetResult& got) {
    if (error && error != errc::not_found) return ended(operation, error);
    client_.async().async_cas(
        key, error ? Expect::absent() : Expect::version(got.version), value,
        [this, operation, value, tries](error_code outcome, const WriteResult&) {
          if (outcome != errc::precondition_failed) return ended(operation, outcome);
          {
            const std::scoped_lock lock(mutex_);
            account_.add_conflict(operation.due);
          }
          if (tries <= 1) return ended(operation, outcome);
          modify(operation, value, tries - 1);
        });
  });
}

void BenchRun::ended(const Operation& operation, const boost::system::error_code& error) {
  std::unique_lock lock(mutex_);
  const Duration now = since_start();
  account_.add({.kind = operation.step.kind,
                .due = operation.due,
                .sent = operation.sent,
                .ended = now,
                .code = code_of(error)});
  if (operation.step.kind == Kind::insert) inserted_.ended(operation.step.key);
  if (is_closed_loop() && now < end()) return send_next(std::move(lock), now, now);
  --under_way_;
  changed_.notify_all();
}

}  // namespace grey::load
