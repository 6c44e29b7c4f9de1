#include "apps/greyd/process.h"

#include <signal.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <utility>

#include "base/environment.h"
#include "protocol/shard_wish.h"

namespace grey::greyd {

namespace {

constexpr Duration drain_timeout = std::chrono::seconds(10);

std::string environment(const char* name) { return environment_variable(name).value_or(""); }

}  // namespace

Process::Process(transport::LoopGroup& loops, logging::NodeLog& log)
    : loops_(loops),
      transport_(loops.loop(0)),
      log_(log),
      manager_(environment("NOTIFY_SOCKET")),
      watchdog_(watchdog_interval(environment("WATCHDOG_USEC"), environment("WATCHDOG_PID"),
                                  ::getpid())) {}

void Process::start(cluster::ShardedNode& node, const transport::Endpoint& listen,
                    std::move_only_function<Status()> loaded) {
  node_ = &node;
  node.start([this, listen, loaded = std::move(loaded)](Status started) mutable {
    if (started) started = loaded();
    if (started && loops_.size() > 1) started = open_door(listen);
    if (!started) return fail_with(started.error());
    is_serving_ = true;
    const std::string endpoint =
        (door_ ? door_->local_endpoint() : node_->shard(0).endpoint()).to_string();
    log_.logger().info("serving on {} (pid {})", endpoint, ::getpid());
    manager_.tell("READY=1\nSTATUS=serving on " + endpoint);
    if (manager_.is_wanted() && watchdog_) keep_watchdog();
  });
}

// Who asks for no shard gets them in turn.
Status Process::open_door(const transport::Endpoint& listen) {
  auto listener = loops_.listen(
      listen,
      [turn = std::size_t{0}](std::string_view bytes) mutable -> std::optional<std::size_t> {
        const auto wish = protocol::shard_wish(bytes);
        if (!wish) return std::nullopt;
        return wish->is_given ? wish->shard : turn++;
      },
      [this](std::size_t loop, std::unique_ptr<transport::Stream> stream) {
        node_->accept(loop, std::move(stream));
      });
  if (!listener) return std::unexpected(listener.error());
  door_ = *std::move(listener);
  return {};
}

// The word goes through every loop: one that is stuck keeps it, and the manager ends the process.
void Process::keep_watchdog() {
  manager_.tell("WATCHDOG=1");
  transport_.schedule_after(*watchdog_ / 2, [this] { ask_loop(1); });
}

void Process::ask_loop(std::size_t index) {
  if (index >= loops_.size()) {
    return transport_.post_from_any_thread([this] { keep_watchdog(); });
  }
  loops_.loop(index).post_from_any_thread([this, index] { ask_loop(index + 1); });
}

void Process::fail_with(Error error) {
  if (!result_) return;
  log_.logger().error("{}", error.message());
  result_ = std::unexpected(std::move(error));
  // After damage the process goes on, with a new life.
  const bool ends = result_.error().code != ErrorCode::storage_corrupt;
  manager_.tell((ends ? "STOPPING=1\nSTATUS=failed: " : "STATUS=starting again: ") +
                std::string(error_name(result_.error().code)));
  loops_.stop();
}

void Process::on_signal(int signal) {
  if (signal == SIGUSR2) {
    const std::string level = log_.toggle_debug();
    log_.logger().log(spdlog::level::err, "SIGUSR2: the log's level is {} now", level);
    return;
  }
  if (!std::exchange(is_serving_, false)) {
    log_.logger().warn("stopping at once");
    return loops_.stop();
  }
  log_.logger().info("{}: draining, for at most {} s", signal == SIGTERM ? "SIGTERM" : "SIGINT",
                     drain_timeout / std::chrono::seconds(1));
  manager_.tell("STOPPING=1\nSTATUS=draining");
  door_.reset();
  node_->stop(transport_.now() + drain_timeout, [this] {
    log_.logger().info("drained");
    has_drained_ = true;
    loops_.stop();
  });
}

}  // namespace grey::greyd
