#include "storage/rocksdb/value_cleaner.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <string>
#include <utility>

#include "storage/rocksdb/giving_way.h"
#include "storage/rocksdb/journal_files.h"

namespace grey::storage {
namespace {

// Written anew at once: small enough for a commit beside it not to notice.
constexpr std::size_t piece_bytes = 128u << 10;
// Of a file's values, to know about how many are in use: to ask RocksDB for all of them takes
// longer.
constexpr std::size_t asked_for_max = 32;
constexpr std::uint64_t looks_for_each_new_file = 4;
constexpr int intervals_per_period = 10;
constexpr std::size_t given_back_together = 8;  // files, for one sync of their directory
constexpr std::size_t asked_at_once = 32;       // of what RocksDB looks up together

std::uint64_t total_bytes_of(const std::vector<KeptValue>& values) {
  std::uint64_t bytes = 0;
  for (const KeptValue& value : values) bytes += value.key.size() + value_bytes_of(value.reference);
  return bytes;
}

}  // namespace

ValueCleaner::ValueCleaner(const Target& target, Duration interval)
    : to_(target),
      interval_(interval),
      files_seen_(target.kept.added()),
      looks_due_(target.kept.count()),
      thread_([this] { run(); }) {}

ValueCleaner::~ValueCleaner() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void ValueCleaner::run() {
  give_way(ProcessorShare::third);
  while (rest(interval_)) {
    std::optional<std::uint64_t> file;
    do {
      look_around();
      give_back();
      file = to_.kept.worth_cleaning();
    } while (file && clean(*file));
    give_back();
  }
}

/// False: the end has come.
bool ValueCleaner::rest(Duration time) {
  std::unique_lock lock(mutex_);
  if (time == Duration::zero()) return !stopping_;  // a wait for no time still loses the processor
  return !wake_.wait_for(lock, time, [this] { return stopping_; });
}

// ---- what is in use ---------------------------------------------------------------------------

/// One file now and then, and some for each that has come: they go the faster the more is written.
void ValueCleaner::look_around() {
  const std::uint64_t groups = to_.committer.counters().groups;
  if (std::exchange(groups_seen_, groups) != groups) looks_due_ = to_.kept.count();
  const std::uint64_t files = to_.kept.added();
  std::uint64_t looks = 1 + looks_for_each_new_file * (files - std::exchange(files_seen_, files));
  for (; looks > 0 && looks_due_ > 0 && rest(Duration::zero()); --looks, --looks_due_) {
    const auto next = to_.kept.after(looked_at_);
    if (!next) return;
    looked_at_ = *next;
    if (look_at(*next)) ++looks;
    // Not only in the end: meanwhile the journal makes new files, which make the next round longer.
    if (unused_.size() >= given_back_together) give_back();
  }
}

/// Whether most of what was in use is not any more: where much is removed, more looks are worth it.
bool ValueCleaner::look_at(std::uint64_t number) {
  auto values = listed_values(number);
  if (!values) return false;
  std::uint64_t used_bytes = sampled_bytes(*values);
  if (used_bytes == 0) {
    drop_unused(*values);
    used_bytes = total_bytes_of(*values);
    if (values->empty()) leave(number);
  }
  return used_bytes < to_.kept.note_used(number, used_bytes) / 2;
}

/// About how much of them is in use, by some of them.
std::uint64_t ValueCleaner::sampled_bytes(const std::vector<KeptValue>& values) {
  const std::size_t step = std::max<std::size_t>(1, values.size() / asked_for_max);
  std::vector<KeptValue> sample;
  for (std::size_t i = ++samples_ % step; i < values.size(); i += step) sample.push_back(values[i]);
  drop_unused(sample);
  return step * total_bytes_of(sample);
}

/// Nothing refers to the file, and nothing will again.
void ValueCleaner::leave(std::uint64_t number) {
  to_.kept.note_unused(number);
  unused_.push_back(number);
}

/// None: its list cannot be read. Then it stays for ever.
std::optional<std::vector<KeptValue>> ValueCleaner::listed_values(std::uint64_t number) const {
  Bytes list;
  const auto read = rocksdb::ReadFileToString(
      to_.database.GetFileSystem(), kept_list_path(to_.database.GetName(), number), &list);
  auto values = read.ok() ? kept_values_in(list) : std::nullopt;
  if (!values) to_.kept.note_immovable(number);
  return values;
}

std::optional<std::vector<KeptValue>> ValueCleaner::used_values(std::uint64_t number) const {
  auto values = listed_values(number);
  if (values) drop_unused(*values);
  return values;
}

/// Leaves them in the order of their keys.
void ValueCleaner::drop_unused(std::vector<KeptValue>& values) const {
  std::ranges::sort(values, {}, &KeptValue::key);
  std::vector<KeptValue> used;
  std::array<rocksdb::Slice, asked_at_once> keys;
  std::array<rocksdb::PinnableSlice, asked_at_once> stored;
  std::array<rocksdb::Status, asked_at_once> found;
  rocksdb::ReadOptions options;
  options.fill_cache = false;
  for (std::size_t first = 0; first < values.size(); first += asked_at_once) {
    const std::span<KeptValue> asked =
        std::span(values).subspan(first, std::min(asked_at_once, values.size() - first));
    std::ranges::transform(asked, keys.begin(), &KeptValue::key);
    to_.database.MultiGet(options, to_.database.DefaultColumnFamily(), asked.size(), keys.data(),
                          stored.data(), found.data(), /*sorted_input=*/true);
    for (std::size_t i = 0; i < asked.size(); ++i) {
      // Who cannot know keeps it.
      const bool is_used =
          found[i].ok() ? stored[i] == rocksdb::Slice(asked[i].reference) : !found[i].IsNotFound();
      if (is_used) used.push_back(std::move(asked[i]));
      stored[i].Reset();
    }
  }
  values = std::move(used);
}

// ---- writing anew -----------------------------------------------------------------------------

/// False: not now.
bool ValueCleaner::clean(std::uint64_t number) {
  auto values = used_values(number);
  if (!values) return true;
  if (!move(*std::move(values))) return false;
  values = used_values(number);
  if (!values) return true;
  if (values->empty()) {
    leave(number);
  } else {
    to_.kept.note_immovable(number);  // what is left is damaged
  }
  return true;
}

bool ValueCleaner::move(std::vector<KeptValue> values) {
  WriteBatch batch;
  std::vector<Bytes> expected;
  for (KeptValue& value : values) {
    const auto reference = journal_reference_in(value.reference);
    if (!reference) continue;
    auto stored = to_.reader.read(*reference);
    // A damaged one stays where it is until its replica has got another.
    if (!stored || stored->size() != reference->value_bytes) continue;
    batch.put(value.key, *std::move(stored));
    expected.push_back(std::move(value.reference));
    if (batch.size_bytes() < piece_bytes) continue;
    if (!write(std::exchange(batch, {}), std::exchange(expected, {}))) return false;
  }
  return batch.empty() || write(std::move(batch), std::move(expected));
}

/// Half of the time is the others'.
bool ValueCleaner::write(WriteBatch batch, std::vector<Bytes> expected) {
  rocksdb::Env& environment = *to_.database.GetEnv();
  const std::uint64_t began_us = environment.NowMicros();
  if (!to_.committer.rewrite(std::move(batch), std::move(expected))) return false;
  const std::uint64_t now_us = environment.NowMicros();
  return rest(std::chrono::microseconds(now_us - std::min(now_us, began_us)));
}

// ---- giving back ------------------------------------------------------------------------------

void ValueCleaner::give_back() {
  if (leaving_.empty() && !unused_.empty()) {
    leaving_.swap(unused_);
    reads_ = to_.values.end_era();
  }
  if (!leaving_.empty() && reads_.expired() && remove_lists(leaving_)) {
    for (const std::uint64_t number : std::exchange(leaving_, {})) to_.kept.release(number);
  }
  to_.reader.close_files();
  remove_surplus();
}

/// A file that cannot be removed is found free by the next start.
void ValueCleaner::remove_surplus() {
  const Duration now = std::chrono::nanoseconds(to_.database.GetEnv()->NowNanos());
  if (now >= period_end_) {
    to_.kept.end_period();
    period_end_ = now + intervals_per_period * interval_;
  }
  while (const auto surplus = to_.kept.take_surplus()) {
    to_.database.GetFileSystem()
        ->DeleteFile(journal_path(to_.database.GetName(), *surplus), rocksdb::IOOptions(), nullptr)
        .PermitUncheckedError();
  }
}

/// A file with a list is not read by a start. So the list is gone for good before the journal may
/// have the file: otherwise a crash could lose what was written there.
bool ValueCleaner::remove_lists(const std::vector<std::uint64_t>& numbers) const {
  rocksdb::FileSystem& files = *to_.database.GetFileSystem();
  for (const std::uint64_t number : numbers) {
    const auto removed = files.DeleteFile(kept_list_path(to_.database.GetName(), number),
                                          rocksdb::IOOptions(), nullptr);
    if (!removed.ok() && !removed.IsPathNotFound()) return false;
  }
  return sync_names(files, to_.database.GetName()).ok();
}

}  // namespace grey::storage
