#include "bench/compare/servers/group_log.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/check.h"

namespace grey::compare {

namespace {

constexpr std::uint64_t file_bytes = 64u << 20;

// Written once, not only reserved: the first write of a reserved block changes metadata.
int create(const std::string& path) {
  const int file = ::open(path.c_str(), O_CREAT | O_TRUNC | O_RDWR | O_CLOEXEC, 0600);
  GREY_CHECK(file >= 0);
  const Bytes zeros(1u << 20, '\0');
  for (std::uint64_t at = 0; at < file_bytes; at += zeros.size()) {
    GREY_CHECK(::write(file, zeros.data(), zeros.size()) == static_cast<ssize_t>(zeros.size()));
  }
  GREY_CHECK(::fsync(file) == 0);
  return file;
}

}  // namespace

GroupLog::GroupLog(bench::BareRing& ring, std::uint64_t cookie, const std::string& file,
                   Reader reader)
    : ring_(ring),
      cookie_(cookie),
      reader_(std::move(reader)),
      file_(file.empty() ? -1 : create(file)) {}

void GroupLog::write() {
  if (busy_ || pending_.empty()) return;
  if (file_ < 0) {
    durable_ += pending_.size();
    pending_.clear();
    return;
  }
  group_.swap(pending_);
  pending_.clear();
  GREY_CHECK(group_.size() <= file_bytes);
  if (at_ + group_.size() > file_bytes) at_ = 0;
  busy_ = true;
  // As write() and fdatasync() after it, in one operation.
  ring_.operate(cookie_, [this](io_uring_sqe* entry) {
    io_uring_prep_write(entry, file_, group_.data(), static_cast<unsigned>(group_.size()), at_);
    entry->rw_flags = RWF_DSYNC;
  });
}

void GroupLog::written(int result) {
  GREY_CHECK(result == static_cast<int>(group_.size()));
  at_ += group_.size();
  durable_ += group_.size();
  busy_ = false;
  if (reader_) reader_(group_);
}

}  // namespace grey::compare
