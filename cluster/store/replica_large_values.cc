// The replica's large values: each on a way of its own to the engine, and not kept in memory.
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/replica.h"
#include "cluster/store/stored_record.h"

namespace grey::cluster {

// The log would be busy with it for as long as thousands of others take. The engine promises no
// order between its two ways: so the key's changes so far have to be durable first, and the key's
// other requests wait for this one. Its promise record stays: the higher of the two ballots holds.
void Replica::write_large_record(Entry& entry, bool created, RangeToken range,
                                 ReplicaReply&& answer, ReplyCallback&& reply) {
  ++counters_.large_values;
  ++entry.calls_open;
  large_bytes_ += entry.state.accepted.value.size();
  if (created) open_batch_.put(index_storage_key(entry.key), {});
  if (leaves_.begin_large(range, entry.key, entry.digest) || created) {
    entry.changed_in = join_batch();
  }
  const std::uint64_t number = ++large_writes_begun_;
  large_writes_.insert(number);
  auto write = [this, packed = entry.key.packed, number, range, answer = std::move(answer),
                reply = std::move(reply)](const ReplicaReply&) mutable {
    const Entry& written = entries_.at(packed);
    const Bytes key = record_storage_key(written.key);
    auto digest = std::make_shared<Digest>();
    engine_.put_large(
        key,
        [key, name = written.key, record = written.state.accepted, digest] {
          auto sealed = seal_large_record(name, key, record);
          *digest = sealed.second;
          return std::move(sealed.first);
        },
        [this, alive = std::weak_ptr(alive_), packed, digest, number, range,
         answer = std::move(answer), reply = std::move(reply)](Status status) mutable {
          if (alive.expired() || failed_) return;
          if (!status) return fail_with(status.error());
          on_large_written(packed, *digest, range, std::move(answer), std::move(reply));
          if (!alive.expired() && !failed_) end_large_write(number);
        });
  };
  gate(entry.changed_in, {}, std::move(write));
}

void Replica::on_large_written(ByteView packed, const Digest& digest, RangeToken range,
                               ReplicaReply&& answer, ReplyCallback&& reply) {
  Entry& entry = entries_.at(packed);
  entry.digest = digest;
  leaves_.end_large(entry.key, digest);
  large_bytes_ -= entry.state.accepted.value.size();
  leave_out_value(entry);
  if (std::exchange(entry.tombstone_stored, false)) {
    open_batch_.remove(tombstone_storage_key(entry.key));
    entry.changed_in = join_batch();
  }
  // Answers never go back: what the range has promised meanwhile belongs to this one, too.
  const HeldRange& state = range_states_[range];
  answer.range_promise = state.promised;
  answer.purge_floor = state.purge_floor;
  const std::weak_ptr<char> alive = alive_;
  // Still counted as busy: requests from inside the answer line up behind those that wait.
  gate(state.changed_in, std::move(answer), std::move(reply));
  if (alive.expired() || failed_) return;
  --entry.calls_open;
  serve_waiting(packed);
}

void Replica::end_large_write(std::uint64_t number) {
  large_writes_.erase(number);
  const std::weak_ptr<char> alive = alive_;
  while (!after_large_.empty() &&
         (large_writes_.empty() || after_large_.front().first < *large_writes_.begin())) {
    Task task = std::move(after_large_.front().second);
    after_large_.pop_front();
    when_settled(std::move(task));
    if (alive.expired() || failed_) return;
  }
}

bool Replica::needs_value(const Entry& entry, const ReplicaRequest& request) {
  return entry.value_left_out != LeftOut::no && entry.load_error == ErrorCode::ok &&
         wants_value(request);
}

// It would drive thousands of others out of the cache.
void Replica::leave_out_value(Entry& entry) {
  if (!is_large(entry.state.accepted.value.size())) return;
  entry.state.accepted.value = {};
  entry.value_left_out = LeftOut::large;
}

}  // namespace grey::cluster
