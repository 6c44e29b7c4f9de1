#include "bench/compare/run/runner.h"

#include <algorithm>
#include <filesystem>
#include <thread>

#include "base/check.h"
#include "base/seconds.h"
#include "bench/compare/core/machine_time.h"
#include "bench/compare/core/rest.h"
#include "bench/compare/core/wording.h"
#include "bench/compare/run/logs.h"
#include "bench/compare/run/processor_watch.h"
#include "bench/compare/run/usage.h"

namespace grey::compare {

namespace {

using std::chrono::milliseconds;

struct Entrant {
  std::string id;
  std::string name;
  const SystemKind& kind;
  const Programs& programs;
  std::unique_ptr<System> system = {};  // null once it has failed
  std::uint64_t operations = 0;         // of its turns so far
};

/// An entrant's part of a round.
struct Turn {
  std::optional<Meter> meter;
  Status driven;
  Duration servers_time{};  // that they had taken when it ended
};

const SystemKind& find_system(std::span<const SystemKind> kinds, const std::string& id) {
  const auto it = std::ranges::find(kinds, id, &SystemKind::id);
  GREY_CHECK(it != kinds.end());
  return *it;
}

/// That Grey has not become slower, and takes no more processor time.
std::vector<Target> as_good_as_before(const RowPlan& plan, std::span<const SystemKind> kinds,
                                      bool is_duet) {
  std::vector<Target> out;
  for (const std::string& id : plan.systems) {
    const Built built = find_system(kinds, id).built;
    if (built == Built::nothing) continue;
    out.push_back({measure::servers_cpu_us, id, id + "-before", Bound::at_most, 1});
    if (built == Built::servers_and_client) {
      out.push_back({measure::generator_cpu_us, id, id + "-before", Bound::at_most, 1});
    }
    if (is_duet) continue;
    out.push_back({measure::per_second, id, id + "-before", Bound::at_least, 1});
    out.push_back({measure::p99_us, id, id + "-before", Bound::at_most, 1});
  }
  return out;
}

class RowRun {
 public:
  RowRun(const RowPlan& plan, std::span<const SystemKind> kinds, const RunOptions& options)
      : plan_(plan), kinds_(kinds), options_(options) {
    row_.id = plan.id;
    row_.title = title_of(plan);
    row_.starts = options.starts;
    row_.targets = options.before ? as_good_as_before(plan, kinds, options.is_duet) : plan.targets;
    if (!options.before) row_.limits = plan.limits;
  }

  Row run() {
    for (const std::string& id : plan_.systems) {
      const SystemKind& kind = find_system(kinds_, id);
      if (options_.before && kind.built == Built::nothing) continue;
      add(kind, options_.programs, "", "");
      if (options_.before) add(kind, *options_.before, "-before", ", before");
    }
    for (; start_ < options_.starts; ++start_) {
      for (std::size_t i = 0; i < entrants_.size(); ++i) {
        start(entrants_[(i + start_) % entrants_.size()]);
      }
      for (int round = 0; round < options_.rounds_max(); ++round) run_round(round);
      for (Entrant& entrant : entrants_) entrant.system.reset();
    }
    for (const std::string& problem : disturbances_of(row_)) row_.problems.push_back(problem);
    return std::move(row_);
  }

 private:
  void tell(const std::string& what) const {
    const std::string which =
        ", start " + std::to_string(start_ + 1) + " of " + std::to_string(options_.starts);
    options_.progress(plan_.id + (options_.starts > 1 ? which : "") + ": " + what);
  }

  // Samples are paired by their places, so who has sat out a round must not come back. Nor does it:
  // its targets were decided, and get no further ratio.
  bool is_needed(const Entrant& entrant, int round) const {
    if (round < options_.rounds) return true;
    return std::ranges::any_of(row_.targets, [&](const Target& target) {
      return (target.of == entrant.id || target.against == entrant.id) &&
             is_undecided(row_, target, options_.rounds);
    });
  }

  void run_round(int round) {
    const std::size_t together = options_.is_duet ? 2 : 1;
    std::vector<std::size_t> needed;
    for (std::size_t i = 0; i < entrants_.size(); i += together) {
      if (is_needed(entrants_[i], round)) needed.push_back(i);
    }
    const std::string rounds = round < options_.rounds
                                   ? std::to_string(options_.rounds)
                                   : "up to " + std::to_string(options_.rounds_max());
    for (std::size_t i = 0; i < needed.size(); ++i) {
      const std::size_t next =
          needed[(i + start_ + static_cast<std::size_t>(round)) % needed.size()];
      tell("round " + std::to_string(round + 1) + " of " + rounds + " (" +
           std::to_string(turn_length() / milliseconds(1)) + " ms), " + entrants_[next].name);
      take_turn(next, together);
      repeat_while_hindered(next);
    }
  }

