// What RocksDB holds for a key: its value, or where that is: in a file of its own (value_files.h),
// or where the journal has written it (kept_values.h). Such a reference begins with a mark. A value
// that begins with the mark itself gets another one in front, so that every value comes back as it
// was given.
#pragma once
#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace grey::storage {

struct FileReference {
  std::uint64_t number = 0;       // of the file
  std::uint64_t value_bytes = 0;  // at its beginning
  friend bool operator==(const FileReference&, const FileReference&) = default;
};

/// A stored value in a file of the journal.
struct JournalReference {
  std::uint64_t file = 0;
  std::uint64_t group = 0;
  std::uint64_t place = 0;  // of its content there (storage/journal_format.h)
  std::uint64_t value_bytes = 0;
  friend bool operator==(const JournalReference&, const JournalReference&) = default;
};

inline constexpr ByteView value_mark{"\xf7\0grey\0\xf7", 8};
/// The mark, and a byte that says what follows.
inline constexpr std::size_t marked_head_bytes = value_mark.size() + 1;

/// Whether `bytes`, given or stored, begin with the mark. Nearly nothing does.
inline bool is_marked(ByteView bytes) noexcept { return bytes.starts_with(value_mark); }

Bytes store_reference(const FileReference& file);
Bytes store_reference(const JournalReference& value);
/// The stored form of a value that is_marked(); any other is stored as it is.
Bytes store_marked(ByteView value);

/// None: the value is not in a file of its own.
std::optional<FileReference> reference_in(ByteView stored) noexcept;
/// None: the value is not in the journal.
std::optional<JournalReference> journal_reference_in(ByteView stored) noexcept;
/// The value in `stored`, which is no reference.
ByteView value_in(ByteView stored) noexcept;
/// How long the value is, wherever it is.
std::size_t value_bytes_of(ByteView stored) noexcept;

}  // namespace grey::storage
