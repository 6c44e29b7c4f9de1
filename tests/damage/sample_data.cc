#include "tests/damage/sample_data.h"

#include <rocksdb/db.h>

#include <memory>
#include <utility>

#include "base/check.h"
#include "cluster/listing/scan_messages.h"
#include "storage/rocksdb/kept_values.h"
#include "storage/rocksdb/opening.h"
#include "storage/rocksdb/tuning.h"

namespace grey::damage {
namespace {

using namespace std::chrono_literals;
using cluster::OperationKind;

constexpr int keys = 320;
constexpr int keys_in_log = 40;

std::string key_of(int number) { return "key" + std::to_string(number); }

cluster::ReplicaRequest request_for(const cluster::Ring& ring, const cluster::KeyName& key,
                                    auto body) {
  return {ring.topology().epoch, ring.end_of(ring.range_of(key.token)), key, std::move(body)};
}

bool same(const cluster::Record& a, const cluster::Record& b) {
  return a.kind == b.kind && a.ballot == b.ballot && a.value.view() == b.value.view();
}

/// Runs until `asked` answers have come, or the node cannot go on.
bool await(Trio& trio, const std::size_t& asked, const std::size_t& answered) {
  GREY_CHECK(trio.run_at_rest_until([&] { return answered == asked || trio.trouble(); }));
  return answered == asked;
}

/// So few tables would all stay on the first level, from which none is taken out.
void merge_tables(const std::string& path, transport::Executor& executor) {
  GREY_CHECK(storage::RocksDbEngine::open(path, small_options(), executor));  // the log's, too
  const auto database = storage::open_database(storage::tuned(small_options()), path);
  GREY_CHECK(database && (*database)->CompactRange({}, nullptr, nullptr).ok());
}

}  // namespace

storage::RocksDbOptions small_options() {
  storage::RocksDbOptions options;
  options.block_cache_bytes = 4u << 20;
  options.memtable_bytes_max = 256u << 10;
  options.table_bytes = 24u << 10;
  options.journal_bytes_max = 512u << 10;
  options.free_bytes_min = 0;
  options.reader_threads = 1;
  options.scrub.first_after = Duration(0);
  options.scrub.bytes_per_second_min = 1ull << 40;
  return options;
}

void SampleData::write(Trio& trio, int first, int last, Random& random) {
  for (int i = first; i < last; ++i) {
    const bool is_large = i % 32 == 5;
    const bool stays_in_journal = i % 64 == 26;
    Bytes value(is_large ? large_value_bytes + 100 : random.between(10, 900), '\0');
    if (stays_in_journal) value.resize(storage::kept_value_bytes_min);
    for (char& c : value) c = static_cast<char>(random.next());
    GREY_CHECK(trio.run(OperationKind::put, key_of(i), value).error == ErrorCode::ok);
    if (i % 10 == 3) {
      GREY_CHECK(trio.run(OperationKind::remove, key_of(i)).error == ErrorCode::ok);
    }
  }
}

SampleData::SampleData(Trio& trio, const std::string& directory) {
  const auto create = [](const std::string& path) {
    return storage::RocksDbEngine::create(path, small_options());
  };
  GREY_CHECK(storage::DataDirectory::init(directory, owner_, 0, create).has_value());
  Random random(7);
  for (int life = 0; life < 3; ++life) {
    auto opened = storage::DataDirectory::open(directory, owner_);
    GREY_CHECK(opened.has_value());
    if (life == 1) merge_tables(opened->engine_path(), trio.executor());
    auto engine =
        storage::RocksDbEngine::open(opened->engine_path(), small_options(), trio.executor());
    GREY_CHECK(engine.has_value());
    GREY_CHECK(trio.boot_victim(**engine, {}).has_value());
    if (life < 2) {
      // Half of the keys twice: older versions lie below newer ones. Of the rest a table has the
      // only one.
      write(trio, 0, (keys - keys_in_log) / (life + 1), random);
      trio.pass(6min);  // leaves go to the disk when they have rested
    } else {
      write(trio, keys - keys_in_log, keys, random);
      trio.pass(10s);
      // Promises above what is accepted.
      for (int i = 0; i < keys; i += 20) {
        const cluster::KeyName key = Trio::name_of(key_of(i));
        const cluster::Ballot ballot{1, 1u << 10, 1, 1, static_cast<std::uint64_t>(i + 1)};
        trio.node(victim).on_peer_request(
            request_for(trio.ring(), key, cluster::PrepareRequest{ballot}), [](const auto&) {});
      }
      trio.pass(1s);
      for (const NodeId node : {victim, 1u, 3u}) {  // and the others say the same
        const Answers answers = ask_for_everything(trio, said_, node);
        GREY_CHECK(answers.all_came && answers.refused == 0 && answers.wrong.empty());
      }
      GREY_CHECK(said_.records.size() == keys && said_.names.size() == keys);
    }
    trio.end_victim();
  }
}

Answers ask_for_everything(Trio& trio, Said& right, NodeId node) {
  Answers answers;
  const bool learns = right.records.empty();
  const auto judge = [&answers, learns](const Bytes& key, auto& known, auto said, auto is_same) {
    if (learns) {
      known.emplace(key, std::move(said));
    } else if (const auto found = known.find(key);
               answers.wrong.empty() && (found == known.end() || !is_same(found->second, said))) {
      answers.wrong = key;
    }
  };
  // Shared: an answer may come after the node was given up.
  std::size_t answered = 0;
  const auto alive = std::make_shared<char>();
  std::size_t asked = 0;
  for (int i = 0; i < keys && !trio.trouble(); ++i) {
    const Bytes name = key_of(i);
    ++asked;
    trio.node(node).on_peer_request(
        request_for(trio.ring(), Trio::name_of(name), cluster::ReadRequest{}),
        [&, name, watch = std::weak_ptr(alive)](const cluster::ReplicaReply& reply) {
          if (watch.expired()) return;
          ++answered;
          if (reply.error != ErrorCode::ok) {
            ++answers.refused;
          } else {
            judge(name, right.records, reply.record, same);
          }
        });
  }
  if (!await(trio, asked, answered)) return answers;
  ++asked;
  const cluster::ScanRequest scan{.epoch = trio.ring().topology().epoch, .tenant = "t"};
  trio.node(node).scan_names(scan, [&, watch = std::weak_ptr(alive)](Result<Bytes> page) {
    if (watch.expired()) return;
    ++answered;
    if (!page) {
      ++answers.refused;
      return;
    }
    const auto names = cluster::decode_scan_answer(*page, scan);
    GREY_CHECK(names.has_value() && !names->seen_to);
    std::size_t voted = 0;
    for (const cluster::NameEntry& entry : names->entries) {
      ++voted;
      if (entry.kind == cluster::NameKind::faulty) continue;
      judge(entry.key, right.names, entry.kind, std::equal_to<>());
    }
    if (voted != right.names.size() && answers.wrong.empty()) answers.wrong = "a name is missing";
  });
  answers.all_came = await(trio, asked, answered);
  return answers;
}

}  // namespace grey::damage
