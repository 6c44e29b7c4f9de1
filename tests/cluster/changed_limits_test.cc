// limits.value_bytes is changed, node by node, under a client that goes on running.
#include <fstream>
#include <iterator>

#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

class ChangedLimits : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(scene_.start_all());
    std::ifstream file(scene_.cluster.config_path());
    usual_config_.assign(std::istreambuf_iterator<char>(file), {});
    client_.put("small", "v", error_);  // it knows the usual limit now
    ASSERT_FALSE(error_) << error_.message();
    ASSERT_NO_FATAL_FAILURE(set_limit("4MiB"));
    // Whatever the timeout, the last replica has a few seconds; a starved machine may need more.
    EXPECT_TRUE(eventually([&] {
      client_.put("large", large_, error_, {.timeout = seconds(60), .level = WriteLevel::all});
      return error_ != errc::not_all_replicas;
    }));
    ASSERT_FALSE(error_) << error_.message();
  }

  void set_limit(const std::string& limit) {
    std::ofstream(scene_.cluster.config_path())
        << usual_config_ << "limits: {value_bytes: " << limit << "}\n";
    for (const std::uint32_t node : {1, 2, 3}) {
      ASSERT_TRUE(succeeded(scene_.cluster.terminate(node)));
      ASSERT_TRUE(succeeded(scene_.cluster.start(node)));
      ASSERT_TRUE(scene_.wait_until_whole());
      ASSERT_TRUE(eventually([&] { return scene_.status(client_, node).has_value(); }));
    }
  }
  testing::AssertionResult reads_large() {
    const GetResult got = client_.get("large", error_);
    if (error_) return testing::AssertionFailure() << error_.message() << ' ' << got.detail;
    return testing::AssertionResult(got.value == large_);
  }

  Scene scene_;
  SyncClient client_{scene_.client_options()};
  const std::string large_ = std::string(3u << 20, 'x');
  std::string usual_config_;
  boost::system::error_code error_;
};

TEST_F(ChangedLimits, ARunningClientReadsWhatAHigherOneAllows) { EXPECT_TRUE(reads_large()); }

TEST_F(ChangedLimits, AValueAboveALowerOneIsKeptAndItsReaderIsToldWhatToDo) {
  ASSERT_NO_FATAL_FAILURE(set_limit("1MiB"));
  EXPECT_THAT(reads_large().message(), testing::HasSubstr("limits.value_bytes"));
  ASSERT_NO_FATAL_FAILURE(set_limit("4MiB"));
  EXPECT_TRUE(reads_large());
}

TEST_F(ChangedLimits, ARebuildSaysThatItWaitsForSuchAValueAndEndsWhenThatIsRemoved) {
  const auto says = [&](std::string_view words) {
    return eventually([&] { return scene_.cluster.log_tail(2, 100).contains(words); }, patience);
  };
  ASSERT_NO_FATAL_FAILURE(set_limit("1MiB"));
  ASSERT_TRUE(succeeded(scene_.cluster.replace(2)));
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(says("above this node's limits.value_bytes")) << scene_.cluster.log_tail(2);
  client_.remove("large", error_);
  ASSERT_FALSE(error_) << error_.message();
  EXPECT_TRUE(says("have their vote back")) << scene_.cluster.log_tail(2);
}

}  // namespace
}  // namespace grey::cluster_test
