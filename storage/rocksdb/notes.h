// What RocksDB has to say to people, from warnings up. Left to itself it writes that to a file
// beside its tables, often with the database's lock held, and most of all when the device is slow:
// an event loop that asks it anything would wait for the device then. So it goes to a function.
//
// Thread-safe if the function is.
#pragma once
#include <rocksdb/env.h>

#include <array>
#include <cstdarg>
#include <cstdio>
#include <functional>
#include <string_view>
#include <utility>

namespace grey::storage {

class Notes final : public rocksdb::Logger {
 public:
  /// `take` may be empty.
  explicit Notes(std::function<void(std::string_view)> take)
      : Logger(rocksdb::WARN_LEVEL), take_(std::move(take)) {}

  using Logger::Logv;
  void Logv(const char* format, std::va_list arguments) override {
    if (!take_) return;
    std::array<char, 1024> line{};  // the rest of a longer one is lost
    if (std::vsnprintf(line.data(), line.size(), format, arguments) <= 0) return;
    const std::string_view text(line.data());
    take_(text.substr(0, text.find_last_not_of('\n') + 1));
  }
  /// All its options, at each start: tuning.cc has them.
  void LogHeader(const char*, std::va_list) override {}

 private:
  const std::function<void(std::string_view)> take_;
};

}  // namespace grey::storage
