#include "apps/grey_torture/run.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iterator>
#include <thread>
#include <utility>

#include "apps/grey_torture/final_reads.h"
#include "base/seconds.h"
#include "protocol/node_status.h"

namespace grey::torture {

using std::chrono::milliseconds;
using std::chrono::seconds;

namespace {

/// A node that has lost its disk needs the longest.
constexpr Duration recovery_max = seconds(120);
constexpr Duration glance = milliseconds(50);

std::string name_of(const Episode& episode) {
  std::string name;
  for (const Strike& strike : episode.strikes) {
    name += (name.empty() ? "" : ", ") + std::string(describe(strike.kind).name) + " " +
            std::to_string(strike.node);
    if (strike.other != 0) name += "-" + std::to_string(strike.other);
  }
  return name;
}

}  // namespace

Run::Run(Rig& rig, const Clock& clock, Settings settings)
    : rig_(rig),
      clock_(clock),
      settings_(std::move(settings)),
      started_(clock.now()),
      nemesis_(rig, clock, settings_.seed),
      client_(rig.client_options()),
      referee_(settings_.file_prefix, settings_.seed) {
  report_.seed = settings_.seed;
  report_.nodes = rig.nodes();
  report_.obstacles = rig.obstacles();
}

Result<RunReport> Run::go() {
  if (Status started = rig_.cluster().start_all(); !started) {
    return std::unexpected(started.error());
  }
  if (!wait_until_whole()) return fail(ErrorCode::connect_timeout, complaint());
  workload_ = std::make_unique<Workload>(
      Workload::Settings{.client = rig_.client_options(), .seed = settings_.seed}, rig_.ring(),
      clock_, referee_);
  torture();
  report_.length = clock_.now() - started_;
  workload_->stop();
  report_.counts = workload_->counts();

  std::vector<KeyHistory> live = workload_->take_live_keys();
  (void)referee_.finish();
  std::vector<KeyHistory> remembered = referee_.take_remembered();
  tell("no more faults; reads " + std::to_string(live.size()) + " keys through every node, " +
       std::to_string(remembered.size()) + " older ones through one");
  report_.final_reads_unanswered = read_finally(rig_, clock_, live, remembered);
  for (auto* histories : {&live, &remembered}) {
    for (KeyHistory& history : *histories) referee_.judge(std::move(history), false);
  }
  report_.findings = referee_.finish();
  for (const FaultKind kind : settings_.kinds) {
    const auto fired = [name = describe(kind).name](const Stretch& stretch) {
      return stretch.name == name && stretch.harmed > 0;
    };
    if (std::ranges::any_of(report_.stretches, fired)) continue;
    report_.never_fired.emplace_back(describe(kind).name);
  }
  return std::move(report_);
}

void Run::torture() {
  Schedule schedule(
      {.kinds = settings_.kinds, .nodes = rig_.nodes(), .length = settings_.fault_length},
      settings_.seed);
  while (goes_on()) suffer(schedule.next());
}

bool Run::goes_on() const {
  const bool is_over = settings_.rounds != 0 ? strikes_ >= settings_.rounds * settings_.kinds.size()
                                             : clock_.now() - started_ >= settings_.length;
  return !is_over && report_.failures.empty() && referee_.findings().violations.empty() &&
         !settings_.is_interrupted();
}

double Run::rest() {
  const MonotonicTime begin = clock_.now();
  const std::uint64_t before = workload_->successes();
  wait(std::max<Duration>(settings_.fault_length / 2, seconds(1)));
  const double per_s =
      static_cast<double>(workload_->successes() - before) / in_seconds(clock_.now() - begin);
  report_.stretches.push_back(
      {.name = no_fault, .per_s = per_s, .silences = workload_->silences_since(begin)});
  return per_s;
}

void Run::suffer(const Episode& episode) {
  const double before = rest();
  strikes_ += episode.strikes.size() == 1;
  const MonotonicTime begin = clock_.now();
  const std::uint64_t successes = workload_->successes(), harmed = nemesis_.harmed();
  for (const Strike& strike : episode.strikes) fail_with(nemesis_.strike(strike));
  wait(episode.length);
  const MonotonicTime end = clock_.now();
  Stretch stretch{.name = episode.strikes.size() > 1
                              ? two_faults
                              : std::string(describe(episode.strikes.front().kind).name),
                  .per_s_before = before};
  stretch.per_s = static_cast<double>(workload_->successes() - successes) / in_seconds(end - begin);
  stretch.harmed = nemesis_.harmed() - harmed;
  fail_with(nemesis_.heal());
  if (!wait_until_whole()) {
    report_.failures.push_back("not whole " + std::to_string(recovery_max / seconds(1)) +
                               " s after " + name_of(episode) + ": " + complaint());
  }
  stretch.recovery = clock_.now() - end;
  stretch.silences = workload_->silences_since(begin);
  char text[160];
  std::snprintf(text, sizeof text,
                "%-28s %4.1f s  %5.0f/s -> %5.0f/s  silent %.1f s, whole after %.1f s",
                name_of(episode).c_str(), in_seconds(end - begin), before, stretch.per_s,
                in_seconds(stretch.silences.everybody.total), in_seconds(stretch.recovery));
  tell(text);
  report_.stretches.push_back(std::move(stretch));
}

void Run::fail_with(const Status& status) {
  if (!status) report_.failures.push_back(status.error().message());
}

void Run::wait(Duration duration) {
  const MonotonicTime end = clock_.now() + duration;
  while (clock_.now() < end && report_.failures.empty()) {
    std::this_thread::sleep_for(glance);
    std::ranges::move(nemesis_.unexpected_ends(), std::back_inserter(report_.failures));
  }
}

bool Run::wait_until_whole() {
  const MonotonicTime end = clock_.now() + recovery_max;
  while (clock_.now() < end && report_.failures.empty()) {
    if (complaint().empty()) return true;
    wait(glance);
    // Whoever's disk had failed may end only now, and is started again.
    fail_with(nemesis_.heal());
  }
  return !report_.failures.empty();  // which say what is wrong
}

std::string Run::complaint() {
  for (std::uint32_t node = 1; node <= rig_.nodes(); ++node) {
    if (std::string text = complaint_of(node); !text.empty()) {
      return "node " + std::to_string(node) + " " + text;
    }
  }
  return {};
}

std::string Run::complaint_of(std::uint32_t node) {
  boost::system::error_code error;
  const StatusResult told = client_.status(node, error, {.timeout = seconds(1)});
  if (error) return "does not answer: " + error.message();
  const auto status = protocol::decode_status(told.document);
  if (!status) return "tells nonsense: " + status.error().message();
  if (status->state != "serving") return "is " + status->state;
  if (status->peers.size() + 1 != rig_.nodes()) return "does not know all others";
  for (const auto& peer : status->peers) {
    if (peer.state != "up") return "has lost node " + std::to_string(peer.node);
  }
  if (status->topology_hash != rig_.ring().topology_hash()) return "places keys differently";
  for (const auto& [name, value] : status->counters) {
    if (name == "recovery_ranges_left" && value != 0) return "has not got all its data back";
  }
  return {};
}

void Run::tell(const std::string& text) const {
  const auto second = std::chrono::duration_cast<seconds>(clock_.now() - started_).count();
  std::fprintf(stderr, "%5lld s  %s\n", static_cast<long long>(second), text.c_str());
}

}  // namespace grey::torture
