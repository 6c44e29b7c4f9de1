// What a node is doing when a call fails, and what it has promised then.
#pragma once
#include <span>
#include <string_view>

#include "tests/file_faults/rig/life.h"

namespace grey::file_faults {

/// Only node 1 runs: nobody makes up for what it loses. Both steps throw Wrong.
struct Story {
  std::string_view name;
  std::size_t nodes;
  /// Makes the files that every trial begins with, of those of `greyd init`.
  void (*prepare)(const Node&);
  /// A life with the fault, then one without.
  void (*tell)(const Node&, Injector&);
};

std::span<const Story> stories();

}  // namespace grey::file_faults
