#include "apps/greyd/daemon.h"

#include <signal.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "apps/greyd/admin.h"
#include "apps/greyd/descriptors.h"
#include "apps/greyd/engine_options.h"
#include "apps/greyd/heap_trimmer.h"
#include "apps/greyd/loss_request.h"
#include "apps/greyd/process.h"
#include "apps/logging/node_log.h"
#include "apps/node_disk/database.h"
#include "base/clock.h"
#include "base/random.h"
#include "cluster/node/sharded_node.h"
#include "storage/data_directory/data_directory.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "transport/select/loop_group.h"

namespace grey::greyd {

namespace {

constexpr const char* server_version = "0.1.0";

storage::DirectoryOwner owner_of(const cluster::NodeConfig& config) {
  return {config.topology.cluster_id, config.node, "rocksdb",
          cluster::topology_hash(config.topology)};
}

logging::NodeLogOptions log_options(const cluster::NodeConfig& config) {
  return {.format = config.log_format == "json" ? logging::Format::json : logging::Format::text,
          .level = config.log_level,
          .node = config.node};
}

// Blocks the signals that end the process, for this thread and those that it starts from here on.
sigset_t block_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGTERM, SIGINT, SIGUSR1, SIGUSR2}) sigaddset(&signals, signal);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

// Waits for blocked signals on a thread of its own; SIGUSR1 only wakes it, whoever sends that.
class SignalThread {
 public:
  SignalThread(const sigset_t& signals, std::function<void(int)> on_signal) {
    thread_ = std::thread([this, signals, on_signal = std::move(on_signal)] {
      int signal = 0;
      while (sigwait(&signals, &signal) == 0) {
        if (signal != SIGUSR1) {
          on_signal(signal);
        } else if (is_ending_) {
          return;
        }
      }
    });
  }
  ~SignalThread() {
    is_ending_ = true;
    pthread_kill(thread_.native_handle(), SIGUSR1);
    thread_.join();
  }
  SignalThread(const SignalThread&) = delete;
  SignalThread& operator=(const SignalThread&) = delete;

 private:
  std::atomic<bool> is_ending_ = false;
  std::thread thread_;
};

}  // namespace

Status initialise(const cluster::NodeConfig& config, bool replaces) {
  const auto create = [&](const std::string& path) {
    return storage::RocksDbEngine::create(path, engine_options(config));
  };
  const std::int64_t now = SystemClock().unix_time_ns();
  const storage::DirectoryOwner owner = owner_of(config);
  return replaces ? storage::DataDirectory::replace(config.data_dir, owner, now, create)
                  : storage::DataDirectory::init(config.data_dir, owner, now, create);
}

Status accept_loss(const cluster::NodeConfig& config) {
  constexpr Duration patience = std::chrono::seconds(10);
  const auto identity = storage::DataDirectory::inspect(config.data_dir);
  if (!identity) return std::unexpected(identity.error());
  if (identity->owner != owner_of(config)) {
    return fail(ErrorCode::storage_foreign,
                config.data_dir + " belongs to " + identity->owner.to_string());
  }
  const auto accepted = request_loss(config.data_dir, identity->incarnation, patience);
  if (!accepted) return std::unexpected(accepted.error());
  if (accepted->ranges == 0 && accepted->keys == 0) {
    std::printf("nothing is held up at node %u, so nothing was accepted\n", config.node);
  } else {
    std::printf(
        "node %u goes on with what is left; ranges: %zu, single keys: %zu\n"
        "`greyctl rebuild %u` shows how far it is.\n",
        config.node, accepted->ranges, accepted->keys, config.node);
  }
  return {};
}

