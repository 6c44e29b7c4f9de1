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
  rest_ = data;
  rest_at_ = at;
  done_ = std::move(done);
  launch_rest();
}

void LogFile::launch_rest() {
  io_uring_sqe* const entry = loop_.ring().next_entry();
  io_uring_prep_write(entry, descriptor_.get(), rest_.data(), static_cast<unsigned>(rest_.size()),
                      rest_at_);
  slot_ = (slot_ + 1) % slot_quiet;
  loop_.ring().launch(entry, *this, slot_);
}

void LogFile::finish() {
  if (!done_) return;
  int result = 0;
  do {
    result = loop_.ring().take_result(*this, slot_);
  } while (goes_on_after(result));
  end(result);
}

void LogFile::on_completion(unsigned, int result, std::uint32_t) {
  if (!goes_on_after(result)) end(result);
}

/// No sync has failed then: what was taken is on the device (write(2), O_DSYNC). And if there is a
/// reason, the next write tells it.
bool LogFile::goes_on_after(int result) {
  if (result <= 0 || static_cast<std::size_t>(result) == rest_.size()) return false;
  rest_.remove_prefix(static_cast<std::size_t>(result));
  rest_at_ += static_cast<std::uint64_t>(result);
  launch_rest();
  return true;
}

void LogFile::end(int result) {
  Status status;
  if (result == -ECANCELED || result == -EINTR || result == -EAGAIN) {
    status = fail(ErrorCode::cancelled, path_ + ": " + system_message(-result));
  } else if (result < 0 || static_cast<std::size_t>(result) != rest_.size()) {
    // Not tried again: after a sync that failed the kernel may say that all is well.
    const std::string why = result < 0 ? system_message(-result) : "the device takes no bytes";
    status = fail(ErrorCode::sync_failed,
                  path_ + ": " + why + "; check the device, then start the node again");
  }
  WriteCallback done = std::exchange(done_, nullptr);
  done(std::move(status));  // may destroy this
}

}  // namespace grey::transport::uring
