#include "tests/file_faults/rig/file_call.h"

#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <climits>
#include <cstdint>
#include <filesystem>

namespace grey::file_faults {
namespace {

/// How the first arguments name the file.
enum class By : std::uint8_t { descriptor, path, both };

struct Signature {
  unsigned number;
  std::string_view name;
  By by;
};

// Not close(): one that is held back leaves the file open, which a failed one does not.
constexpr Signature signatures[] = {
    {SYS_openat, "open", By::both},
    {SYS_read, "read", By::descriptor},
    {SYS_pread64, "read", By::descriptor},
    {SYS_write, "write", By::descriptor},
    {SYS_pwrite64, "write", By::descriptor},
    {SYS_fsync, "sync", By::descriptor},
    {SYS_fdatasync, "sync", By::descriptor},
    {SYS_fallocate, "allocate", By::descriptor},
    {SYS_ftruncate, "truncate", By::descriptor},
    {SYS_getdents64, "list", By::descriptor},
    {SYS_flock, "lock", By::descriptor},
    {SYS_fstat, "stat", By::descriptor},
    {SYS_newfstatat, "stat", By::both},
    {SYS_statx, "stat", By::both},
    {SYS_faccessat, "access", By::both},
    {SYS_statfs, "statfs", By::path},
    {SYS_renameat, "rename", By::both},
    {SYS_unlinkat, "remove", By::both},
    {SYS_mkdirat, "mkdir", By::both},
    {SYS_linkat, "link", By::both},
#ifdef __x86_64__
    {SYS_access, "access", By::path},
    {SYS_rename, "rename", By::path},
    {SYS_unlink, "remove", By::path},
    {SYS_rmdir, "remove", By::path},
    {SYS_mkdir, "mkdir", By::path},
    {SYS_link, "link", By::path},
#endif
};

// Both are empty if the thread has been killed meanwhile.
std::string text_at(unsigned thread, std::uint64_t address) {
  char text[PATH_MAX + 1] = {};
  const iovec here{text, PATH_MAX}, there{reinterpret_cast<void*>(address), PATH_MAX};
  (void)::process_vm_readv(static_cast<pid_t>(thread), &here, 1, &there, 1, 0);
  return text;
}

std::string file_behind(unsigned thread, std::uint64_t descriptor) {
  std::error_code ignored;
  return std::filesystem::read_symlink(
      "/proc/" + std::to_string(thread) + "/fd/" + std::to_string(static_cast<int>(descriptor)),
      ignored);
}

std::string path_of(const seccomp_notif& held, By by) {
  const auto& arguments = held.data.args;
  if (by == By::path) return text_at(held.pid, arguments[0]);
  const std::string name = by == By::both ? text_at(held.pid, arguments[1]) : "";
  if (name.starts_with('/')) return name;
  return file_behind(held.pid, arguments[0]) + (name.empty() ? "" : "/" + name);
}

std::string without_numbers(std::string_view name) {
  std::string pattern;
  bool was_digit = false;
  for (const char c : name) {
    const bool is_digit = c >= '0' && c <= '9';
    if (!is_digit || !was_digit) pattern += is_digit ? 'N' : c;
    was_digit = is_digit;
  }
  return pattern;
}

}  // namespace

std::vector<unsigned> file_call_numbers() {
  std::vector<unsigned> numbers;
  for (const Signature& signature : signatures) numbers.push_back(signature.number);
  return numbers;
}

std::optional<FileCall> file_call_of(const seccomp_notif& held, const std::string& directory) {
  const Signature& signature =
      *std::ranges::find(signatures, static_cast<unsigned>(held.data.nr), &Signature::number);
  const std::string path = path_of(held, signature.by);
  if (path == directory) return FileCall{signature.name, "."};
  if (!path.starts_with(directory + "/")) return std::nullopt;
  return FileCall{signature.name, without_numbers(path.substr(directory.size() + 1))};
}

}  // namespace grey::file_faults
