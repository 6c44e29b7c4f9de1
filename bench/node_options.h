// The command line of every benchmark that starts real nodes.
#pragma once
#include <filesystem>
#include <string>
#include "apps/flags/flags.h"

namespace grey::bench {

struct NodeOptions {
  /// By default that of the build which this program is of.
  std::string greyd = std::filesystem::read_symlink("/proc/self/exe").parent_path().parent_path() /
                      "apps/greyd/greyd";
  std::string transport = "auto";

  /// This stays where it is until `flags` has parsed.
  void add_to(Flags& flags) {
    flags.add("--greyd", &greyd, "the node program");
    flags.add("--transport", &transport, "auto, io_uring or asio",
              {.environment = "GREY_TRANSPORT"});
  }
};

}  // namespace grey::bench
