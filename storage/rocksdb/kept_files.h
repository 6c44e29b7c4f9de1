// The files of the journal that are kept for the values in them (kept_values.h): how much of each
// is in use, as far as that is known, and those that nothing refers to any more. The committer adds
// files and takes free ones, the cleaner (value_cleaner.h) does the rest.
//
// Thread-safe.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>

namespace grey::storage {

struct JournalFileSize {
  std::uint64_t number = 0;
  std::uint64_t bytes = 0;
};

class KeptFiles {
 public:
  /// `used_bytes`: of what in it may be in use. They only get fewer: nothing is written there.
  void add(const JournalFileSize& file, std::uint64_t used_bytes);
  /// The same for one that a start has found, which is no sign of a busy journal: not in added().
  void add_found(const JournalFileSize& file, std::uint64_t used_bytes);

  /// A file that may be written over or removed.
  void add_free(const JournalFileSize& file);
  std::optional<JournalFileSize> take_free();

  /// Of all that are kept, and how many there are.
  std::uint64_t bytes() const;
  std::size_t count() const;
  /// How many have ever been added.
  std::uint64_t added() const;

  /// The next one after this number, round and round.
  std::optional<std::uint64_t> after(std::uint64_t number) const;
  /// Returns what was known before.
  std::uint64_t note_used(std::uint64_t number, std::uint64_t used_bytes);
  /// Something in it cannot be moved. It stays until that is not in use any more.
  void note_immovable(std::uint64_t number);
  /// Nothing refers to what is in it, but reads may.
  void note_unused(std::uint64_t number);

  /// Where all files together take more than twice what is in use, and some: the one that least of
  /// is in use.
  std::optional<std::uint64_t> worth_cleaning() const;

  /// It is not kept any more: it is free.
  void release(std::uint64_t number);
  /// A free file that is one too many, to be removed. It is nobody's from here on. As many stay
  /// as were added in this period and the last: files become free in waves, one after each flush,
  /// and a busy journal wants them all before the next.
  std::optional<std::uint64_t> take_surplus();
  void end_period();

 private:
  struct Kept {
    std::uint64_t bytes = 0;
    std::uint64_t used_bytes = 0;
    bool is_immovable = false;
    bool is_unused = false;
  };
  mutable std::mutex mutex_;
  std::map<std::uint64_t, Kept> kept_;
  std::deque<JournalFileSize> free_;  // the last to become free is the first to be taken
  std::uint64_t bytes_ = 0;
  std::uint64_t added_ = 0;
  std::uint64_t added_before_this_period_ = 0;
  std::uint64_t added_before_last_period_ = 0;
};

}  // namespace grey::storage
