// The coordinator: runs operations on any key of the cluster, holds the home promises of ranges,
// and lets them take turns per key. Pure: messages, answers and times go through its environment;
// the node and the simulator drive the same object.
//
// Thread-safety: none; one thread drives it. Environment methods must not call back into it.
#pragma once
#include <bitset>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "cluster/register/absences.h"
#include "cluster/register/handle_table.h"
#include "cluster/register/hedge_budget.h"
#include "cluster/register/home.h"
#include "cluster/register/line.h"
#include "cluster/register/messages.h"
#include "cluster/register/name_table.h"
#include "cluster/register/operation.h"
#include "cluster/register/patience.h"
#include "cluster/register/range_map.h"
#include "cluster/register/timer_queue.h"
#include "flowcontrol/delay_limit.h"

namespace grey::cluster {

/// Names a message, so that its answer finds its step; answers of earlier steps are dropped.
struct RequestId {
  std::uint64_t operation = 0;  // an operation, or a range if `for_range`
  std::uint32_t step = 0;
  bool for_range = false;
  bool for_repair = false;  // `operation` is a repair's; with for_range, a fence's (cluster/repair)
  friend auto operator<=>(const RequestId&, const RequestId&) = default;
};

class CoordinatorEnvironment {
 public:
  virtual ~CoordinatorEnvironment() = default;
  /// Sends `request` to a replica (perhaps this node). At most one answer is used.
  virtual void send(NodeId to, const RequestId& id, const ReplicaRequest& request) = 0;
  /// The same, but nobody waits for the answer: the message may be kept for some milliseconds,
  /// until there are others for that node.
  virtual void send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) {
    send(to, id, request);
  }
  /// Messages that are kept for the node leave now.
  virtual void hurry(NodeId) {}
  /// The answer to the operation; called exactly once for each. It is over then, unless the result
  /// is an early one: then it runs on unseen, until it is chosen, lost or out of time.
  virtual void finish(OperationHandle handle, OperationResult&& result) = 0;
  /// The node is known to lack the newest record of the key, or likely to.
  virtual void note_lagging(const KeyName&, NodeId) {}
  /// The answer of this node's own replica to a READ, if it can give it now. If not, nothing has
  /// happened, and send() brings it.
  virtual std::optional<ReplicaReply> read_own(const ReplicaRequest&) { return std::nullopt; }
  /// What this node's own replica has accepted last of a key, if that is at hand: it is durable, or
  /// will be unless the process ends. It is no vote. Valid until the replica is asked for anything.
  virtual const Record* own_record(RangeToken, ByteView /*key*/, bool /*wants_value*/) const {
    return nullptr;
  }
  /// Whether messages to the node are worth sending, as far as is known; never decides what is
  /// committed.
  virtual bool reachable(NodeId node) const = 0;
  /// Whether messages can be sent to it at all; a node that is merely slow is connected.
  virtual bool is_connected(NodeId node) const { return reachable(node); }
  /// Whether another node has been taking this one's messages, or answering them, after that time.
  /// Only where a message that is lost is reported as a failure.
  virtual bool has_progressed(NodeId, MonotonicTime) const { return false; }
  /// Whether this node's own replica of the range can answer; false while it recovers (rule 17).
  virtual bool has_vote(RangeToken) const { return true; }
  /// Whether what this node's own replica has not at hand is likely to wait for a device.
  virtual bool is_device_bound() const { return false; }
  /// The node's wall clock (BallotSource::unix_time_ms()).
  virtual std::uint64_t unix_time_ms() const { return 0; }
};

