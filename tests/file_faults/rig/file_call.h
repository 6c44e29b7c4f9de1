// The system calls that a node makes on files, told from what seccomp shows of them.
#pragma once
#include <linux/seccomp.h>

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace grey::file_faults {

/// The same from run to run, whatever numbers the files have and however threads interleave.
struct FileCall {
  std::string_view name;  ///< one for all variants: "stat" is fstat, statx and so on
  std::string file;       ///< within the directory, with N for each number: "engine/N.sst", "."
  auto operator<=>(const FileCall&) const = default;
};

std::vector<unsigned> file_call_numbers();

/// What a thread that is held in one of those calls wants; nothing if it is outside `directory`,
/// a canonical path.
std::optional<FileCall> file_call_of(const seccomp_notif& held, const std::string& directory);

}  // namespace grey::file_faults
