// The process that the crash test kills: commits numbered batches with sync for as long as it lives
// and writes each number to standard output once its commit is acknowledged.
//
// Usage: storage_crash_child <database> <first number> <commits under way> <transport>
//
// Both write the journal by turns: the event loop, and each 256 KiB or so the engine's thread.
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <functional>

#include "storage/rocksdb/rocksdb_engine.h"
#include "tests/storage/crash_batch.h"
#include "transport/select/loop_group.h"

using namespace grey;
using namespace grey::storage;

int main(int argc, char** argv) {
  if (argc != 5) return 2;
  const auto kind = transport::parse_transport_kind(argv[4]);
  if (!kind) return 2;
  auto loops = transport::LoopGroup::make(*kind, 1);
  if (!loops) return 1;
  // Small, so that kills also fall into flushes and compactions.
  RocksDbOptions options;
  options.memtable_bytes_max = 4 * (64 << 10);
  options.journal_bytes_max = 8 * (64 << 10);
  options.value_check_interval = std::chrono::milliseconds(1);
  auto engine = RocksDbEngine::open(argv[1], options, loops->loop(0));
  if (!engine) {
    std::fprintf(stderr, "%s\n", engine.error().message().c_str());
    return 1;
  }
  std::uint32_t next = static_cast<std::uint32_t>(std::strtoul(argv[2], nullptr, 10));
  const int under_way = std::atoi(argv[3]);
  std::function<void()> commit_next = [&] {
    const std::uint32_t number = next++;
    (*engine)->commit(crash_batch(number), Durability::sync, [&, number](Status status) {
      if (!status) {
        std::fprintf(stderr, "%s\n", status.error().message().c_str());
        std::_Exit(1);
      }
      if (::write(STDOUT_FILENO, &number, sizeof number) != sizeof number) std::_Exit(1);
      commit_next();
    });
  };
  loops->loop(0).post([&] {
    for (int i = 0; i < under_way; ++i) commit_next();
  });
  loops->run();
}
