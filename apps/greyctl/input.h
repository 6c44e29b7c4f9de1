// Where values come from: files and stdin, whole or line by line.
#pragma once
#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>

#include "base/error.h"

namespace grey::ctl {

/// "-" is stdin. Fails with file_error, naming the path and the reason; with value_too_large beyond
/// 64 MiB.
Result<std::string> read_value(const std::string& path);

/// Lines of a file, which may be longer than memory is large. None may be longer than the largest
/// value is in JSON.
class LineReader {
 public:
  /// "-" is stdin. Fails with file_error.
  static Result<LineReader> open(const std::string& path);

  /// The next line that is not blank, without its end; false when there is none. Fails with
  /// file_error, and with usage for a line that is too long.
  Result<bool> next(std::string& line);
  /// An error about the line that was read last, with its place.
  Error error_here(const std::string& what) const;
  std::uint64_t line() const noexcept { return line_; }
  /// How much of it was read, and how much there is; 0 if nobody can tell.
  std::uint64_t bytes_read() const noexcept { return bytes_read_; }
  std::uint64_t bytes_total() const noexcept { return bytes_total_; }

 private:
  using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;
  LineReader(File file, std::string name) : file_(std::move(file)), name_(std::move(name)) {}
  /// Appends what there is up to a line end; false if that has not come yet.
  bool take_rest_of_line(std::string& line);

  File file_;
  std::string name_;
  std::string buffer_ = std::string(64 * 1024, '\0');
  std::size_t begin_ = 0;  // of what is in the buffer and was not taken yet
  std::size_t end_ = 0;
  std::uint64_t line_ = 0;
  std::uint64_t bytes_read_ = 0;
  std::uint64_t bytes_total_ = 0;
};

}  // namespace grey::ctl
