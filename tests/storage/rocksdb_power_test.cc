// The power is cut: unlike with SIGKILL, what the kernel had not written is gone too. What was
// acknowledged as synced must not be.
#include <sys/prctl.h>

#include <algorithm>
#include <array>
#include <set>

#include "tests/storage/crash_batch.h"
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

class RocksDbPower : public RocksDbWriters {
 protected:
  RocksDbPower() { options_.memtable_bytes_max = 4 * (512 << 10); }
  ~RocksDbPower() override { ::prctl(PR_SET_TIMERSLACK, 0ul); }  // the default

  void start(std::uint32_t number, Durability durability) {
    engine_->commit(crash_batch(number), durability, [this, number, durability](Status status) {
      ++completed_;
      if (status && durability == Durability::sync) {
        // A sync also covers every buffered commit before it.
        acknowledged_.insert(number);
        acknowledged_.insert(buffered_.begin(), buffered_.lower_bound(number));
      } else if (status) {
        buffered_.insert(number);
      }
    });
  }
  // By chance it seldom goes between a write and its sync. A commit has to follow.
  void cut_power(int round) {
    if (round % 2 == 0) return disk_->cut_power_before_next_sync();
    disk_->cut_power();
  }
  // The numbers of the batches that are there; fails if one is there in part.
  std::set<std::uint32_t> recovered() {
    std::optional<Result<ScanPage>> page;
    engine_->scan("", "", 1u << 30, 1u << 30, nullptr, [&](auto r) { page = std::move(r); });
    executor_.run_until([&] { return page.has_value(); });
    std::map<std::uint32_t, int> parts;
    for (const auto& entry : (*page)->entries) {
      ++parts[static_cast<std::uint32_t>(std::stoul(entry.key.substr(1, 10)))];
    }
    std::set<std::uint32_t> numbers;
    for (const auto& [number, count] : parts) {
      EXPECT_EQ(count, crash_parts) << "a batch is there in part";
      numbers.insert(number);
    }
    return numbers;
  }

  // The executor writes the journal when there is little to do.
  const std::size_t under_way_max = GetParam() ? 2 : 20;
  std::size_t completed_ = 0;
  std::set<std::uint32_t> acknowledged_;
  std::set<std::uint32_t> buffered_;
};

TEST_P(RocksDbPower, ACutLosesNothingThatWasSynced) {
  Random random(77);
  std::uint32_t next = 1;
  for (int round = 0; round < 12; ++round) {
    const std::uint32_t first = next;
    buffered_.clear();
    completed_ = 0;
    const double sync_chance = std::array{0.3, 0.03, 0.0}[static_cast<std::size_t>(round % 3)];
    const auto cut_at = random.between(1, 250);
    while (completed_ < cut_at) {
      start(next++, random.chance(sync_chance) ? Durability::sync : Durability::buffered);
      executor_.run_until([&] { return next - first - completed_ < under_way_max; });
    }
    cut_power(round);
    start(next++, Durability::sync);
    executor_.run_until([&] { return completed_ == next - first; });
    engine_.reset();
    disk_->restore_power(random);
    ASSERT_EQ(reopening(), ErrorCode::ok) << "round " << round;
    const auto found = recovered();
    ASSERT_TRUE(std::ranges::includes(found, acknowledged_)) << "round " << round;
    next = std::max(next, found.empty() ? 0 : *found.rbegin() + 1);
  }
  EXPECT_GT(disk_->lost_bytes(), 0u) << "the cuts did lose something";
}

