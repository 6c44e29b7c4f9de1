// Figures and targets in words, the same on the page and in the tables.
#pragma once
#include <span>
#include <string>

#include "bench/compare/core/pauses.h"
#include "bench/compare/core/report.h"

namespace grey::compare {

/// Three significant digits, thousands apart: "14,000", "1.84", "0.071".
std::string figure(double value);
/// A target's own number, as short as it is: "4", "0.75", "2,000,000".
std::string bound(double value);
/// "1.84 (1.71–1.90)"; "–" if nothing was measured.
std::string figure(const Spread& spread);
/// "throughput ≥ 4x etcd 3.4"; after the system's name if the row has targets for several.
std::string in_words(const Row& row, const Target& target);
/// "1.40 % of the time; up to 7.10 ms at once; one moment in 1,000 waits for 5.20 ms or longer".
std::string in_words(const Pauses& pauses);
/// "met", "missed", "flattered by disturbed rounds", "rounds are missing" or "not measured".
/// Where rounds disagree, the first two go on: "met in 6 of 11 rounds".
std::string verdict(const Row& row, const Target& target);

/// How the rounds become one figure. A median would hide work that falls into few of them.
enum class Average { median, mean };

struct Column {
  const char* measure;
  const char* title;
  Average average = Average::median;
};
/// The system's figure in that column; empty if it was not measured.
std::string cell(const Contestant& contestant, const Column& column);
/// The same with the least and the most of its rounds; "–" if it was not measured.
std::string cell_with_spread(const Contestant& contestant, const Column& column);

/// What is told of every system, in order.
inline constexpr Column columns[] = {
    {measure::per_second, "a second"},
    {measure::p50_us, "p50 µs"},
    {measure::p99_us, "p99 µs"},
    {measure::p999_us, "p99.9 µs"},
    {measure::servers_cpu_us, "CPU µs, servers"},
    {measure::afterwards_cpu_us, "mean CPU µs, afterwards", Average::mean},
    {measure::generator_cpu_us, "CPU µs, generator"},
    {measure::system_calls, "system calls"},
    {measure::resident_mib, "memory MiB"},
    {measure::idle_percent, "idle %"},
    {measure::stolen_percent, "stolen %"},
    {measure::others_percent, "others %"},
    {measure::core_to_core_ns, "core to core ns"},
    {measure::clock_ghz, "clock GHz"}};

/// And of where Grey's own time goes.
inline constexpr Column stage_columns[] = {{measure::p50_us, "at the client, p50 µs"},
                                           {measure::node_us, "in the node asked, mean µs"},
                                           {measure::commit_us, "a commit, mean µs"},
                                           {measure::commits, "commits for each, all nodes"}};

/// Whether a table of these columns has a line for the system: if it has the measure `required`;
/// null: any of them.
bool is_told(const Contestant& contestant, std::span<const Column> shown, const char* required);

/// A line for each of the rows' limits: the load, the program, Grey's goal, what was found.
std::vector<std::vector<std::string>> limit_lines(const Report& report);

}  // namespace grey::compare
