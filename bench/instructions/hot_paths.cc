// Does one kind of operation again and again in a simulated cluster: for counting instructions
// (check.py), which come out the same on a busy machine. Whole nodes, the memory engine and a
// client in one thread; only the network and the disk are pretended.
//
//   put, get    three nodes
//   get-single  one node, whose replica is the only one
//   echo        no store: calls that are answered with what they bring
#include <string>
#include <vector>
#include "apps/flags/flags.h"

#include "base/check.h"
#include "bench/instructions/echo_path.h"
#include "cluster/node/testing/node_world.h"
#include "cluster/ring/token.h"

namespace grey::bench {
namespace {

using namespace std::chrono_literals;
using cluster::testing::Ended;
using cluster::testing::NodeWorld;

constexpr std::size_t keys_usually = 256;
constexpr std::size_t under_way_usually = 16;  // operations, as many clients would have

class StorePath {
 public:
  StorePath(std::size_t nodes, std::size_t keys, std::size_t under_way)
      : world_(1, {}, {}, nodes), under_way_(under_way) {
    GREY_CHECK(world_.start());
    for (const auto& process : world_.processes)
      clients_.push_back(world_.client_of(process->id()));
    for (std::size_t i = 0; i < keys; ++i) {
      const std::string key = "key" + std::to_string(i);
      const cluster::Ring& ring = world_.process(1).node().store().ring();
      const auto range = ring.range_of(cluster::token_of("test", key));
      homes_.push_back(ring.homes_of(range)[0]);
    }
  }

  /// Every key once, through its home.
  void round(bool puts) {
    std::vector<Ended> ended(homes_.size());
    for (std::size_t i = 0; i < homes_.size(); ++i) {
      const std::string key = "key" + std::to_string(i);
      rpc::Channel& client = *clients_[homes_[i] - 1];
      if (puts) {
        world_.put(client, key, &ended[i]);
      } else {
        world_.get(client, key, &ended[i]);
      }
      if (i % under_way_ == under_way_ - 1) GREY_CHECK(world_.run_until_ended());
    }
    GREY_CHECK(world_.run_until_ended());
    for (const Ended& each : ended) GREY_CHECK(each.code == ErrorCode::ok);
  }

 private:
  NodeWorld world_;
  const std::size_t under_way_;
  std::vector<std::unique_ptr<rpc::Channel>> clients_;  // by node
  std::vector<NodeId> homes_;                           // by key
};

int run(int argc, char** argv) {
  grey::Flags flags("hot_paths: one kind of operation again and again, for counting instructions");
  std::string operation;
  std::size_t keys = keys_usually;
  std::size_t under_way = under_way_usually;
  int rounds = 1;
  flags.add("operation", &operation, "what to do",
            {.is_required = true, .choices = {"put", "get", "get-single", "echo"}});
  flags.add("--keys", &keys, "how many; with more, memory matters: count cache misses");
  flags.add("--under-way", &under_way, "operations at once, of puts and gets",
            {.is_positive = true});
  flags.add("--rounds", &rounds, "of an operation on every key");
  if (const auto status = flags.parse(argc, argv)) return *status;
  if (operation == "echo") {
    EchoPath path(keys);
    for (int i = 0; i <= rounds; ++i) path.round();
    return 0;
  }
  StorePath path(operation == "get-single" ? 1 : 3, keys, under_way);
  path.round(true);  // homes take their ranges, caches fill
  for (int i = 0; i < rounds; ++i) path.round(operation == "put");
  return 0;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) { return grey::bench::run(argc, argv); }
