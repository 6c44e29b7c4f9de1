#include "apps/greyd/descriptors.h"

#include <gmock/gmock.h>
#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <sstream>

namespace grey::greyd {
namespace {

class SpareDescriptors : public testing::Test {
 protected:
  /// The threads for small reads, and the journal's files that stay open.
  using Spent = std::pair<std::size_t, std::size_t>;

  Spent spend(std::uint64_t spare) {
    storage::RocksDbOptions engine;
    engine.reader_threads = 4;  // for which there is room already, and for as many small ones
    engine.small_reader_threads = 64;
    engine.open_journal_files_max = 1000;
    spdlog::logger log("test", std::make_shared<spdlog::sinks::ostream_sink_st>(said_));
    spend_descriptors(spare, engine, log);
    EXPECT_EQ(engine.reader_threads, 4u);
    return {engine.small_reader_threads, engine.open_journal_files_max};
  }

  std::ostringstream said_;
};

TEST_F(SpareDescriptors, EnoughChangeNothing) {
  EXPECT_EQ(spend(1060), Spent(64, 1000));
  EXPECT_EQ(spend(1'000'000), Spent(64, 1000));
  EXPECT_EQ(said_.str(), "");
}

TEST_F(SpareDescriptors, FewGoToTheReadersFirst) {
  EXPECT_EQ(spend(0), Spent(4, 0));
  EXPECT_EQ(spend(59), Spent(63, 0));
  EXPECT_EQ(spend(61), Spent(64, 1));
  EXPECT_EQ(spend(1059), Spent(64, 999));
}

TEST_F(SpareDescriptors, TheLogSaysHowManyWouldDo) {
  spend(10);
  EXPECT_THAT(said_.str(), testing::HasSubstr("14 threads"));
  EXPECT_THAT(said_.str(), testing::HasSubstr("1060 more open files"));
}

}  // namespace
}  // namespace grey::greyd
