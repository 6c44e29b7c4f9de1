// A store node in the simulator: its disk outlives its processes; each life is a new incarnation,
// as `greyd` makes one durable at every start.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "cluster/node/range_comparison.h"
#include "cluster/node/range_purges.h"
#include "cluster/ring/ring.h"
#include "cluster/store/record_scrubber.h"
#include "cluster/store/recoveries.h"
#include "cluster/store/store_node.h"
#include "sim/message_network.h"
#include "sim/passing_damage.h"
#include "sim/profile.h"
#include "sim/stored_damage.h"
#include "sim/trace.h"
#include "sim/vote_audit.h"
#include "storage/memory/memory_disk.h"
#include "storage/memory/memory_engine.h"
#include "transport/sim/world.h"

namespace grey::sim {

class SimulatedNode final : private cluster::PeerSender,
                            private cluster::PeerCalls,
                            private cluster::RecoveryPeers {
 public:
  /// Finds the other nodes: null while one is down.
  using Directory = std::function<SimulatedNode*(NodeId)>;

  SimulatedNode(NodeId id, transport::sim::World& world, MessageNetwork& network,
                const cluster::Ring& ring, const Profile& profile, cluster::PlantedBugs bugs,
                Directory directory, VoteAudit& votes, Random random);
  ~SimulatedNode() override;

  /// From now on every message goes into `trace`, which outlives the node.
  void tell(Trace& trace) { trace_ = &trace; }
  void boot();
  /// The process dies, now. Safe from inside its own callbacks only through crash_soon().
  void crash();
  /// Dies at the n-th sync point from here.
  void crash_at_sync_point(std::uint32_t countdown, std::function<void()> then);
  void pause();
  void resume() { world_.resume(id_); }
  /// The wall clock is off by another amount from now on, and goes at another pace.
  void jump_clock();

  // Faults of the disk, of a node that is down. What follows is what `greyd init --replace` does:
  // the next life knows that its memory is lost.
  void lose_disk();
  /// Back to what the disk held when the node went down some time ago. False if it never did.
  bool roll_back_disk();
  /// Nothing is wrong with it.
  void mistrust_disk();
  /// Nobody is told of this.
  StoredDamage& damage() { return damage_; }
  /// Of a node that runs, too. It does not count for has_whole_memory().
  PassingDamage& passing_damage() { return passing_damage_; }
  /// Nothing is lost, or all of it has been brought back. Looks at the disk, if the node is down.
  bool has_whole_memory() const;
  /// As `greyd accept-loss`; nothing if the node does not serve.
  void accept_loss();
  /// The disk makes no more errors, and its replica is not swamped any more.
  void end_faults();

  NodeId id() const noexcept { return id_; }
  bool running() const noexcept { return node_ != nullptr; }
  /// Loaded and serving.
  bool ready() const noexcept { return node_ != nullptr && ready_; }
  cluster::StoreNode& store() { return *node_; }
  /// Null if the profile has none.
  const cluster::RangePurges* purges() const { return purges_.get(); }
  transport::Executor& executor() { return world_.executor(id_); }
  storage::MemoryDisk& disk() { return disk_; }
  std::uint64_t incarnation() const noexcept { return incarnation_; }
  const cluster::RecoveryCounters& recovered() const noexcept { return recovered_; }
  /// Ranges and keys that have come back so, in all of its lives.
  std::uint64_t losses_accepted() const;
  /// Writes that waited for room, in all of its lives.
  std::uint64_t paced_writes() const;
  /// Operations that waited for room at its device, likewise.
  std::uint64_t paced_cold() const;
  void check_invariants() const;

 private:
  void send(NodeId to, const cluster::RequestId& id,
            const cluster::ReplicaRequest& request) override;
  void send_unhurried(NodeId to, const cluster::RequestId& id,
                      const cluster::ReplicaRequest& request) override;
  void ask(NodeId to, std::uint32_t method, Bytes body, PeerCalls::Answered done) override;
  bool reachable(NodeId node) const override;
  void answer(std::uint32_t method, ByteView body, cluster::ComparisonAnswers::Done done);
  void end_question(std::uint64_t id, const Result<ByteView>& answer);
  /// It has made a record faulty itself, and that is not mended yet.
  bool has_empty_record() const;
  void start_purges();
  void want_sums_now_and_then();
  /// The storage has failed: the process ends itself, and is started again.
  void end_soon();
  void ask(NodeId to, const cluster::RoundRequest& request,
           RecoveryPeers::Answered<cluster::RoundReply> done) override;
  void ask(NodeId to, const cluster::CopyRequest& request,
           RecoveryPeers::Answered<SharedBytes> done) override;
  template <typename Request, typename Reply>
  void call(NodeId to, const Request& request, RecoveryPeers::Answered<Reply> done);
  template <typename Reply>
  void answer(const cluster::RoundRequest& request, const Reply& reply);
  template <typename Reply>
  void answer(const cluster::CopyRequest& request, Reply reply);
  void receive(NodeId from, const cluster::RequestId& id, const cluster::ReplicaRequest& request,
               std::uint64_t sender_incarnation);

  NodeId id_;
  transport::sim::World& world_;
  MessageNetwork& network_;
  const cluster::Ring& ring_;
  const Profile& profile_;
  cluster::PlantedBugs bugs_;
  Directory directory_;
  VoteAudit& votes_;
  Trace* trace_ = nullptr;
  Random random_;
  storage::MemoryDisk disk_;
  StoredDamage damage_;
  PassingDamage passing_damage_{disk_};
  std::unique_ptr<storage::MemoryEngine> engine_;
  std::unique_ptr<cluster::StoreNode> node_;
  std::unique_ptr<cluster::RangeComparer> comparer_;
  std::unique_ptr<cluster::RangePurges> purges_;
  std::map<std::uint64_t, PeerCalls::Answered> questions_;
  std::uint64_t next_question_ = 1;
  std::unique_ptr<cluster::Recoveries> recoveries_;
  std::unique_ptr<cluster::RecordScrubber> scrubber_;
  std::optional<storage::VersionedMap> old_disk_;
  bool memory_lost_ = false;  // and the node has not been told yet
  bool faults_ended_ = false;
  cluster::RecoveryCounters recovered_;  // of earlier lives
  std::uint64_t earlier_paced_writes_ = 0;
  std::uint64_t earlier_paced_cold_ = 0;
  bool ready_ = false;
  std::uint64_t incarnation_ = 0;
  std::uint32_t sync_countdown_ = 0;
  std::function<void()> after_sync_crash_;
};

}  // namespace grey::sim
