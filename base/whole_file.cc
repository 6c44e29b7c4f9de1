#include "base/whole_file.h"

#include <array>
#include <cerrno>
#include <memory>

#include "base/system_message.h"

namespace grey {

static auto cannot_read(const std::string& name) {
  const std::string reason = system_message(errno);
  return fail(ErrorCode::file_error, "cannot read " + name + ": " + reason);
}

Result<std::string> read_whole_stream(std::FILE* stream, const std::string& name,
                                      std::size_t bytes_max) {
  std::string content;
  std::array<char, 16u << 10> piece;
  while (std::feof(stream) == 0) {
    const std::size_t got = std::fread(piece.data(), 1, piece.size(), stream);
    if (std::ferror(stream) != 0) return cannot_read(name);
    if (got > bytes_max - content.size()) {
      return fail(ErrorCode::value_too_large,
                  name + " has more than " + std::to_string(bytes_max) + " bytes");
    }
    content.append(piece.data(), got);
  }
  return content;
}

Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max) {
  const std::string name = "'" + path + "'";
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rbe"),
                                                             &std::fclose);
  if (file == nullptr) return cannot_read(name);
  return read_whole_stream(file.get(), name, bytes_max);
}

Result<std::string> read_config_file(const std::string& path) {
  auto text = read_whole_file(path, 16u << 20);
  if (!text) text.error().code = ErrorCode::file_error;
  return text;
}

}  // namespace grey
