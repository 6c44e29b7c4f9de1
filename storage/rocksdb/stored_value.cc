#include "storage/rocksdb/stored_value.h"

#include <array>

#include "base/endian.h"

namespace grey::storage {
namespace {

constexpr char tag_value = 'v';
constexpr char tag_file = 'f';
constexpr char tag_journal = 'j';

template <std::size_t count>
Bytes store_numbers(char tag, const std::array<std::uint64_t, count>& numbers) {
  Bytes stored(value_mark);
  stored += tag;
  for (const std::uint64_t number : numbers) append_be(stored, number);
  return stored;
}

template <std::size_t count>
std::optional<std::array<std::uint64_t, count>> numbers_in(ByteView stored, char tag) noexcept {
  std::array<std::uint64_t, count> numbers;
  if (stored.size() != marked_head_bytes + sizeof numbers || !is_marked(stored) ||
      stored[value_mark.size()] != tag) {
    return std::nullopt;
  }
  const char* at = stored.data() + marked_head_bytes;
  for (std::uint64_t& number : numbers) {
    number = load_be<std::uint64_t>(at);
    at += sizeof number;
  }
  return numbers;
}

}  // namespace

Bytes store_reference(const FileReference& file) {
  return store_numbers<2>(tag_file, {file.number, file.value_bytes});
}

Bytes store_reference(const JournalReference& value) {
  return store_numbers<4>(tag_journal, {value.file, value.group, value.place, value.value_bytes});
}

Bytes store_marked(ByteView value) {
  Bytes stored(value_mark);
  stored += tag_value;
  return stored += value;
}

std::optional<FileReference> reference_in(ByteView stored) noexcept {
  const auto numbers = numbers_in<2>(stored, tag_file);
  if (!numbers) return std::nullopt;
  return FileReference{(*numbers)[0], (*numbers)[1]};
}

std::optional<JournalReference> journal_reference_in(ByteView stored) noexcept {
  const auto numbers = numbers_in<4>(stored, tag_journal);
  if (!numbers) return std::nullopt;
  return JournalReference{(*numbers)[0], (*numbers)[1], (*numbers)[2], (*numbers)[3]};
}

ByteView value_in(ByteView stored) noexcept {
  return is_marked(stored) && stored.size() >= marked_head_bytes ? stored.substr(marked_head_bytes)
                                                                 : stored;
}

std::size_t value_bytes_of(ByteView stored) noexcept {
  if (!is_marked(stored)) return stored.size();
  if (const auto file = reference_in(stored)) return file->value_bytes;
  if (const auto value = journal_reference_in(stored)) return value->value_bytes;
  return value_in(stored).size();
}

}  // namespace grey::storage
