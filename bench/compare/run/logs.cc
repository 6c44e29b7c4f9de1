#include "bench/compare/run/logs.h"

namespace grey::compare {

namespace fs = std::filesystem;

Result<std::size_t> copy_logs(const fs::path& from, const fs::path& to) {
  std::size_t count = 0;
  try {
    for (const fs::path& file : fs::directory_iterator(from)) {
      if (file.extension() != ".log") continue;
      fs::create_directories(to);
      fs::copy_file(file, to / file.filename(), fs::copy_options::overwrite_existing);
      ++count;
    }
  } catch (const fs::filesystem_error& error) {
    return fail(ErrorCode::file_error, error.what());
  }
  return count;
}

}  // namespace grey::compare