// Each replaces the one before, whose file may not go too early, or is removed for a while.
TEST_P(RocksDbPower, ACutLosesNoLargeValue) {
  Random random(78);
  const auto value_of = [](std::uint64_t number) {
    return std::to_string(number) + Bytes(2u << 20, static_cast<char>('a' + number % 26));
  };
  std::uint64_t number = 0;
  std::uint64_t acknowledged = 0;  // the last one
  bool is_removed = true;          // perhaps, since then
  int found = 0;
  for (int round = 0; round < 20; ++round) {
    for (int i = 0; i < 20; ++i) ASSERT_EQ(commit(i), ErrorCode::ok);  // then the loop writes, too
    const auto cut_at = random.between(1, 8);
    for (std::uint64_t i = 0; i <= cut_at; ++i) {
      if (i == cut_at) disk_->cut_power();
      std::optional<Status> outcome;
      const auto done = [&](Status status) { outcome = std::move(status); };
      const bool removes = random.chance(0.3);
      if (removes) {
        WriteBatch batch;
        batch.remove("large");
        engine_->commit(std::move(batch), Durability::buffered, done);
      } else {
        ++number;
        engine_->put_large("large", [value_of, number] { return value_of(number); }, done);
      }
      executor_.run_until([&] { return outcome.has_value(); });
      if (!removes && *outcome) acknowledged = number;
      if (removes || *outcome) is_removed = removes;
    }
    engine_.reset();
    disk_->restore_power(random);
    ASSERT_EQ(reopening(), ErrorCode::ok) << "round " << round;
    std::optional<std::optional<Bytes>> value;
    engine_->get("large", nullptr, [&](auto got) { value = std::move(got).value(); });
    executor_.run_until([&] { return value.has_value(); });
    if (!*value) {
      ASSERT_TRUE(is_removed) << "round " << round;
      continue;
    }
    ++found;
    acknowledged = std::max<std::uint64_t>(acknowledged, std::stoull(**value));
    ASSERT_TRUE(**value == value_of(acknowledged)) << "round " << round;
  }
  EXPECT_GT(found, 10);
}

// Values that stay in the journal, while they are moved and their files are written over. A key has
// what was acknowledged last, or what was under way since.
TEST_P(RocksDbPower, ACutLosesNoValueThatStaysInTheJournal) {
  options_.journal_bytes_max = 8 * (64 << 10);
  options_.value_check_interval = std::chrono::microseconds(100);
  // Whoever sleeps is woken late: the cleaner once did so between any two files, and fell behind.
  constexpr unsigned long late_ns = 4'000'000;
  if (GetParam()) {
    ASSERT_EQ(::prctl(PR_SET_TIMERSLACK, late_ns), 0);
  }
  open();
  Random random(79);
  const auto key_of = [](std::uint64_t number) { return "k" + std::to_string(number); };
  constexpr std::uint64_t keys = 30;
  std::vector<std::vector<Bytes>> possible(keys, {"absent"});
  std::uint64_t written = 0;
  for (int round = 0; round < 16; ++round) {
    completed_ = 0;
    std::size_t started = 0;
    const auto cut_at = random.between(1, 300);
    for (bool is_last = false; !is_last;) {
      is_last = completed_ >= cut_at;
      if (is_last) cut_power(round);
      const std::uint64_t key = random.below(keys);
      const std::size_t bytes = std::array{20, 5'000, 9'000, 30'000}[random.below(4)];
      const Bytes value = std::to_string(++written) + Bytes(bytes, static_cast<char>('a' + key));
      WriteBatch batch;
      batch.put(key_of(key), value);
      possible[key].push_back(value);
      ++started;
      engine_->commit(std::move(batch), Durability::sync, [&, key, value](Status status) {
        ++completed_;
        if (!status) return;
        auto& values = possible[key];
        values.erase(values.begin(), std::ranges::find(values, value));
      });
      executor_.run_until([&] { return started - completed_ < under_way_max; });
    }
    executor_.run_until([&] { return completed_ == started; });
    engine_.reset();
    disk_->restore_power(random);
    ASSERT_EQ(reopening(), ErrorCode::ok) << "round " << round;
    for (std::uint64_t key = 0; key < keys; ++key) {
      std::optional<Bytes> value;
      engine_->get(key_of(key), nullptr,
                   [&](auto got) { value = std::move(got).value().value_or("absent"); });
      executor_.run_until([&] { return value.has_value(); });
      ASSERT_NE(std::ranges::count(possible[key], *value), 0)
          << "round " << round << ", " << key_of(key) << ": " << value->substr(0, 20);
      possible[key] = {*value};
    }
  }
  EXPECT_GT(disk_->lost_bytes(), 0u) << "the cuts did lose something";
  EXPECT_EQ(disk_->overwritten_too_early(), 0);
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(path_)) {
    files += entry.path().extension() == ".journal";
  }
  EXPECT_LT(files, 60u) << "of hundreds that were filled";
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbPower, ::testing::Bool(), writer_name);

}  // namespace
}  // namespace grey::storage
