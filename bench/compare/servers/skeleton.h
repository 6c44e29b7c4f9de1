// The skeleton of a quorum: what three processes cost that append every request to a log, sync it
// in groups, and answer on the second acknowledgement. No keys, no ballots, no failures, nobody to
// be recovered: the limit for whoever does have those.
//
// A request is a SkeletonHead and the record; its answer so many bytes as the head says. The leader
// is one of the three. Its log goes to the others as a stream, and each of them answers with how
// many bytes of it are durable.
#pragma once
#include <cstdint>
#include <cstring>
#include <string>
#include <vector>

#include "bench/compare/servers/group_log.h"

namespace grey::compare {

struct SkeletonHead {
  std::uint32_t record_bytes = 0;
  std::uint32_t answer_bytes = 0;
};

/// What a record begins with.
inline constexpr std::uint32_t skeleton_key_bytes = 16;

/// `take(head, record)` for each whole request at the front of `bytes`. Returns their size.
template <typename Take>
std::size_t for_each_request(ByteView bytes, Take take) {
  std::size_t whole = 0;
  SkeletonHead head;
  while (bytes.size() - whole >= sizeof head) {
    std::memcpy(&head, bytes.data() + whole, sizeof head);
    if (bytes.size() - whole < sizeof head + head.record_bytes) break;
    take(head, ByteView(bytes.data() + whole + sizeof head, head.record_bytes));
    whole += sizeof head + head.record_bytes;
  }
  return whole;
}

/// Serve until killed. `log_file` empty: nothing is written, bytes count as durable at once.
[[noreturn]] void lead_skeleton(std::uint16_t port, const std::vector<std::uint16_t>& followers,
                                const std::string& log_file, const GroupLog::Reader& reader = {});
[[noreturn]] void follow_skeleton(std::uint16_t port, const std::string& log_file,
                                  const GroupLog::Reader& reader = {});

}  // namespace grey::compare
