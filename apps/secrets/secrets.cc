#include "apps/secrets/secrets.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "base/random.h"
#include "base/system_message.h"

namespace grey::secrets {

namespace {

using protocol::Secret;

/// Closes a descriptor.
class File {
 public:
  explicit File(int fd) : fd_(fd) {}
  ~File() {
    if (fd_ >= 0) ::close(fd_);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  int get() const noexcept { return fd_; }

 private:
  int fd_;
};

std::unexpected<Error> file_failed(const std::string& path) {
  return fail(ErrorCode::file_error, path + ": " + system_message(errno));
}

Result<Secret> secret_of(ByteView text, const std::string& where) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.remove_suffix(1);
  if (text.size() < Secret::bytes_min) {
    return fail(ErrorCode::config_bad_value,
                "the secret in '" + where + "' is shorter than 16 bytes");
  }
  if (text.size() > bytes_max) {
    return fail(ErrorCode::config_bad_value,
                "the secret in '" + where + "' is longer than 1024 bytes");
  }
  return Secret(text);
}

}  // namespace

Result<Secret> read_file(const std::string& path) {
  const File file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat about{};
  if (file.get() < 0 || ::fstat(file.get(), &about) != 0) return file_failed(path);
  if (S_ISREG(about.st_mode) && (about.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
    char mode[8];
    std::snprintf(mode, sizeof mode, "%04o", about.st_mode & 07777u);
    return fail(ErrorCode::config_bad_value, "others may use the secret in '" + path + "' (mode " +
                                                 mode + "): chmod 600 '" + path + "'");
  }
  std::array<char, bytes_max + 3> buffer;  // a line end is no part of it
  std::size_t size = 0;
  ssize_t got = 0;
  while (size < buffer.size() &&
         (got = ::read(file.get(), buffer.data() + size, buffer.size() - size)) > 0) {
    size += static_cast<std::size_t>(got);
  }
  Result<Secret> secret = got < 0 ? file_failed(path) : secret_of({buffer.data(), size}, path);
  protocol::wipe_bytes(buffer.data(), buffer.size());
  return secret;
}

Result<Secret> take_from_environment(const std::string& variable) {
  char* const value = ::getenv(variable.c_str());  // NOLINT(concurrency-mt-unsafe): see the header
  if (value == nullptr) return Secret();
  const std::size_t size = std::strlen(value);
  Result<Secret> secret = size == 0 ? Secret() : secret_of({value, size}, variable);
  protocol::wipe_bytes(value, size);
  ::unsetenv(variable.c_str());  // NOLINT(concurrency-mt-unsafe)
  return secret;
}

Secret generate() {
  constexpr char digits[] = "0123456789abcdef";
  std::array<char, 32> random = system_random_bytes();
  std::array<char, 2 * random.size()> text;
  for (std::size_t i = 0; i < random.size(); ++i) {
    text[2 * i] = digits[static_cast<unsigned char>(random[i]) >> 4];
    text[2 * i + 1] = digits[static_cast<unsigned char>(random[i]) & 15];
  }
  Secret secret(ByteView(text.data(), text.size()));
  protocol::wipe_bytes(random.data(), random.size());
  protocol::wipe_bytes(text.data(), text.size());
  return secret;
}

Status write_new_file(const std::string& path, const Secret& secret) {
  const File file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0) return file_failed(path);
  for (ByteView rest : {secret.reveal(), ByteView("\n")}) {
    while (!rest.empty()) {
      const ssize_t written = ::write(file.get(), rest.data(), rest.size());
      if (written < 0) return file_failed(path);
      rest.remove_prefix(static_cast<std::size_t>(written));
    }
  }
  if (::fsync(file.get()) != 0) return file_failed(path);
  return {};
}

}  // namespace grey::secrets
