#include "apps/greyd/descriptors.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "apps/admin/server.h"
#include "apps/greyd/engine_options.h"
#include "base/descriptor_limit.h"
#include "rpc/server.h"
#include "transport/select/loop_group.h"

namespace grey::greyd {
namespace {

/// Peers are taken to have as many event loops as this node.
std::uint64_t descriptors_beside_clients(const cluster::NodeConfig& config) {
  constexpr std::uint64_t other_files = 96;    // journal, values, merges' output, directories
  constexpr std::uint64_t own_of_a_loop = 32;  // with those that it is accepting or closing
  const storage::RocksDbOptions engine = engine_options(config);
  // Each reader may have opened one beyond those that stay open. There are as many small ones at
  // least.
  const std::uint64_t tables =
      static_cast<std::uint64_t>(engine.open_files_max) + 2 * engine.reader_threads;
  const std::uint64_t links = 2 * protocol::lane_count * (config.topology.nodes.size() - 1);
  const std::uint64_t strangers = rpc::ServerOptions().handshakes_max + rpc::refusals_at_once;
  const std::uint64_t unsteered = config.cores > 1 ? transport::LoopGroup::unsteered_max() : 0;
  return tables + other_files + admin::ServerOptions().connections_max + unsteered +
         config.cores * (own_of_a_loop + links + strangers);
}

}  // namespace

Result<std::uint64_t> fit_descriptors(cluster::NodeConfig& config, spdlog::logger& log) {
  const std::uint64_t limit = raise_descriptor_limit();
  const std::uint64_t reserved = descriptors_beside_clients(config);
  const std::uint64_t wanted = reserved + config.connections_max;
  if (wanted <= limit) return limit - wanted;
  const std::string advice = "the process may have " + std::to_string(limit) +
                             " open files: raise that to " + std::to_string(wanted) +
                             " (ulimit -n, LimitNOFILE)";
  if (reserved >= limit) return fail(ErrorCode::config_bad_value, advice);
  config.connections_max = static_cast<std::uint32_t>(limit - reserved);
  log.warn("limits.connections is lowered to {}, since {}", config.connections_max, advice);
  return 0;
}

void spend_descriptors(std::uint64_t spare, storage::RocksDbOptions& engine, spdlog::logger& log) {
  const std::uint64_t wanted =
      engine.small_reader_threads - engine.reader_threads + engine.open_journal_files_max;
  if (wanted <= spare) return;
  const std::uint64_t more_readers =
      std::min(engine.small_reader_threads - engine.reader_threads, spare);
  engine.small_reader_threads = engine.reader_threads + more_readers;
  engine.open_journal_files_max = std::min(engine.open_journal_files_max, spare - more_readers);
  log.info(
      "reads from the device have {} threads for small values and keep {} files of the journal "
      "open; they would be faster with {} more open files than the clients need (ulimit -n, "
      "LimitNOFILE)",
      engine.small_reader_threads, engine.open_journal_files_max, wanted);
}

}  // namespace grey::greyd
