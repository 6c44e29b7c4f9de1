// What RocksDB's merges cost a replica with many keys, and what they buy: less space, and fewer
// tables for a read to look into. A model to scale: keys, memtables, tables, levels and cache are
// all smaller by one factor, so the levels have the shape of the real ones within seconds. Writes
// wait for all merges, so nothing is put off and the counts do not follow the machine's speed.
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <array>
#include <atomic>
#include <cstdio>
#include <ctime>
#include <deque>
#include <thread>
#include <utility>
#include "apps/flags/flags.h"

#include "apps/load/core/workload.h"
#include "base/endian.h"
#include "base/random.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "cluster/store/stored_record.h"
#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/tuning.h"
#include "storage/testing/temporary_directory.h"

namespace grey::bench {
namespace {

struct Shape {
  std::uint64_t keys = 10'000'000;
  std::uint64_t scale = 32;
  std::size_t value_bytes = 100;
  std::vector<std::string> against;
};

/// `changes`: in RocksDB's notation, with sizes as a real node would have them.
Result<rocksdb::Options> scaled_options(const std::string& changes, std::uint64_t scale) {
  constexpr std::size_t share_bytes = (1u << 30) / 10;  // of a node's default budget
  rocksdb::Options options =
      storage::tuned({.block_cache_bytes = share_bytes / scale, .memtable_bytes_max = share_bytes});
  const auto parsed = rocksdb::GetOptionsFromString(options, changes, &options);
  if (!parsed.ok()) return fail(ErrorCode::config_bad_value, "--against: " + parsed.ToString());
  options.write_buffer_size /= scale;
  options.arena_block_size = (1u << 20) / scale;
  options.target_file_size_base /= scale;
  options.max_bytes_for_level_base /= scale;
  options.memtable_factory =
      storage::memtables(cluster::record_key_prefix, options.write_buffer_size);
  options.create_if_missing = true;
  return options;
}

struct TableCount final : rocksdb::EventListener {
  void OnTableFileCreated(const rocksdb::TableFileCreationInfo& table) override {
    entries += table.table_properties.num_entries;
    bytes += table.file_size;
  }
  std::atomic<std::uint64_t> entries = 0, bytes = 0;
};

/// Of all threads.
template <typename Work>
double processor_us(const Work& work) {
  const std::clock_t began = std::clock();
  work();
  return static_cast<double>(std::clock() - began) * 1e6 / CLOCKS_PER_SEC;
}

class Model {
 public:
  Model(const Shape& shape, rocksdb::Options options)
      : keys_(shape.keys / shape.scale), value_bytes_(shape.value_bytes) {
    options.listeners.push_back(written_);
    rocksdb::DB* opened = nullptr;
    GREY_CHECK(rocksdb::DB::Open(options, directory_.path(), &opened).ok());
    database_.reset(opened);
  }

  static constexpr int puts_a_batch = 200, looks_a_batch = 20, batches_a_turn = 10;

  /// Puts and look-ups. The first puts make the keys in the order of their names; later ones choose
  /// among them at random.
  void take_turn() {
    for (int i = 0; i < batches_a_turn; ++i, ++sums_.batches) {
      sums_.put_us += processor_us([&] { put_batch(); });
      sums_.look_us += processor_us([&] { look_up(); });
      sums_.key_bytes += static_cast<double>(property(rocksdb::DB::Properties::kLiveSstFilesSize)) /
                         static_cast<double>(keys_made());
    }
  }

  /// The means since the last call.
  void print(const std::string& title) {
    const Sums sums = std::exchange(sums_, {});
    const double puts = sums.batches * puts_a_batch;
    std::printf("%15.1f %12.0f %13.1f %12.0f %17.1f  %s\n",
                static_cast<double>(written_->entries.exchange(0)) / puts,
                static_cast<double>(written_->bytes.exchange(0)) / puts, sums.put_us / puts,
                sums.key_bytes / sums.batches, sums.look_us / sums.batches / looks_a_batch,
                title.c_str());
  }
  static void print_heading(const char* title) {
    std::printf("%s\n%15s %12s %13s %12s %17s\n", title, "entries a put", "bytes a put",
                "CPU us a put", "bytes a key", "CPU us a look-up");
    std::fflush(stdout);
  }

 private:
  struct Sums {
    double batches = 0, put_us = 0, look_us = 0, key_bytes = 0;
  };

  static cluster::KeyName name_of(std::uint64_t number) {
    const Bytes key = load::key_name("", number);
    return cluster::KeyName::make("bench", key, cluster::token_of("bench", key));
  }
  std::uint64_t keys_made() const { return std::min(puts_, keys_); }