struct CoordinatorOptions {
  std::uint64_t epoch = 1;
  NodeId self = 0;
  std::uint64_t incarnation = 0;
  // Coordinators of one incarnation share its ballots: each takes every so many, from its own
  // first.
  std::uint64_t sequence_first = 1;
  std::uint64_t sequence_step = 1;
  /// A round without enough answers; longer with a value (time_for_value()). Answers may have
  /// values, too: an operation that runs into it again and again waits twice as long each time.
  /// A round goes on while those that it needs have made progress within this time.
  Duration step_timeout = std::chrono::seconds(1);
  /// For stragglers behind a majority that does not agree; or three times what that has taken.
  Duration settle_time = std::chrono::milliseconds(20);
  /// While no majority is connected: how old an operation may become, and how long after the loss
  /// new ones are tried at all. Then they end as no_quorum, or as outcome_unknown if they have been
  /// proposed: their clients may find a node that has a majority.
  Duration quorum_patience = std::chrono::milliseconds(500);
  /// A read, and a write of a home, asks a majority at first. The other replicas have it at once if
  /// that does not agree, or takes longer than usual, or than this; a write they have soon after in
  /// any case. Zero: everybody at once.
  Duration patience_max = std::chrono::milliseconds(50);
  Duration read_retry_delay = std::chrono::milliseconds(2);  // doubles without a majority
  Duration read_retry_delay_max = std::chrono::milliseconds(100);
  /// After a lost round the pause is drawn from up to this; twice as much from the third loss on,
  /// and so forth up to `step_timeout`: it has to outlast the winner's rounds, however slow.
  Duration contention_delay = std::chrono::milliseconds(40);
  Duration acquire_timeout = std::chrono::milliseconds(400);
  Duration repromise_interval = std::chrono::seconds(1);
  Duration lost_promise_delay_max = std::chrono::milliseconds(200);
  /// A client's window that reaches further than this above all rounds seen here is stale: rounds
  /// end at 2^62, and what one client lifts, others have to follow.
  std::uint64_t window_rounds_ahead_max = std::uint64_t{1} << 20;
  Duration slow_after = Duration::max();  // operations that tell their stages
  std::size_t queue_per_key_max = 4096;
  std::size_t marks_bytes_max = 8u << 20;  // HomeKeys; beyond it all promises are given up
  /// Values in replies that operations under way keep. An operation whose first value does not fit
  /// ends as overloaded, unless it has been proposed already; further copies are not refused.
  std::size_t reply_values_bytes_max = 256u << 20;
  /// Operations under way, and the keys and values that they came with; more are answered
  /// overloaded. They outlive the connections that asked for them.
  std::size_t operations_max = 65'536;
  std::size_t operation_bytes_max = 1u << 30;
  /// Values of writes that have begun and are not chosen; further writes wait, for half of their
  /// time at most, and then end as overloaded. Large values travel apart from small ones.
  /// Less at first, and where writes take more than half of `step_timeout`.
  std::size_t small_values_bytes_max = 4u << 20;
  std::size_t large_values_bytes_max = 8u << 20;  // what time_for_value() expects in a step_timeout
  std::size_t large_value_bytes_min = 256u << 10;
  /// While the node is device-bound: operations that wait for its own replica to read their keys.
  /// No more than that answers within the target; further ones wait and end as those writes do.
  std::size_t cold_operations_max = 16'384;
  Duration cold_target = std::chrono::milliseconds(100);
  /// Async writes that run on after their answers; beyond it such a write is answered as any other.
  std::size_t early_answers_max = 1024;
  bool use_home = true;  // false: every write prepares its own ballot
  [[no_unique_address]] PlantedBugs bugs;
};

