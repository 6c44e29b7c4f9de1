// What all processors together have done with their time, by the first line of /proc/stat
// (proc(5)). It tells whether a system was held up by its own work, by waiting, or by the host.
// Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bench/compare/core/report.h"

namespace grey::compare {

struct MachineTime {
  std::uint64_t all_ticks = 0;
  std::uint64_t idle_ticks = 0;    // also while a disk was waited for
  std::uint64_t stolen_ticks = 0;  // by the host of a virtual machine
};

/// None if it is not that line.
std::optional<MachineTime> parse_machine_time(const std::string& line);

/// Adds measure::idle_percent and measure::stolen_percent, if any time has passed.
void add_shares(const MachineTime& before, const MachineTime& after, Sample& to);

/// What was neither idle nor stolen; 0 if no time has passed.
double busy_percent(const MachineTime& before, const MachineTime& after);

/// For the reader of a row, if much of some system's turns went to the host or to the other
/// systems. That does not meet all alike, so taking turns does not make up for it.
std::vector<std::string> disturbances_of(const Row& row);

}  // namespace grey::compare
