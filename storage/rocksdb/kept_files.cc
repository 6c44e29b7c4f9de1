#include "storage/rocksdb/kept_files.h"

#include <utility>

namespace grey::storage {
namespace {

// Where values come and go all files are written over soon. A new one in their place gives the file
// system more to do with each sync, because its blocks are only reserved. So these are free
// whatever is in use, and more where much is.
constexpr std::size_t free_files_min = 8;
// So many are never worth it.
constexpr std::uint64_t slack_files = 2;

}  // namespace

void KeptFiles::add(const JournalFileSize& file, std::uint64_t used_bytes) {
  add_found(file, used_bytes);
  const std::lock_guard lock(mutex_);
  ++added_;
}

void KeptFiles::add_found(const JournalFileSize& file, std::uint64_t used_bytes) {
  const std::lock_guard lock(mutex_);
  kept_[file.number] = {.bytes = file.bytes, .used_bytes = used_bytes};
  bytes_ += file.bytes;
}

void KeptFiles::add_free(const JournalFileSize& file) {
  const std::lock_guard lock(mutex_);
  free_.push_back(file);
}

std::optional<JournalFileSize> KeptFiles::take_free() {
  const std::lock_guard lock(mutex_);
  if (free_.empty()) return std::nullopt;
  const JournalFileSize file = free_.back();
  free_.pop_back();
  return file;
}

std::uint64_t KeptFiles::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

std::size_t KeptFiles::count() const {
  const std::lock_guard lock(mutex_);
  return kept_.size();
}

std::uint64_t KeptFiles::added() const {
  const std::lock_guard lock(mutex_);
  return added_;
}

std::optional<std::uint64_t> KeptFiles::after(std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  auto next = kept_.upper_bound(number);
  for (std::size_t i = 0; i < kept_.size(); ++i, ++next) {
    if (next == kept_.end()) next = kept_.begin();
    if (!next->second.is_unused) return next->first;
  }
  return std::nullopt;
}

std::uint64_t KeptFiles::note_used(std::uint64_t number, std::uint64_t used_bytes) {
  const std::lock_guard lock(mutex_);
  const auto file = kept_.find(number);
  return file == kept_.end() ? used_bytes : std::exchange(file->second.used_bytes, used_bytes);
}

void KeptFiles::note_immovable(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  if (const auto file = kept_.find(number); file != kept_.end()) file->second.is_immovable = true;
}

void KeptFiles::note_unused(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  if (const auto file = kept_.find(number); file != kept_.end()) file->second.is_unused = true;
}

std::optional<std::uint64_t> KeptFiles::worth_cleaning() const {
  const std::lock_guard lock(mutex_);
  std::uint64_t bytes = 0, used_bytes = 0, files = 0;
  auto least = kept_.end();
  for (auto file = kept_.begin(); file != kept_.end(); ++file) {
    const Kept& kept = file->second;
    if (kept.is_immovable || kept.is_unused) continue;
    bytes += kept.bytes;
    used_bytes += kept.used_bytes;
    ++files;
    if (least == kept_.end() || kept.used_bytes < least->second.used_bytes) least = file;
  }
  if (files == 0 || bytes <= 2 * used_bytes + slack_files * (bytes / files)) return std::nullopt;
  return least->first;
}

void KeptFiles::release(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  const auto file = kept_.extract(number);
  if (file.empty()) return;
  bytes_ -= file.mapped().bytes;
  free_.push_back({number, file.mapped().bytes});
}

std::optional<std::uint64_t> KeptFiles::take_surplus() {
  const std::lock_guard lock(mutex_);
  const std::uint64_t wanted_soon = added_ - added_before_last_period_;
  if (free_.size() <= free_files_min || free_.size() <= wanted_soon) return std::nullopt;
  std::uint64_t bytes = bytes_, used_bytes = 0;
  for (const JournalFileSize& file : free_) bytes += file.bytes;
  for (const auto& [number, file] : kept_) used_bytes += file.used_bytes;
  if (bytes <= 2 * used_bytes) return std::nullopt;
  const std::uint64_t oldest = free_.front().number;
  free_.pop_front();
  return oldest;
}

void KeptFiles::end_period() {
  const std::lock_guard lock(mutex_);
  added_before_last_period_ = std::exchange(added_before_this_period_, added_);
}

}  // namespace grey::storage
