#include "apps/greyctl/core/bench_report.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace grey::ctl {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

BenchReport sample_bench() {
  load::Account account(Duration{0}, seconds(4));
  for (int i = 0; i < 400; ++i) {
    const Duration due = milliseconds(10 * i);
    account.add({.kind = i % 2 == 0 ? load::Kind::read : load::Kind::update,
                 .due = due,
                 .sent = due,
                 .ended = due + milliseconds(1 + i % 7)});
  }
  return {.workload = "ycsb-a",
          .about = "half & half",
          .distribution = "zipfian",
          .rate = 100,
          .outstanding = 4000,
          .keys = 1000,
          .value_bytes = 100,
          .prefix = "bench/",
          .started = "2026-01-02T03:04:05Z",
          .environment = {{"kernel", "<Linux>"}},
          .results = account.results()};
}

void add_failure(BenchReport& report, ErrorCode code) {
  ++report.results.errors[code];
  report.results.failed_latency.record(milliseconds(3));
}

TEST(BenchReport, PeopleGetEveryKindAndTheThroughput) {
  const std::string text = print_bench(sample_bench(), OutputFormat::table);
  for (const char* part : {"read ", "update ", "all ", "p99.99", "throughput", "of 100 offered"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << "\n" << text;
  }
  EXPECT_EQ(text.find("insert"), std::string::npos);
}

TEST(BenchReport, ProgramsGetTheSchemaAndEveryFigure) {
  const auto json = nlohmann::json::parse(print_bench(sample_bench(), OutputFormat::json));
  EXPECT_EQ(json["schema"], "grey/bench/1");
  EXPECT_EQ(json["latency"]["count"], 400);
  EXPECT_EQ(json["operations"].size(), 2u);
  EXPECT_EQ(json["operations"]["update"]["latency"]["count"], 200);
  EXPECT_EQ(json["intervals"].size(), 40u);
  EXPECT_NEAR(json["operations_per_second"].get<double>(), 100, 1);
}

TEST(BenchReport, TheExitCodeSaysWhetherAllWasDone) {
  BenchReport report = sample_bench();
  EXPECT_EQ(exit_code_of(report), ExitCode::ok);
  report.results.unsent = 1;
  EXPECT_EQ(exit_code_of(report), ExitCode::degraded);
  report = sample_bench();
  add_failure(report, ErrorCode::overloaded);
  EXPECT_EQ(exit_code_of(report), ExitCode::degraded);
  add_failure(report, ErrorCode::outcome_unknown);
  EXPECT_EQ(exit_code_of(report), ExitCode::outcome_unknown);
  EXPECT_NE(print_bench(report, OutputFormat::table).find("1 overloaded"), std::string::npos);
}

TEST(BenchReport, DoubtfulFiguresSaySo) {
  BenchReport report = sample_bench();
  report.rate = 0;
  report.results.late = 5;
  report.results.unsent = 6;
  report.results.absent = 7;
  EXPECT_EQ(warnings_of(report).size(), 5u);  // too few for p99.99 as well
}

TEST(BenchPage, IsOneFileWithAllThatBelongsToIt) {
  BenchReport report = sample_bench();
  add_failure(report, ErrorCode::overloaded);
  const std::string page = bench_page(report);
  for (const char* part :
       {"<svg id=\"throughput\"", "<svg id=\"latency\"", "<svg id=\"distribution\"",
        "id=\"percentiles\"", "id=\"environment\"", "&lt;Linux&gt;", "half &amp; half",
        "overloaded", "prefers-color-scheme", "</html>"}) {
    EXPECT_NE(page.find(part), std::string::npos) << part;
  }
  for (const char* part :
       {"http://", "https://", "src=", "<script", "url(", "nan", "inf", "<Linux"}) {
    EXPECT_EQ(page.find(part), std::string::npos) << part;
  }
}

TEST(BenchPage, NothingDoneIsAPageToo) {
  BenchReport report;
  report.workload = "get";
  report.results = load::Account(Duration{0}, seconds(1)).results();
  const std::string page = bench_page(report);
  EXPECT_NE(page.find("</html>"), std::string::npos);
  EXPECT_EQ(page.find("nan"), std::string::npos);
  EXPECT_EQ(print_bench(report, OutputFormat::table).find("nan"), std::string::npos);
}

}  // namespace
}  // namespace grey::ctl
