#include "bench/prefill.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <thread>
#include <utility>
#include <vector>

#include "apps/load/core/workload.h"
#include "cluster/config/load.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/ring.h"
#include "cluster/store/stored_record.h"
#include "storage/data_directory/data_directory.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "transport/select/make_transport.h"

namespace grey::bench {

namespace {

struct Place {
  cluster::Token token;
  std::uint64_t number;
  friend auto operator<=>(const Place&, const Place&) = default;
};

/// In the order of the records in the engine, so that nothing has to be merged afterwards.
std::vector<Place> places_of(const Prefill& what) {
  std::vector<Place> places(what.keys);
  for (std::uint64_t i = 0; i < what.keys; ++i) {
    places[i] = {cluster::token_of(what.tenant, load::key_name("", i)), i};
  }
  std::ranges::sort(places);
  return places;
}

Result<cluster::Ring> ring_of(const dev::DevCluster& cluster) {
  std::ostringstream text;
  text << std::ifstream(cluster.config_path(), std::ios::binary).rdbuf();
  const cluster::SettingLayer any_node[] = {
      {{"node", {"1", "prefill"}}, {"data_dir", {"none", "prefill"}}}};
  auto loaded = cluster::load_config(text.str(), cluster.config_path(), any_node);
  if (!loaded) return std::unexpected(loaded.error());
  return cluster::Ring::make(loaded->config.topology);
}

/// Gives one node's engine its records: first the index of names, then the records themselves.
class NodeFill {
 public:
  NodeFill(const Prefill& what, const std::vector<Place>& places, const cluster::Ring& ring,
           NodeId node, storage::Engine& engine, transport::RunnableTransport& loop)
      : what_(what), places_(places), ring_(ring), node_(node), engine_(engine), loop_(loop) {}

  Status run() {
    for (int i = 0; i < batches_under_way; ++i) next();
    loop_.run();
    return std::move(result_);
  }

 private:
  static constexpr int batches_under_way = 4;
  static constexpr std::size_t batch_bytes = 1u << 20;

  void next() {
    storage::WriteBatch batch;
    while (result_ && batch.size_bytes() < batch_bytes && at_ < 2 * what_.keys) {
      at_ < what_.keys ? add_name(at_, batch) : add_record(places_[at_ - what_.keys], batch);
      ++at_;
    }
    if (batch.empty()) {
      if (++idle_ == batches_under_way) loop_.stop();
      return;
    }
    if (what_.progress) what_.progress(at_ / 2);
    engine_.commit(std::move(batch), storage::Durability::sync, [this](Status status) {
      if (!status) result_ = std::move(status);
      next();
    });
  }

  cluster::KeyName name_of(std::uint64_t number, cluster::Token token) const {
    return cluster::KeyName::make(what_.tenant, load::key_name("", number), token);
  }
  bool holds(cluster::Token token) const { return ring_.is_replica(ring_.range_of(token), node_); }

  void add_name(std::uint64_t number, storage::WriteBatch& batch) const {
    const cluster::Token token = cluster::token_of(what_.tenant, load::key_name("", number));
    if (holds(token)) batch.put(cluster::index_storage_key(name_of(number, token)), {});
  }

  void add_record(const Place& place, storage::WriteBatch& batch) {
    cluster::Record record;
    // Drawn also for records of other nodes, so that all nodes have the same.
    record.value = SharedBytes::copy_of(values_.next());
    if (!holds(place.token)) return;
    record.ballot = {ring_.topology().epoch, 1, 1, 1, place.number + 1};
    record.kind = cluster::RecordKind::value;
    record.operation = {{1, 1}, place.number + 1};
    const cluster::KeyName name = name_of(place.number, place.token);
    Bytes key = cluster::record_storage_key(name);
    Bytes sealed = cluster::seal_in_parts(name, key, record).first.joined();
    batch.put(key, std::move(sealed));
  }

  const Prefill& what_;
  const std::vector<Place>& places_;
  const cluster::Ring& ring_;
  const NodeId node_;
  storage::Engine& engine_;
  transport::RunnableTransport& loop_;
  load::Values values_{what_.value_bytes, 1};
  std::uint64_t at_ = 0;
  int idle_ = 0;
  Status result_;
};

Status fill_node(const dev::DevCluster::Node& node, const Prefill& what,
                 const std::vector<Place>& places, const cluster::Ring& ring) {
  const auto identity = storage::DataDirectory::inspect(node.data_dir);
  if (!identity) return std::unexpected(identity.error());
  const auto directory = storage::DataDirectory::open(node.data_dir, identity->owner);
  if (!directory) return std::unexpected(directory.error());
  auto loop = transport::make_transport(transport::TransportKind::automatic);
  if (!loop) return std::unexpected(loop.error());
  auto engine = storage::RocksDbEngine::open(directory->engine_path(), {}, *loop->transport);
  if (!engine) return std::unexpected(engine.error());
  return NodeFill(what, places, ring, node.id, **engine, *loop->transport).run();
}

}  // namespace

Status prefill(const dev::DevCluster& cluster, const Prefill& what) {
  const auto ring = ring_of(cluster);
  if (!ring) return std::unexpected(ring.error());
  const std::vector<Place> places = places_of(what);
  std::vector<Status> results(cluster.nodes().size());
  {
    Prefill quiet = what;
    quiet.progress = nullptr;
    std::vector<std::jthread> threads;
    for (std::size_t i = 0; i < results.size(); ++i) {
      threads.emplace_back([&, i] {
        results[i] = fill_node(cluster.nodes()[i], i == 0 ? what : quiet, places, *ring);
      });
    }
  }
  for (Status& result : results) {
    if (!result) return std::move(result);
  }
  return {};
}

}  // namespace grey::bench
