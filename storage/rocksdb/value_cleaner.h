// Gives the journal back the files that are kept for values (kept_values.h), once nothing refers to
// them any more. On a thread of its own, and politely.
//
// It looks now and then at what of a file's list RocksDB still refers to; nobody else counts, so
// neither commits nor starts pay for it. While much of what is kept is not in use, it takes the
// file that least of is in use, and has what is left there written anew. A file goes back when
// a look has found nothing in use, and no read is left that may have begun before.
#pragma once
#include <rocksdb/db.h>

#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/error.h"
#include "storage/rocksdb/committer.h"
#include "storage/rocksdb/kept_files.h"
#include "storage/rocksdb/kept_list.h"
#include "storage/rocksdb/kept_reader.h"
#include "storage/rocksdb/value_files.h"

namespace grey::storage {

class ValueCleaner {
 public:
  struct Target {
    rocksdb::DB& database;
    ValueFiles& values;
    Committer& committer;
    KeptFiles& kept;
    KeptReader& reader;
  };
  ValueCleaner(const Target& target, Duration interval);
  ~ValueCleaner();
  ValueCleaner(const ValueCleaner&) = delete;
  ValueCleaner& operator=(const ValueCleaner&) = delete;

 private:
  void run();
  bool rest(Duration time);
  void look_around();
  bool look_at(std::uint64_t number);
  void leave(std::uint64_t number);
  std::uint64_t sampled_bytes(const std::vector<KeptValue>& values);
  std::optional<std::vector<KeptValue>> listed_values(std::uint64_t number) const;
  std::optional<std::vector<KeptValue>> used_values(std::uint64_t number) const;
  void drop_unused(std::vector<KeptValue>& values) const;
  bool clean(std::uint64_t number);
  bool move(std::vector<KeptValue> values);
  bool write(WriteBatch batch, std::vector<Bytes> expected);
  void give_back();
  void remove_surplus();
  bool remove_lists(const std::vector<std::uint64_t>& numbers) const;

  const Target to_;
  const Duration interval_;
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;

  // The thread's own.
  std::uint64_t groups_seen_ = 0;       // of the committer
  std::uint64_t files_seen_ = 0;        // that were added
  std::size_t looks_due_ = 0;           // until nothing can have changed unnoticed
  std::uint64_t looked_at_ = 0;         // the last file
  std::size_t samples_ = 0;             // so far
  std::vector<std::uint64_t> unused_;   // files that nothing refers to
  std::vector<std::uint64_t> leaving_;  // the same, as soon as reads_ are over
  std::weak_ptr<const void> reads_;
  Duration period_end_{};  // of KeptFiles, by RocksDB's steady clock

  std::thread thread_;  // last: it uses all of the above
};

}  // namespace grey::storage
