#include "storage/rocksdb/large_puts.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "storage/rocksdb/resume.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

// A file system writes much of what was written before it can sync anything, and so does a virtual
// disk: the sync of a small commit takes as long as what somebody else has just written there. So
// each slice is synced before the next, and where others commit they are small.
constexpr std::size_t written_slice_bytes = 4 << 20;
constexpr std::size_t polite_slice_bytes = 64 << 10;
constexpr std::uint64_t rest_max_us = 100'000;  // should the clock jump
constexpr std::uint64_t others_gone_after_us = 100'000;

}  // namespace

LargePuts::LargePuts(rocksdb::DB& database, ValueFiles& files, Committer& committer,
                     std::function<Status()> check_room, std::shared_ptr<Health> health)
    : database_(database),
      files_(files),
      committer_(committer),
      check_room_(std::move(check_room)),
      health_(std::move(health)) {}

Status LargePuts::put(const Bytes& key, const LargeValue& value) {
  try {
    if (Status room = check_room_(); !room) return room;
    if (Status ready = make_ready(database_, *health_); !ready) return ready;
    Status written = write(key, value);
    if (written) return {};
    health_->note(written.error());
    // A failed sync was noted by the file system below: that is the cause to report.
    if (auto fatal = health_->fatal()) return std::unexpected(*std::move(fatal));
    return written;
  } catch (const std::exception& exception) {
    const Error error{ErrorCode::storage_io, std::string("large value: ") + exception.what()};
    health_->note(error);
    return std::unexpected(error);
  }
}

Status LargePuts::write(const Bytes& key, const LargeValue& value) {
  const auto file =
      files_.write(key, value, [this](std::uint64_t took_us) { return pace(took_us); });
  if (!file) return std::unexpected(file.error());
  // The file stays, whatever the outcome: the journal may have the word of it.
  Status committed = committer_.commit_reference(key, store_reference(*file));
  if (!committed) return committed;
  files_.note_written(key, *file);
  return {};
}

std::size_t LargePuts::pace(std::uint64_t took_us) {
  rocksdb::Env& environment = *database_.GetEnv();
  const std::uint64_t groups = committer_.counters().groups;
  const std::uint64_t now_us = environment.NowMicros();
  if (std::exchange(groups_seen_, groups) != groups) others_seen_us_ = now_us;
  if (now_us - others_seen_us_ > others_gone_after_us) return written_slice_bytes;
  environment.SleepForMicroseconds(static_cast<int>(std::min(took_us, rest_max_us)));
  return polite_slice_bytes;
}

}  // namespace grey::storage
