#include "storage/journal_format.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <optional>

#include "base/endian.h"
#include "base/hash.h"
#include "base/prefetch.h"

namespace grey::storage {
namespace {

constexpr std::size_t sector_bytes = 512;
constexpr std::size_t sector_head_bytes = 16;
constexpr std::size_t number_at = 8;
constexpr std::size_t content_bytes = sector_bytes - sector_head_bytes;
constexpr std::size_t group_head_bytes = 24;
constexpr std::size_t sectors_of_block = journal_block_bytes / sector_bytes;

std::uint64_t sum_of_sector(const char* sector, std::uint64_t place) {
  return xxh3_64({sector + number_at, sector_bytes - number_at}, place);
}

enum class Condition : std::uint8_t { sound, blank, damaged };

bool is_sound(const char* sector, std::uint64_t place) {
  return load_be<std::uint64_t>(sector) == sum_of_sector(sector, place);
}

Condition condition_of(ByteView file, std::size_t at) {
  const char* const sector = file.data() + at;
  if (is_sound(sector, at)) return Condition::sound;
  const bool is_blank = *sector == '\0' && std::memcmp(sector, sector + 1, sector_bytes - 1) == 0;
  return is_blank ? Condition::blank : Condition::damaged;
}

std::uint64_t number_of(ByteView file, std::size_t at) {
  return load_be<std::uint64_t>(file.data() + at + number_at);
}

/// The group that begins at `at`, if it is there whole; its data are joined in `data`.
std::optional<JournalGroup> group_at(ByteView file, std::size_t at, Bytes& data) {
  if (condition_of(file, at) != Condition::sound) return std::nullopt;
  const char* const head = file.data() + at + sector_head_bytes;
  JournalGroup group{.number = number_of(file, at),
                     .oldest_needed = load_be<std::uint64_t>(head),
                     .cancels_previous = load_be<std::uint32_t>(head + 20) != 0,
                     .data = {},
                     .at = at};
  const std::size_t data_bytes = load_be<std::uint32_t>(head + 16);
  const std::size_t end = at + stored_group_bytes(data_bytes);
  if (end > file.size()) return std::nullopt;
  data.clear();
  for (std::size_t sector = at; sector < end; sector += sector_bytes) {
    if (sector != at && (condition_of(file, sector) != Condition::sound ||
                         number_of(file, sector) != group.number)) {
      return std::nullopt;
    }
    data += file.substr(sector + sector_head_bytes, content_bytes);
  }
  group.data = ByteView(data).substr(group_head_bytes, data_bytes);
  // All sectors may be sound and yet of two writes: a crash cut each of them short.
  if (xxh3_64(group.data, group.number) != load_be<std::uint64_t>(head + 8)) return std::nullopt;
  return group;
}

void look_at_block(ByteView file, std::size_t at, JournalFileScan& scan) {
  std::uint64_t newest = 0;
  bool is_damaged = false, has_blank = false;
  for (std::size_t i = 0; i < sectors_of_block; ++i) {
    const std::size_t sector = at + i * sector_bytes;
    const Condition condition = condition_of(file, sector);
    is_damaged |= condition == Condition::damaged;
    has_blank |= condition == Condition::blank;
    if (condition == Condition::sound) newest = std::max(newest, number_of(file, sector));
  }
  scan.newest = std::max(scan.newest, newest);
  // No write that ended has left a blank sector, so nobody was told of this one.
  if (!is_damaged || has_blank) return;
  constexpr auto unknown = std::numeric_limits<std::uint64_t>::max();
  scan.newest_damaged = std::max(scan.newest_damaged, newest == 0 ? unknown : newest);
}

}  // namespace

std::size_t stored_group_bytes(std::size_t data_bytes) noexcept {
  constexpr std::size_t block_content_bytes = sectors_of_block * content_bytes;
  return (group_head_bytes + data_bytes + block_content_bytes - 1) / block_content_bytes *
         journal_block_bytes;
}

void store_group(const JournalGroup& group, std::uint64_t at, char* into) {
  char* const end = into + stored_group_bytes(group.data.size());
  // A sector is summed while the cache has it and the next ones are fetched. But not at once: to
  // read what has just been stored, in other pieces, waits for those stores.
  constexpr std::ptrdiff_t summed_behind_bytes = 2 * sector_bytes;
  constexpr std::ptrdiff_t fetched_ahead_bytes = 4 * sector_bytes;
  char* unsummed = into;
  const auto sum_next = [&] {
    store_be(unsummed, sum_of_sector(unsummed, at));
    unsummed += sector_bytes;
    at += sector_bytes;
  };
  ByteView rest = group.data;
  for (char* sector = into; sector != end; sector += sector_bytes) {
    if (end - sector > fetched_ahead_bytes) {
      prefetch_following(sector, sector_bytes, fetched_ahead_bytes);
      prefetch_following(rest.data(), content_bytes, fetched_ahead_bytes);
    }
    char* content = sector + sector_head_bytes;
    if (sector == into) {
      store_be(content, group.oldest_needed);
      store_be(content + 8, xxh3_64(group.data, group.number));
      store_be(content + 16, static_cast<std::uint32_t>(group.data.size()));
      store_be(content + 20, std::uint32_t{group.cancels_previous});
      content += group_head_bytes;
    }
    const auto room = static_cast<std::size_t>(sector + sector_bytes - content);
    const std::size_t size = rest.copy(content, room);
    std::memset(content + size, 0, room - size);
    rest.remove_prefix(size);
    store_be(sector + number_at, group.number);
    if (sector - unsummed >= summed_behind_bytes) sum_next();
  }
  while (unsummed != end) sum_next();
}

std::uint64_t content_place(std::uint64_t group_at, std::uint64_t in_data) noexcept {
  return group_at / sector_bytes * content_bytes + group_head_bytes + in_data;
}

Sectors sectors_with(std::uint64_t place, std::size_t bytes) noexcept {
  const std::uint64_t first = place / content_bytes;
  const std::uint64_t end = (place + bytes + content_bytes - 1) / content_bytes;
  return {first * sector_bytes, (end - first) * sector_bytes};
}

Bytes content_of(ByteView sectors, std::uint64_t number, std::uint64_t place, std::size_t bytes) {
  Bytes content;
  content.reserve(bytes);
  std::uint64_t at = sectors_with(place, bytes).at;
  std::size_t skipped = place % content_bytes;
  while (content.size() < bytes && sectors.size() >= sector_bytes) {
    const char* const sector = sectors.data();
    if (!is_sound(sector, at) || load_be<std::uint64_t>(sector + number_at) != number) break;
    const std::size_t size = std::min(content_bytes - skipped, bytes - content.size());
    content.append(sector + sector_head_bytes + skipped, size);
    skipped = 0;
    at += sector_bytes;
    sectors.remove_prefix(sector_bytes);
  }
  return content;
}

JournalFileScan scan_journal_file(ByteView file,
                                  const std::function<void(const JournalGroup&)>& visit) {
  JournalFileScan scan;
  for (std::size_t at = 0; at + journal_block_bytes <= file.size(); at += journal_block_bytes) {
    look_at_block(file, at, scan);
  }
  Bytes data;
  std::size_t at = 0;
  while (at + journal_block_bytes <= file.size()) {
    const auto group = group_at(file, at, data);
    if (!group || (scan.last != 0 && group->number != scan.last + 1)) break;
    if (visit) visit(*group);
    if (scan.first == 0) scan.first = group->number;
    scan.last = group->number;
    scan.oldest_needed = group->oldest_needed;
    at += stored_group_bytes(group->data.size());
  }
  return scan;
}

}  // namespace grey::storage
