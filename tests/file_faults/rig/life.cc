#include "tests/file_faults/rig/life.h"

#include <signal.h>

#include <boost/asio/executor_work_guard.hpp>
#include <memory>

#include "base/clock.h"
#include "protocol/node_status.h"

namespace grey::file_faults {
namespace {

constexpr std::chrono::seconds patience{60};
constexpr int node_failed = 9;

std::vector<std::string> command_of(const Node& node, const std::vector<std::string>& words) {
  std::vector<std::string> command = {GREYD_PROGRAM, "--config",   node.config,  "--node",
                                      "1",           "--data-dir", node.data_dir};
  command.insert(command.begin() + 1, words.begin(), words.end());
  return command;
}

}  // namespace

Life::Life(const Node& node, const std::vector<std::string>& words, Injector& injector)
    : node_(node),
      injector_(injector),
      process_(command_of(node, words), node.log_file, node.data_dir,
               [&injector](const FileCall& call) { return injector.decide(call); }) {}

// Or until the process has ended.
void Life::wait_until(const std::string& what, const std::function<bool()>& condition) {
  const SystemClock clock;
  const MonotonicTime deadline = clock.now() + patience;
  context_.restart();
  const auto busy = boost::asio::make_work_guard(context_);
  while (!condition() && !process_.end()) {
    require(clock.now() < deadline, "it hangs before " + what);
    context_.run_one_for(std::chrono::milliseconds(5));
  }
}

// A node with a fault may refuse for ever, so it gets little time. That can cost an answer that
// might have been checked, but never makes a verdict.
void Life::allow(const std::string& what, const std::function<bool()>& has_come) {
  const SystemClock clock;
  const MonotonicTime enough = clock.now() + std::chrono::milliseconds(800);
  wait_until(what, [&] { return has_come() || (injector_.has_struck() && clock.now() > enough); });
}

template <typename Answer, typename Begin>
std::optional<Answer> Life::ask(const Begin& begin) {
  struct Outcome {
    bool is_over = false;
    std::optional<Answer> answer;
  };
  const auto outcome = std::make_shared<Outcome>();
  begin([outcome](boost::system::error_code error, Answer answer) {
    outcome->is_over = true;
    if (!error || error == errc::not_found) outcome->answer = std::move(answer);
  });
  allow("an answer", [&] { return outcome->is_over; });
  return std::move(outcome->answer);
}

bool Life::serves() {
  wait_until("it listens", [&] { return dev::accepts_connections(node_.host, node_.port); });
  client_.emplace(context_,
                  Options{.seeds = {node_.endpoint()}, .tenant = "test", .timeout = patience / 2});
  return !process_.end();
}

std::optional<std::string> Life::get(const std::string& key) {
  auto got = ask<GetResult>([&](auto done) { client_->async_get(key, std::move(done)); });
  return got ? std::optional(std::move(got->value)) : std::nullopt;
}

bool Life::put(const std::string& key, const std::string& value) {
  return ask<WriteResult>([&](auto done) { client_->async_put(key, value, std::move(done)); })
      .has_value();
}

std::optional<std::uint64_t> Life::counter(std::string_view name) {
  const auto told =
      ask<StatusResult>([&](auto done) { client_->async_status(1, {}, std::move(done)); });
  if (!told) return std::nullopt;
  const protocol::NodeStatus status = protocol::decode_status(told->document).value();
  for (const auto& [known, value] : status.counters) {
    if (known == name) return value;
  }
  throw Wrong("it has no counter " + std::string(name));
}

bool Life::succeeds() {
  wait_until("its end", [] { return false; });
  const int end = *process_.end();
  const bool is_explained =
      (end == node_failed && injector_.has_struck()) || (end == -SIGKILL && injector_.has_killed());
  require(end == 0 || is_explained, "it ended with " + std::to_string(end));
  return end == 0;
}

void Life::terminate() {
  client_.reset();
  process_.signal(SIGTERM);
  succeeds();
}

}  // namespace grey::file_faults
