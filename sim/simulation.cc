#include "sim/simulation.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/ring.h"
#include "sim/disk_audit.h"
#include "sim/linearizability.h"
#include "sim/message_runner.h"
#include "sim/stranding.h"
#include "sim/trace.h"
#include "transport/sim/world.h"

namespace grey::sim {

namespace {

cluster::Ring make_ring(const Profile& profile) {
  cluster::Topology topology;
  topology.cluster_id = "simulated";
  topology.virtual_nodes = profile.virtual_nodes;
  for (std::size_t i = 1; i <= profile.nodes; ++i) {
    const auto id = static_cast<NodeId>(i);
    topology.nodes.push_back({id, "10.0.0." + std::to_string(i) + ":7000", "", ""});
  }
  auto ring = cluster::Ring::make(std::move(topology));
  GREY_CHECK(ring.has_value());
  return *std::move(ring);
}

class Run {
 public:
  Run(const RunOptions& options, Profile profile, Random random)
      : options_(options),
        profile_(std::move(profile)),
        random_(random),
        world_(random_.next()),
        network_(world_, profile_.messages, random_.fork()),
        ring_(make_ring(profile_)),
        nemesis_(world_, nodes_, profile_, random_.fork()) {
    if (options_.trace) trace_.emplace(world_);
    const auto directory = [this](NodeId id) -> SimulatedNode* {
      SimulatedNode& node = *nodes_[id - 1];
      return node.running() ? &node : nullptr;
    };
    for (std::size_t i = 1; i <= profile_.nodes; ++i) {
      nodes_.push_back(std::make_unique<SimulatedNode>(static_cast<NodeId>(i), world_, network_,
                                                       ring_, profile_, options_.bugs, directory,
                                                       votes_, random_.fork()));
      if (trace_) nodes_.back()->tell(*trace_);
    }
    knowledge_.last_seen.resize(profile_.keys);
    ballots_.home.resize(profile_.keys);
    for (std::uint32_t i = 0; i < profile_.clients; ++i) {
      runners_.push_back(std::make_unique<MessageRunner>(i, world_, network_, ring_, profile_,
                                                         directory, ballots_, report_.workload,
                                                         random_.fork()));
      clients_.push_back(std::make_unique<Client>(i, world_, profile_, *runners_.back(), knowledge_,
                                                  report_.history, report_.workload,
                                                  random_.fork()));
    }
  }

  RunReport run() {
    report_.seed = options_.seed;
    report_.profile = profile_.kind;
    started_ = world_.now();
    for (auto& node : nodes_) node->boot();
    nemesis_.start();
    if (profile_.repair_interval_max > Duration(0)) repair_some();
    if (profile_.is_stranded) {
      run_clients_through_loss();
    } else {
      run_clients(profile_.operations);
    }
    if (report_.violation.empty()) check_liveness();
    if (report_.violation.empty()) check_memory();
    if (report_.violation.empty()) check_convergence();
    if (profile_.tombstone_age > Duration(0)) {
      if (report_.violation.empty()) check_purged();
      if (report_.violation.empty()) read_everything();  // nothing is back
    }
    if (report_.violation.empty()) check_leaves();
    if (report_.violation.empty()) {
      report_.violation = check_linearizability(
          profile_.is_stranded ? history_after_loss(report_.history, events_before_loss_)
                               : report_.history,
          options_.checker);
    }
    if (report_.violation.empty()) report_.violation = votes_.finding();
    finish_report();
    return std::move(report_);
  }

 private:
  void run_clients(std::size_t operations) {
    budget_ = operations;
    for (auto& client : clients_) client->run(&budget_);
    drive(std::chrono::minutes(60));
  }

  void run_clients_through_loss() {
    run_clients(profile_.operations / 2);
    if (!report_.violation.empty()) return;
    report_.violation = check_linearizability(report_.history, options_.checker);
    if (!report_.violation.empty()) return;
    events_before_loss_ = report_.history.size();
    strand(nodes_, profile_.keys, random_);
    votes_.forget_answers();
    run_clients(profile_.operations / 2);
  }

  bool clients_idle() const {
    for (const auto& client : clients_) {
      if (!client->idle()) return false;
    }
    return true;
  }

  void drive(Duration limit) {
    const MonotonicTime end = world_.now() + limit;
    std::uint64_t steps = 0;
    while (!clients_idle()) {
      if (world_.now() >= end || !world_.step()) {
        report_.violation = "the clients did not come to an end";
        return;
      }
      if (++steps % 16 == 0) {
        for (const auto& node : nodes_) node->check_invariants();
      }
      if (std::string found = audits_.step(nodes_); !found.empty()) {
        report_.violation = std::move(found);
        return;
      }
    }
  }

