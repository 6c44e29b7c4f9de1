#include "cluster/node/range_comparison.h"

#include <utility>

#include "cluster/node/peer_messages.h"
#include "cluster/store/record_scan.h"

namespace grey::cluster {

void RangeComparer::compare(RangeToken range, NodeId peer, Done done) {
  const LeafTree* tree = store_.replica().leaves().tree_of(range);
  if (tree == nullptr) return done(fail(ErrorCode::not_replica));
  if (store_.replica().memory_of(range) != RangeMemory::whole) {
    // All that it lacks would be repaired singly.
    return done(fail(ErrorCode::replica_recovering));
  }
  begin(nullptr, *tree, range, peer, std::move(done));
}

void RangeComparer::compare_sums(std::shared_ptr<const LeafTree> own, RangeToken range, NodeId peer,
                                 Done done) {
  const LeafTree& tree = *own;
  begin(std::move(own), tree, range, peer, std::move(done));
}

void RangeComparer::begin(std::shared_ptr<const LeafTree> own, const LeafTree& tree,
                          RangeToken range, NodeId peer, Done done) {
  store_.want_sums(range);
  const std::uint64_t id = next_id_++;
  running_.emplace(id,
                   Running{.range = range,
                           .peer = peer,
                           .done = std::move(done),
                           .own = std::move(own),
                           .trees = TreeComparison(tree, store_.ring().topology().epoch, range)});
  ask_for_trees(id);
}

void RangeComparer::shut_down() {
  alive_.reset();
  running_.clear();
}

RangeComparer::Running* RangeComparer::find(std::uint64_t id) {
  const auto found = running_.find(id);
  return found == running_.end() ? nullptr : &found->second;
}

void RangeComparer::call(std::uint64_t id, std::uint32_t method, Bytes body,
                         std::move_only_function<Status(Running&, ByteView)> take) {
  Running& asking = *find(id);
  asking.bytes += body.size();
  peers_.ask(asking.peer, method, std::move(body),
             [this, alive = std::weak_ptr(alive_), id,
              take = std::move(take)](const Result<ByteView>& answer) mutable {
               if (alive.expired()) return;
               Running* running = find(id);
               if (running == nullptr) return;  // ended by another answer
               if (!answer) return finish(id, std::unexpected(answer.error()));
               running->bytes += answer->size();
               if (Status taken = take(*running, *answer); !taken) finish(id, std::move(taken));
             });
}

void RangeComparer::ask_for_trees(std::uint64_t id) {
  Running& running = *find(id);
  while (auto request = running.trees.next()) {
    ++running.outstanding;
    Bytes body;
    encode(*request, body);
    call(id, peer_method::tree, std::move(body),
         [this, id, asked = *std::move(request)](Running& to, ByteView answer) -> Status {
           const auto reply = decode_tree_reply(answer);
           if (!reply) return std::unexpected(reply.error());
           if (Status taken = to.trees.take(asked, *reply); !taken) return taken;
           if (--to.outstanding == 0) ask_for_trees(id);
           return {};
         });
  }
  if (running.outstanding > 0) return;
  if (running.own != nullptr) return finish_at_rest(id);
  running.keys.emplace(running.trees.different(), store_.ring().topology().epoch, running.range);
  compare_keys(id);
}

void RangeComparer::compare_keys(std::uint64_t id) {
  std::vector<RecordSpan> wanted = find(id)->keys->wanted();
  if (wanted.empty()) return finish_at_rest(id);
  list_records(engine_, std::move(wanted), repair_limit::keys,
               [this, alive = std::weak_ptr(alive_), id](Result<std::vector<RecordPage>> own) {
                 if (alive.expired() || find(id) == nullptr) return;
                 if (!own) return finish(id, std::unexpected(own.error()));
                 ask_for_keys(id, *std::move(own));
               });
}

void RangeComparer::ask_for_keys(std::uint64_t id, std::vector<RecordPage> own) {
  Bytes body;
  encode(find(id)->keys->ask(std::move(own)), body);
  call(id, peer_method::keys, std::move(body), [this, id](Running& to, ByteView answer) -> Status {
    const auto reply = decode_keys_reply(answer);
    if (!reply) return std::unexpected(reply.error());
    if (Status taken = to.keys->take(*reply); !taken) return taken;
    compare_keys(id);
    return {};
  });
}

void RangeComparer::finish_at_rest(std::uint64_t id) {
  store_.when_at_rest([this, alive = std::weak_ptr(alive_), id] {
    if (!alive.expired() && find(id) != nullptr) finish(id, {});
  });
}

void RangeComparer::finish(std::uint64_t id, Status status) {
  Running over = std::move(running_.extract(id).mapped());
  if (!status) return over.done(std::unexpected(std::move(status.error())));
  ComparedRange found{.different = over.trees.different(),
                      .uncounted = over.trees.uncounted(),
                      .keys = {},
                      .bytes = over.bytes};
  if (over.keys) found.keys = over.keys->differences();
  over.done(std::move(found));
}

}  // namespace grey::cluster
