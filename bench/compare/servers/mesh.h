// The skeleton of a ring: every process has clients of its own, and each request two other replicas
// that are drawn from all, as virtual nodes do it. What more processes on the same processors cost
// whoever spreads keys so. It does less than any store could: only the nearer of the two gets the
// record, which makes a majority, and a client stays with its process.
//
// Requests are the skeleton's (skeleton.h). One that wants no answer is a copy from another
// process, and is acknowledged with one byte.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace grey::compare {

/// Serves until killed. `others`: at least two, the nearest first; they have to listen by the time
/// of the first request.
[[noreturn]] void serve_in_mesh(std::uint16_t port, const std::vector<std::uint16_t>& others,
                                const std::string& log_file);

}  // namespace grey::compare
