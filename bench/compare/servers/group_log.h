// A file that is only appended to, in groups: what comes while one is being written and synced
// makes the next. It has its size from the start and is written round and round, so that a sync has
// no metadata to write.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "base/bytes.h"
#include "bench/bare_ring.h"

namespace grey::compare {

class GroupLog {
 public:
  /// Gets each group once it is on the disk.
  using Reader = std::function<void(ByteView)>;

  /// `cookie` is that of its operations on the ring. No file: bytes count as durable at once.
  GroupLog(bench::BareRing& ring, std::uint64_t cookie, const std::string& file,
           Reader reader = {});

  void append(std::string_view bytes) { pending_ += bytes; }
  /// Writes what is pending, unless a group is on its way.
  void write();
  /// The group is on the disk.
  void written(int result);
  std::uint64_t durable_bytes() const noexcept { return durable_; }

 private:
  bench::BareRing& ring_;
  std::uint64_t cookie_;
  Reader reader_;
  int file_ = -1;
  std::uint64_t at_ = 0;  // in the file
  std::uint64_t durable_ = 0;
  Bytes pending_, group_;
  bool busy_ = false;
};

}  // namespace grey::compare
