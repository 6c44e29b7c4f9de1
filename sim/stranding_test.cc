#include "sim/stranding.h"

#include <gtest/gtest.h>

#include "sim/linearizability.h"

namespace grey::sim {
namespace {

/// 1, 2 and 3 are written one after the other; after the loss gets see `values`.
bool may_be_seen(std::initializer_list<ValueNumber> values) {
  History history;
  const auto add = [&history](HistoryEvent event) {
    event.outcome = EventOutcome::applied;
    event.invoked = MonotonicTime() + std::chrono::seconds(1 + 2 * history.size());
    event.returned = event.invoked + std::chrono::seconds(1);
    history.push_back(event);
  };
  for (const ValueNumber value : {1, 2, 3}) add({.kind = EventKind::put, .written = value});
  for (const ValueNumber value : values) add({.kind = EventKind::get, .seen = value});
  return check_linearizability(history_after_loss(history, 3), {}).empty();
}

TEST(HistoryAfterLoss, BeginsWithAnythingThatTheKeyOnceHad) {
  for (const ValueNumber value : {0, 1, 2, 3}) EXPECT_TRUE(may_be_seen({value, value})) << value;
  EXPECT_FALSE(may_be_seen({4}));
}

TEST(HistoryAfterLoss, DoesNotChangeItsMind) {
  EXPECT_FALSE(may_be_seen({1, 3}));
  EXPECT_FALSE(may_be_seen({3, 1}));
  EXPECT_FALSE(may_be_seen({0, 2}));
  EXPECT_FALSE(may_be_seen({2, 0}));
}

}  // namespace
}  // namespace grey::sim
