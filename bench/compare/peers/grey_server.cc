// Parts of Grey by themselves, served by compare_grey_server.
#include "bench/compare/peers/grey.h"
#include "bench/compare/peers/grey_calls.h"
#include "bench/compare/peers/processes.h"
#include "bench/compare/peers/transport_load.h"

namespace grey::compare {

namespace {

class GreyServer : public System {
 public:
  GreyServer(const Programs& programs, std::vector<std::string> arguments)
      : program_(programs.folder + "/compare_grey_server"), arguments_(std::move(arguments)) {}
  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(1);
    if (!ports) return std::unexpected(ports.error());
    port_ = ports->front();
    std::vector<std::string> command = {program_, std::to_string(port_)};
    command.insert(command.end(), arguments_.begin(), arguments_.end());
    const Status up = processes_.start(command, directory + "/server.log");
    return up ? processes_.wait_for(port_) : up;
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }

 protected:
  std::uint16_t port() const noexcept { return port_; }

 private:
  const std::string program_;
  const std::vector<std::string> arguments_;
  std::uint16_t port_ = 0;
  Processes processes_;
};

class GreyMemory final : public GreyServer {
 public:
  explicit GreyMemory(const Programs& programs) : GreyServer(programs, {"store"}) {}
  Status drive(const Shape& shape, Meter& meter) override {
    cluster::Topology topology;
    topology.cluster_id = "memory";
    topology.replication_factor = 1;
    topology.nodes = {{1, "127.0.0.1:" + std::to_string(port()), "", ""}};
    return drive_store(topology, shape, versions_, meter);
  }

 private:
  Versions versions_;
};

class GreyEcho final : public GreyServer {
 public:
  explicit GreyEcho(const Programs& programs) : GreyServer(programs, {"calls"}) {}
  Status drive(const Shape& shape, Meter& meter) override {
    return drive_echo(port(), protocol::Lane::data, shape, meter);
  }
};

class GreyWideWindow final : public GreyServer {
 public:
  explicit GreyWideWindow(const Programs& programs) : GreyServer(programs, {"calls"}) {}
  Status drive(const Shape& shape, Meter& meter) override {
    constexpr auto times = protocol::default_lane_limits(protocol::Lane::bulk).credit_bytes /
                           protocol::default_lane_limits(protocol::Lane::data).credit_bytes;
    static_assert(times == 4, "the report's settings say so");
    Shape deeper = shape;
    deeper.depth *= static_cast<int>(times);
    return drive_echo(port(), protocol::Lane::bulk, deeper, meter);
  }
};

class TransportEcho final : public GreyServer {
 public:
  TransportEcho(const Programs& programs, std::string kind)
      : GreyServer(programs, {"bytes", kind}), kind_(std::move(kind)) {}
  Status drive(const Shape& shape, Meter& meter) override {
    return drive_transport(kind_, port(), shape, meter);
  }

 private:
  const std::string kind_;
};

}  // namespace

std::unique_ptr<System> make_grey_memory(const Programs& programs) {
  return std::make_unique<GreyMemory>(programs);
}
std::unique_ptr<System> make_grey_echo(const Programs& programs) {
  return std::make_unique<GreyEcho>(programs);
}
std::unique_ptr<System> make_grey_wide_window(const Programs& programs) {
  return std::make_unique<GreyWideWindow>(programs);
}
std::unique_ptr<System> make_uring_echo(const Programs& programs) {
  return std::make_unique<TransportEcho>(programs, "io_uring");
}
std::unique_ptr<System> make_asio_echo(const Programs& programs) {
  return std::make_unique<TransportEcho>(programs, "asio");
}

}  // namespace grey::compare
