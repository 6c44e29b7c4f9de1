#include "cluster/store/record_prefetch.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "base/check.h"
#include "cluster/store/sealed_head.h"

namespace grey::cluster {

namespace {

struct Prefetch {
  const std::vector<Bytes> keys;
  Task done;
  std::size_t jobs_left = 0;
  std::atomic<std::size_t> next_key = 0;  // so a job that has had to wait for a thread does less
};

}  // namespace

void prefetch_records(storage::Engine& engine, std::vector<Bytes> keys, Task done) {
  GREY_CHECK(!keys.empty());
  const std::size_t jobs = std::min(keys.size(), prefetch_jobs_max);
  const auto prefetch = std::make_shared<Prefetch>(std::move(keys), std::move(done), jobs);
  for (std::size_t job = 0; job < jobs; ++job) {
    engine.run_small(
        [prefetch](storage::BlockingReader& reader) -> Result<Bytes> {
          for (std::size_t i = prefetch->next_key++; i < prefetch->keys.size();
               i = prefetch->next_key++) {
            (void)reader.get_beginning(prefetch->keys[i], record_beginning_bytes);
          }
          return {};
        },
        [prefetch](const Result<Bytes>&) {
          if (--prefetch->jobs_left == 0) std::exchange(prefetch->done, {})();
        });
  }
}

}  // namespace grey::cluster
