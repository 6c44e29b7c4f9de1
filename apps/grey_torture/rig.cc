#include "apps/grey_torture/rig.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "apps/dev_cluster/process.h"
#include "base/environment.h"
#include "base/system_message.h"

namespace grey::torture {

namespace {

constexpr const char* cluster_id = "torture";
constexpr std::uint16_t first_port_of_hosts = 7400;  // nobody else is there

/// Whether a program runs to its end and is content.
bool runs(const std::vector<std::string>& command, const std::string& log_file) {
  const auto pid = dev::spawn(command, log_file);
  int status = 0;
  return pid && ::waitpid(*pid, &status, 0) == *pid && WIFEXITED(status) &&
         WEXITSTATUS(status) == 0;
}

Result<FaultControl*> map_control(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  void* page = MAP_FAILED;
  if (file >= 0 && ::ftruncate(file, sizeof(FaultControl)) == 0) {
    page = ::mmap(nullptr, sizeof(FaultControl), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  }
  const int error = errno;
  if (file >= 0) ::close(file);
  if (page == MAP_FAILED) return fail(ErrorCode::file_error, path + ": " + system_message(error));
  return static_cast<FaultControl*>(page);
}

}  // namespace

Result<std::unique_ptr<Rig>> Rig::make(Settings settings, const Clock& clock) {
  std::unique_ptr<Rig> rig(new Rig(std::move(settings)));
  std::error_code error;
  std::filesystem::create_directories(rig->settings_.directory, error);
  if (error) return fail(ErrorCode::file_error, rig->settings_.directory + ": " + error.message());
  rig->make_network(clock);
  if (Status made = rig->make_controls(); !made) return std::unexpected(made.error());
  if (Status made = rig->make_cluster(); !made) return std::unexpected(made.error());
  return rig;
}

Rig::~Rig() {
  for (FaultControl* control : controls_) ::munmap(control, sizeof(FaultControl));
}

void Rig::make_network(const Clock& clock) {
  std::string obstacle = settings_.plain ? "not wanted (--plain)" : Hosts::obstacle();
  if (obstacle.empty()) {
    auto hosts = Hosts::make(settings_.nodes);
    if (hosts) {
      hosts_.emplace(*std::move(hosts));
      wires_ = std::make_unique<Wires>(hosts_->devices(), clock, settings_.seed);
      return;
    }
    obstacle = hosts.error().message();
  }
  obstacles_.push_back("no network of its own: " + obstacle);
}

std::string Rig::fault_file(std::uint32_t node) const {
  return settings_.directory + "/node" + std::to_string(node) + ".faults";
}

std::vector<std::string> Rig::launcher(std::uint32_t node) const {
  std::vector<std::string> words;
  if (hosts_) words = hosts_->entrance(node);
  if (controls_.empty()) return words;
  // Sanitizers insist on being the first library, and can do without.
  const std::string sanitizer = environment_variable("ASAN_OPTIONS").value_or("");
  for (const std::string& word :
       {std::string("/usr/bin/env"), "LD_PRELOAD=" + settings_.fault_layer,
        std::string(fault_file_variable) + "=" + fault_file(node),
        "ASAN_OPTIONS=" + sanitizer + ":verify_asan_link_order=0"}) {
    words.push_back(word);
  }
  return words;
}

Status Rig::make_controls() {
  for (std::uint32_t node = 1; node <= settings_.nodes; ++node) {
    const auto control = map_control(fault_file(node));
    if (!control) return std::unexpected(control.error());
    controls_.push_back(*control);
  }
  const std::string log = settings_.directory + "/fault_layer.log";
  std::vector<std::string> command = launcher(1);
  command.insert(command.end(), {settings_.greyd, "--help"});
  if (runs(command, log) && controls_.front()->users > 0) return {};
  for (FaultControl* control : controls_) ::munmap(control, sizeof(FaultControl));
  controls_.clear();
  obstacles_.push_back("no faults of disks and clocks: greyd does not run with " +
                       settings_.fault_layer + " (" + log + " says why)");
  return {};
}

Status Rig::make_cluster() {
  dev::DevClusterOptions options{.greyd = settings_.greyd,
                                 .directory = settings_.directory,
                                 .nodes = settings_.nodes,
                                 .transport = settings_.transport,
                                 .cluster_id = cluster_id,
                                 // So that removed keys are purged all the time.
                                 .extra_config =
                                     "purge: {tombstone_age: 10s}\n"
                                     "log: {slow_operation_ms: 200}\n",
                                 .partitions = !hosts_};
  if (hosts_) options.first_port = first_port_of_hosts;
  for (std::uint32_t node = 1; node <= settings_.nodes; ++node) {
    if (hosts_) options.hosts.push_back(Hosts::address(node));
    options.launchers.push_back(launcher(node));
  }
  auto cluster = dev::DevCluster::make(std::move(options));
  if (!cluster) return std::unexpected(cluster.error());
  cluster_.emplace(*std::move(cluster));
  cluster::Topology topology;
  topology.cluster_id = cluster_id;
  for (const auto& node : cluster_->nodes()) {
    topology.nodes.push_back({.id = node.id, .endpoint = node.endpoint(), .rack = "", .zone = ""});
  }
  auto ring = cluster::Ring::make(std::move(topology));
  if (!ring) return std::unexpected(ring.error());
  ring_.emplace(*std::move(ring));
  return {};
}

bool Rig::allows(Means means) const noexcept {
  switch (means) {
    case Means::processes:
    case Means::peer_links:
      return true;
    case Means::packets:
      return wires_ != nullptr;
    case Means::system_calls:
      break;
  }
  return !controls_.empty();
}

Options Rig::client_options() const {
  Options options;
  for (const auto& node : cluster_->nodes()) options.seeds.push_back(node.endpoint());
  options.tenant = cluster_id;
  // Long enough to get around a node that is gone, short enough to be unsure now and then.
  options.timeout = std::chrono::seconds(5);
  return options;
}

}  // namespace grey::torture
