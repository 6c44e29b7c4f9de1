// What the kernel says of this process and of the file system under its data. Reads /proc; blocks
// as long as that takes.
#pragma once
#include <cstdint>
#include <string>

namespace grey::admin {

/// What could not be read is 0.
struct ProcessFigures {
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t open_descriptors = 0;
  std::uint64_t descriptors_max = 0;
  std::uint64_t threads = 0;
  std::uint64_t data_free_bytes = 0;  // for a process without privileges
  std::uint64_t data_total_bytes = 0;
};

/// Processor time and memory only, which takes microseconds.
ProcessFigures read_process_usage();
ProcessFigures read_process_figures(const std::string& data_dir);

}  // namespace grey::admin
