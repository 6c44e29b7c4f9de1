#include "tests/file_faults/rig/fault.h"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace grey::file_faults {

using enum Fault::Kind;

std::string Fault::to_string() const {
  constexpr const char* kinds[] = {"once ", "lasting ", "full ", "kill "};
  return kinds[std::to_underlying(kind)] + std::string(call.name) + " " + call.file + " #" +
         std::to_string(nth);
}

std::vector<Fault> faults_of(const CallCounts& calls, int each_max) {
  std::vector<Fault> faults;
  for (const auto& [call, count] : calls) {
    const auto is_among = [&](std::initializer_list<std::string_view> names) {
      return std::ranges::count(names, call.name) > 0;
    };
    std::vector<Fault::Kind> kinds = {once, lasting};
    if (is_among({"write", "allocate", "mkdir"})) kinds.push_back(full);
    // Before a call that only looks, a kill leaves what it leaves before the next one.
    if (!is_among({"read", "list", "stat", "access", "statfs"})) kinds.push_back(kill);
    const int taken = std::min(count, each_max);
    for (int i = 0; i < taken; ++i) {
      const int nth = i == 0 ? 1 : 1 + i * (count - 1) / (taken - 1);
      for (const Fault::Kind kind : kinds) faults.push_back({kind, call, nth});
    }
  }
  return faults;
}

Fate Injector::decide(const FileCall& call) {
  const int nth = ++counts_[call];
  if (call == forbidden_) return {.error_number = EPERM, .kills = false};
  if (!fault_ || call != fault_->call || nth < fault_->nth) return {};
  if (fault_->kind == once && nth > fault_->nth) return {};
  has_struck_ = true;
  return {.error_number = fault_->kind == full ? ENOSPC : EIO, .kills = fault_->kind == kill};
}

}  // namespace grey::file_faults
