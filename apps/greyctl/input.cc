#include "apps/greyctl/input.h"

#include <sys/stat.h>

#include <cerrno>
#include <utility>

#include "base/system_message.h"
#include "base/whole_file.h"
#include "protocol/data_messages.h"

namespace grey::ctl {

namespace {

// JSON may take six bytes for one: "\u0000".
constexpr std::size_t line_bytes_max =
    6 * (protocol::limit::value_bytes + protocol::limit::key_bytes) + 1024;

}  // namespace

Result<std::string> read_value(const std::string& path) {
  return path == "-" ? read_whole_stream(stdin, "stdin", protocol::limit::value_bytes)
                     : read_whole_file(path, protocol::limit::value_bytes);
}

Result<LineReader> LineReader::open(const std::string& path) {
  const bool is_stdin = path == "-";
  File file(is_stdin ? stdin : std::fopen(path.c_str(), "rb"),
            is_stdin ? [](std::FILE*) { return 0; } : &std::fclose);
  if (file == nullptr) {
    return fail(ErrorCode::file_error, "cannot read '" + path + "': " + system_message(errno));
  }
  struct stat status{};
  const bool is_file = ::fstat(::fileno(file.get()), &status) == 0 && S_ISREG(status.st_mode);
  LineReader reader(std::move(file), is_stdin ? "stdin" : "'" + path + "'");
  if (is_file) reader.bytes_total_ = static_cast<std::uint64_t>(status.st_size);
  return reader;
}

Result<bool> LineReader::next(std::string& line) {
  line.clear();
  for (;;) {
    if (begin_ == end_) {
      begin_ = 0;
      end_ = std::fread(buffer_.data(), 1, buffer_.size(), file_.get());
      if (std::ferror(file_.get()) != 0) {
        return fail(ErrorCode::file_error, "cannot read " + name_ + ": " + system_message(errno));
      }
    }
    const bool at_end = begin_ == end_;
    if (!take_rest_of_line(line) && !at_end) continue;
    if (!at_end || !line.empty()) ++line_;
    if (line.size() > line_bytes_max) {
      return std::unexpected(error_here("it is longer than any value"));
    }
    if (line.find_first_not_of(" \t\r") != std::string::npos) return true;
    if (at_end) return false;
    line.clear();
  }
}

bool LineReader::take_rest_of_line(std::string& line) {
  const std::string_view there = std::string_view(buffer_).substr(begin_, end_ - begin_);
  const std::size_t size = std::min(there.find('\n'), there.size());
  const bool ended = size < there.size();
  line.append(there.substr(0, size));
  begin_ += size + (ended ? 1 : 0);
  bytes_read_ += size + (ended ? 1 : 0);
  return ended || line.size() > line_bytes_max;
}

Error LineReader::error_here(const std::string& what) const {
  return {ErrorCode::usage, name_ + ", line " + std::to_string(line_) + ": " + what};
}

}  // namespace grey::ctl
