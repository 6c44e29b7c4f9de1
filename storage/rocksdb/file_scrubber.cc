#include "storage/rocksdb/file_scrubber.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "storage/rocksdb/file_check.h"
#include "storage/rocksdb/giving_way.h"

namespace grey::storage {
namespace {

constexpr std::size_t suspects_max = 100;
constexpr std::uint64_t us_per_second = 1'000'000;
/// It rests for so many times as long as it has read, at least.
constexpr std::uint64_t rest_factor = 2;

std::uint64_t to_us(Duration duration) {
  return static_cast<std::uint64_t>(duration / std::chrono::microseconds(1));
}

bool at_full_speed(std::size_t) { return true; }

}  // namespace

FileScrubber::FileScrubber(rocksdb::DB& database, const FileScrubOptions& options, Report report)
    : database_(database),
      options_(options),
      report_(std::move(report)),
      thread_([this] { run(); }) {}

FileScrubber::~FileScrubber() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

std::uint64_t FileScrubber::now_us() const { return database_.GetEnv()->NowMicros(); }

FileScrubCounters FileScrubber::counters() const {
  const std::lock_guard lock(mutex_);
  return counters_;
}

void FileScrubber::suspect(const rocksdb::Status& status) {
  const std::string table = table_named_in(status.ToString());
  if (table.empty()) return;  // the next pass finds out
  {
    const std::lock_guard lock(mutex_);
    if (suspects_.size() < suspects_max) suspects_.insert(table);
  }
  wake_.notify_all();
}

void FileScrubber::run() {
  give_way(ProcessorShare::equal);  // it paces itself
  std::uint64_t next_pass_us = now_us() + to_us(options_.first_after);
  while (rest_until(next_pass_us)) {
    const std::uint64_t began_us = now_us();
    pass();
    next_pass_us = std::max(began_us + to_us(options_.interval), now_us() + us_per_second);
  }
}

/// False: the end has come.
bool FileScrubber::rest_until(std::uint64_t time_us) {
  while (true) {
    {
      std::unique_lock lock(mutex_);
      const std::uint64_t now = now_us();
      if (time_us > now) {
        wake_.wait_for(lock, std::chrono::microseconds(time_us - now),
                       [this] { return stopping_ || !suspects_.empty(); });
      }
      if (stopping_) return false;
    }
    look_at_suspects();
    if (now_us() >= time_us) return true;
  }
}

void FileScrubber::look_at_suspects() {
  std::set<std::string> suspects;
  {
    const std::lock_guard lock(mutex_);
    suspects.swap(suspects_);
  }
  if (suspects.empty()) return;
  std::vector<rocksdb::LiveFileMetaData> tables;
  database_.GetLiveFilesMetaData(&tables);
  for (const auto& table : tables) {
    if (suspects.contains(table.relative_filename)) judge(table, at_full_speed);
  }
}

bool FileScrubber::pace(std::size_t bytes) {
  {
    const std::lock_guard lock(mutex_);
    counters_.bytes += bytes;
  }
  const std::uint64_t now = now_us();
  const std::uint64_t rest_us = std::max(bytes * us_per_second / bytes_per_second_,
                                         rest_factor * (now - std::min(now, piece_began_us_)));
  const bool goes_on = rest_until(now + rest_us);
  piece_began_us_ = now_us();
  return goes_on;
}

void FileScrubber::pass() {
  std::vector<rocksdb::LiveFileMetaData> tables;
  database_.GetLiveFilesMetaData(&tables);
  std::uint64_t total = 0;
  for (const auto& table : tables) total += table.size;
  // Some time is left for what comes in meanwhile.
  const std::uint64_t seconds =
      std::max<std::uint64_t>(1, to_us(options_.interval) / us_per_second * 3 / 4);
  bytes_per_second_ = std::max({std::uint64_t{1}, options_.bytes_per_second_min, total / seconds});
  piece_began_us_ = now_us();
  const auto paced = [this](std::size_t bytes) { return pace(bytes); };
  const Status logs = check_logs(*database_.GetEnv(), database_.GetName(), paced);
  if (!logs) report_once("logs", logs.error());
  for (const auto& table : tables) judge(table, paced);
  const std::lock_guard lock(mutex_);
  if (!stopping_) ++counters_.passes;
}

void FileScrubber::judge(const rocksdb::LiveFileMetaData& table,
                         const std::function<bool(std::size_t)>& pace) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
  }
  const rocksdb::Options options = database_.GetOptions();
  if (check_table(options, table, pace)) return;
  // The fault may have been the reading, or the table was merged into others meanwhile.
  const Status again = check_table(options, table, at_full_speed);
  if (!again && is_live(table.relative_filename)) {
    report_once(table.relative_filename, again.error());
  }
}

bool FileScrubber::is_live(const std::string& table) const {
  std::vector<rocksdb::LiveFileMetaData> tables;
  database_.GetLiveFilesMetaData(&tables);
  return std::ranges::any_of(tables,
                             [&](const auto& live) { return live.relative_filename == table; });
}

void FileScrubber::report_once(const std::string& file, const Error& error) {
  if (reported_.insert(file).second) report_(error);
}

}  // namespace grey::storage
