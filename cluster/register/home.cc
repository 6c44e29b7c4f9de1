#include "cluster/register/home.h"

#include <utility>

namespace grey::cluster {

const Record* HomeKeys::last_write(ByteView key, const Ballot& promise) const {
  const Write* const found = write_of_.find(key);
  return found != nullptr && found->promise == promise ? &found->record : nullptr;
}

void HomeKeys::remember(ByteView key, const Ballot& promise, const Record& chosen) {
  if (!marks_.empty()) {
    if (const auto found = marks_.find(Bytes(key)); found != marks_.end()) {
      // A later write of this promise is chosen: earlier attempts under it are dead.
      found->second.no_fast_cas = false;
      if (!found->second.raised) marks_.erase(found);
    }
  }
  if (Write* const known = write_of_.find(key)) {
    bytes_ -= known->record.value.size();
    known->promise = promise;
    known->record = chosen;
    known->again = true;
  } else {
    writes_.push_front({ShortBytes(key), promise, chosen, {}});
    writes_.front().place = writes_.begin();
    write_of_.insert(writes_.front());
    bytes_ += key.size();
  }
  bytes_ += chosen.value.size();
  evict();
}

void HomeKeys::forget(ByteView key) {
  if (Write* const found = write_of_.find(key)) forget(*found);
}

void HomeKeys::forget(Write& write) {
  bytes_ -= write.key.size() + write.record.value.size();
  write_of_.erase(write);
  writes_.erase(write.place);
}

// Second chance (CLOCK): a write that is remembered again touches no neighbour in the list. Not for
// all of them at once, which would take long.
void HomeKeys::evict() {
  int chances_left = 32;
  while (!writes_.empty() && (writes_.size() > writes_max_ || bytes_ > bytes_max_)) {
    Write& next = writes_.back();
    if (std::exchange(next.again, false) && chances_left-- > 0) {
      writes_.splice(writes_.begin(), writes_, next.place);
    } else {
      forget(next);
    }
  }
}

HomeKeys::Mark& HomeKeys::mark(ByteView key, const Ballot& promise) {
  Mark& m = marks_[Bytes(key)];
  if (m.promise != promise) m = Mark{promise, false, false};
  return m;
}

const HomeKeys::Mark* HomeKeys::find_mark(ByteView key, const Ballot& promise) const {
  if (marks_.empty()) return nullptr;
  const auto found = marks_.find(Bytes(key));
  return found != marks_.end() && found->second.promise == promise ? &found->second : nullptr;
}

void HomeKeys::ban_fast_cas(ByteView key, const Ballot& promise) {
  mark(key, promise).no_fast_cas = true;
}

bool HomeKeys::fast_cas_banned(ByteView key, const Ballot& promise) const {
  const Mark* m = find_mark(key, promise);
  return m != nullptr && m->no_fast_cas;
}

void HomeKeys::mark_raised(ByteView key, const Ballot& promise) {
  mark(key, promise).raised = true;
}

bool HomeKeys::raised(ByteView key, const Ballot& promise) const {
  const Mark* m = find_mark(key, promise);
  return m != nullptr && m->raised;
}

}  // namespace grey::cluster