struct CoordinatorCounters {
  std::uint64_t started = 0;
  std::uint64_t finished = 0;
  std::uint64_t fast_writes = 0;    // applied in one round
  std::uint64_t shared_writes = 0;  // answered by a round of another write of their key
  std::uint64_t paced_writes = 0;   // that waited for room for their values
  std::uint64_t paced_cold = 0;     // operations that waited for room at this node's device
  std::uint64_t prepares = 0;
  std::uint64_t read_rounds = 0;
  std::uint64_t wider_reads = 0;      // that asked more than a majority in the end
  std::uint64_t hedges_withheld = 0;  // times that a late read did not, for want of budget
  std::uint64_t wider_writes = 0;     // whose first majority took too long
  std::uint64_t range_promises = 0;   // acquired
  std::uint64_t range_promises_lost = 0;
  std::uint64_t unknown = 0;
  std::uint64_t replies_dropped = 0;  // no room for the value: the operation ended
  std::uint64_t refused = 0;          // operations beyond the bounds
  std::uint64_t expiry_writes = 0;    // chosen, for clients' operations that met an expired value
  std::uint64_t stale_reads = 0;      // answered
  std::uint64_t all_unmet = 0;        // level all was asked and could not be had
  std::uint64_t async_answers = 0;    // writes answered before they were chosen
  std::uint64_t async_unsettled = 0;  // of those, that ended without being known to be applied
};

/// What a get finds of a key whose only replica is this node's.
struct LoneRead {
  const Record& record;      // the replica's own: valid until that is asked for anything else
  std::uint64_t round_seen;  // for the client, as in OperationResult
  Ballot home_ballot;
};

class Coordinator final : private BallotSource {
 public:
  Coordinator(const CoordinatorOptions& options, Random random,
              CoordinatorEnvironment& environment);
  ~Coordinator() override;

  /// Starts an operation under a handle that the caller has not used before; finish() reports its
  /// end by `deadline` at the latest, perhaps from inside this call.
  void start(OperationHandle handle, OperationRequest&& request, MonotonicTime deadline,
             MonotonicTime now);
  /// For a majority's get of a key that has one replica, this node's, which holds this of the key
  /// and its range. None if it takes more than a look: start() one then.
  std::optional<LoneRead> read_alone(RangeToken range, const RangeState& range_state,
                                     const KeyState& key);
  /// Has the processor fetch what is known here of the range.
  [[gnu::always_inline]] void fetch(RangeToken range) const noexcept { ranges_.fetch(range); }
  /// A step before that: where to find it.
  [[gnu::always_inline]] void fetch_place(RangeToken range) const noexcept {
    ranges_.fetch_place(range);
  }
  /// Where to find out whether a write of the key has to wait for another one.
  [[gnu::always_inline]] void fetch_turn(ByteView key) const noexcept {
    turns_.fetch_place(turns_.hash_of(key));
  }
  void on_reply(NodeId from, const RequestId& id, const ReplicaReply& reply, MonotonicTime now);
  /// No answer will come (the connection is gone, the deadline of the call has passed).
  void on_no_reply(NodeId from, const RequestId& id, MonotonicTime now);
  /// Runs what is due; to be called at next_deadline().
  void tick(MonotonicTime now);
  MonotonicTime next_deadline() const;

  /// Tells of a round in use (from the local replica's stored promise at start).
  void note_range_round(RangeToken range, std::uint64_t round);
  /// Tells of a promise that this node's own replica has given. One to somebody else ends what is
  /// held here: a write under it would be refused, and its outcome perhaps never known.
  void note_range_promise(RangeToken range, const Ballot& promise, MonotonicTime now);
  /// Tells that another coordinator has brought a ballot for a key to this node's own replica: a
  /// write of the key under a promise below it would be refused, too (rule 18).
  void note_foreign_ballot(RangeToken range, ByteView key, const Ballot& ballot);
  /// A new ballot for a fence of the range (cluster/repair/range_fence.h), above `round` and all
  /// rounds that were seen in the range.
  Ballot mint_above(RangeToken range, std::uint64_t round);
  /// The highest round that this coordinator knows of anywhere, for clients' first windows.
  std::uint64_t highest_round() const noexcept { return highest_round_; }
  std::uint64_t incarnation() const noexcept { return options_.incarnation; }
  std::size_t in_flight() const noexcept { return operations_.size(); }
  std::size_t reply_value_bytes() const noexcept { return reply_value_bytes_; }
  std::size_t operation_bytes() const noexcept { return operation_bytes_; }
  /// Of those: operations that wait until another one of their key is over.
  std::size_t waiting_for_turn() const noexcept { return waiting_for_turn_; }
  /// Of those: that wait until the values of others have reached the replicas, or their keys have
  /// been read.
  std::size_t waiting_for_room() const noexcept {
    return small_values_.waiting() + large_values_.waiting() + device_.waiting();
  }
  /// Of those in flight: that wait for this node's device, or for room there.
  std::size_t waiting_for_device() const noexcept {
    return device_.waiting() + device_.used() / cold_bytes;
  }
  /// Of those, async writes that have been answered.
  std::size_t answered_early() const noexcept { return answered_early_; }
  const CoordinatorCounters& counters() const noexcept { return counters_; }
  /// Whether this node holds the promise of the range.
  bool is_home(RangeToken range) const;
  std::size_t homes_held() const;
  /// The promises that are held, by range.
  std::vector<std::pair<RangeToken, Ballot>> promises() const;
  /// Every later ballot of this coordinator has a higher one, whatever its range.
  std::uint64_t latest_sequence() const noexcept { return next_sequence_ - 1; }
  /// Timers in memory, those of ended operations included.
  std::size_t timers_kept() const noexcept { return timers_.size(); }

