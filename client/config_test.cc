#include "client/config.h"

#include <gtest/gtest.h>

#include <string>

namespace grey::client {
namespace {

TEST(ClientConfig, WhatCannotWorkIsRefusedAndNamed) {
  using namespace std::chrono_literals;
  const struct {
    void (*spoil)(Options&);
    std::string_view named;
  } cases[] = {
      {[](Options& o) { o.seeds.emplace_back("no port"); }, "seed"},
      {[](Options& o) { o.name_servers = {"dns.example:53"}; }, "name server"},
      {[](Options& o) { o.tenant.assign(65, 't'); }, "tenant"},
      {[](Options& o) { o.cluster_id.assign(65, 'c'); }, "cluster id"},
      {[](Options& o) { o.secret.assign(15, 's'); }, "secret"},
      {[](Options& o) { o.operations_max = 0; }, "operations_max"},
      {[](Options& o) { o.bytes_max = 0; }, "bytes_max"},
      {[](Options& o) { o.hedge_percent = 101; }, "hedge_percent"},
      {[](Options& o) { o.retry_percent = 101; }, "retry_percent"},
      {[](Options& o) { o.timeout = 0ms; }, "durations"},
      {[](Options& o) { o.connect_timeout = 25h; }, "durations"},
  };
  for (const auto& [spoil, named] : cases) {
    Options options;
    options.seeds = {"127.0.0.1:7400"};
    options.tenant = "tests";
    ASSERT_TRUE(Config::make(options));
    spoil(options);
    const Result<Config> config = Config::make(options);
    ASSERT_FALSE(config) << named;
    EXPECT_EQ(config.error().code, ErrorCode::config_bad_value) << named;
    EXPECT_TRUE(config.error().detail.contains(named)) << config.error().detail;
  }
}

}  // namespace
}  // namespace grey::client