  Bytes next_record(const cluster::KeyName& name, ByteView key) {
    Bytes value;
    while (value.size() < value_bytes_) append_be(value, random_.next());
    cluster::Record record;
    record.value = SharedBytes::copy_of(ByteView(value).substr(0, value_bytes_));
    record.kind = cluster::RecordKind::value;
    record.ballot = {1, 1, 1, 1, ++puts_};
    record.operation = {{1, 1}, puts_};
    return cluster::seal_in_parts(name, key, record).first.joined();
  }

  // The record and the name, as in a busy range that has no room to remember it (ADR 0051).
  void put_batch() {
    rocksdb::WriteBatch batch;
    for (int i = 0; i < puts_a_batch; ++i) {
      const cluster::KeyName name = name_of(puts_ < keys_ ? puts_ : random_.next() % keys_);
      const Bytes key = cluster::record_storage_key(name);
      GREY_CHECK(batch.Put(key, next_record(name, key)).ok());
      GREY_CHECK(batch.Put(cluster::index_storage_key(name), {}).ok());
    }
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    GREY_CHECK(database_->Write(options, &batch).ok());
    await_merges();
  }

  void await_merges() const {
    using Properties = rocksdb::DB::Properties;
    // Some styles call a merge pending that they never begin.
    for (int patience = 20; patience > 0; --patience) {
      while (property(Properties::kNumImmutableMemTable) > 0 ||
             property(Properties::kNumRunningCompactions) > 0) {
        GREY_CHECK(property(Properties::kBackgroundErrors) == 0);
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
      }
      if (property(Properties::kCompactionPending) == 0) return;
      std::this_thread::sleep_for(std::chrono::microseconds(200));
    }
  }

  // The promise, which is not there, and the record: as a replica reads a key.
  void look_up() {
    for (int i = 0; i < looks_a_batch; ++i) {
      const cluster::KeyName name = name_of(random_.next() % keys_made());
      const Bytes promise = promise_storage_key(name), record = record_storage_key(name);
      const std::array<rocksdb::Slice, 2> wanted{promise, record};
      std::array<rocksdb::PinnableSlice, 2> stored;
      std::array<rocksdb::Status, 2> found;
      database_->MultiGet({}, database_->DefaultColumnFamily(), wanted.size(), wanted.data(),
                          stored.data(), found.data());
      GREY_CHECK(found[0].IsNotFound() && found[1].ok());
    }
  }

  std::uint64_t property(const std::string& name) const {
    std::uint64_t value = 0;
    GREY_CHECK(database_->GetIntProperty(name, &value));
    return value;
  }

  const std::uint64_t keys_;
  const std::size_t value_bytes_;
  const storage::TemporaryDirectory directory_;
  const std::shared_ptr<TableCount> written_ = std::make_shared<TableCount>();
  std::unique_ptr<rocksdb::DB> database_;
  Random random_{1};
  std::uint64_t puts_ = 0;
  Sums sums_;
};

int run(Shape shape) {
  shape.against.emplace_back();
  std::deque<Model> models;
  for (const std::string& changes : shape.against) {
    const auto options = scaled_options(changes, shape.scale);
    if (!options) {
      std::fprintf(stderr, "%s\n", options.error().message().c_str());
      return 2;
    }
    models.emplace_back(shape, *options);
  }
  shape.against.back() = "as a node has it";
  const auto measure = [&](const char* title, std::uint64_t puts) {
    Model::print_heading(title);
    for (std::uint64_t done = 0; done < puts;
         done += std::uint64_t{Model::batches_a_turn} * Model::puts_a_batch) {
      for (Model& model : models) model.take_turn();
    }
    for (std::size_t i = 0; i < models.size(); ++i) models[i].print(shape.against[i]);
  };
  measure("new keys", shape.keys / shape.scale);
  measure("twice as many puts of those keys", 2 * shape.keys / shape.scale);
  return 0;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("merges_bench: what flushes and merges write for a put, on a model to scale");
  grey::bench::Shape shape;
  flags.add("--keys", &shape.keys, "of the replica that is modelled",
            {.range = {{100'000, 2'000'000'000}}});
  flags.add("--scale", &shape.scale, "the model is so many times smaller", {.range = {{1, 128}}});
  flags.add("--value-bytes", &shape.value_bytes, "larger ones stay in the journal",
            {.range = {{0, 4000}}});
  flags.add("--against", &shape.against,
            "takes turns with a model that has these options of RocksDB: 'NAME=VALUE;NAME=VALUE'");
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
