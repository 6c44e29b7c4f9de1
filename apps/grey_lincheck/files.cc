#include "apps/grey_lincheck/files.h"

#include <cerrno>
#include <cstdio>
#include <memory>
#include "base/system_message.h"

namespace grey::lincheck_program {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

std::unexpected<Error> file_failed(const std::string& path) {
  return fail(ErrorCode::file_error, path + ": " + system_message(errno));
}

}  // namespace

Result<std::string> read_file(const std::string& path, std::uint64_t bytes_max) {
  const bool is_input = path == "-";
  const File file(is_input ? stdin : std::fopen(path.c_str(), "rb"),
                  is_input ? +[](std::FILE*) { return 0; } : &std::fclose);
  if (!file) return file_failed(path);
  std::string text;
  char buffer[64 * 1024];
  while (const std::size_t got = std::fread(buffer, 1, sizeof buffer, file.get())) {
    if (text.size() + got > bytes_max) {
      return fail(ErrorCode::file_error,
                  path + ": larger than " + std::to_string(bytes_max) + " bytes (--memory-limit)");
    }
    text.append(buffer, got);
  }
  if (std::ferror(file.get()) != 0) return file_failed(path);
  return text;
}

Status write_file(const std::string& path, const std::string& text) {
  File file(std::fopen(path.c_str(), "wb"), &std::fclose);
  if (!file || std::fwrite(text.data(), 1, text.size(), file.get()) != text.size()) {
    return file_failed(path);
  }
  if (std::fclose(file.release()) != 0) return file_failed(path);
  return {};
}

}  // namespace grey::lincheck_program
