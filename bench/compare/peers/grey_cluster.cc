#include <chrono>
#include <optional>
#include <thread>

#include "apps/dev_cluster/dev_cluster.h"
#include "bench/compare/peers/grey.h"
#include "bench/compare/peers/grey_calls.h"
#include "bench/compare/peers/grey_library.h"
#include "bench/compare/peers/node_times.h"

namespace grey::compare {

namespace {

struct Form {
  std::size_t nodes = 3;    // with more there are more clients in proportion
  std::string config = {};  // YAML
  std::string transport = "auto";
  bool library = false;
  bool blocking = false;  // of the library
  bool frozen = false;    // the home, while under load
  bool spread = false;    // homes over all nodes
};

class GreyCluster final : public System {
 public:
  GreyCluster(const Programs& programs, Form form) : programs_(programs), form_(std::move(form)) {}

  Status start(const std::string& directory) override {
    auto cluster = dev::DevCluster::make({.greyd = programs_.greyd,
                                          .directory = directory,
                                          .nodes = form_.nodes,
                                          .transport = form_.transport,
                                          .extra_config = form_.config,
                                          .preferred_homes = preferred_homes()});
    if (!cluster) return std::unexpected(cluster.error());
    cluster_.emplace(std::move(*cluster));
    topology_.cluster_id = "dev";
    for (const auto& node : cluster_->nodes()) {
      admin_ports_.push_back(node.admin_port);
      endpoints_.push_back("127.0.0.1:" + std::to_string(node.port));
      topology_.nodes.push_back({node.id, endpoints_.back(), "", "", node.id <= preferred_homes()});
    }
    Status started = cluster_->start_all();
    return started ? run_in() : started;
  }

  std::vector<pid_t> processes() const override {
    std::vector<pid_t> out;
    for (const auto& node : cluster_->nodes()) out.push_back(node.pid);
    return out;
  }

  Status drive(const Shape& wanted, Meter& meter) override {
    Shape shape = wanted;
    shape.connections = shape.connections * static_cast<int>(form_.nodes) / 3;
    const bool freezes = form_.frozen && !meter.fills();
    if (freezes) {
      if (Status frozen = cluster_->freeze(home); !frozen) return frozen;
      std::this_thread::sleep_for(noticed_after);
    }
    const std::vector<std::uint16_t> asked =
        freezes ? std::vector<std::uint16_t>() : admin_ports_;  // a frozen node says nothing
    const NodeTimes before = node_times(asked);
    const Status driven = form_.library
                              ? drive_library(programs_, endpoints_, form_.blocking, shape, meter)
                              : drive_store(topology_, shape, versions_, meter);
    stages_ = stages_between(before, node_times(asked));
    if (freezes) {
      if (Status thawed = cluster_->thaw(home); !thawed) return thawed;
      std::this_thread::sleep_for(noticed_after);
    }
    return driven;
  }

  std::map<std::string, double> own_measures() const override { return stages_; }

 private:
  std::size_t preferred_homes() const { return form_.spread ? 0 : 1; }

  static constexpr std::uint32_t home = 1;
  // Longer than a node's silence may last before the others give up its connections.
  static constexpr std::chrono::milliseconds noticed_after{1500};

  // A new node writes each file of its journal twice, zeros first, until it has as many as it goes
  // round in. That would last for all rounds; the skeleton's log is written beforehand, too.
  Status run_in() {
    // By compare-and-swap, which keeps versions_ right for a load of those.
    const Shape shape{
        .operation = Operation::cas, .connections = 50, .value_bytes = 3000, .keys = 100};
    Meter meter({.operations = 10'000 * form_.nodes});
    return drive_store(topology_, shape, versions_, meter);
  }

  const Programs programs_;
  const Form form_;
  std::optional<dev::DevCluster> cluster_;
  std::vector<std::string> endpoints_;
  std::vector<std::uint16_t> admin_ports_;
  std::map<std::string, double> stages_;
  cluster::Topology topology_;
  Versions versions_;
};

std::unique_ptr<System> make(const Programs& programs, Form form) {
  return std::make_unique<GreyCluster>(programs, std::move(form));
}

}  // namespace

std::unique_ptr<System> make_grey(const Programs& programs) { return make(programs, {}); }
std::unique_ptr<System> make_grey_spread(const Programs& programs) {
  return make(programs, {.spread = true});
}
std::unique_ptr<System> make_grey_patient(const Programs& programs) {
  return make(programs, {.config = "overload:\n  target: 1s\n"});
}
std::unique_ptr<System> make_grey_library(const Programs& programs) {
  return make(programs, {.library = true});
}
std::unique_ptr<System> make_grey_blocking(const Programs& programs) {
  return make(programs, {.library = true, .blocking = true});
}
std::unique_ptr<System> make_grey_on_asio(const Programs& programs) {
  return make(programs, {.transport = "asio"});
}
std::unique_ptr<System> make_grey_frozen(const Programs& programs) {
  return make(programs, {.library = true, .frozen = true});
}
std::unique_ptr<System> make_grey_5_nodes(const Programs& programs) {
  return make(programs, {.nodes = 5, .spread = true});
}
std::unique_ptr<System> make_grey_9_nodes(const Programs& programs) {
  return make(programs, {.nodes = 9, .spread = true});
}
std::unique_ptr<System> make_grey_2_shards(const Programs& programs) {
  return make(programs, {.config = "cores: 2\n", .library = true});
}

}  // namespace grey::compare
