// An engine whose calls are counted until they are answered: virtual time stands still as long as
// somebody waits for a real disk.
#pragma once
#include <memory>
#include <utility>

#include "storage/engine.h"

namespace grey::damage {

class AwaitedEngine final : public storage::Engine {
 public:
  explicit AwaitedEngine(storage::Engine& engine) : engine_(engine) {}

  bool is_idle() const noexcept { return *under_way_ == 0; }

  void commit(storage::WriteBatch batch, storage::Durability durability,
              storage::CommitCallback done) override {
    engine_.commit(std::move(batch), durability, counted(std::move(done)));
  }
  void put_large(Bytes key, storage::ValueJob make, storage::CommitCallback done) override {
    engine_.put_large(std::move(key), std::move(make), counted(std::move(done)));
  }
  void get(ByteView key, const storage::Snapshot* snapshot, storage::GetCallback done) override {
    engine_.get(key, snapshot, counted(std::move(done)));
  }
  void scan(ByteView first, ByteView last, std::size_t entries_max, std::size_t bytes_max,
            const storage::Snapshot* snapshot, storage::ScanCallback done) override {
    engine_.scan(first, last, entries_max, bytes_max, snapshot, counted(std::move(done)));
  }
  void run(storage::ReadJob job, storage::JobCallback done) override {
    engine_.run(std::move(job), counted(std::move(done)));
  }
  std::vector<storage::Peeked> peek(std::span<const Bytes> keys, std::size_t bytes_max) override {
    return engine_.peek(keys, bytes_max);
  }
  std::unique_ptr<storage::Snapshot> snapshot() override { return engine_.snapshot(); }
  std::string_view name() const override { return engine_.name(); }

 private:
  template <typename R>
  std::move_only_function<void(R)> counted(std::move_only_function<void(R)> done) {
    ++*under_way_;
    return [done = std::move(done), under_way = under_way_](R result) mutable {
      --*under_way;
      done(std::move(result));
    };
  }

  storage::Engine& engine_;
  const std::shared_ptr<int> under_way_ = std::make_shared<int>(0);
};

}  // namespace grey::damage