  // Once all is at rest, every replica has counted its leaves, and their sums are right. One that a
  // bad read has left without a sum waits for a comparison, which only whole nodes make.
  void check_leaves() {
    // As that comparison would: a range may be busy still.
    for (const auto& node : nodes_) {
      for (const cluster::RangeId range : ring_.ranges_held_by(node->id())) {
        node->store().want_sums(ring_.end_of(range));
      }
    }
    world_.run_for(std::chrono::seconds(10));
    report_.violation = audits_.now(nodes_);
    for (const auto& node : nodes_) {
      const DiskAudit audit(node->disk());
      for (const cluster::RangeId range : ring_.ranges_held_by(node->id())) {
        const auto& tree = *node->store().replica().leaves().tree_of(ring_.end_of(range));
        const std::string found =
            tree.sum().uncounted ? "a leaf is not counted" : audit.finding_in(tree);
        if (found.empty()) continue;
        report_.violation = "in the memory of node " + std::to_string(node->id()) + " " + found;
      }
    }
  }

  // What the comparison of ranges does: any key, through any node, at any time.
  void repair_some() {
    world_.schedule_at(world_.now() + random_.between(Duration(1), profile_.repair_interval_max),
                       [this] {
                         SimulatedNode& node = *nodes_[random_.below(nodes_.size())];
                         const auto key = static_cast<std::uint32_t>(random_.below(profile_.keys));
                         if (node.ready()) node.store().repair(key_name(key));
                         repair_some();
                       });
  }

  // Whoever has lost something has it back, and its vote.
  void check_memory() {
    // Gets pass over a replica that is late, and then nobody has met its damage.
    for (std::uint32_t key = 0; key < profile_.keys; ++key) {
      read_at_replicas(key_name(key), [](const cluster::ReplicaReply&) {});
    }
    const auto is_whole = [](const auto& node) { return node->has_whole_memory(); };
    world_.run_until([&] { return std::ranges::all_of(nodes_, is_whole); },
                     std::chrono::seconds(30));
    for (const auto& node : nodes_) {
      if (is_whole(node)) continue;
      report_.violation =
          "node " + std::to_string(node->id()) + " has not got back what it had lost";
    }
  }

  // Once nobody writes any more, one repair of a key makes its replicas equal.
  void check_convergence() {
    for (std::uint32_t key = 0; key < profile_.keys; ++key) {
      const cluster::KeyName name = key_name(key);
      const cluster::Placement placement = nodes_.front()->store().placement_of(name);
      nodes_[placement.replicas.nodes[0] - 1]->store().repair(name);
    }
    world_.run_for(std::chrono::seconds(10));
    for (std::uint32_t key = 0; key < profile_.keys; ++key) {
      if (!replicas_agree(key_name(key))) {
        report_.violation = "the replicas of key " + std::to_string(key) +
                            " differ although they have been repaired";
        return;
      }
    }
  }

  /// Returns how many there are.
  std::size_t read_at_replicas(const cluster::KeyName& key, const auto& on_reply) {
    const cluster::Placement placement = nodes_.front()->store().placement_of(key);
    const cluster::ReplicaRequest read{ring_.topology().epoch, placement.range, key,
                                       cluster::ReadRequest{}};
    for (std::size_t i = 0; i < placement.replicas.count; ++i) {
      nodes_[placement.replicas.nodes[i] - 1]->store().on_peer_request(read, on_reply);
    }
    return placement.replicas.count;
  }

  /// What each replica of the key holds.
  std::vector<cluster::Record> records_of(const cluster::KeyName& key) {
    std::vector<cluster::Record> records;
    const std::size_t asked = read_at_replicas(key, [&records](const cluster::ReplicaReply& reply) {
      if (reply.error == ErrorCode::ok) records.push_back(reply.record);
    });
    world_.run_for(std::chrono::seconds(3));
    GREY_CHECK(records.size() == asked);
    return records;
  }

  // To repair, what is removed is no record: each replica drops its tombstones at its own time.
  bool replicas_agree(const cluster::KeyName& key) {
    const auto ballot_of = [](const cluster::Record& record) {
      return record.has_value() ? record.ballot : cluster::Ballot{};
    };
    const std::vector<cluster::Record> records = records_of(key);
    return std::ranges::all_of(
        records, [&](const auto& r) { return ballot_of(r) == ballot_of(records.front()); });
  }

  // What is removed leaves no trace in the end.
  void check_purged() {
    const MonotonicTime end = world_.now() + std::chrono::minutes(5);
    for (std::uint32_t key = 0; key < profile_.keys; ++key) {
      const auto is_tombstone = [](const cluster::Record& record) {
        return record.kind == cluster::RecordKind::tombstone;
      };
      while (std::ranges::any_of(records_of(key_name(key)), is_tombstone)) {
        if (world_.now() < end) continue;
        report_.violation = "key " + std::to_string(key) + " is removed and not purged";
        return;
      }
    }
  }

