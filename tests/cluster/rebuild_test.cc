// A node whose disk is lost, or went back to an older state, gets its data back from the others
// while clients write, whoever is killed meanwhile; and it never votes from what it has forgotten.
#include <filesystem>

#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "storage/data_directory/data_directory.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "tests/cluster/history_clients.h"
#include "tests/cluster/scene.h"
#include "transport/select/make_transport.h"

namespace grey::cluster_test {
namespace {

class Rebuild : public ::testing::Test {
 protected:
  explicit Rebuild(const std::string& extra_config = "")
      : scene_(chosen_transport(), extra_config) {}
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(scene_.start_all()); }

  /// A figure of the node's status; nothing if it does not answer.
  std::optional<std::uint64_t> figure(std::uint32_t node, std::string_view name) {
    return scene_.figure(client_, node, name);
  }
  bool votes_everywhere(std::uint32_t node) {
    return figure(node, "recovered_ranges").value_or(0) > 0 &&
           figure(node, "recovery_ranges_left") == 0u;
  }
  void restart(std::uint32_t node) {
    ASSERT_TRUE(succeeded(scene_.cluster.kill(node)));
    ASSERT_TRUE(succeeded(scene_.cluster.start(node)));
  }

  ProgramEnd accept_loss(std::uint32_t node) {
    return scene_.run_greyd(node, {"accept-loss", "--yes"});
  }

  Scene scene_;
  SyncClient client_{scene_.client_options()};
};

TEST_F(Rebuild, ALostDiskIsReplacedWhileEverybodyIsKilledOnce) {
  load::PutLoadOptions options = scene_.load_options("rebuild/");
  options.value_bytes = 10'000;
  load::PutLoad load(client_, options);
  load.start();
  ASSERT_TRUE(load.wait_for_more(3'000, patience));
  load.stop();

  HistoryClients clients(scene_, 4, 4, 1);
  ASSERT_TRUE(succeeded(scene_.cluster.replace(2)));
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  for (const std::uint32_t node : {2u, 1u, 3u}) {
    EXPECT_TRUE(eventually([&] { return figure(2, "recovered_records").value_or(0) > 0; }));
    ASSERT_NO_FATAL_FAILURE(restart(node));
  }
  EXPECT_TRUE(eventually([&] { return votes_everywhere(2); }, patience));
  // With one of the others away, every answer needs the new disk.
  ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
  const std::uint64_t before = clients.operations();
  EXPECT_TRUE(eventually([&] { return clients.operations() > before + 300; }, patience));
  clients.stop();
  EXPECT_EQ(clients.violation(), "");
  EXPECT_THAT(load.verify(), testing::IsEmpty());
}

/// Of a node that is down. Its files stay sound, as after a bit has flipped in its memory.
void damage_record(const std::string& data_dir, const std::string& tenant, const std::string& key) {
  const auto owner = storage::DataDirectory::inspect(data_dir).value().owner;
  const auto directory = storage::DataDirectory::open(data_dir, owner).value();
  const auto loop =
      transport::make_transport(transport::TransportKind::automatic).value().transport;
  const auto engine = storage::RocksDbEngine::open(directory.engine_path(), {}, *loop).value();
  const auto name = cluster::KeyName::make(tenant, key, cluster::token_of(tenant, key));
  storage::WriteBatch batch;
  batch.put(cluster::record_storage_key(name), Bytes(100, 'x'));
  engine->commit(std::move(batch), storage::Durability::sync, [&](const Status& status) {
    EXPECT_TRUE(succeeded(status));
    loop->stop();
  });
  loop->run();
}

// The two that have acknowledged the key's last value have both lost it.
TEST_F(Rebuild, ARecordThatIsDamagedAtAnotherNodeCostsThatKeyAndNoOther) {
  load::PutLoad load(client_, scene_.load_options("rebuild/"));
  load.start();
  ASSERT_TRUE(load.wait_for_more(10'000, patience));  // some in every range
  load.stop();
  boost::system::error_code error;
  client_.put("k", "old", error, {.level = WriteLevel::all});
  ASSERT_FALSE(error) << error.message();
  ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
  ASSERT_TRUE(eventually([&] { return client_.put("k", "new", error), !error; }));
  ASSERT_TRUE(succeeded(scene_.cluster.replace(2)));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(3)));
  damage_record(scene_.cluster.nodes()[2].data_dir, scene_.client_options().tenant, "k");
  ASSERT_NO_FATAL_FAILURE(scene_.start_all());

  ASSERT_TRUE(eventually([&] { return votes_everywhere(2); }, patience));
  EXPECT_TRUE(eventually([&] { return figure(2, "recovery_keys_held_up") == 1u; }));
  EXPECT_THAT(scene_.cluster.log_tail(2, 100),
              testing::HasSubstr("key=\"k\" is damaged at node 3"));
  // With the third away, every answer needs the new disk.
  ASSERT_NO_FATAL_FAILURE(restart(2));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(3)));
  EXPECT_THAT(load.verify(), testing::IsEmpty());
  client_.list("rebuild/", error);
  EXPECT_FALSE(error) << error.message();
  const GetResult got = client_.get("k", error, {.timeout = seconds(2)});
  EXPECT_TRUE(error) << got.value;
  client_.list("k", error, {.timeout = seconds(2)});
  EXPECT_TRUE(error) << "it is neither absent nor old";

  ASSERT_TRUE(succeeded(scene_.cluster.start(3)));
  ASSERT_TRUE(eventually([&] { return figure(2, "recovery_keys_held_up") == 1u; }));
  const ProgramEnd accepted = accept_loss(2);
  EXPECT_EQ(accepted.exit_status, 0);
  EXPECT_THAT(accepted.output, testing::HasSubstr("ranges: 0, single keys: 1"));
  EXPECT_TRUE(eventually([&] { return client_.get("k", error).value == "old"; }))
      << error.message();
  client_.list("k", error);
  EXPECT_FALSE(error) << error.message();
}

class RebuildOfShards : public Rebuild {
 protected:
  RebuildOfShards() : Rebuild("cores: 2\n") {}

