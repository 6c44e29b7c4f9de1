#include "bench/compare/core/machine_time.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "bench/compare/core/wording.h"

namespace grey::compare {

std::optional<MachineTime> parse_machine_time(const std::string& line) {
  std::istringstream fields(line);
  std::string name;
  // The time of guests follows; it is a part of the first two already.
  std::uint64_t user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, soft = 0, steal = 0;
  fields >> name >> user >> nice >> system >> idle >> iowait >> irq >> soft >> steal;
  if (!fields || name != "cpu") return std::nullopt;
  return MachineTime{.all_ticks = user + nice + system + idle + iowait + irq + soft + steal,
                     .idle_ticks = idle + iowait,
                     .stolen_ticks = steal};
}

void add_shares(const MachineTime& before, const MachineTime& after, Sample& to) {
  const auto passed = [&](std::uint64_t MachineTime::* ticks) {  // iowait can go back
    return after.*ticks > before.*ticks ? static_cast<double>(after.*ticks - before.*ticks) : 0;
  };
  const double all = passed(&MachineTime::all_ticks);
  if (all == 0) return;
  to.measures[measure::idle_percent] = 100 * passed(&MachineTime::idle_ticks) / all;
  to.measures[measure::stolen_percent] = 100 * passed(&MachineTime::stolen_ticks) / all;
}

double busy_percent(const MachineTime& before, const MachineTime& after) {
  Sample shares;
  add_shares(before, after, shares);
  if (shares.measures.empty()) return 0;
  return 100 - shares.measures[measure::idle_percent] - shares.measures[measure::stolen_percent];
}

std::vector<std::string> disturbances_of(const Row& row) {
  constexpr std::pair<const char*, const char*> takers[] = {
      {measure::stolen_percent, "the host"}, {measure::others_percent, "the other systems"}};
  std::vector<std::string> out;
  for (const auto& [share, taker] : takers) {
    double most = 0;
    for (const Contestant& contestant : row.contestants) {
      most = std::max(most, spread_of(contestant, share).median);
    }
    if (most <= harmless_percent) continue;
    out.push_back(std::string(taker) + " took " + figure(most) +
                  " % of a system's turns: do not trust the row's ratios");
  }
  return out;
}

}  // namespace grey::compare
