// The command line of every benchmark that starts real nodes.
#pragma once
#include <CLI/CLI.hpp>
#include <filesystem>
#include <string>

namespace grey::bench {

struct NodeOptions {
  /// By default that of the build which this program is of.
  std::string greyd = std::filesystem::read_symlink("/proc/self/exe").parent_path().parent_path() /
                      "apps/greyd/greyd";
  std::string transport = "auto";

  /// This stays where it is until `app` has parsed.
  void add_to(CLI::App& app) {
    app.add_option("--greyd", greyd, "the node program")->capture_default_str();
    app.add_option("--transport", transport, "auto, io_uring or asio")
        ->envname("GREY_TRANSPORT")
        ->capture_default_str();
  }
};

}  // namespace grey::bench