  /// What must hold after every call; aborts if it does not. Linear in what is in flight.
  void check_invariants() const;

 private:
  /// What an operation takes of the room at the device: 64 fit at first, and never fewer than 16.
  static constexpr std::size_t cold_bytes = flowcontrol::DelayLimit::bytes_first / 64;

  struct Running {
    Running(Coordinator& self, OperationRequest&& request, HomeRange& home_of_key,
            MonotonicTime ends)
        : operation(std::move(request), home_of_key.round_seen, self, self.options_.bugs),
          home(home_of_key),
          deadline(ends) {}
    ByteView name() const noexcept { return operation.request().key.packed; }
    std::size_t value_bytes() const noexcept { return operation.request().value.size(); }
    flowcontrol::FlowId flow() const noexcept { return operation.request().flow; }

    enum class Room : std::uint8_t { none, awaited, held };
    bool awaits_room() const noexcept {
      return value_room == Room::awaited || device_room == Room::awaited;
    }

    Operation operation;
    HomeRange& home;  // of its key; ranges stay where they are
    MonotonicTime deadline;
    MonotonicTime due = never;       // of the current step
    MonotonicTime timer_at = never;  // of its timer that counts
    MonotonicTime has_room_since = {};
    bool is_round = false;  // what is due is the end of a round's patience
    std::uint8_t rounds_timed_out = 0;
    std::uint8_t nearest = 0;  // of the current round
    Step round = {};           // what it asks
    std::uint32_t step = 0;
    NameHash in_turns = {};  // of its key, once it has asked for the turn
    bool is_in_line = false;
    Room value_room = Room::none;
    Room device_room = Room::none;
    std::uint8_t overtaken_in_vain = 0;
    std::uint64_t number = 0;    // of a write in a line: it was the so-manyth that was started here
    std::unique_ptr<Line> line;  // behind it, if it has the turn; mostly none
    std::size_t reply_value_bytes = 0;
    std::size_t request_bytes = 0;
    OperationStages stages = {};
    bool answered = false;                             // early
    std::bitset<ReplicaSet::capacity> spared = {};     // replicas that nobody waits for as yet
    std::bitset<ReplicaSet::capacity> stand_ins = {};  // those, once another one was late
    MonotonicTime hedge_helps_until = {};              // if one of them answers by then
  };
  struct Timer {
    MonotonicTime at;
    std::uint64_t target;  // operation, or range
    bool for_range;
    // The earliest comes first; all else only makes the order one that is defined.
    friend bool operator<(const Timer& a, const Timer& b) {
      return std::tie(a.at, a.target, a.for_range) > std::tie(b.at, b.target, b.for_range);
    }
  };

