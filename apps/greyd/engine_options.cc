#include "apps/greyd/engine_options.h"

#include <algorithm>
#include <limits>

#include "base/check.h"
#include "cluster/config/memory_plan.h"
#include "cluster/register/record_codec.h"

namespace grey::greyd {

storage::RocksDbOptions engine_options(const cluster::NodeConfig& config) {
  constexpr std::size_t small_reader_threads_max = 256;  // few devices gain from more reads at once
  const auto plan = cluster::plan_memory(config);
  GREY_CHECK(plan.has_value());  // the configuration was checked
  storage::RocksDbOptions options;
  options.block_cache_bytes = plan->block_cache_bytes;
  options.memtable_bytes_max = plan->memtable_bytes;
  // The replica bounds what is not durable yet (ReplicaOptions::uncommitted_bytes_max). A commit
  // that the engine refused would be the node's end, so it must never come to that.
  options.commit_queue_bytes_max = std::numeric_limits<std::size_t>::max();
  options.read_results_bytes_max = plan->read_results_bytes;
  // Each may hold a largest value beyond that, and each shard's budget is many of those.
  options.reader_threads *= config.cores;
  options.small_reader_threads =
      std::min(options.small_reader_threads * config.cores, small_reader_threads_max);
  options.hashed_after = cluster::record_key_prefix;
  options.scrub.interval = config.scrub_interval;
  options.scrub.first_after =
      std::min<Duration>(options.scrub.first_after, config.scrub_interval / 4);
  return options;
}

}  // namespace grey::greyd
