#include "cluster/register/home.h"

namespace grey::cluster {

HomeKeys::Mark& HomeKeys::mark(ByteView key, const Ballot& promise) {
  const auto [place, is_new] = marks_.try_emplace(Bytes(key));
  if (is_new) names_bytes_ += key.size();
  Mark& m = place->second;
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

void HomeKeys::lift_ban(ByteView key) {
  if (marks_.empty()) return;
  const auto found = marks_.find(Bytes(key));
  if (found == marks_.end()) return;
  found->second.no_fast_cas = false;
  if (found->second.raised) return;
  names_bytes_ -= key.size();
  marks_.erase(found);
}

void HomeKeys::mark_raised(ByteView key, const Ballot& promise) {
  mark(key, promise).raised = true;
}

bool HomeKeys::raised(ByteView key, const Ballot& promise) const {
  const Mark* m = find_mark(key, promise);
  return m != nullptr && m->raised;
}

}  // namespace grey::cluster