  Ballot mint(std::uint64_t round) override;
  std::uint64_t epoch() const override { return options_.epoch; }
  std::uint64_t promise_round(RangeToken range) const override;
  std::uint64_t unix_time_ms() const override { return environment_.unix_time_ms(); }

  void run_ready(MonotonicTime now);
  void run_get(OperationHandle handle, Running& running, MonotonicTime now);
  void run_write(OperationHandle handle, Running& running, MonotonicTime now);
  Step first_step_at_home(Operation& operation, const HomeRange& home);
  /// Rule 9: the home's last chosen write of the key, or null if that takes a read.
  const Record* last_write(const OperationRequest& request, const HomeRange& home) const;
  bool own_replica_has(const Operation& write, const Ballot& chosen) const;
  bool is_connected(NodeId node) const {
    return node == options_.self || environment_.is_connected(node);
  }
  bool is_majority_connected(const ReplicaSet& replicas) const;
  /// When the operation is given up unless a majority is connected by then; `never` while one is.
  MonotonicTime cut_off_at(const Running& running, MonotonicTime now);
  void end_cut_off(OperationHandle handle, const Running& running, MonotonicTime now);
  void execute(OperationHandle handle, Running& running, Step step, MonotonicTime now);
  /// Who sends the value along: this node's own replica unless it is late, else the first that
  /// seems to be up.
  std::size_t nearest_of(const Placement& placement) const;
  std::bitset<ReplicaSet::capacity> spared_by(const Step& step, const OperationRequest& request,
                                              std::size_t nearest, MonotonicTime now) const;
  void end_patience(OperationHandle handle, Running& running, MonotonicTime now);
  bool are_awaited_busy(const Running& running, MonotonicTime now) const;
  void ask_spared(OperationHandle handle, Running& running, MonotonicTime now);
  void note_stand_in(Running& running, std::size_t replica, MonotonicTime now);
  void wait_shortly(Running& running, MonotonicTime now) const;
  void advance(OperationHandle handle, Running& running, Step step, MonotonicTime now);
  /// Returns the answer of this node's own replica, if that has given it already.
  std::optional<ReplicaReply> send_step(OperationHandle handle, Running& running, const Step& step,
                                        MonotonicTime now);
  std::optional<ReplicaReply> send_reads(const RequestId& id, const Running& running,
                                         const Step& step, std::size_t nearest,
                                         ReplicaRequest& message);
  void fetch_following(OperationHandle handle) const;
  void take_answer(OperationHandle handle, Running& running, std::size_t replica,
                   const ReplicaReply& reply, MonotonicTime now);
  void answer_early(OperationHandle handle, Running& running);
  /// The latest ballot under the range's promise, if it is held: an OperationResult::home_ballot.
  Ballot home_ballot_of(const HomeRange& home) const;
  void count(const OperationRequest& request, const OperationResult& result);
  void end(OperationHandle handle, OperationResult&& result, MonotonicTime now);
  void refuse(OperationHandle handle, ErrorCode error, MonotonicTime now);
  bool window_is_near(const OperationRequest& request, std::uint64_t round_seen);
  void note_lagging(const Running& running, const OperationResult& result);
  void after_write(const Running& running, const OperationResult& result);
  Duration wait_of(const Running& running, const Step& step);
  bool has_room_for(const OperationRequest& request) const noexcept;
  bool has_room_for(const Running& running, const ReplicaReply& reply) const noexcept;
  void count_reply_values(Running& running, std::size_t bytes);

  bool ask_for_turn(OperationHandle handle, Running& running, MonotonicTime now);
  void wait_in_line(OperationHandle handle, Running& running, Running& ahead, MonotonicTime now);
  Running& take_from_line(std::list<OperationHandle>& part);
  void give_turn(Running& running, std::unique_ptr<Line> line);
  void leave_turns(OperationHandle handle, Running& ended, const OperationResult& result,
                   MonotonicTime now);
  void pass_turn(Running& ended);
  OperationHandle overtake(OperationHandle handle, Running& first);
  void settle_overtaken(Line& line, const OperationResult& of_last, MonotonicTime now);
  void fail_mismatched(Line& line, const OperationResult& shown, MonotonicTime now);
  void end_in_line(std::list<OperationHandle>& part, ErrorCode error, const Record& record,
                   MonotonicTime now);