  // Whoever's turn it was, and whatever it has achieved. Where the others never rest, that ends
  // after as many turns as there are rounds, and the rest stand as they are.
  void repeat_while_hindered(std::size_t entrant) {
    std::vector<Sample>& turns = row_.contestants[entrant].rounds;
    const std::size_t repeats_max = (start_ + 1) * static_cast<std::size_t>(options_.rounds);
    for (; was_hindered(turns.back()) && repeats_ < repeats_max; ++repeats_) {
      const std::string why = entrants_[entrant].name + ": round " + std::to_string(turns.size()) +
                              " is taken again, since the other systems took " +
                              figure(turns.back().measures.at(measure::others_percent)) +
                              " % of it";
      tell(why);
      row_.problems.push_back(why);
      row_.contestants[entrant].repeated.push_back(std::move(turns.back()));
      turns.pop_back();
      take_turn(entrant, 1);
    }
  }

  void add(const SystemKind& kind, const Programs& programs, const std::string& id_suffix,
           const std::string& name_suffix) {
    const std::string id = kind.id + id_suffix, name = kind.name + name_suffix;
    row_.contestants.push_back({.id = id, .name = name});
    entrants_.push_back({id, name, kind, programs});
  }

  std::string directory_of(const Entrant& entrant) const {
    return options_.directory + "/" + entrant.id;
  }

  void start(Entrant& entrant) {
    const std::string directory = directory_of(entrant);
    tell("starting " + entrant.name);
    entrant.system = entrant.kind.make(entrant.programs);
    entrant.operations = 0;
    std::filesystem::remove_all(directory);
    std::filesystem::create_directories(directory);
    const Status ready = entrant.system->start(directory);
    if (!ready) return withdraw(entrant, ready.error().message());
    if (plan_.shape.operation <= Operation::list) {
      if (const auto problem = fill(entrant)) return withdraw(entrant, "filling it: " + *problem);
    }
    let_settle(entrant.name, *entrant.system);
  }

  void note_failure(const Entrant& entrant, const std::string& why) {
    const std::string folder = options_.failures_directory + "/" + plan_.id + "/" + entrant.id;
    const Result<std::size_t> kept = copy_logs(directory_of(entrant), folder);
    std::string problem = entrant.name + ": " + why;
    if (!kept) {
      problem += " (its logs are lost: " + kept.error().message() + ")";
    } else if (*kept > 0) {
      problem += " (logs: " + folder + ")";
    }
    row_.problems.push_back(std::move(problem));
  }

  void withdraw(Entrant& entrant, const std::string& why) {
    note_failure(entrant, why);
    entrant.system.reset();
  }

  Shape shape_for(const Entrant& entrant) const {
    Shape shape = plan_.shape;
    if (entrant.kind.keys != 0) shape.keys = entrant.kind.keys;
    shape.keys_visited = entrant.operations;
    return shape;
  }

  // Every key once, so that reads find them and writes replace something. Returns what went wrong.
  std::optional<std::string> fill(const Entrant& entrant) {
    constexpr std::uint64_t keys_per_report = 1'000'000;
    Shape shape = shape_for(entrant);
    if (shape.operation != Operation::cas) shape.operation = Operation::put;
    if (entrant.kind.fill_depth != 0) shape.depth = entrant.kind.fill_depth;
    if (shape.connections * shape.depth < 50) shape.connections = 50;
    const auto under_way = static_cast<std::uint64_t>(shape.connections * shape.depth);
    for (; shape.keys_visited < shape.keys; shape.keys_visited += keys_per_report) {
      const std::uint64_t left = shape.keys - shape.keys_visited;
      if (shape.keys > keys_per_report) {
        tell("filling " + entrant.name + ", " + figure(static_cast<double>(left)) + " keys to go");
      }
      Meter meter({.operations = std::min(left, keys_per_report) + under_way});
      const Status filled = entrant.system->drive(shape, meter);
      if (!filled) return filled.error().message();
      if (meter.reading().failures > 0) return meter.reading().first_failure;
    }
    return std::nullopt;
  }

