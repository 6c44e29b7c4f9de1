// Another system, filled with ten million keys and asked for all of them, whatever the row says.
#pragma once
#include <utility>

#include "bench/compare/peers/system.h"

namespace grey::compare {

class ManyKeys final : public System {
 public:
  ManyKeys(std::unique_ptr<System> system, int fill_depth)
      : system_(std::move(system)), fill_depth_(fill_depth) {}

  Status start(const std::string& directory) override {
    if (Status started = system_->start(directory); !started) return started;
    Meter meter({.operations = keys});
    return system_->drive({.connections = 50, .depth = fill_depth_, .keys = keys}, meter);
  }
  Status drive(const Shape& wanted, Meter& meter) override {
    Shape shape = wanted;
    shape.keys = keys;
    return system_->drive(shape, meter);
  }
  std::vector<pid_t> processes() const override { return system_->processes(); }
  std::map<std::string, double> own_measures() const override { return system_->own_measures(); }

 private:
  static constexpr std::uint64_t keys = 10'000'000;

  const std::unique_ptr<System> system_;
  const int fill_depth_;
};

}  // namespace grey::compare
