// Whether the device has room for what is to be written. To ask it takes a few system calls, so one
// answer is good for some hundred KiB: next to nothing of what is kept free.
//
// One thread asks; any may look and spend.
#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/error.h"

namespace grey::storage {

/// Why nothing may be added now (the device is nearly full), if so.
using RoomCheck = std::function<Status()>;

class RoomWatch {
 public:
  explicit RoomWatch(RoomCheck check) : check_(std::move(check)) {}

  /// For who cannot wait for the device: whether its last answer was yes, and is still good.
  bool knows_of_room() const noexcept { return left_bytes_ > 0; }
  void spend(std::size_t bytes) noexcept { left_bytes_ -= static_cast<std::int64_t>(bytes); }

  /// Spends, and asks if that was more than the last answer is good for.
  Status take(std::size_t bytes) {
    spend(bytes);
    return knows_of_room() ? Status() : ask();
  }
  /// Asks before anybody has to wait for it. A no is told by the next take().
  void look_ahead() {
    if (left_bytes_ < answer_bytes / 2) (void)ask();
  }

 private:
  static constexpr std::int64_t answer_bytes = 256 << 10;

  Status ask() {
    Status room = check_();
    left_bytes_ = room ? answer_bytes : 0;
    return room;
  }

  const RoomCheck check_;
  std::atomic<std::int64_t> left_bytes_ = 0;
};

}  // namespace grey::storage
