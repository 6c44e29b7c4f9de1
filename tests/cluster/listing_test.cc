// Listings over real processes while others write: what existed throughout is listed exactly once.
#include <grey/error.h>

#include "apps/load/list_check.h"
#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

// 100,000 take bench/list_under_writes; this many show the same in a few seconds.
constexpr std::size_t keys = 5000;

class Listing : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(scene_.start_all()); }
  load::ListCheckOptions options(std::size_t page_keys) const {
    return {.keys = keys, .page_keys = page_keys, .clock = &scene_.clock};
  }
  static void expect_whole(const load::ListCheckReport& report) {
    EXPECT_EQ(report.error, "");
    EXPECT_EQ(report.listed, keys);
    EXPECT_EQ(report.missing, 0u);
    EXPECT_EQ(report.repeated, 0u);
    EXPECT_EQ(report.strangers, 0u);
    EXPECT_EQ(report.wrong_values, 0u);
  }
  Scene scene_;
};

TEST_F(Listing, WhatExistsThroughoutIsListedExactlyOnceWhileOthersWrite) {
  SyncClient client(scene_.client_options());
  load::ListCheckOptions small_pages = options(200);
  load::ListCheck check(client, small_pages);
  ASSERT_EQ(check.fill(), "");
  check.start_writes();
  const load::ListCheckReport report = check.list();
  expect_whole(report);
  EXPECT_GE(report.pages, keys / 200);
  EXPECT_GT(report.writes, 0u) << "others wrote meanwhile";

  load::ListCheckOptions with_values = options(500);
  with_values.values = true;
  expect_whole(load::ListCheck(client, with_values).list());
  check.stop_writes();
}

TEST_F(Listing, ANodeThatIsKilledOnTheWayChangesNothing) {
  Options options_of_client = scene_.client_options();
  options_of_client.timeout = seconds(30);
  SyncClient client(options_of_client);
  load::ListCheck check(client, options(100));
  ASSERT_EQ(check.fill(), "");
  check.start_writes();
  std::thread killer([this] {
    EXPECT_TRUE(succeeded(scene_.cluster.kill(2)));
    EXPECT_TRUE(succeeded(scene_.cluster.start(2)));
  });
  const load::ListCheckReport first = check.list();
  killer.join();
  const load::ListCheckReport second = check.list();
  check.stop_writes();
  expect_whole(first);
  expect_whole(second);
}

TEST_F(Listing, WithoutAMajorityItSaysSo) {
  Options options_of_client = scene_.client_options();
  options_of_client.timeout = seconds(2);
  SyncClient client(options_of_client);
  boost::system::error_code ec;
  client.put("key", "value", ec);
  ASSERT_FALSE(ec) << ec.message();
  ASSERT_TRUE(succeeded(scene_.cluster.kill(2)));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(3)));
  const ListPage page = client.list("", ec);
  EXPECT_TRUE(ec == errc::no_quorum || ec == errc::deadline_exceeded) << ec.message();
  EXPECT_TRUE(page.keys.empty());
}

}  // namespace
}  // namespace grey::cluster_test
