// What processes have taken of the machine so far.
#pragma once
#include <sys/types.h>

#include <vector>

#include "base/clock.h"
#include "bench/compare/core/machine_time.h"

namespace grey::compare {

/// Processor time of all threads, those that have ended and the kernel's work for them included.
Duration processor_time(const std::vector<pid_t>& processes);
/// The same of this process.
Duration own_processor_time();
/// Of a child of this process, which is left for its owner to collect.
bool has_ended(pid_t child);
/// None if the kernel does not tell.
std::optional<MachineTime> machine_time();
/// Resident memory, the pages of files that are mapped left out.
double resident_mib(const std::vector<pid_t>& processes);

}  // namespace grey::compare
