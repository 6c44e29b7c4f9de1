// compare_rocksdb_server: the skeleton quorum (skeleton.h) whose records end up in RocksDB, the
// cheapest way that we know: after the answer, in batches, without RocksDB's log, into Grey's
// memtable. The limit for whoever gives each write to a RocksDB on each of three replicas.
//
//   lead PORT FOLLOWER FOLLOWER LOG_FILE
//   lead-formats ...  the same in Grey's formats (formats_leader.h)
//   follow PORT LOG_FILE
#include <rocksdb/db.h>

#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <thread>

#include "base/check.h"
#include "bench/compare/servers/formats_leader.h"
#include "bench/compare/servers/skeleton.h"
#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/tuning.h"

namespace grey::compare {
namespace {

/// With a thread of its own. Lives until the process is killed.
class Database {
 public:
  explicit Database(const std::string& path) {
    storage::RocksDbOptions wanted;
    wanted.hashed_after = key_prefix;
    options_ = storage::tuned(wanted);
    options_.create_if_missing = true;
    GREY_CHECK(rocksdb::DB::Open(options_, path, &database_).ok());
    std::thread([this] { run(); }).detach();
  }

  /// The next bytes of the log. Waits if the thread is far behind.
  void add(ByteView bytes) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return added_.size() < behind_bytes_max; });
    added_ += bytes;
    if (added_.size() < batch_bytes_min) return;
    lock.unlock();
    changed_.notify_all();
  }

 private:
  static constexpr char key_prefix = 'r';
  static constexpr std::size_t batch_bytes_min = 64u << 10, behind_bytes_max = 4u << 20;
  struct Key {
    char prefix = key_prefix;
    char hash[sizeof(std::size_t)];
    char name[skeleton_key_bytes];
  };

  [[noreturn]] void run() {
    for (Bytes log;; log.erase(0, put(log))) {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return added_.size() >= batch_bytes_min; });
      log += added_;
      added_.clear();
      changed_.notify_all();
    }
  }

  /// Returns how many bytes were whole requests.
  std::size_t put(ByteView log) {
    const auto slice_of = [](const Key& key) { return rocksdb::Slice(&key.prefix, sizeof key); };
    batch_.Clear();
    std::vector<Key> keys;
    const std::size_t whole = for_each_request(log, [&](SkeletonHead, ByteView record) {
      Key& key = keys.emplace_back();
      const std::size_t hash = std::hash<ByteView>()(record.substr(0, sizeof key.name));
      std::memcpy(key.hash, &hash, sizeof hash);
      record.copy(key.name, sizeof key.name);
      GREY_CHECK(batch_.Put(slice_of(key), record.substr(sizeof key.name)).ok());
    });
    std::vector<rocksdb::Slice> slices(keys.size());
    std::ranges::transform(keys, slices.begin(), slice_of);
    storage::announce_inserts(*options_.memtable_factory, slices);
    rocksdb::WriteOptions how;
    how.disableWAL = true;
    GREY_CHECK(database_->Write(how, &batch_).ok());
    return whole;
  }

  rocksdb::Options options_;
  rocksdb::DB* database_ = nullptr;
  rocksdb::WriteBatch batch_;
  std::mutex mutex_;
  std::condition_variable changed_;
  Bytes added_;
};

int run(const std::vector<std::string>& arguments) {
  const bool leads =
      arguments.size() == 5 && (arguments[0] == "lead" || arguments[0] == "lead-formats");
  if (!leads && (arguments.size() != 3 || arguments[0] != "follow")) {
    std::fprintf(stderr,
                 "usage: compare_rocksdb_server lead|lead-formats|follow PORT ... LOG_FILE\n");
    return 1;
  }
  const auto port = [&](std::size_t i) {
    return static_cast<std::uint16_t>(std::strtoul(arguments[i].c_str(), nullptr, 10));
  };
  Database database(arguments.back() + ".rocksdb");
  const GroupLog::Reader reader = [&](ByteView group) { database.add(group); };
  const auto lead = arguments[0] == "lead" ? lead_skeleton : lead_with_formats;
  if (leads) lead(port(1), {port(2), port(3)}, arguments.back(), reader);
  follow_skeleton(port(1), arguments.back(), reader);
}

}  // namespace
}  // namespace grey::compare

int main(int argc, char** argv) { return grey::compare::run({argv + 1, argv + argc}); }
