// The operations of one client that are under way, each a Flow, and the carrying out of what flows
// ask for over the links to the nodes. Knows the transport seam and nothing of Asio: what
// grey::Client runs on its strand runs in the simulator as it is.
//
// Only for the loop's thread.
#pragma once
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "breaker/retry_budget.h"
#include "client/config.h"
#include "client/counters.h"
#include "client/hedge_policy.h"
#include "client/links.h"
#include "client/pacer.h"
#include "client/request.h"

namespace grey::client {

class OperationTable final : private rpc::CallSink, private Guide, private LinkEvents {
 public:
  /// `transport` outlives the table. `on_topology` (may be empty) is called after a topology was
  /// learnt, the first or a newer one.
  OperationTable(transport::Transport& transport, Config config,
                 std::function<void()> on_topology = {});
  /// What is under way is dropped unreported; see shut_down().
  ~OperationTable() override;
  OperationTable(const OperationTable&) = delete;
  OperationTable& operator=(const OperationTable&) = delete;

  /// Begins to connect.
  void begin() { links_.start(); }
  /// Ends everything that is under way, and refuses what comes later with `cancelled`.
  void shut_down();

  /// `id` is not in use, and higher for later ones. The request may end before this returns.
  void start(std::uint64_t id, RequestPtr request, MonotonicTime now, MonotonicTime deadline);
  /// False if there is no such operation (any more).
  bool cancel(std::uint64_t id);
  /// Gives up everything that is under way: destroying the result destroys the handlers uncalled.
  std::shared_ptr<void> take_all();
  std::size_t size() const noexcept { return running_.size(); }
  /// Between callbacks: each operation awaits a call or a timer, the windows hold just what
  /// operations claim, and none waits where there is room. Aborts otherwise; for tests.
  void check_invariants() const;

  const Config& config() const noexcept { return config_; }
  Links& links() noexcept { return links_; }
  /// May be read from any thread.
  const Counters& counters() const noexcept { return counters_; }
  /// A topology is known.
  bool knows_cluster() const noexcept { return map_.known(); }

 private:
  struct Running {
    Running(std::uint64_t number, RequestPtr what, cluster::Token token, const FlowOptions& options,
            Guide& guide)
        : id(number),
          request(std::move(what)),
          flow(request->type, token, options, guide, request->question) {}

    /// One call of an attempt.
    struct Call {
      NodeId node = 0;
      std::uint64_t link = 0;
      rpc::CallId id = 0;
      bool out = false;
    };

    bool is_asking() const noexcept { return calls[0].out || calls[1].out; }

    const std::uint64_t id;
    const RequestPtr request;
    Flow flow;
    MonotonicTime began{};       // the call
    Bytes got;                   // the value of a get
    Action asked;                // the attempt that is out
    std::array<Call, 2> calls;   // of this attempt: the first, and its hedge
    std::uint16_t attempts = 0;  // tells this attempt's answers from those of earlier ones
    MonotonicTime asked_at{};
    transport::TimerId timer = 0;  // of a wait, or until the hedge
    bool waits_for_node = false;
    bool has_yielded = false;  // this attempt was refused, and no other will take its room
    Pacer* pacer = nullptr;    // of the node that is asked
    Pacer::Claim room;         // held while it asks, else waited for; no window: neither
  };

  // rpc::CallSink
  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;
  // Guide
  std::span<const NodeId> candidates(cluster::Token token, MonotonicTime now) override;
  MonotonicTime home_expected_until(cluster::Token token, MonotonicTime now) override {
    return map_.home_expected_until(token, now);
  }
  protocol::WireWindow window(cluster::Token token) override;
  OperationId next_operation() override;
  std::uint32_t reply_bytes_full() override;
  Error why_unreachable() override { return links_.why_unreachable(); }
  Random& random() override { return random_; }
  bool may_retry(bool has_yielded, MonotonicTime now) override;
  // LinkEvents
  void on_topology() override;
  void on_node_news() override;

  FlowReply read_reply(Running& running, const rpc::Reply& reply);
  void note_node(NodeId node, const rpc::Reply& reply, MonotonicTime due);
  void carry_out(Running& running, Action action, MonotonicTime now);
  /// False: it waits for it.
  bool ask_for_room(Running& running, const Action& action);
  /// Returns where there is more now; null: nowhere.
  static flowcontrol::WorkWindow* leave_room(Running& running) noexcept;
  static void stop_waiting_for_room(Running& running) noexcept;
  void wake_for_room(flowcontrol::WorkWindow& window);
  void note_refusal(Running& running, std::size_t which, const rpc::Reply& reply);
  static void pace_by(Running& running, std::size_t which, const rpc::Reply& reply,
                      MonotonicTime now);
  bool send(Running& running, const Action& action, MonotonicTime now);
  bool call(Running& running, std::size_t which, NodeId node);
  static bool is_quick_read(const Running& running) noexcept;
  void withdraw(Running& running, std::size_t which);
  void arm_hedge(Running& running);
  void hedge(std::uint64_t id);
  void note_latency(const Running& running, std::size_t which, const rpc::Reply& reply,
                    MonotonicTime now);
  void wake(std::uint64_t id);
  void wake_all_for_nodes();
  void finish(std::uint64_t id);

  transport::Transport& transport_;
  Config config_;
  std::function<void()> on_topology_;
  Random random_;
  ClusterMap map_;
  WindowBook book_;
  Links links_;
  breaker::RetryBudget retries_;
  HedgePolicy hedges_;
  std::map<NodeId, Pacer> pacers_;
  Counters counters_;
  std::vector<NodeId> candidates_;  // kept for its memory
  Bytes head_;                      // of the body being encoded; kept for its memory
  std::uint64_t next_sequence_ = 0;
  bool closed_ = false;
  std::unordered_map<std::uint64_t, Running> running_;
};

}  // namespace grey::client
