// When a system has done what its turn left behind (flushes, compactions), which would be in the
// way of the next one. Pure: the caller does the waiting.
#pragma once
#include <functional>

#include "base/clock.h"

namespace grey::compare {

/// Lets so much time pass, and returns the processor time that the system took meanwhile.
using WorkDuring = std::function<Duration(Duration)>;

/// Watches a system step by step until it takes at most a tenth of a processor in one. False if it
/// has not when `patience` is over. Long turns leave long compactions, which stand still for tenths
/// of a second now and then: so a step is a tenth of `turn`, up to half of `patience`, and 100 ms
/// at least.
bool await_rest(Duration turn, Duration patience, const WorkDuring& work_during);

}  // namespace grey::compare
