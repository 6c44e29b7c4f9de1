// Bits of a node's files are flipped while it is down, or while it serves. It notices, says so,
// begins a new life by itself, and gets back what it has lost, while clients write and read.
#include <filesystem>
#include <fstream>
#include <vector>

#include "tests/cluster/history_clients.h"
#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

namespace fs = std::filesystem;

class DamagedFiles : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(scene_.start_all());
    load::PutLoadOptions options = scene_.load_options("damage/");
    options.value_bytes = 10'000;
    load_.emplace(client_, options);
    load_->start();
    ASSERT_TRUE(load_->wait_for_more(1'000, patience));
    load_->stop();
    // What is in the log becomes a table at the next start.
    ASSERT_TRUE(succeeded(scene_.cluster.terminate(2)));
    ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
    ASSERT_TRUE(scene_.wait_until_whole());
    ASSERT_TRUE(succeeded(scene_.cluster.terminate(2)));
  }

  /// Of node 2.
  std::uint64_t figure(std::string_view name) {
    return scene_.figure(client_, 2, name).value_or(0);
  }
  std::string log() const { return scene_.cluster.log_tail(2, 100); }
  /// The largest file of node 2's database whose name ends so.
  fs::path largest(std::string_view suffix) const {
    fs::path found;
    std::uintmax_t bytes = 0;
    for (const auto& entry :
         fs::directory_iterator(scene_.cluster.nodes()[1].data_dir + "/engine")) {
      if (!entry.path().string().ends_with(suffix) || entry.file_size() < bytes) continue;
      found = entry.path();
      bytes = entry.file_size();
    }
    return found;
  }
  static void flip_a_bit(const fs::path& path) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const auto middle = static_cast<std::streamoff>(fs::file_size(path) / 2);
    file.seekg(middle);
    const int byte = file.get() ^ 4;
    file.seekp(middle);
    file.put(static_cast<char>(byte));
    ASSERT_TRUE(file.good()) << path;
  }
  void await_healing() {
    EXPECT_TRUE(eventually([&] { return log().find("is damaged") != std::string::npos; }, patience))
        << log();
    EXPECT_TRUE(eventually(
        [&] {
          return figure("recovered_ranges") > 0 && scene_.status(client_, 2) &&
                 figure("recovery_ranges_left") == 0;
        },
        patience))
        << log();
  }
  void expect_that_it_heals() {
    HistoryClients clients(scene_, 4, 4, 1);
    ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
    await_healing();
    clients.stop();
    EXPECT_EQ(clients.violation(), "");
    // With one of the others away, every answer needs what was mended.
    ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
    EXPECT_THAT(load_->verify(), testing::IsEmpty());
    EXPECT_TRUE(fs::exists(scene_.cluster.nodes()[1].data_dir + "/damaged"));
  }

  Scene scene_{chosen_transport(), "scrub:\n  interval: 4s\n"};
  SyncClient client_{scene_.client_options()};
  std::optional<load::PutLoad> load_;
};

TEST_F(DamagedFiles, ATableIsFoundWhileTheNodeServes) {
  flip_a_bit(largest(".sst"));
  expect_that_it_heals();
}

TEST_F(DamagedFiles, ATableThatNoClientAsksForIsFoundToo) {
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(scene_.wait_until_whole());
  flip_a_bit(largest(".sst"));
  await_healing();
  ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
  EXPECT_THAT(load_->verify(), testing::IsEmpty());
}

TEST_F(DamagedFiles, ATableBesideALostDiskIsMendedOnceTheLossIsAccepted) {
  ASSERT_THAT(load_->verify(), testing::IsEmpty());  // now the third has all of it
  ASSERT_TRUE(succeeded(scene_.cluster.replace(1)));
  flip_a_bit(largest(".sst"));
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(eventually([&] { return figure("recovery_ranges_left") > 0; }, patience)) << log();
  ASSERT_TRUE(succeeded(scene_.cluster.start(1)));
  ASSERT_TRUE(eventually(
      [&] {
        const std::uint64_t held_up = figure("recovery_ranges_held_up");
        return held_up > 0 && held_up == figure("recovery_ranges_left");
      },
      patience))
      << log();

  EXPECT_EQ(scene_.run_greyd(2, {"accept-loss", "--yes"}).exit_status, 0);
  for (const std::uint32_t node : {2u, 1u}) {
    ASSERT_TRUE(eventually(
        [&] { return scene_.figure(client_, node, "recovery_ranges_left") == 0u; }, patience));
  }
  ASSERT_TRUE(succeeded(scene_.cluster.kill(3)));
  EXPECT_THAT(load_->verify(), testing::IsEmpty());
}

TEST_F(DamagedFiles, AManifestIsFoundAtTheStart) {
  for (const auto& entry : fs::directory_iterator(largest(".sst").parent_path())) {
    if (entry.path().filename().string().starts_with("MANIFEST")) flip_a_bit(entry.path());
  }
  expect_that_it_heals();
}

// The journal takes everything as ever: only RocksDB's own thread meets the error.
TEST(Tables, ANodeThatCannotWriteOneStopsAndComesBack) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  std::vector<fs::path> obstacles;
  for (int number = 1; number < 200; ++number) {
    const std::string name = std::to_string(1'000'000 + number).substr(1) + ".sst";
    const fs::path path = fs::path(scene.cluster.nodes()[1].data_dir) / "engine" / name;
    if (!fs::exists(path) && fs::create_directory(path)) obstacles.push_back(path);
  }
  SyncClient client(scene.client_options());
  load::PutLoadOptions options = scene.load_options("tables/");
  options.value_bytes = 3u << 10;  // larger ones would stay in the journal
  load::PutLoad load(client, options);
  load.start();
  const bool has_ended = eventually([&] { return !scene.cluster.reap().empty(); }, 2 * patience);
  load.stop();
  ASSERT_TRUE(has_ended) << scene.cluster.log_tail(2);
  EXPECT_THAT(scene.cluster.nodes()[1].last_end, testing::HasSubstr("status 9"));
  EXPECT_THAT(scene.cluster.log_tail(2, 1), testing::HasSubstr(".sst"));

  for (const fs::path& path : obstacles) fs::remove(path);
  ASSERT_TRUE(succeeded(scene.cluster.start(2)));
  ASSERT_TRUE(scene.wait_until_whole());
  ASSERT_TRUE(succeeded(scene.cluster.kill(1)));
  EXPECT_THAT(load.verify(), testing::IsEmpty());
}

}  // namespace
}  // namespace grey::cluster_test
