#include "apps/greyctl/dev_terminal.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <boost/asio/buffer.hpp>
#include <chrono>

namespace grey::ctl {

namespace {

using boost::system::error_code;

constexpr std::size_t typed_bytes_max = 4096;  // more does not fit into a terminal's line

}  // namespace

TerminalLines::TerminalLines(boost::asio::io_context& io, Handler handler)
    : terminal_(io), timer_(io), handler_(std::move(handler)) {}

bool TerminalLines::start() {
  if (::isatty(STDIN_FILENO) == 0) return false;
  // Opened anew: the shell and the other streams share the old descriptor's flags.
  const int fd = ::open("/proc/self/fd/0", O_RDONLY | O_NOCTTY | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return false;
  // In the background a read is to fail, not to stop this process and with it what the nodes say.
  sigset_t reads;
  sigemptyset(&reads);
  sigaddset(&reads, SIGTTIN);
  ::pthread_sigmask(SIG_BLOCK, &reads, nullptr);
  terminal_.assign(fd);
  wait();
  return true;
}

void TerminalLines::wait() {
  terminal_.async_wait(boost::asio::posix::descriptor_base::wait_read, [this](const error_code& e) {
    if (e) return;
    if (is_in_foreground()) return read();
    wait_a_moment();  // what is typed there is for the shell
  });
}

void TerminalLines::wait_a_moment() {
  timer_.expires_after(std::chrono::seconds(1));
  timer_.async_wait([this](const error_code& error) {
    if (!error) wait();
  });
}

void TerminalLines::read() {
  char buffer[typed_bytes_max];
  error_code error;
  const std::size_t size = terminal_.read_some(boost::asio::buffer(buffer), error);
  text_.append(buffer, size);
  for (std::size_t end = 0; (end = text_.find('\n')) != std::string::npos;) {
    const std::string line = text_.substr(0, end);
    text_.erase(0, end + 1);
    handler_(line);
  }
  if (text_.size() > typed_bytes_max) text_.clear();
  // Ctrl-D ends a line, not the terminal.
  if (!error || error == boost::asio::error::would_block) return wait();
  if (error == boost::asio::error::eof) wait_a_moment();
}

bool TerminalLines::is_in_foreground() {
  return ::tcgetpgrp(terminal_.native_handle()) == ::getpgrp();
}

}  // namespace grey::ctl
