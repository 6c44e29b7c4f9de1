// Groups of changes that are durable in the journal, and answered, and that RocksDB does not have
// yet. They wait until there are some, or until somebody reads what they change. If RocksDB refuses
// them, only that cannot be read.
//
// Thread-safe; one thread adds, one applies, many read.
#pragma once
#include <rocksdb/write_batch.h>

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "storage/engine.h"
#include "storage/rocksdb/key_list.h"

namespace grey::storage {

class UnappliedGroups {
 public:
  struct Group {
    rocksdb::WriteBatch merged;
    KeyList keys;           // of that
    std::size_t bytes = 0;  // in memory, about
  };

  void add(Group group);
  /// The one that is next; null if there is none. Stays where it is until drop_oldest().
  Group* oldest();
  /// It is in RocksDB.
  void drop_oldest();
  /// RocksDB refuses the oldest, for now or for ever; until the next drop_oldest().
  void refuse(const Error& why);

  std::size_t bytes() const;
  /// Whether they are to be applied now: there are some, or somebody waits.
  bool is_due() const;

  /// Whether a reader has to wait() for what is here; `key`: it looks at no other.
  bool concerns(std::optional<ByteView> key) const;
  bool concerns_any(std::span<const Bytes> keys) const;
  /// Makes what is here due, and waits until RocksDB has it. Fails with the reason if it refuses
  /// from now on.
  /// `make_known` is called in between: whoever applies them may sleep.
  Status wait(const std::function<void()>& make_known);

 private:
  template <typename IsWanted>
  bool changes(const IsWanted& is_wanted) const;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Group> groups_;
  std::size_t bytes_ = 0;
  std::uint64_t added_ = 0;
  std::uint64_t dropped_ = 0;
  std::uint64_t wanted_ = 0;  // so many are to be applied now
  std::uint64_t refusals_ = 0;
  std::optional<Error> refusal_;  // the last one
};

}  // namespace grey::storage
