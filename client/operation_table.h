// The operations of one client that are under way, each a Flow, and the carrying out of what flows
// ask for over the links to the nodes. Knows the transport seam and nothing of Asio: what
// grey::Client runs on its strand runs in the simulator as it is.
//
// Only for the loop's thread.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include <grey/types.h>
#include "breaker/retry_budget.h"
#include "client/config.h"
#include "client/counters.h"
#include "client/hedge_policy.h"
#include "client/links.h"

namespace grey::client {

class OperationTable final : private rpc::CallSink, private Guide, private LinkEvents {
 public:
  /// Reports an operation's end; called once. `value`: of a get, the value; of a list, the answer's
  /// body, which decodes.
  using Done = std::move_only_function<void(const FlowResult&, Bytes value)>;

  /// Of a page, beside its prefix.
  struct ListQuestion {
    std::optional<Bytes> after;
    std::uint64_t keys_max = 0;
    bool with_values = false;
  };

  /// What a flow does not need to know.
  struct Payload {
    SharedBytes value;
    Expect expect;
    bool cas_removes = false;
    protocol::Level level = protocol::Level::majority;  // of reads
    protocol::WriteTerms terms = {};                    // of writes
    ListQuestion list;
  };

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

  /// `id` is not in use. With type resolve, `question` is what it asks about. With type list, `key`
  /// is the prefix.
  void start(std::uint64_t id, OperationType type, Bytes key, MonotonicTime deadline,
             Payload payload, const Submission& question, Done done);
  /// False if there is no such operation (any more).
  bool cancel(std::uint64_t id);
  /// Gives up everything that is under way: destroying the result destroys the handlers uncalled.
  std::shared_ptr<void> take_all();
  std::size_t size() const noexcept { return running_.size(); }

  const Config& config() const noexcept { return config_; }
  Links& links() noexcept { return links_; }
  /// May be read from any thread.
  const Counters& counters() const noexcept { return counters_; }
  /// A topology is known.
  bool knows_cluster() const noexcept { return map_.known(); }

 private:
  struct Running;

  // rpc::CallSink
  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;
  // Guide
  void candidates(ByteView key, MonotonicTime now, std::vector<NodeId>& out) override;
  protocol::WireWindow window(ByteView key) override;
  OperationId next_operation() override;
  std::uint32_t reply_bytes_full() override;
  Error why_unreachable() override { return links_.why_unreachable(); }
  Random& random() override { return random_; }
  bool may_retry(MonotonicTime now) override;
  // LinkEvents
  void on_topology() override;
  void on_node_up(NodeId node) override;

  FlowReply read_reply(Running& running, const rpc::Reply& reply);
  void note_node(NodeId node, const rpc::Reply& reply);
  void carry_out(std::uint64_t id, Action action, MonotonicTime now);
  bool send(std::uint64_t id, Running& running, const Action& action, MonotonicTime now);
  bool call(std::uint64_t id, Running& running, std::size_t which, NodeId node);
  static bool is_quick_read(const Running& running) noexcept;
  void withdraw(Running& running, std::size_t which);
  void arm_hedge(std::uint64_t id, Running& running);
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
  Counters counters_;
  std::vector<NodeId> hedge_candidates_;  // kept for its memory
  Bytes head_;                            // of the body being encoded; kept for its memory
  std::uint64_t next_sequence_ = 0;
  bool closed_ = false;
  std::unordered_map<std::uint64_t, std::unique_ptr<Running>> running_;
};

}  // namespace grey::client
