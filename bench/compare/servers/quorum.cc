#include "bench/compare/servers/quorum.h"

#include <algorithm>
#include <cstring>

namespace grey::compare {

Quorum::Quorum(std::uint16_t port, const std::vector<std::uint16_t>& followers,
               const std::string& log_file, const GroupLog::Reader& reader)
    : server_(port), log_(server_.ring(), /*cookie=*/1, log_file, reader) {
  for (std::size_t i = 0; i < followers_.size(); ++i) {
    followers_[i].descriptor = bench::connect_to(followers[i]);
    ring().adopt(followers_[i]);
  }
}

std::uint64_t Quorum::append(ByteView records) {
  log_.append(records);
  for (Follower& follower : followers_) follower.next += records;
  return appended_ += records.size();
}

void Quorum::hear(Follower& follower, ByteView bytes) {
  follower.rest += bytes;
  const std::size_t whole = follower.rest.size() / sizeof follower.durable;
  if (whole == 0) return;
  std::memcpy(&follower.durable, follower.rest.data() + (whole - 1) * sizeof follower.durable,
              sizeof follower.durable);
  follower.rest.erase(0, whole * sizeof follower.durable);
}

std::uint64_t Quorum::end_turn() {
  log_.write();
  for (Follower& follower : followers_) ring().send(follower);
  std::array durable = {log_.durable_bytes(), followers_[0].durable, followers_[1].durable};
  std::ranges::sort(durable);
  return durable[1];
}

}  // namespace grey::compare
