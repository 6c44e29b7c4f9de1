#include "tests/file_faults/rig/watched_process.h"

#include <linux/filter.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <utility>

#include "apps/dev_cluster/process.h"
#include "base/check.h"

namespace grey::file_faults {
namespace {

/// Of the calling thread and its children. Returns the descriptor on which they are told.
int hold_file_calls() {
  std::vector<sock_filter> filter = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const unsigned number : file_call_numbers()) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF));
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  GREY_CHECK(::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
  const long listener =
      ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
  if (listener < 0) std::perror("a seccomp filter with a listener");
  GREY_CHECK(listener >= 0);
  return static_cast<int>(listener);
}

/// Leaves the child to be collected, so that nobody else gets its process id.
std::optional<int> look_for_end(pid_t pid, int flags) {
  siginfo_t info{};
  GREY_CHECK(TEMP_FAILURE_RETRY(
                 ::waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOWAIT | flags)) == 0);
  if (info.si_pid == 0) return std::nullopt;
  return info.si_code == CLD_EXITED ? info.si_status : -info.si_status;
}

}  // namespace

WatchedProcess::WatchedProcess(const std::vector<std::string>& command, const std::string& log_file,
                               std::string directory, Decide decide)
    : directory_(std::move(directory)), decide_(std::move(decide)) {
  watcher_ = std::thread([this] {
    listener_.wait(-1);
    answer_calls(listener_);
  });
  parent_ = std::thread([&] { be_parent(command, log_file); });
  pid_.wait(0);
}

WatchedProcess::~WatchedProcess() {
  signal(SIGKILL);
  parent_.join();
  ::waitpid(pid_, nullptr, 0);
  watcher_.join();
  ::close(listener_);
}

void WatchedProcess::signal(int number) const {
  pid_.wait(0);  // the child may be ahead of its parent
  ::kill(pid_, number);
}

std::optional<int> WatchedProcess::end() const { return look_for_end(pid_, WNOHANG); }

void WatchedProcess::be_parent(const std::vector<std::string>& command,
                               const std::string& log_file) {
  listener_ = hold_file_calls();
  listener_.notify_all();
  const Result<pid_t> pid = dev::spawn(command, log_file);
  GREY_CHECK(pid.has_value());
  pid_ = *pid;
  pid_.notify_all();
  look_for_end(*pid, 0);  // it would be killed with this thread
}

// Until nobody has the filter any more. Either ioctl fails if the caller has just been killed.
void WatchedProcess::answer_calls(int listener) const {
  pollfd wanted{listener, POLLIN, 0};
  while (TEMP_FAILURE_RETRY(::poll(&wanted, 1, -1)) > 0 && (wanted.revents & POLLHUP) == 0) {
    seccomp_notif held{};
    if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &held) != 0) continue;
    const auto call = file_call_of(held, directory_);
    const Fate fate = call ? decide_(*call) : Fate{};
    if (fate.kills) {
      signal(SIGKILL);
      continue;
    }
    seccomp_notif_resp answer{.id = held.id, .val = 0, .error = -fate.error_number, .flags = 0};
    if (fate.error_number == 0) answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
  }
}

}  // namespace grey::file_faults
