#include "flowcontrol/memory_budget.h"

#include "base/check.h"

namespace grey::flowcontrol {

std::string_view pool_name(Pool pool) noexcept {
  constexpr std::array<std::string_view, pool_count> names = {"ingress", "egress", "engine",
                                                              "state", "messages"};
  return names[static_cast<std::size_t>(pool)];
}

void MemoryBudget::check_invariants() const noexcept {
  for (std::size_t i = 0; i < pool_count; ++i) {
    GREY_CHECK(used_[i] <= used_max_[i]);
    GREY_CHECK(used_max_[i] <= limit_[i]);
  }
}

}  // namespace grey::flowcontrol
