// How far a node is that gets back what it has lost, as `greyctl rebuild` shows it. Pure.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/output_format.h"

namespace grey::ctl {

/// What a node's status document says of it. All zero: it has lost nothing.
struct RebuildState {
  std::uint64_t ranges_lost = 0;
  std::uint64_t ranges_left = 0;     // in which it has no vote yet
  std::uint64_t ranges_held_up = 0;  // of those: lost at another node, too
  std::uint64_t parts_lost = 0;      // of the ring
  std::uint64_t parts_left = 0;
  std::uint64_t keys_left = 0;     // whose records are damaged
  std::uint64_t keys_held_up = 0;  // of those: at another node, too
  std::uint64_t records = 0;       // taken over so far
  std::uint64_t bytes = 0;
  std::vector<std::uint32_t> waits_for = {};  // nodes that do not answer, or have lost the same

  bool done() const noexcept { return ranges_left == 0 && keys_left == 0; }
  /// What is left, if anything, will not come back by waiting.
  bool is_over() const noexcept {
    return ranges_left <= ranges_held_up && keys_left <= keys_held_up;
  }
};

RebuildState rebuild_state_of(const Json& document);

/// Two looks at it make a rate and a time: `first` is from when greyctl began to look.
struct RebuildView {
  std::uint32_t node = 0;
  RebuildState first;
  RebuildState now;
  std::chrono::milliseconds elapsed{};
};

/// "[#####.......]  43 %  330/768 ranges  1.2 GiB  45.0 MiB/s  left 32s", and whom it waits for.
std::string progress_line(const RebuildView& view);

/// The end, in every format.
std::string print_rebuild(const RebuildView& view, OutputFormat format);

}  // namespace grey::ctl
