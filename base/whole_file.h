// Reads a file to its end, within a limit. A stream's rdbuf() would take a read that fails for that
// end. Blocking; thread-safe.
#pragma once
#include <cstddef>
#include <cstdio>
#include <string>

#include "base/error.h"

namespace grey {

/// Fails with file_error, which names path and reason; with value_too_large beyond `bytes_max`.
Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max);
/// The same of what is open already; errors call it `name`.
Result<std::string> read_whole_stream(std::FILE* stream, const std::string& name,
                                      std::size_t bytes_max);
/// Fails with file_error, also beyond 16 MiB: then it is some other file.
Result<std::string> read_config_file(const std::string& path);

}  // namespace grey
