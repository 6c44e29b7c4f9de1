// What the system calls an errno value, for the details of errors.
#pragma once
#include <string>
#include <system_error>

namespace grey {

/// "No such file or directory". Thread-safe, which POSIX does not promise of strerror(3).
inline std::string system_message(int error_number) {
  return std::generic_category().message(error_number);
}

}  // namespace grey