  // Who works on through the others' turns makes them slow, and so itself look good.
  void let_settle(const std::string& name, const System& system) {
    options_.sync_disks();
    const Duration patience = std::chrono::seconds(plan_.is_long ? 60 : 2);
    const std::vector<pid_t> processes = system.processes();
    const auto work_during = [&](Duration step) {
      const Duration before = processor_time(processes);
      std::this_thread::sleep_for(step);
      return processor_time(processes) - before;
    };
    if (processes.empty() || await_rest(turn_length(), patience, work_during)) return;
    const std::string problem = name + " was still at work in another's turn: ratios flatter it";
    if (std::ranges::count(row_.problems, problem) == 0) row_.problems.push_back(problem);
  }

  /// What is measured of a turn.
  Duration turn_length() const {
    return std::chrono::duration_cast<Duration>(options_.measured * plan_.time_factor);
  }

  std::vector<pid_t> processes_beside(const Entrant& entrant) const {
    std::vector<pid_t> out;
    for (const Entrant& other : entrants_) {
      if (&other == &entrant || other.system == nullptr) continue;
      for (const pid_t process : other.system->processes()) out.push_back(process);
    }
    return out;
  }

  /// Of so many entrants from `first` on, at the same time.
  void take_turn(std::size_t first, std::size_t count) {
    std::vector<Turn> turns(count);
    {
      std::vector<std::jthread> beside;
      for (std::size_t i = 1; i < count; ++i) {
        beside.emplace_back([&, i] { drive(entrants_[first + i], turns[i]); });
      }
      drive(entrants_[first], turns[0]);
    }
    for (std::size_t i = 0; i < count; ++i) {
      Sample sample = end_turn(entrants_[first + i], turns[i]);
      if (count > 1) {  // these are not of one alone
        sample.measures.erase(measure::system_calls);
        sample.measures.erase(measure::others_percent);
        if (entrants_[first + i].kind.built == Built::servers)
          sample.measures.erase(measure::generator_cpu_us);
      }
      row_.contestants[first + i].rounds.push_back(std::move(sample));
    }
  }

  void drive(const Entrant& entrant, Turn& turn) const {
    if (entrant.system == nullptr) return;
    turn.meter.emplace(MeterOptions{.warm_up = options_.warm_up,
                                    .measured = turn_length(),
                                    .servers = entrant.system->processes(),
                                    .others = processes_beside(entrant)});
    turn.driven = entrant.system->drive(shape_for(entrant), *turn.meter);
    turn.servers_time = processor_time(entrant.system->processes());
  }

  Sample end_turn(Entrant& entrant, const Turn& turn) {
    if (!turn.meter) return {};
    const Reading& reading = turn.meter->reading();
    const std::optional<double> distance_ns = core_to_core_ns();
    entrant.operations += reading.operations;
    let_settle(entrant.name, *entrant.system);
    const std::vector<pid_t> processes = entrant.system->processes();
    // Two nodes of three go on answering, and faster.
    if (std::ranges::any_of(processes, has_ended)) {
      withdraw(entrant, "one of its processes has ended");
      return {};
    }
    if (!turn.driven) {
      withdraw(entrant, turn.driven.error().message());
      return {};
    }
    if (reading.failures > 0) {
      note_failure(entrant, std::to_string(reading.failures) +
                                " operations failed: " + reading.first_failure);
    }
    Sample sample = reading.sample;
    if (!processes.empty() && reading.operations > 0) {
      const Duration afterwards = processor_time(processes) - turn.servers_time;
      sample.measures[measure::afterwards_cpu_us] =
          1e6 * in_seconds(afterwards) / static_cast<double>(reading.operations);
    }
    if (distance_ns) sample.measures[measure::core_to_core_ns] = *distance_ns;
    sample.measures.merge(entrant.system->own_measures());
    return sample;
  }

  const RowPlan& plan_;
  const std::span<const SystemKind> kinds_;
  const RunOptions& options_;
  Row row_;
  std::vector<Entrant> entrants_;
  std::size_t start_ = 0;
  std::size_t repeats_ = 0;
};

}  // namespace

Row run_row(const RowPlan& plan, std::span<const SystemKind> kinds, const RunOptions& options) {
  RowPlan left = plan;
  if (plan.shape.keys > 1) left.shape.keys = options.keys;
  for (const std::string& id : options.without) {
    std::erase(left.systems, id);
    const auto needs_it = [&](const Target& t) { return t.of == id || t.against == id; };
    std::erase_if(left.targets, needs_it);
    std::erase_if(left.limits, needs_it);
  }
  return RowRun(left, kinds, options).run();
}

}  // namespace grey::compare
