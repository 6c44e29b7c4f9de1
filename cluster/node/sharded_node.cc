#include "cluster/node/sharded_node.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/endian.h"

namespace grey::cluster {

ShardedNode::ShardedNode(const NodeConfig& config, const Ring& ring, const NodeEnvironment& common,
                         const std::vector<Place>& others,
                         std::move_only_function<void(Error)> on_fatal)
    : on_fatal_(std::move(on_fatal)) {
  std::vector<Place> places{{common.transport, common.engine}};
  for (const Place& place : others) places.push_back(place);
  const auto count = static_cast<std::uint16_t>(places.size());
  const auto directory = std::make_shared<ShardDirectory>(count);
  const auto drawn = common.random_bytes();
  const std::uint64_t nonce = load_be<std::uint64_t>(drawn.data()) | 1;
  SipHash::Key hash_key;
  std::copy(drawn.end() - hash_key.size(), drawn.end(), hash_key.begin());
  Random seeds(common.seed);
  for (std::uint16_t i = 0; i < count; ++i) {
    loops_.push_back(&places[i].transport);
    NodeEnvironment environment{.transport = places[i].transport,
                                .engine = places[i].engine,
                                .log = common.log,
                                .random_bytes = common.random_bytes,
                                .seed = i == 0 ? common.seed : seeds.next(),
                                .incarnation = common.incarnation,
                                .memory_lost = common.memory_lost,
                                .tokens_lost = common.tokens_lost,
                                .transport_reason = common.transport_reason,
                                .server_version = common.server_version,
                                .peer_secret = common.peer_secret,
                                .client_secret = common.client_secret,
                                .adjust_replica = common.adjust_replica,
                                .process_nonce = nonce,
                                .hash_key = hash_key,
                                .shard = {i, count},
                                .shards = directory};
    shards_.push_back(
        std::make_unique<Node>(config, ring, std::move(environment), [this, i](Error error) {
          if (i == 0) return on_fatal_(std::move(error));
          come_back(i, [this, error = std::move(error)] { on_fatal_(error); });
        }));
  }
}

void ShardedNode::on_loop(std::size_t shard, std::move_only_function<void(Node&)> work) {
  if (shard == 0) return work(*shards_[0]);
  loops_[shard]->post_from_any_thread(
      [&node = *shards_[shard], alive = std::weak_ptr(alive_), work = std::move(work)]() mutable {
        if (!alive.expired()) work(node);
      });
}

void ShardedNode::come_back(std::size_t shard, Task task) {
  if (shard == 0) return task();
  loops_[0]->post_from_any_thread(
      [alive = std::weak_ptr(alive_), task = std::move(task)]() mutable {
        if (!alive.expired()) task();
      });
}

void ShardedNode::start(Node::Done done) {
  started_ = std::move(done);
  awaited_ = shards_.size();
  for (std::size_t i = shards_.size(); i-- > 0;) {
    on_loop(i, [this, i](Node& node) {
      node.start([this, i](Status started) {
        come_back(i, [this, started = std::move(started)]() mutable {
          if (!started_ || (started && --awaited_ > 0)) return;
          std::exchange(started_, {})(std::move(started));
        });
      });
    });
  }
}

void ShardedNode::stop(MonotonicTime deadline, Task done) {
  GREY_CHECK(!started_);  // a shard that is still loading would begin to serve afterwards
  stopped_ = std::move(done);
  awaited_ = shards_.size();
  for (std::size_t i = shards_.size(); i-- > 0;) {
    on_loop(i, [this, i, deadline](Node& node) {
      node.drain(deadline, [this, i] {
        come_back(i, [this] {
          if (--awaited_ == 0) end();
        });
      });
    });
  }
}

void ShardedNode::accept_loss(std::function<void(AcceptedLoss)> done) {
  struct Gathered {
    std::function<void(AcceptedLoss)> done;
    std::size_t awaited;
    AcceptedLoss sum = {};
  };
  const auto gathered = std::make_shared<Gathered>(std::move(done), shards_.size());
  for (std::size_t i = 0; i < shards_.size(); ++i) {
    on_loop(i, [this, i, gathered](Node& node) {
      come_back(i, [gathered, accepted = node.recoveries().accept_loss()] {
        gathered->sum.ranges += accepted.ranges;
        gathered->sum.keys += accepted.keys;
        if (--gathered->awaited == 0) gathered->done(gathered->sum);
      });
    });
  }
}

void ShardedNode::end() {
  awaited_ = shards_.size();
  for (std::size_t i = shards_.size(); i-- > 0;) {
    on_loop(i, [this, i](Node& node) {
      node.end([this, i] {
        come_back(i, [this] {
          if (--awaited_ == 0) std::exchange(stopped_, {})();
        });
      });
    });
  }
}

}  // namespace grey::cluster
