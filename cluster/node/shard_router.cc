#include "cluster/node/shard_router.h"

#include "base/check.h"
#include "cluster/node/merge_status.h"

namespace grey::cluster {

void ShardDirectory::post(std::uint16_t shard,
                          std::move_only_function<void(ShardRouter&)> visit) const {
  const Seat& seat = seats_[shard];
  seat.loop->post_from_any_thread([router = seat.router, visit = std::move(visit)]() mutable {
    if (const auto there = router.lock()) visit(**there);
  });
}

ShardRouter::ShardRouter(Shard shard, StoreNode& store, transport::Executor& loop,
                         StatusSource own_status, MemoryJudge judge,
                         std::shared_ptr<ShardDirectory> directory)
    : shard_(shard),
      store_(store),
      own_status_(std::move(own_status)),
      judge_(std::move(judge)),
      directory_(std::move(directory)) {
  directory_->join(shard_.index, loop, here_);
}

// `question(there, reply)` runs on the other shard's loop and calls `reply` there, once or never;
// `done` waits here.
template <typename Answer, typename Question>
void ShardRouter::ask(std::uint16_t shard, std::move_only_function<void(Answer)> done,
                      Question question) {
  const std::uint64_t id = next_id_++;
  std::get<Waiting<Answer>>(waiting_).emplace(id, std::move(done));
  directory_->post(shard, [directory = directory_, asker = shard_.index, id,
                           question = std::move(question)](ShardRouter& there) mutable {
    question(there, [directory, asker, id](Answer answer) {
      directory->post(asker, [id, answer = std::move(answer)](ShardRouter& here) mutable {
        here.take_answer(id, std::move(answer));
      });
    });
  });
}

// `look(there)` runs on the loop of each shard; `done` has what they found, in their order.
template <typename Answer, typename Look>
void ShardRouter::gather(Look look, std::move_only_function<void(std::vector<Answer>)> done) {
  struct Gathered {
    std::move_only_function<void(std::vector<Answer>)> done;
    std::vector<Answer> shards;
    int missing;
    void take(std::uint16_t shard, Answer answer) {
      shards[shard] = std::move(answer);
      if (--missing == 0) done(std::move(shards));
    }
  };
  const auto gathered =
      std::make_shared<Gathered>(std::move(done), std::vector<Answer>(shard_.count), shard_.count);
  for (std::uint16_t shard = 0; shard < shard_.count; ++shard) {
    if (shard == shard_.index) continue;
    ask<Answer>(
        shard, [gathered, shard](Answer answer) { gathered->take(shard, std::move(answer)); },
        [look](ShardRouter& there, const auto& reply) { reply(look(there)); });
  }
  gathered->take(shard_.index, look(*this));
}

template <typename Answer>
void ShardRouter::take_answer(std::uint64_t id, Answer answer) {
  auto waiting = std::get<Waiting<Answer>>(waiting_).extract(id);
  GREY_CHECK(!waiting.empty());
  waiting.mapped()(std::move(answer));
}

void ShardRouter::judge_memory(const protocol::ProcessId& met, NodeId by) {
  judge_(met, by);
  for (std::uint16_t shard = 0; shard < shard_.count; ++shard) {
    if (shard == shard_.index) continue;
    directory_->post(shard, [met, by](ShardRouter& there) { there.judge_(met, by); });
  }
}

void ShardRouter::submit(OperationRequest&& request, MonotonicTime deadline,
                         StoreNode::ResultCallback&& done) {
  if (shard_.count == 1) return store_.submit(std::move(request), deadline, std::move(done));
  const std::uint16_t holder = shard_of(store_.placement_of(request.key).range, shard_.count);
  if (holder == shard_.index) return store_.submit(std::move(request), deadline, std::move(done));
  ++handed_over_;
  ask<OperationResult>(
      holder, std::move(done),
      [request = std::move(request), deadline](ShardRouter& there, auto reply) mutable {
        there.store_.submit(std::move(request), deadline, std::move(reply));
      });
}

void ShardRouter::on_peer_request(const ReplicaRequest& request, Replica::ReplyCallback&& reply) {
  const std::uint16_t holder = shard_of(request.range, shard_.count);
  if (holder == shard_.index) return store_.on_peer_request(request, std::move(reply));
  ++handed_over_;
  ask<ReplicaReply>(holder, std::move(reply), [request](ShardRouter& there, auto answer) {
    there.store_.on_peer_request(request, std::move(answer));
  });
}

void ShardRouter::scan_names(ScanRequest request, NameScanner::Done done) {
  if (shard_.count == 1) return store_.scan_names(std::move(request), std::move(done));
  store_.scan_names(std::move(request), [this, here = std::weak_ptr(here_),
                                         done = std::move(done)](Result<Bytes> page) mutable {
    if (here.expired()) return;
    if (!page) return done(std::move(page));
    struct Gate {
      NameScanner::Done done;
      Result<Bytes> page;
      int missing;
    };
    const auto gate = std::make_shared<Gate>(std::move(done), std::move(page), shard_.count - 1);
    for (std::uint16_t shard = 0; shard < shard_.count; ++shard) {
      if (shard == shard_.index) continue;
      ask<Durable>(
          shard,
          [gate](Durable answer) {
            if (!answer.is_whole) gate->page = fail(ErrorCode::replica_recovering);
            if (--gate->missing == 0) gate->done(std::move(gate->page));
          },
          [](ShardRouter& there, auto reply) {
            const bool is_whole = !there.store_.replica().has_lost_ranges();
            there.store_.when_durable(
                [is_whole, reply = std::move(reply)]() mutable { reply(Durable{is_whole}); });
          });
    }
  });
}

template <typename Request>
void ShardRouter::compare(const Request& request, ComparisonAnswers::Done done) {
  const std::uint16_t holder = shard_of(request.range, shard_.count);
  if (holder == shard_.index) return store_.comparisons().answer(request, std::move(done));
  ++handed_over_;
  ask<Result<Bytes>>(holder, std::move(done), [request](ShardRouter& there, auto answer) {
    there.store_.comparisons().answer(request, std::move(answer));
  });
}
template void ShardRouter::compare(const TreeRequest&, ComparisonAnswers::Done);
template void ShardRouter::compare(const KeysRequest&, ComparisonAnswers::Done);
template void ShardRouter::compare(const StatesRequest&, ComparisonAnswers::Done);
template void ShardRouter::compare(const MissedRequest&, ComparisonAnswers::Done);

void ShardRouter::copy(const RoundRequest& request, ComparisonAnswers::Done done) {
  const auto answer = [request](StoreNode& store, auto& reply) {
    const auto round = store.copies().on_round(request);
    if (!round) return reply(std::unexpected(round.error()));
    Bytes body;
    encode(*round, body);
    reply(std::move(body));
  };
  const std::uint16_t holder = shard_of(request.range, shard_.count);
  if (holder == shard_.index) return answer(store_, done);
  ask<Result<Bytes>>(holder, std::move(done), [answer](ShardRouter& there, const auto& reply) {
    answer(there.store_, reply);
  });
}

void ShardRouter::copy(const CopyRequest& request, ComparisonAnswers::Done done) {
  const std::uint16_t holder = shard_of(request.range, shard_.count);
  if (holder == shard_.index) return store_.copies().on_copy(request, std::move(done));
  ask<Result<Bytes>>(holder, std::move(done), [request](ShardRouter& there, auto reply) {
    there.store_.copies().on_copy(request, std::move(reply));
  });
}

void ShardRouter::status(bool with_ranges,
                         std::move_only_function<void(protocol::NodeStatus)> done) {
  if (shard_.count == 1) return done(own_status_(with_ranges));
  gather<protocol::NodeStatus>(
      [with_ranges](ShardRouter& there) { return there.own_status_(with_ranges); },
      [done = std::move(done)](std::vector<protocol::NodeStatus> shards) mutable {
        done(merge_status(std::move(shards)));
      });
}

void ShardRouter::homes(std::move_only_function<void(std::vector<protocol::ShardHomes>)> done) {
  gather<protocol::ShardHomes>(
      [](ShardRouter& there) {
        const Coordinator& coordinator = there.store_.coordinator();
        protocol::ShardHomes shard{.sequence = coordinator.latest_sequence(), .ranges = {}};
        for (const auto& [range, promise] : coordinator.promises()) {
          shard.ranges.push_back({range, promise.round});
        }
        return shard;
      },
      std::move(done));
}

}  // namespace grey::cluster
