// What happens while the process lives: the node's start, its listening socket, signals, the word
// to the service manager, and the end.
//
// Thread-safety: for the thread of the first loop.
#pragma once
#include <functional>
#include <memory>
#include <optional>

#include "apps/greyd/service_notify.h"
#include "apps/logging/node_log.h"
#include "cluster/node/sharded_node.h"
#include "transport/select/loop_group.h"

namespace grey::greyd {

class Process {
 public:
  /// Both outlive it. Reads NOTIFY_SOCKET, WATCHDOG_USEC and WATCHDOG_PID.
  Process(transport::LoopGroup& loops, logging::NodeLog& log);

  /// The node's part of the run: starts it, and reports its end by stopping the loops. A node with
  /// several shards is reached at `listen`.
  /// `loaded` is called once, before the node is said to serve; if it fails, so does the node.
  void start(cluster::ShardedNode& node, const transport::Endpoint& listen,
             std::move_only_function<Status()> loaded);
  void fail_with(Error error);
  /// SIGUSR2 switches the log between its level and debug. Any other ends the node in good order;
  /// a second one does not wait, nor does one that comes before the node serves.
  void on_signal(int signal);
  Status result() const { return result_; }
  /// The node has ended in good order, and nobody has asked for haste.
  bool has_drained() const { return has_drained_ && result_; }

 private:
  Status open_door(const transport::Endpoint& listen);
  void keep_watchdog();
  void ask_loop(std::size_t index);

  transport::LoopGroup& loops_;
  transport::Transport& transport_;  // the first of them
  logging::NodeLog& log_;
  cluster::ShardedNode* node_ = nullptr;
  std::unique_ptr<transport::Listener> door_;  // for all loops, if there are several
  bool is_serving_ = false;                    // all is loaded, and no signal has come
  bool has_drained_ = false;
  Status result_;
  ServiceNotify manager_;
  std::optional<Duration> watchdog_;
};

}  // namespace grey::greyd
