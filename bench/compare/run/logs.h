// What a system's processes have printed, saved before its data are removed.
#pragma once
#include <cstddef>
#include <filesystem>

#include "base/error.h"

namespace grey::compare {

/// Copies the files NAME.log in `from` to the folder `to`, which is made if there are any, over
/// earlier copies. Those in folders below are data (RocksDB names its own so). Returns how many;
/// fails with file_error, as on the full disk that may have ended the system.
Result<std::size_t> copy_logs(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace grey::compare
