// The process's limit of open files.
#pragma once
#include <cstdint>

namespace grey {

/// Raises the soft limit to the hard one, if the system lets it, and returns the limit that holds
/// then. For programs that do not use select(), and never for a library. Thread-safe.
std::uint64_t raise_descriptor_limit();

}  // namespace grey
