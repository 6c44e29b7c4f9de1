#include "apps/greyd/loss_request.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <sstream>
#include <utility>

#include "storage/data_directory/durable_file.h"

namespace grey::greyd {

namespace {

using cluster::AcceptedLoss;

constexpr const char* answer_name = "accept-loss.answer";
constexpr Duration node_look_interval = std::chrono::seconds(1);
constexpr Duration command_look_interval = std::chrono::milliseconds(20);

std::string request_path(const std::string& data_dir, std::uint64_t incarnation) {
  return data_dir + "/accept-loss." + std::to_string(incarnation);
}

std::optional<AcceptedLoss> take_answer(const std::string& path) {
  constexpr std::size_t answer_bytes_max = 64;
  const auto text = storage::read_file(path, answer_bytes_max);
  AcceptedLoss accepted;
  if (!text || !(std::istringstream(*text) >> accepted.ranges >> accepted.keys))
    return std::nullopt;
  ::unlink(path.c_str());
  return accepted;
}

/// Where the node's loop leaves its answer; that may be when the thread has ended.
struct Mailbox {
  std::mutex mutex;
  std::condition_variable_any changed;
  std::optional<AcceptedLoss> answer;

  void put(AcceptedLoss accepted) {
    const std::lock_guard lock(mutex);
    answer = accepted;
    changed.notify_all();
  }
  /// None after `time`, or once `stop` is requested.
  std::optional<AcceptedLoss> take(const std::stop_token& stop, Duration time) {
    std::unique_lock lock(mutex);
    changed.wait_for(lock, stop, time, [this] { return answer.has_value(); });
    return std::exchange(answer, std::nullopt);
  }
};

}  // namespace

Result<AcceptedLoss> request_loss(const std::string& data_dir, std::uint64_t incarnation,
                                  Duration patience) {
  const std::string request = request_path(data_dir, incarnation);
  const std::string answer = data_dir + "/" + answer_name;
  ::unlink(answer.c_str());  // to a command that did not wait for it
  if (const auto made = storage::open_file(request, O_WRONLY | O_CREAT); !made) {
    return std::unexpected(made.error());
  }
  const SystemClock clock;
  for (const MonotonicTime end = clock.now() + patience; clock.now() < end;) {
    std::this_thread::sleep_for(command_look_interval);
    if (const auto accepted = take_answer(answer)) return *accepted;
  }
  if (::unlink(request.c_str()) == 0) {
    return fail(ErrorCode::deadline_exceeded,
                "no node on " + data_dir +
                    " takes the request, so nothing is accepted; if it runs, see its log");
  }
  return fail(
      ErrorCode::outcome_unknown,
      "the node has taken the request and does not answer; its log says what it has accepted");
}

std::jthread watch_for_loss_requests(std::string data_dir, std::uint64_t incarnation,
                                     LossAcceptor accept,
                                     std::function<void(const Error&)> on_error) {
  return std::jthread([data_dir = std::move(data_dir), incarnation, accept = std::move(accept),
                       on_error = std::move(on_error)](const std::stop_token& stop) {
    const std::string request = request_path(data_dir, incarnation);
    const auto mailbox = std::make_shared<Mailbox>();
    bool is_stuck = false;  // the request cannot be removed, and that has been said
    while (!stop.stop_requested()) {
      if (const auto accepted = mailbox->take(stop, node_look_interval)) {
        const Status written = storage::write_file_durably(
            data_dir, answer_name,
            std::to_string(accepted->ranges) + " " + std::to_string(accepted->keys) + "\n");
        if (!written) on_error(written.error());
      } else if (stop.stop_requested() || ::access(request.c_str(), F_OK) != 0) {
        is_stuck = false;
      } else if (::unlink(request.c_str()) == 0) {
        is_stuck = false;
        accept([mailbox](AcceptedLoss answer) { mailbox->put(answer); });
      } else if (const int number = errno; number != ENOENT) {  // else it was withdrawn
        if (!is_stuck) on_error(storage::storage_error(number, "removing " + request));
        is_stuck = true;
      }
    }
  });
}

}  // namespace grey::greyd