  flowcontrol::PacedWindow& room_for_value(const Running& running) noexcept;
  bool is_cold(const OperationRequest& request) const;
  /// False: it waits.
  bool ask_for_device(OperationHandle handle, Running& running, MonotonicTime now);
  /// The same for all that a write needs.
  bool ask_for_room(OperationHandle handle, Running& running, MonotonicTime now);
  void wait_for_room(OperationHandle handle, Running& running, MonotonicTime now);
  void leave_device(OperationHandle handle, Running& running, MonotonicTime now);
  void leave_room(OperationHandle handle, Running& running, bool is_chosen, MonotonicTime now);
  /// False if there is none.
  bool run_next_with_room(MonotonicTime now);
  void check_room() const;

  HomeRange& range_of(const Placement& placement);
  bool may_acquire(const HomeRange& home, MonotonicTime now) const;
  void acquire(RangeToken token, HomeRange& home, MonotonicTime now);
  void on_range_vote(RangeToken token, HomeRange& home, std::size_t replica,
                     const ReplicaReply* reply, MonotonicTime now);
  void settle_range(RangeToken token, HomeRange& home, bool held, MonotonicTime now);
  void note_promise(HomeRange& home, const Ballot& promise, MonotonicTime now);
  void renew_marks();

  /// Before an operation is left to wait: sees to it that it has a timer that is early enough.
  void watch(OperationHandle handle, Running& running);
  void set_timer(const Timer& timer);
  bool still_counts(const Timer& timer) const;
  void on_timer(OperationHandle handle, Running& running, MonotonicTime now);
  void on_range_timer(RangeToken token, HomeRange& home, MonotonicTime now);
  /// Whether a majority is lacking, and replicas that make progress would complete it.
  bool is_majority_on_its_way(const Running& running, MonotonicTime now) const;
  bool is_majority_on_its_way(const HomeRange& home, MonotonicTime now) const;

  CoordinatorOptions options_;
  Random random_;
  CoordinatorEnvironment& environment_;
  std::uint64_t next_sequence_;
  std::uint64_t windows_end_ = 0;  // further than what is seen, after refusals
  std::uint64_t highest_round_ = 0;
  std::size_t answered_early_ = 0;
  HandleTable<Running> operations_;
  NameTable<Running> turns_;          // those that have the turn of their key
  std::size_t waiting_for_turn_ = 0;  // behind all of them
  RangeMap<HomeRange> ranges_;
  HomeKeys home_keys_;
  Patience read_patience_;
  Patience write_patience_;
  flowcontrol::PacedWindow small_values_{options_.small_values_bytes_max,
                                         options_.step_timeout / 2};
  flowcontrol::PacedWindow large_values_{options_.large_values_bytes_max,
                                         options_.step_timeout / 2};
  flowcontrol::PacedWindow device_{options_.cold_operations_max * cold_bytes, options_.cold_target};
  Latecomers latecomers_;
  HedgeBudget hedges_;
  Absences absences_;  // kept only from when a majority is missed
  // Patience has ended with this node's own replica, and it has not answered anything since. It
  // gets all writes at once, so it shows by itself when its disk is back.
  bool own_is_late_ = false;
  MonotonicTime own_answered_at_ = MonotonicTime::min();  // but for what it had at hand
  TimerQueue<Timer> timers_;
  CoordinatorCounters counters_;
  std::size_t reply_value_bytes_ = 0;  // of all that are running
  std::size_t operation_bytes_ = 0;
  std::deque<OperationHandle> ready_;  // whose wait is over; run before a call returns
};

}  // namespace grey::cluster
