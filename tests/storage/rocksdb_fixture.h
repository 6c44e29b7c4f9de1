// A RocksDbEngine on a faulty file system in a directory of its own, for tests.
#pragma once
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/rocksdb/rocksdb_engine.h"
#include "storage/testing/temporary_directory.h"
#include "storage/testing/test_executor.h"
#include "tests/storage/faulty_file_system.h"
#include "tests/storage/loop_files.h"

namespace grey::storage {

inline void flip_byte(const std::string& path, std::uintmax_t at) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekg(static_cast<std::streamoff>(at));
  const char byte = static_cast<char>(file.get());
  file.seekp(static_cast<std::streamoff>(at));
  file.put(static_cast<char>(byte ^ 0x10));
}

class RocksDbFixture : public ::testing::Test {
 protected:
  RocksDbFixture() {
    options_.file_system = disk_;
    options_.on_background_error = [this](const Error& error) {
      background_errors_.push_back(error);
    };
  }
  void SetUp() override {
    ASSERT_TRUE(RocksDbEngine::create(path_));
    open();
  }
  void open() {
    engine_.reset();
    auto engine = RocksDbEngine::open(path_, options_, executor_);
    ASSERT_TRUE(engine) << engine.error().message();
    engine_ = *std::move(engine);
  }
  /// Closes the engine and tries to open the database again.
  ErrorCode reopening() {
    engine_.reset();
    auto engine = RocksDbEngine::open(path_, options_, executor_);
    if (!engine) return engine.error().code;
    engine_ = *std::move(engine);
    return ErrorCode::ok;
  }
  /// Starts a commit of key "n<number>"; its outcome is appended to outcomes_.
  void start_commit(int number, std::size_t size = 10) {
    WriteBatch batch;
    batch.put("n" + std::to_string(number), Bytes(size, 'v'));
    engine_->commit(std::move(batch), Durability::sync, [this](Status status) {
      outcomes_.push_back(status ? ErrorCode::ok : status.error().code);
    });
  }
  void await_outcomes(std::size_t count) {
    executor_.run_until([&] { return outcomes_.size() >= count; });
  }
  ErrorCode commit(int number, std::size_t size = 10) {
    const std::size_t before = outcomes_.size();
    start_commit(number, size);
    await_outcomes(before + 1);
    return outcomes_.back();
  }
  Result<std::optional<Bytes>> get(int number) {
    std::optional<Result<std::optional<Bytes>>> result;
    engine_->get("n" + std::to_string(number), nullptr, [&](auto r) { result = std::move(r); });
    executor_.run_until([&] { return result.has_value(); });
    return *std::move(result);
  }
  std::vector<Peeked> peek(const std::vector<Bytes>& keys, std::size_t value_bytes_max = 4000) {
    std::vector<Peeked> peeked;
    bool is_done = false;
    engine_->run(
        [&](BlockingReader& reader) {
          peeked = reader.peek(keys, value_bytes_max);
          return Bytes();
        },
        [&](const Result<Bytes>&) { is_done = true; });
    executor_.run_until([&] { return is_done; });
    return peeked;
  }
  bool holds(int number) {
    const auto value = get(number);
    EXPECT_TRUE(value) << value.error().message();
    return value && value->has_value();
  }
  /// Puts the value, or removes the key if there is none.
  void change(const Bytes& key, std::optional<Bytes> value) {
    WriteBatch batch;
    if (value)
      batch.put(key, *std::move(value));
    else
      batch.remove(key);
    bool done = false;
    engine_->commit(std::move(batch), Durability::sync,
                    [&](const Status& s) { done = s.has_value(); });
    executor_.run_until([&] { return done; });
  }
  /// "absent" if there is no value.
  Bytes read(const Bytes& key, const Snapshot* snapshot = nullptr) {
    std::optional<Bytes> value;
    engine_->get(key, snapshot, [&](auto got) { value = got.value().value_or("absent"); });
    executor_.run_until([&] { return value.has_value(); });
    return *value;
  }
  /// Of the database, those whose names end so.
  std::vector<std::string> files(std::string_view suffix) const {
    std::vector<std::string> paths;
    for (const auto& entry : std::filesystem::directory_iterator(path_)) {
      const std::string path = entry.path();
      if (path.ends_with(suffix)) paths.push_back(path);
    }
    return paths;
  }
  /// The newest file of the database whose name ends so.
  std::string newest_file(std::string_view suffix) const {
    std::string newest;
    for (const std::string& path : files(suffix)) newest = std::max(newest, path);
    return newest;
  }

  TestExecutor executor_;
  TemporaryDirectory directory_;
  const std::string path_ = directory_ / "db";
  const std::shared_ptr<FaultyFileSystem> disk_ = std::make_shared<FaultyFileSystem>();
  RocksDbOptions options_;
  std::unique_ptr<RocksDbEngine> engine_;
  std::vector<ErrorCode> outcomes_;
  std::vector<Error> background_errors_;
};

/// The same twice: once the engine's thread writes the journal, and once the executor does.
class RocksDbWriters : public RocksDbFixture, public testing::WithParamInterface<bool> {
 protected:
  RocksDbWriters() {
    if (GetParam()) loop_files_ = write_on_loop(executor_, disk_);
  }
  ~RocksDbWriters() override {
    if (loop_files_) {
      EXPECT_GT(loop_files_->writes, 0);
    }
  }

 private:
  std::shared_ptr<LoopWrites> loop_files_;  // null: the thread writes
};
inline std::string writer_name(const ::testing::TestParamInfo<bool>& writer) {
  return writer.param ? "loop" : "thread";
}

}  // namespace grey::storage
