#include "bench/compare/core/machine_time.h"

#include <sstream>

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

}  // namespace grey::compare
