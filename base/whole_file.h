// Reads a file to its end. A stream's rdbuf() would take a read that fails for that end.
#pragma once
#include <string>

#include "base/error.h"

namespace grey {

/// However large it is. Blocking; thread-safe. Fails with file_error, which names path and reason.
Result<std::string> read_whole_file(const std::string& path);

}  // namespace grey
