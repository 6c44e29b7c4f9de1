#include "cluster/repair/outside_writes.h"

#include <algorithm>
#include <utility>

namespace grey::cluster {

std::vector<KeyName> OutsideWrites::take_keys(MonotonicTime now) {
  std::vector<KeyName> batch;
  if (now < next_batch_) return batch;
  next_batch_ = now + period;
  while (batch.size() < std::min(old_keys_, batch_keys_max)) {
    auto next = keys_.take();
    GREY_CHECK(next.has_value());
    batch.push_back(std::move(next->key));
  }
  old_keys_ = keys_.size();
  return batch;
}

}  // namespace grey::cluster
