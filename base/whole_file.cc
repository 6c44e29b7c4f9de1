#include "base/whole_file.h"

#include <array>
#include <cerrno>
#include <fstream>

#include "base/system_message.h"

namespace grey {

Result<std::string> read_whole_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::string content;
  std::array<char, 16u << 10> piece;
  while (in) {
    in.read(piece.data(), piece.size());
    content.append(piece.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (in.eof() && !in.bad()) return content;
  const std::string reason = system_message(errno);
  return fail(ErrorCode::file_error, "cannot read '" + path + "': " + reason);
}

}  // namespace grey
