// What a comparison has found: systems measured side by side, round by round, and the targets that
// are held against their ratios. A ratio is taken within a round, where both met the same phase of
// the machine; what is told is the median of the rounds, with the least and the most. Pure.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace grey::compare {

/// Names of measures; what was not measured is absent, never zero.
namespace measure {
inline constexpr const char* per_second = "per_second";
inline constexpr const char* p50_us = "p50_us";
inline constexpr const char* p99_us = "p99_us";
inline constexpr const char* p999_us = "p999_us";
inline constexpr const char* servers_cpu_us = "servers_cpu_us";  // of all processes, each operation
inline constexpr const char* generator_cpu_us =
    "generator_cpu_us";                                      // the same of the load's origin
inline constexpr const char* system_calls = "system_calls";  // of all, each operation
inline constexpr const char* resident_mib = "resident_mib";  // of the servers, at the end
// What the servers took after the turn until they rested, for each of its operations.
inline constexpr const char* afterwards_cpu_us = "afterwards_cpu_us";
inline constexpr const char* share_of_peak = "share_of_peak";
// Of all processors' time while it was measured.
inline constexpr const char* idle_percent = "idle_percent";
inline constexpr const char* stolen_percent = "stolen_percent";
inline constexpr const char* others_percent = "others_percent";    // systems whose turn it was not
inline constexpr const char* core_to_core_ns = "core_to_core_ns";  // right after the turn
inline constexpr const char* clock_ghz = "clock_ghz";  // of the generator's processor, median
// Means that Grey's nodes tell of themselves.
inline constexpr const char* node_us = "node_us";      // of an operation, in the node asked
inline constexpr const char* commit_us = "commit_us";  // of a replica's batch, until it is durable
inline constexpr const char* commits = "commits";      // such batches for each operation, all nodes
}  // namespace measure

/// One system in one round.
struct Sample {
  std::map<std::string, double> measures;
  std::vector<double> curve_us = {};  // latency at each of curve_percents(); empty: none

  friend bool operator==(const Sample&, const Sample&) = default;
};

/// The percentiles of Sample::curve_us: more and more of them towards 100.
const std::vector<double>& curve_percents();

struct Spread {
  double median = 0, least = 0, most = 0;
  std::size_t rounds = 0;  // 0: nothing was measured
  /// Of a target: where the median of very many starts lies, with 95 % confidence or more. None
  /// below six. Rounds cannot tell that, however many: processes keep their luck while they run.
  std::optional<std::pair<double, double>> median_between = {};
  friend bool operator==(const Spread&, const Spread&) = default;
};
Spread spread_of(std::vector<double> values);

struct Contestant {
  std::string id;                     // "etcd"
  std::string name;                   // "etcd 3.4, three nodes"
  std::vector<Sample> rounds = {};    // the row's first so many; empty ones from a failure on
  std::vector<Sample> repeated = {};  // turns that were taken again: in no figure
};

enum class Bound { at_least, at_most };

/// `of`'s measure, as a part of `against`'s if that is not empty, must keep to the bound.
struct Target {
  const char* measure;
  std::string of;
  std::string against;
  Bound bound;
  double value;
};

struct Row {
  std::string id;     // "put"
  std::string title;  // "durable put, 3 nodes, 100 B, 50 clients"
  std::vector<Contestant> contestants = {};
  std::vector<Target> targets = {};
  /// The same goals held against programs that do less than Grey has to: whether the machine leaves
  /// room for them. They change no verdict.
  std::vector<Target> limits = {};
  std::vector<std::string> problems = {};  // why a figure is missing or doubtful
  std::size_t starts = 1;  // how often its systems were started, each time for as many rounds

  const Contestant* find(const std::string& contestant) const noexcept;
};

/// So much of a turn may go to the host, or to systems that ought to rest.
inline constexpr double harmless_percent = 10;
/// Whether the systems that ought to rest took more than that.
bool was_hindered(const Sample& turn);

Spread spread_of(const Contestant& contestant, const std::string& measure);
/// Of a cost for each operation, over the operations of all rounds (which are equally long); 0 if
/// there were none.
double mean_of(const Contestant& contestant, const std::string& measure);
/// What a target is held against. Rounds that one of the two missed do not count.
Spread found(const Row& row, const Target& target);
/// Whether such a figure is within the bound.
bool keeps_to(const Target& target, double value) noexcept;
/// Every turn of both has its figure, and there was one. Those that are missing would have been the
/// worst.
bool is_complete(const Row& row, const Target& target);
/// By the median, in which a round counts as lost if the other systems took more than
/// harmless_percent of the turn that is compared with. False unless it is complete.
bool is_met(const Row& row, const Target& target);

/// A target's rounds, each judged as is_met() does.
struct Score {
  int met = 0, missed = 0;
};
Score score_of(const Row& row, const Target& target);
/// Whether it is complete, and neither side of its score is `lead` ahead. To go on until one is, is
/// Wald's sequential test for a coin ("Sequential tests of statistical hypotheses", 1945): a narrow
/// win is doubted as much as a narrow loss.
bool is_undecided(const Row& row, const Target& target, int lead);

using Pairs = std::vector<std::pair<std::string, std::string>>;

struct Report {
  std::string started;  // "2026-03-01T12:00:00Z"
  Pairs environment;    // kernel, processor, versions
  Pairs settings;       // how each system was run
  std::vector<Row> rows;
  std::vector<std::string> notes;  // for whoever reads the figures
};

/// A document for programs: every sample, spreads, verdicts.
std::string to_json(const Report& report);
/// Tables: the targets, to be quoted; their limits; and what each system did.
std::string to_markdown(const Report& report);
/// One HTML page that needs nothing from elsewhere, no script either.
std::string to_page(const Report& report);

}  // namespace grey::compare
