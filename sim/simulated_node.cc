#include "sim/simulated_node.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/node/peer_messages.h"
#include "cluster/register/record_codec.h"
#include "sim/message_runner.h"

namespace grey::sim {

static storage::MemoryDiskOptions disk_options(const Profile& profile) {
  storage::MemoryDiskOptions options;
  options.sync_latency_min = profile.sync_min;
  options.sync_latency_max = profile.sync_max;
  options.read_latency_min = std::chrono::microseconds(5);
  options.read_latency_max = std::chrono::microseconds(200);
  options.sync_stall_chance = profile.sync_stall_chance;
  options.sync_stall_min = std::chrono::milliseconds(50);
  options.sync_stall_max = std::chrono::milliseconds(1500);
  options.early_visibility_chance = 0.2;
  options.is_device_bound = profile.is_cramped;
  options.read_io_error_chance = profile.disk_error_chance;
  options.bit_rot_chance = profile.disk_error_chance;
  options.commit_io_error_chance = profile.disk_error_chance / 2;
  options.commit_full_chance = profile.disk_error_chance / 2;
  options.sync_failure_chance = profile.disk_error_chance;
  return options;
}

SimulatedNode::SimulatedNode(NodeId id, transport::sim::World& world, MessageNetwork& network,
                             const cluster::Ring& ring, const Profile& profile,
                             cluster::PlantedBugs bugs, Directory directory, VoteAudit& votes,
                             Random random)
    : id_(id),
      world_(world),
      network_(network),
      ring_(ring),
      profile_(profile),
      bugs_(bugs),
      directory_(std::move(directory)),
      votes_(votes),
      random_(random),
      disk_(random_.fork(), disk_options(profile)),
      damage_(disk_, ring) {
  disk_.set_sync_hook([this](storage::SyncPoint) {
    if (sync_countdown_ == 0) return;
    if (--sync_countdown_ > 0) return;
    crash();
    if (const auto then = std::exchange(after_sync_crash_, nullptr)) then();
  });
}

SimulatedNode::~SimulatedNode() {
  purges_.reset();
  comparer_.reset();
  scrubber_.reset();
  recoveries_.reset();
  node_.reset();
  engine_.reset();
}

void SimulatedNode::boot() {
  GREY_CHECK(!running());
  if (incarnation_ > 0) world_.restart(id_);
  if (trace_ != nullptr) trace_->happened(id_, "begins");
  transport::Executor& executor = world_.executor(id_);
  ++incarnation_;
  ready_ = false;
  jump_clock();
  cluster::StoreNodeOptions options;
  options.coordinator.epoch = ring_.topology().epoch;
  options.coordinator.self = id_;
  options.coordinator.incarnation = incarnation_;
  options.coordinator.use_home = profile_.use_home;
  if (!profile_.is_patient) options.coordinator.patience_max = {};
  if (profile_.is_cramped) {
    options.coordinator.small_values_bytes_max = 1;
    options.coordinator.cold_operations_max = 1;
  }
  if (profile_.is_forgetful) {
    options.coordinator.marks_bytes_max = cluster::HomeKeys::mark_bytes << random_.below(3);
    options.coordinator.repromise_interval = profile_.operation_timeout;
  }
  options.coordinator.step_timeout = profile_.step_timeout;
  options.coordinator.bugs = bugs_;
  options.replica.epoch = ring_.topology().epoch;
  options.replica.cache_bytes_max = profile_.cache_bytes_max;
  if (profile_.is_evicting) options.replica.value_kept_bytes = 0;
  // Where the cache holds next to nothing, some nodes write every value on the way of large ones.
  if (profile_.cache_bytes_max < 1024 && id_ % 2 == 1 && !profile_.is_soon_busy) {
    options.replica.large_value_bytes = 1;
  }
  if (profile_.is_soon_busy) {
    // A purge needs the long pause. After the short one a range goes on before it has calmed down.
    const std::chrono::milliseconds pause(random_.chance(0.5) ? 500 : 20);
    options.replica.busy = {std::chrono::milliseconds(300), 1, pause};
  }
  if (profile_.leaf_rest_period > Duration(0)) {
    options.replica.leaf_rest_period = profile_.leaf_rest_period;
  }
  if (profile_.is_swamped && !faults_ended_) options.replica.waiting_max = 1u << random_.below(4);
  options.replica.bugs = bugs_;
  options.replica.memory_lost = memory_lost_;
  // Soon, so that repair meets writes that are under way.
  options.repair.hint_delay = random_.between(Duration(0), std::chrono::milliseconds(50));
  options.repair.step_timeout = profile_.step_timeout;
  options.repair.bugs = bugs_;
  engine_ = std::make_unique<storage::MemoryEngine>(disk_, executor);
  cluster::PeerSender& peers = *this;
  node_ = std::make_unique<cluster::StoreNode>(options, ring_, executor, *engine_, peers,
                                               random_.fork(), [this](const Error&) {
                                                 GREY_CHECK(profile_.disk_error_chance > 0);
                                                 end_soon();
                                               });
  cluster::RecoveryPeers& recovery_peers = *this;
  recoveries_ = std::make_unique<cluster::Recoveries>(
      *node_, recovery_peers, executor, *engine_, [](const std::string&) {},
      cluster::RecoveryOptions{.retry_delay = std::chrono::milliseconds(100),
                               .held_up_delay_max = std::chrono::seconds(1),
                               .bugs = bugs_});
  scrubber_ = std::make_unique<cluster::RecordScrubber>(
      *node_, executor, *engine_, [](const std::string&) {},
      cluster::RecordScrubOptions{.interval = std::chrono::milliseconds(500),
                                  .first_after = std::chrono::milliseconds(50)});
  // A range's state that cannot be read costs its whole memory, and two replicas that lose it at
  // once wait for each other for ever: the nemesis sees to it that this does not happen.
  disk_.options().bit_rot_chance = 0;
  node_->open([this](const Status& status) {
    if (!status) {
      GREY_CHECK(profile_.disk_error_chance > 0);
      return end_soon();
    }
    ready_ = true;
    if (!faults_ended_) disk_.options().bit_rot_chance = profile_.disk_error_chance;
    memory_lost_ = false;
    recoveries_->start();
    // Not in every life: what nobody looks for has to be met by requests.
    if (profile_.rot_interval_max > Duration(0) || profile_.is_stranded ||
        (profile_.disk_fault_share > 0 && incarnation_ % 3 == 0)) {
      scrubber_->start();
    }
    if (profile_.tombstone_age > Duration(0)) start_purges();
    if (profile_.is_soon_busy) want_sums_now_and_then();
  });
}

// As comparisons do, so that busy ranges pause and go on.
void SimulatedNode::want_sums_now_and_then() {
  const Duration delay = random_.between(Duration(0), std::chrono::milliseconds(400));
  executor().schedule_after(delay, [this, life = incarnation_] {
    if (!ready() || incarnation_ != life || faults_ended_) return;
    for (cluster::RangeId range = 0; range < ring_.range_count(); ++range) {
      if (random_.chance(0.3)) node_->want_sums(ring_.end_of(range));
    }
    want_sums_now_and_then();
  });
}

void SimulatedNode::start_purges() {
  cluster::PurgeOptions options;
  options.tombstone_age = profile_.tombstone_age;
  // Whoever has to settle a key needs some time between two fences.
  options.retry_delay = std::chrono::milliseconds(200) + 4 * profile_.step_timeout;
  options.repair_time = 2 * profile_.step_timeout;
  options.bugs = bugs_;
  cluster::PeerCalls& peers = *this;
  comparer_ = std::make_unique<cluster::RangeComparer>(*node_, peers, *engine_);
  purges_ = std::make_unique<cluster::RangePurges>(
      *node_, peers, *comparer_, executor(), random_.fork(), [](const std::string&) {}, options);
  purges_->start();
}

void SimulatedNode::jump_clock() {
  const Duration error_max = profile_.clock_skew_max;
  const Duration error = random_.between(Duration(0), 2 * error_max) - error_max;
  const double drift_max = profile_.clock_drift_max;
  world_.set_unix_skew(id_, error, drift_max > 0 ? drift_max * (2 * random_.unit() - 1) : 0);
}

void SimulatedNode::end_soon() {
  constexpr Duration restart_delay = std::chrono::milliseconds(100);
  world_.schedule_at(world_.now(), [this, life = incarnation_] {
    if (incarnation_ == life) crash();
  });
  world_.schedule_at(world_.now() + restart_delay, [this, life = incarnation_] {
    if (!running() && incarnation_ == life) boot();
  });
}

void SimulatedNode::end_faults() {
  faults_ended_ = true;
  if (running()) node_->replica().limit_waiting(cluster::ReplicaOptions().waiting_max);
  storage::MemoryDiskOptions& disk = disk_.options();
  disk.read_io_error_chance = 0;
  disk.bit_rot_chance = 0;
  disk.commit_io_error_chance = 0;
  disk.commit_full_chance = 0;
  disk.sync_failure_chance = 0;
}

void SimulatedNode::pause() {
  if (trace_ != nullptr) trace_->happened(id_, "stands still for a while");
  world_.pause(id_);
}

void SimulatedNode::crash() {
  if (!running()) return;
  if (trace_ != nullptr) trace_->happened(id_, "crashes");
  sync_countdown_ = 0;
  ready_ = false;
  disk_.crash(random_);
  questions_.clear();
  purges_.reset();
  comparer_.reset();
  const bool keeps_backups = profile_.disk_fault_share > 0 || profile_.is_stranded;
  if (keeps_backups && random_.chance(0.3)) old_disk_.emplace(disk_.backup());
  const cluster::RecoveryCounters& life = recoveries_->counters();
  recovered_.ranges += life.ranges;
  recovered_.keys += life.keys;
  recovered_.keys_left_faulty += life.keys_left_faulty;
  recovered_.losses_accepted += life.losses_accepted;
  recovered_.records += life.records;
  earlier_paced_writes_ = paced_writes();
  earlier_paced_cold_ = paced_cold();
  scrubber_.reset();
  recoveries_.reset();
  node_.reset();
  engine_.reset();
  world_.crash(id_, transport::sim::PeersSee::reset);
}

std::uint64_t SimulatedNode::losses_accepted() const {
  return recovered_.losses_accepted + (running() ? recoveries_->counters().losses_accepted : 0);
}

std::uint64_t SimulatedNode::paced_writes() const {
  return earlier_paced_writes_ + (running() ? node_->coordinator().counters().paced_writes : 0);
}

std::uint64_t SimulatedNode::paced_cold() const {
  return earlier_paced_cold_ + (running() ? node_->coordinator().counters().paced_cold : 0);
}

void SimulatedNode::crash_at_sync_point(std::uint32_t countdown, std::function<void()> then) {
  sync_countdown_ = countdown;
  after_sync_crash_ = std::move(then);
}

// ---- faults of the disk -----------------------------------------------------------------------

void SimulatedNode::lose_disk() {
  GREY_CHECK(!running());
  if (trace_ != nullptr) trace_->happened(id_, "has an empty disk");
  memory_lost_ = true;
  damage_.forget();
  disk_.replace_contents({});
}

bool SimulatedNode::roll_back_disk() {
  GREY_CHECK(!running());
  if (!old_disk_) return false;
  memory_lost_ = true;
  disk_.replace_contents(*std::exchange(old_disk_, std::nullopt));
  return true;
}

void SimulatedNode::mistrust_disk() {
  GREY_CHECK(!running());
  if (trace_ != nullptr) trace_->happened(id_, "does not trust its disk");
  memory_lost_ = true;
}

void SimulatedNode::accept_loss() {
  if (!ready()) return;
  executor().post([this] {
    const cluster::AcceptedLoss accepted = recoveries_->accept_loss();
    if (trace_ != nullptr && accepted.ranges + accepted.keys > 0)
      trace_->happened(id_, "accepts a loss");
  });
}

bool SimulatedNode::has_whole_memory() const {
  return !memory_lost_ && ready() && !node_->replica().has_lost_ranges() && damage_.is_healed() &&
         !has_empty_record();
}

bool SimulatedNode::has_empty_record() const {
  for (std::uint32_t key = 0; key < profile_.keys; ++key) {
    const Bytes* const stored = disk_.durable(cluster::record_storage_key(key_name(key)));
    if (stored != nullptr && stored->empty()) return true;
  }
  return false;
}

// ---- messages ---------------------------------------------------------------------------------

void SimulatedNode::ask(NodeId to, const cluster::RoundRequest& request,
                        RecoveryPeers::Answered<cluster::RoundReply> done) {
  call(to, request, std::move(done));
}
void SimulatedNode::ask(NodeId to, const cluster::CopyRequest& request,
                        RecoveryPeers::Answered<SharedBytes> done) {
  call(to, request, std::move(done));
}

template <typename Reply>
void SimulatedNode::answer(const cluster::RoundRequest& request, const Reply& reply) {
  reply(node_->copies().on_round(request));
}
template <typename Reply>
void SimulatedNode::answer(const cluster::CopyRequest& request, Reply reply) {
  node_->copies().on_copy(request, [reply = std::move(reply)](Result<Bytes> body) mutable {
    reply(Result<SharedBytes>(std::move(body)));
  });
}

template <typename Request, typename Reply>
void SimulatedNode::call(NodeId to, const Request& request, RecoveryPeers::Answered<Reply> done) {
  constexpr Duration patience = std::chrono::seconds(1);
  const auto waiting = std::make_shared<RecoveryPeers::Answered<Reply>>(std::move(done));
  const auto end = [waiting](Result<Reply> result) {
    if (auto answered = std::exchange(*waiting, nullptr)) answered(std::move(result));
  };
  executor().schedule_after(patience, [end] { end(fail(ErrorCode::deadline_exceeded)); });
  const auto back = [this, to, end, life = incarnation_](const Result<Reply>& result) {
    network_.send(
        to, id_,
        [this, end, result, life] {
          if (!running() || incarnation_ != life) return;
          executor().post([end, result] { end(result); });
        },
        true);
  };
  network_.send(
      id_, to,
      [this, to, request, back] {
        SimulatedNode* node = directory_(to);
        if (node == nullptr) return;
        node->executor().post([node, request, back] {
          if (node->ready()) node->answer(request, back);
        });
      },
      true);
}

void SimulatedNode::send(NodeId to, const cluster::RequestId& id,
                         const cluster::ReplicaRequest& request) {
  if (trace_ != nullptr) trace_->sent(id_, to, request);
  network_.send(
      id_, to,
      [this, to, id, request, incarnation = incarnation_] {
        SimulatedNode* node = directory_(to);
        if (node == nullptr) return;
        node->executor().post([node, from = id_, id, request, incarnation] {
          node->receive(from, id, request, incarnation);
        });
      },
      true);
}

// Later than any of cluster/node, which may be hurried.
void SimulatedNode::send_unhurried(NodeId to, const cluster::RequestId& id,
                                   const cluster::ReplicaRequest& request) {
  executor().schedule_after(std::chrono::milliseconds(10),
                            [this, to, id, request, incarnation = incarnation_] {
                              if (running() && incarnation_ == incarnation) send(to, id, request);
                            });
}

void SimulatedNode::receive(NodeId from, const cluster::RequestId& id,
                            const cluster::ReplicaRequest& request,
                            std::uint64_t sender_incarnation) {
  if (!ready()) return;
  node_->on_peer_request(
      request, [this, from, id, sender_incarnation, judge = votes_.on_request(id_, request),
                asked = trace_ != nullptr ? request : cluster::ReplicaRequest()](
                   const cluster::ReplicaReply& reply) {
        judge(reply);
        if (trace_ != nullptr) trace_->answered(id_, from, asked, reply);
        network_.send(
            id_, from,
            [this, from, id, reply, sender_incarnation] {
              SimulatedNode* asker = directory_(from);
              // A reply to an earlier life of the asker is dropped with its connection.
              if (asker == nullptr || asker->incarnation_ != sender_incarnation) return;
              asker->executor().post([asker, from_here = id_, id, reply, sender_incarnation] {
                if (asker->ready() && asker->incarnation_ == sender_incarnation) {
                  asker->node_->on_peer_reply(from_here, id, reply);
                }
              });
            },
            true);
      });
}

// ---- questions beside the register's messages --------------------------------------------------

void SimulatedNode::ask(NodeId to, std::uint32_t method, Bytes body, PeerCalls::Answered done) {
  const std::uint64_t id = next_question_++;
  questions_.emplace(id, std::move(done));
  executor().schedule_after(10 * profile_.step_timeout, [this, id, incarnation = incarnation_] {
    if (incarnation == incarnation_) end_question(id, fail(ErrorCode::deadline_exceeded));
  });
  const auto reply = [this, to, id, incarnation = incarnation_](const Result<Bytes>& answer) {
    network_.send(
        to, id_,
        [this, id, incarnation, answer] {
          if (!running() || incarnation_ != incarnation) return;
          executor().post([this, id, incarnation, answer] {
            if (!ready() || incarnation_ != incarnation) return;
            end_question(id, answer ? Result<ByteView>(*answer) : fail(answer.error().code));
          });
        },
        false);
  };
  network_.send(
      id_, to,
      [this, to, method, body = std::move(body), reply] {
        SimulatedNode* node = directory_(to);
        if (node == nullptr) return;
        node->executor().post([node, method, body, reply] {
          if (node->ready()) node->answer(method, body, reply);
        });
      },
      false);
}

void SimulatedNode::end_question(std::uint64_t id, const Result<ByteView>& answer) {
  auto question = questions_.extract(id);
  if (!question.empty()) question.mapped()(answer);
}

void SimulatedNode::answer(std::uint32_t method, ByteView body,
                           cluster::ComparisonAnswers::Done done) {
  cluster::ComparisonAnswers& answers = node_->comparisons();
  switch (method) {
    case cluster::peer_method::tree:
      return answers.answer(cluster::decode_tree_request(body).value(), std::move(done));
    case cluster::peer_method::states:
      return answers.answer(cluster::decode_states_request(body).value(), std::move(done));
    default:
      GREY_CHECK(false);
  }
}

// The failure detector of a simulated node is poor on purpose: it knows dead processes, sometimes.
bool SimulatedNode::reachable(NodeId node) const {
  return directory_(node) != nullptr && !world_.is_blocked(id_, node);
}

void SimulatedNode::check_invariants() const {
  if (ready()) node_->check_invariants();
}

}  // namespace grey::sim