namespace {

/// Something in the database did not make sense. The next life looks for damaged files first.
struct Suspicion {
  std::string reason = {};  // empty: there is none
  int in_vain = 0;          // so many looks in a row have found nothing
};
constexpr int looks_in_vain_max = 3;

/// What all lives of the process share.
struct Surroundings {
  const cluster::NodeConfig& config;
  const NodeSecrets& secrets;
  const sigset_t& signals;
  logging::NodeLog& log;
  const SystemClock& clock;
  std::uint64_t spare_descriptors;
};

Result<node_disk::OpenedDatabase> open_database(storage::DataDirectory& directory,
                                                const storage::RocksDbOptions& options,
                                                transport::Executor& executor, Suspicion& suspicion,
                                                spdlog::logger& logger) {
  const std::string reason = std::exchange(suspicion.reason, {});
  auto opened =
      node_disk::open_database(directory, options, executor, reason,
                               [&](const std::string& line) { logger.error("{}", line); });
  if (!opened || opened->was_mended || reason.empty()) {
    suspicion.in_vain = 0;
  } else if (++suspicion.in_vain >= looks_in_vain_max) {
    return fail(ErrorCode::storage_corrupt,
                "all files are sound, and yet: " + reason + "; check the machine's memory");
  }
  return opened;
}

/// A disk that fails here has failed as at any other time: whoever supervises the node is to know.
Status close_database(std::unique_ptr<storage::RocksDbEngine> engine, const Surroundings& around) {
  spdlog::logger& logger = around.log.logger();
  // A write cannot be called back, and need not be: the journal has all that was acknowledged.
  const SignalThread signals(around.signals, [](int signal) {
    if (signal != SIGUSR2) std::_Exit(EXIT_SUCCESS);
  });
  Status closed = storage::RocksDbEngine::close_with_checkpoint(std::move(engine));
  if (closed) {
    logger.info("the database is closed");
  } else {
    logger.error("{}; check the disk, the next start replays the journal",
                 closed.error().message());
  }
  return closed;
}

/// What a node runs on.
struct Footing {
  const cluster::Ring& ring;
  const transport::Endpoint& listen;
  storage::DataDirectory& directory;
  transport::LoopGroup& loops;
  Process& process;
  storage::RocksDbEngine& engine;
  std::uint64_t free_bytes_min;
};

/// Runs the node until its loops stop; the process knows why. Tells how many signals asked for it.
Result<int> serve(const Surroundings& around, const Footing& on) {
  transport::RunnableTransport& transport = on.loops.loop(0);
  const node_disk::LostMemory lost = node_disk::lost_memory_of(on.directory);
  std::vector<std::unique_ptr<storage::Engine>> ports;  // of the other loops
  std::vector<cluster::ShardedNode::Place> places;
  for (std::size_t i = 1; i < on.loops.size(); ++i) {
    ports.push_back(on.engine.port(on.loops.loop(i)));
    places.push_back({on.loops.loop(i), *ports.back()});
  }

  cluster::NodeEnvironment environment{.transport = transport,
                                       .engine = on.engine,
                                       .log = around.log.logger("node"),
                                       .random_bytes = system_random_bytes,
                                       .seed = system_seed(),
                                       .incarnation = on.directory.identity().incarnation,
                                       .memory_lost = lost.everything,
                                       .tokens_lost = lost.tokens,
                                       .transport_reason = on.loops.reason(),
                                       .server_version = server_version,
                                       .peer_secret = around.secrets.peers,
                                       .client_secret = around.secrets.clients};
  const AdminSettings admin_settings{.listen = around.config.admin_listen,
                                     .data_dir = around.config.data_dir,
                                     .free_bytes_min = on.free_bytes_min};
  cluster::ShardedNode node(around.config, on.ring, environment, places,
                            [&](Error error) { on.process.fail_with(std::move(error)); });
  const auto admin = start_admin(admin_settings, on.loops, node, around.log, around.clock);
  if (!admin) return std::unexpected(admin.error());
  std::atomic<int> asked_to_end = 0;
  {
    const SignalThread signals(around.signals, [&](int signal) {
      if (signal != SIGUSR2) ++asked_to_end;
      transport.post_from_any_thread(
          [&process = on.process, signal] { process.on_signal(signal); });
    });
    const std::jthread loss_requests = watch_for_loss_requests(
        around.config.data_dir, environment.incarnation,
        [&](const auto& done) {
          transport.post_from_any_thread([&node, done] { node.accept_loss(done); });
        },
        [&logger = around.log.logger()](const Error& error) {
          logger.error("accept-loss: {}", error.message());
        });
    transport.post_from_any_thread(
        [&] { on.process.start(node, on.listen, [&] { return on.directory.end_memory_loss(); }); });
    on.loops.run();
  }
  return asked_to_end.load();
}

/// From the opening of the data directory to the end of service.
Status live(const Surroundings& around, Suspicion& suspicion) {
  const cluster::NodeConfig& config = around.config;
  logging::NodeLog& log = around.log;
  spdlog::logger& logger = log.logger();
  const auto refuse = [&](Error error) -> Status {
    logger.error("{}", error.message());
    return std::unexpected(std::move(error));
  };
  auto ring = cluster::Ring::make(config.topology);
  if (!ring) return refuse(ring.error());
  auto directory = storage::DataDirectory::open(config.data_dir, owner_of(config));
  if (!directory) return refuse(directory.error());
  const auto kind = transport::parse_transport_kind(config.transport);
  if (!kind) return refuse(kind.error());
  const auto listen = transport::Endpoint::parse(config.listen);
  if (!listen) return refuse(listen.error());
  auto loops = transport::LoopGroup::make(*kind, config.cores);
  if (!loops) return refuse(loops.error());
  transport::RunnableTransport& transport = loops->loop(0);
  logger.info("greyd {} node {} of cluster {}, incarnation {}", server_version, config.node,
              config.topology.cluster_id, directory->identity().incarnation);
  logger.info("transport {}: {}", transport.name(), loops->reason());
  if (config.cores > 1) logger.info("{} event loops share the ranges", config.cores);
  logger.info("encryption {}", config.encryption);

  Process process(*loops, log);
  storage::RocksDbOptions options = engine_options(config);
  spend_descriptors(around.spare_descriptors, options, logger);
  options.on_background_error = [&](const Error& error) { process.fail_with(error); };
  options.on_bad_file = [&](const Error& error) {
    if (error.code == ErrorCode::storage_corrupt) return process.fail_with(error);
    logger.error("scrub: {}", error.message());
  };
  // No warnings of the node's: some come in good health, and errors come the two ways above.
  options.on_note = [&notes = log.logger("rocksdb")](std::string_view line) {
    notes.info("{}", line);
  };
  auto database = open_database(*directory, options, transport, suspicion, logger);
  if (!database) return refuse(database.error());
  const Result<int> asked_to_end = serve(around, {*ring, *listen, *directory, *loops, process,
                                                  *database->engine, options.free_bytes_min});
  if (!asked_to_end) return refuse(asked_to_end.error());
  // A second signal may have come when the loops had stopped.
  if (process.has_drained() && *asked_to_end == 1) {
    return close_database(std::move(database->engine), around);
  }
  Status ended = process.result();
  if (!ended && ended.error().code == ErrorCode::storage_corrupt && *asked_to_end == 0) {
    suspicion.reason = ended.error().message();
  }
  return ended;
}

}  // namespace

Status run(cluster::NodeConfig config, const NodeSecrets& secrets) {
  const sigset_t signals = block_signals();  // before any thread exists
  ::signal(SIGPIPE, SIG_IGN);                // a reader of the log that has gone
  const SystemClock clock;
  logging::NodeLog log(log_options(config), clock);
  const auto spare_descriptors = fit_descriptors(config, log.logger());
  if (!spare_descriptors) {
    log.logger().error("{}", spare_descriptors.error().message());
    return std::unexpected(spare_descriptors.error());
  }
  const std::jthread heap_trimmer = start_heap_trimmer(config.memory_budget_bytes);
  Suspicion suspicion;
  while (true) {
    Status ended = live({config, secrets, signals, log, clock, *spare_descriptors}, suspicion);
    if (suspicion.reason.empty()) return ended;
    log.logger().warn("service has ended; it begins again after a look for damaged files");
  }
}

}  // namespace grey::greyd
