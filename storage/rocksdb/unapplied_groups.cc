#include "storage/rocksdb/unapplied_groups.h"

#include <algorithm>
#include <bitset>
#include <utility>

#include "base/hash.h"

namespace grey::storage {
namespace {

// One wake-up of a thread for so much is little, and so is the time that a reader waits for it.
constexpr std::size_t bytes_due = 64u << 10;

}  // namespace

void UnappliedGroups::add(Group group) {
  const std::lock_guard lock(mutex_);
  bytes_ += group.bytes;
  ++added_;
  groups_.push_back(std::move(group));
}

UnappliedGroups::Group* UnappliedGroups::oldest() {
  const std::lock_guard lock(mutex_);
  return groups_.empty() ? nullptr : &groups_.front();
}

void UnappliedGroups::drop_oldest() {
  {
    const std::lock_guard lock(mutex_);
    bytes_ -= groups_.front().bytes;
    groups_.pop_front();
    ++dropped_;
  }
  changed_.notify_all();
}

void UnappliedGroups::refuse(const Error& why) {
  {
    const std::lock_guard lock(mutex_);
    refusal_ = why;
    ++refusals_;
  }
  changed_.notify_all();
}

std::size_t UnappliedGroups::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

bool UnappliedGroups::is_due() const {
  const std::lock_guard lock(mutex_);
  return bytes_ >= bytes_due || wanted_ > dropped_;
}

bool UnappliedGroups::concerns(std::optional<ByteView> key) const {
  const std::lock_guard lock(mutex_);
  return key ? changes([&](ByteView changed) { return changed == *key; }) : !groups_.empty();
}

bool UnappliedGroups::concerns_any(std::span<const Bytes> keys) const {
  // Hundreds of changes are looked at for every few keys that are read, and the loop may want the
  // mutex meanwhile. Nearly all are told apart by a bit.
  std::bitset<4096> wanted;
  const auto bit_of = [&](ByteView key) { return xxh3_64(key) % wanted.size(); };
  for (const Bytes& key : keys) wanted[bit_of(key)] = true;
  const std::lock_guard lock(mutex_);
  return changes([&](ByteView changed) {
    return wanted[bit_of(changed)] && std::ranges::find(keys, changed) != keys.end();
  });
}

Status UnappliedGroups::wait(const std::function<void()>& make_known) {
  std::unique_lock lock(mutex_);
  const std::uint64_t wanted = added_;
  wanted_ = std::max(wanted_, wanted);
  const std::uint64_t refusals = refusals_;
  lock.unlock();
  make_known();
  lock.lock();
  changed_.wait(lock, [&] { return dropped_ >= wanted || refusals_ > refusals; });
  if (dropped_ >= wanted) return {};
  return std::unexpected(*refusal_);
}

template <typename IsWanted>
bool UnappliedGroups::changes(const IsWanted& is_wanted) const {
  return std::ranges::any_of(groups_, [&](const Group& group) {
    return std::ranges::any_of(group.keys.all(), is_wanted, &rocksdb::Slice::ToStringView);
  });
}

}  // namespace grey::storage
