// Harms one file in a copy of node 2's data directory, starts the node as greyd does, asks it for
// everything, and has its files checked. That has to be harmless or found; nothing wrong may be
// said in either case; and what is found is healed: in the end the node says what is right again.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "tests/damage/sample_data.h"

namespace grey::damage {

enum class FileKind : std::uint8_t {
  table,
  value,
  log,
  manifest,
  current,
  options,
  identity,
  other
};
inline constexpr std::array<std::string_view, 8> file_kind_names = {
    "table", "value", "log", "manifest", "current", "options", "identity", "other"};

enum class Verdict : std::uint8_t {
  harmless,
  found_at_start,
  found_by_read,
  found_by_check,
  left_to_operator,  // without the file it is no node's directory: it says so, and does not start
  wrong
};
inline constexpr std::array<std::string_view, 6> verdict_names = {
    "harmless", "found_at_start", "found_by_read", "found_by_check", "left_to_operator", "wrong"};

struct Harm {
  enum class How : std::uint8_t { bit_flipped, cut_short, removed };
  std::string file;  // below the data directory
  FileKind kind = FileKind::other;
  std::uint64_t byte = 0;  // that has the bit, or the first that is cut off
  int bit = 0;
  How how = How::bit_flipped;
  std::string to_string() const;
};

struct Judged {
  Verdict verdict = Verdict::harmless;
  std::string why = {};         // if it is wrong
  bool was_whole_lost = false;  // else single table files, or nothing
};

class Rig {
 public:
  /// Everything is made below `directory`, which exists.
  explicit Rig(const std::string& directory);

  /// Half of all flips are spread over all bytes, half over kinds of files.
  Harm draw(Random& random) const;
  /// Each file removed, emptied, and cut short in a few places.
  std::vector<Harm> losses() const;
  Judged judge(const Harm& harm);
  /// How many files of a kind there are.
  std::size_t count_of(FileKind kind) const {
    return files_[static_cast<std::size_t>(kind)].size();
  }

 private:
  struct File {
    std::string name;
    std::uint64_t bytes = 0;
  };
  struct Life;  // of node 2's process

  void list_files();
  void damage(const Harm& harm) const;
  Judged live_on(const Harm& harm);
  std::string heal(Life& life);

  const std::string origin_;
  const std::string copy_;
  Trio trio_;
  SampleData data_;
  std::array<std::vector<File>, file_kind_names.size()> files_;
  std::uint64_t bytes_ = 0;
};

}  // namespace grey::damage