  // Safety first, then the faults stop: now every key must be readable through every node.
  void check_liveness() {
    nemesis_.stop_and_heal();
    MessageManners quiet = profile_.messages;
    quiet.loss_chance = 0;
    quiet.slow_chance = 0;
    network_.set_manners(quiet);
    world_.run_for(std::chrono::seconds(5));
    if (profile_.passing_damage_interval_max > Duration(0)) end_passing_damage();
    if (profile_.has_operator()) check_memory();
    if (report_.violation.empty()) read_everything();
  }

  // Records that cannot be read keep no range from coming back.
  void end_passing_damage() {
    const auto has_all_ranges = [](const auto& node) {
      return node->ready() && !node->store().replica().has_lost_ranges();
    };
    if (!world_.run_until([&] { return std::ranges::all_of(nodes_, has_all_ranges); },
                          std::chrono::seconds(30))) {
      report_.violation = "a range is not back, as a record of it cannot be read";
    }
    for (const auto& node : nodes_) node->passing_damage().end();
  }

  void read_everything() {
    for (std::uint32_t key = 0; key < profile_.keys; ++key) {
      for (const auto& node : nodes_) {
        clients_[0]->read_once(key, node->id(), std::chrono::seconds(20));
        drive(std::chrono::minutes(1));
        if (report_.history.back().outcome != EventOutcome::applied) {
          report_.violation = "key " + std::to_string(key) + " cannot be read through node " +
                              std::to_string(node->id()) + " although all faults are over";
          return;
        }
      }
    }
  }

  void finish_report() {
    report_.operations = report_.history.size();
    report_.nemesis = nemesis_.counters();
    report_.messages = network_.counters();
    report_.leaves_audited = audits_.leaves();
    report_.events = world_.event_count();
    report_.simulated = world_.now() - started_;
    for (const auto& node : nodes_) {
      report_.sync_points += node->disk().counters().sync_points;
      report_.paced_writes += node->paced_writes();
      report_.paced_cold += node->paced_cold();
      if (node->ready()) {
        report_.expiry_writes += node->store().coordinator().counters().expiry_writes;
        report_.tombstones_dropped += node->store().tombstones().counters().dropped;
      }
      report_.disks += node->disk().counters();
      report_.ranges_recovered += node->recovered().ranges;
      report_.keys_recovered += node->recovered().keys;
      report_.losses_accepted += node->losses_accepted();
      report_.keys_left_faulty += node->recovered().keys_left_faulty;
    }
    if (trace_) report_.trace = trace_->to_string(report_.history);
    report_.event_hash = hash_of(report_.history, world_.hash());
  }

  const RunOptions& options_;
  Profile profile_;
  Random random_;
  RunReport report_;
  std::size_t budget_ = 0;  // of operations that clients may still begin
  std::size_t events_before_loss_ = 0;
  SharedKnowledge knowledge_;
  SharedBallots ballots_;
  transport::sim::World world_;
  std::optional<Trace> trace_;
  MonotonicTime started_{};
  MessageNetwork network_;
  cluster::Ring ring_;
  VoteAudit votes_{ring_.topology().replication_factor / 2 + 1,
                   [this](const cluster::Ballot& ballot) {
                     return nodes_.at(ballot.node - 1)->incarnation() == ballot.incarnation;
                   }};
  std::vector<std::unique_ptr<SimulatedNode>> nodes_;
  std::vector<std::unique_ptr<MessageRunner>> runners_;
  std::vector<std::unique_ptr<Client>> clients_;
  Nemesis nemesis_;
  DiskAudits audits_;
};

}  // namespace

Result<RunReport> run_simulation(const RunOptions& options) {
  Random random(options.seed);
  auto profile = Profile::draw(options.profile, random);
  if (!profile) {
    return fail(ErrorCode::usage, "unknown profile '" + options.profile +
                                      "'; there are calm, hostile, contention, expiry, repair, "
                                      "purge, memory, home, wide, busy, cramped, swamped, "
                                      "forgetful, evicting, rotting, twofold, mistrusted, "
                                      "stranded and leaves");
  }
  options.reduction.apply(*profile);
  return Run(options, *std::move(profile), random).run();
}

Reduction shrink(const RunOptions& options) {
  Random random(options.seed);
  const auto profile = Profile::draw(options.profile, random);
  GREY_CHECK(profile.has_value());
  return shrink(*profile, [&options](const Reduction& reduction) {
    RunOptions smaller = options;
    smaller.reduction = reduction;
    const auto run = run_simulation(smaller);
    return run && !run->violation.empty() && run->violation != undecided;
  });
}

}  // namespace grey::sim
