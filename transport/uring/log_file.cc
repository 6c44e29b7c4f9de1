#include "transport/uring/log_file.h"

#include <fcntl.h>

#include <cerrno>
#include <utility>

#include "base/check.h"
#include "base/system_message.h"

namespace grey::transport::uring {

std::unique_ptr<LogFile> LogFile::open(Loop& loop, const std::string& path) {
  Descriptor file(::open(path.c_str(), O_WRONLY | O_DIRECT | O_DSYNC | O_CLOEXEC));
  if (file.get() < 0) return nullptr;
  return std::unique_ptr<LogFile>(new LogFile(loop, path, std::move(file)));
}

LogFile::~LogFile() { GREY_CHECK(!done_); }

void LogFile::write(ByteView data, std::uint64_t at, WriteCallback done) {
  GREY_CHECK(!done_);
  bytes_ = data.size();
  done_ = std::move(done);
  io_uring_sqe* const entry = loop_.ring().next_entry();
  io_uring_prep_write(entry, descriptor_.get(), data.data(), static_cast<unsigned>(data.size()),
                      at);
  slot_ = (slot_ + 1) % slot_quiet;
  loop_.ring().launch(entry, *this, slot_);
}

void LogFile::finish() {
  if (done_) on_completion(slot_, loop_.ring().take_result(*this, slot_), 0);
}

void LogFile::on_completion(unsigned, int result, std::uint32_t) {
  Status status;
  if (result == -ECANCELED || result == -EINTR || result == -EAGAIN) {
    status = fail(ErrorCode::cancelled, path_ + ": " + system_message(-result));
  } else if (result < 0 || static_cast<std::size_t>(result) != bytes_) {
    // Not tried again: after a sync that failed the kernel may say that all is well.
    const std::string why =
        result < 0 ? system_message(-result) : std::to_string(result) + " bytes were written";
    status = fail(ErrorCode::sync_failed,
                  path_ + ": " + why + "; check the device, then start the node again");
  }
  WriteCallback done = std::exchange(done_, nullptr);
  done(std::move(status));  // may destroy this
}

}  // namespace grey::transport::uring
