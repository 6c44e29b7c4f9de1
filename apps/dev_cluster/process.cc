#include "apps/dev_cluster/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <thread>
#include "base/system_message.h"

namespace grey::dev {
namespace {

/// With these descriptors as its standard output and error.
Result<pid_t> start(const std::vector<std::string>& arguments, int output, int errors) {
  std::vector<char*> argv;
  for (const std::string& argument : arguments) argv.push_back(const_cast<char*>(argument.c_str()));
  argv.push_back(nullptr);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(127);  // it ended before the line above
    ::setpgid(0, 0);
    sigset_t none;  // what the parent waits for is not the child's to ignore
    sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(errors, STDERR_FILENO);
    // A socket that a child had, too, would stay open when the parent closes it.
    ::close_range(STDERR_FILENO + 1, ~0u, 0);
    ::execv(argv[0], argv.data());
    ::_exit(127);
  }
  if (pid < 0) return fail(ErrorCode::file_error, "fork: " + system_message(errno));
  return pid;
}

Result<std::string> read_to_end(int pipe) {
  std::string text;
  char piece[4096];
  while (const ssize_t bytes = TEMP_FAILURE_RETRY(::read(pipe, piece, sizeof piece))) {
    if (bytes < 0) return fail(ErrorCode::file_error, "reading a pipe: " + system_message(errno));
    text.append(piece, static_cast<std::size_t>(bytes));
  }
  return text;
}

}  // namespace

Result<pid_t> spawn(const std::vector<std::string>& arguments, const std::string& log_file) {
  const int log = ::open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (log < 0) return fail(ErrorCode::file_error, log_file + ": " + system_message(errno));
  Result<pid_t> pid = start(arguments, log, log);
  ::close(log);
  return pid;
}

Result<Ended> run_to_end(const std::vector<std::string>& arguments) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) {
    return fail(ErrorCode::file_error, "pipe: " + system_message(errno));
  }
  const Result<pid_t> pid = start(arguments, ends[1], STDERR_FILENO);
  ::close(ends[1]);
  Result<std::string> text = read_to_end(ends[0]);
  ::close(ends[0]);
  if (!pid) return std::unexpected(pid.error());
  int status = 0;
  if (TEMP_FAILURE_RETRY(::waitpid(*pid, &status, 0)) < 0) {
    return fail(ErrorCode::file_error, "waitpid: " + system_message(errno));
  }
  if (!text) return std::unexpected(std::move(text.error()));
  return Ended{status, std::move(*text)};
}

Result<std::string> output_of(const std::vector<std::string>& arguments) {
  Result<Ended> ended = run_to_end(arguments);
  if (!ended) return std::unexpected(std::move(ended.error()));
  auto& [status, text] = *ended;
  if (status == 0) return std::move(text);
  const std::string end = arguments[0] + ": " + describe_end(status);
  return fail(ErrorCode::file_error, text.empty() ? end : end + ", after\n" + text);
}

std::string describe_end(int status) {
  if (!WIFSIGNALED(status)) return "exit status " + std::to_string(WEXITSTATUS(status));
  const int signal = WTERMSIG(status);
  const char* const name = ::sigdescr_np(signal);
  return "killed by signal " + std::to_string(signal) + " (" + (name ? name : "unknown") + ")";
}

bool wait_for_end(pid_t pid, std::chrono::milliseconds timeout) {
  for (std::chrono::milliseconds waited{0};; waited += std::chrono::milliseconds(10)) {
    const pid_t ended = ::waitpid(pid, nullptr, WNOHANG);
    if (ended == pid || (ended < 0 && errno == ECHILD)) return true;
    if (waited >= timeout) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace grey::dev