  /// Every range is held up at both: the first node's word is enough.
  void go_on_after_loss_at(std::uint32_t first, std::uint32_t second) {
    for (const std::uint32_t node : {first, second}) {
      ASSERT_TRUE(eventually([&] { return figure(node, "recovery_ranges_held_up") == 768u; }));
    }
    EXPECT_THAT(accept_loss(first).output, testing::HasSubstr("ranges: 768, single keys: 0"));
    ASSERT_TRUE(eventually([&] { return votes_everywhere(first); }, patience));
  }
};

TEST_F(RebuildOfShards, TwoLostDisksComeBackFromTheThirdOnceTheLossIsAccepted) {
  load::PutLoad load(client_, scene_.load_options("rebuild/"));
  load.start();
  ASSERT_TRUE(load.wait_for_more(3'000, patience));
  load.stop();
  // Only the third disk is left of these writes, and it need not have them yet.
  ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
  ASSERT_THAT(load.verify(), testing::IsEmpty());
  for (const std::uint32_t node : {1u, 2u}) ASSERT_TRUE(succeeded(scene_.cluster.replace(node)));
  for (const std::uint32_t node : {1u, 2u}) ASSERT_TRUE(succeeded(scene_.cluster.start(node)));

  ASSERT_NO_FATAL_FAILURE(go_on_after_loss_at(1, 2));
  ASSERT_TRUE(eventually([&] { return votes_everywhere(2); }, patience));
  EXPECT_EQ(figure(2, "recovery_losses_accepted"), 0u);
  EXPECT_THAT(accept_loss(2).output, testing::HasSubstr("nothing is held up"));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(3)));
  EXPECT_THAT(load.verify(), testing::IsEmpty());
  HistoryClients clients(scene_, 4, 4, 1);
  EXPECT_TRUE(eventually([&] { return clients.operations() > 300; }, patience));
  clients.stop();
  EXPECT_EQ(clients.violation(), "");
}

// As a whole cluster that is restored from snapshots of different ages.
TEST_F(RebuildOfShards, ThreeOldDisksGoOnWithTheNewestThatAnyHas) {
  namespace fs = std::filesystem;
  boost::system::error_code error;
  const auto put = [&](const std::string& value) {
    return eventually(
        [&] { return client_.put("k", value, error, {.level = WriteLevel::all}), !error; });
  };
  for (const auto& node : scene_.cluster.nodes()) {
    ASSERT_TRUE(put("in backup " + std::to_string(node.id)));
    ASSERT_TRUE(succeeded(scene_.cluster.kill(node.id)));
    fs::copy(node.data_dir, node.data_dir + ".backup", fs::copy_options::recursive);
    ASSERT_TRUE(succeeded(scene_.cluster.start(node.id)));
    ASSERT_TRUE(scene_.wait_until_whole());
  }
  ASSERT_TRUE(put("in no backup"));
  for (const auto& node : scene_.cluster.nodes()) {
    ASSERT_TRUE(succeeded(scene_.cluster.kill(node.id)));
    fs::remove_all(node.data_dir);
    fs::rename(node.data_dir + ".backup", node.data_dir);
    const ProgramEnd replaced = scene_.run_greyd(node.id, {"init", "--replace"});
    ASSERT_EQ(replaced.exit_status, 0) << replaced.output;
  }
  ASSERT_NO_FATAL_FAILURE(scene_.start_all());

  ASSERT_NO_FATAL_FAILURE(go_on_after_loss_at(1, 2));
  ASSERT_NO_FATAL_FAILURE(go_on_after_loss_at(2, 3));
  EXPECT_TRUE(eventually([&] { return client_.get("k", error), !error; })) << error.message();
  EXPECT_EQ(client_.get("k", error).value, "in backup 3");
  EXPECT_TRUE(put("afterwards")) << error.message();
  EXPECT_TRUE(eventually([&] { return votes_everywhere(3); }, patience));
}

class RebuildAtTheLimit : public Rebuild {
 protected:
  static constexpr std::size_t value_bytes = 64u << 20;
  RebuildAtTheLimit()
      : Rebuild("memory: {budget_bytes: 4GiB}\nlimits: {value_bytes: " +
                std::to_string(value_bytes) + "}\n") {}
};

TEST_F(RebuildAtTheLimit, TheLargestValueComesBack) {
  const std::string value(value_bytes, 'v');
  boost::system::error_code error;
  client_.put("k", value, error, {.timeout = std::chrono::minutes(1), .level = WriteLevel::all});
  ASSERT_FALSE(error) << error.message();
  ASSERT_TRUE(succeeded(scene_.cluster.replace(2)));
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(eventually([&] { return votes_everywhere(2); }, patience));
  EXPECT_EQ(figure(2, "recovered_records"), 1u);
}

TEST_F(Rebuild, ADiskThatWentBackIsNoticedAndBroughtUpToDate) {
  namespace fs = std::filesystem;
  const std::string data = scene_.cluster.nodes()[1].data_dir;
  boost::system::error_code error;
  client_.put("k", "old", error);
  ASSERT_FALSE(error) << error.message();
  ASSERT_TRUE(succeeded(scene_.cluster.terminate(2)));
  fs::copy(data, data + ".backup", fs::copy_options::recursive);
  for (int start = 0; start < 2; ++start) {  // the backup knows of neither
    ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
    ASSERT_TRUE(scene_.wait_until_whole());
    ASSERT_TRUE(succeeded(scene_.cluster.terminate(2)));
  }
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(scene_.wait_until_whole());
  client_.put("k", "new", error);
  ASSERT_FALSE(error) << error.message();
  ASSERT_TRUE(succeeded(scene_.cluster.kill(2)));
  fs::remove_all(data);
  fs::rename(data + ".backup", data);
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  EXPECT_TRUE(eventually([&] {
    return scene_.cluster.log_tail(2, 50).find("has lost its memory") != std::string::npos;
  })) << scene_.cluster.log_tail(2, 50);
  // Started again and again it is let in some day. It does not vote then either, before it has
  // everything back.
  for (int start = 0; start < 3; ++start) {
    ASSERT_NO_FATAL_FAILURE(restart(2));
    EXPECT_TRUE(eventually([&] { return figure(2, "recovery_ranges_left").has_value(); }));
  }
  EXPECT_TRUE(eventually([&] { return votes_everywhere(2); }, patience));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(1)));
  const GetResult got = client_.get("k", error);
  EXPECT_FALSE(error) << error.message();
  EXPECT_EQ(got.value, "new");
}

}  // namespace
}  // namespace grey::cluster_test
