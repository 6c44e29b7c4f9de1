// Keys and values that are not in memory: from the engine to the requests that wait for them. Those
// that a turn of the loop asks for share a job, since a job, and the way into the engine's files,
// cost more than a small record. What is large or out of the ordinary gets one of its own
// afterwards. A few need none where the engine has them in its own memory (ADR 0036). And
// while reads wait for the device none shares a job, so that they wait side by side (ADR 0056).
#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/store/replica.h"

namespace grey::cluster {

// Where each of them is a read of the device, the last one waits for all.
static constexpr std::size_t loaded_together_max = 16;
// Waking a thread, and being woken by it, takes longer than to look for so few. More are worth
// another processor's while, and would hold up the loop.
static constexpr std::size_t looked_for_at_once_max = 4;
// While so few wait, a value that needs a job has its own at once. To gather them would leave the
// engine's threads idle, and the device with one read at a time.
static constexpr std::size_t loaded_singly_max = 4;

// The key then passes for a new one, so the request has to be sure to replace its state. A promise
// record that it may have stays, below the accepted one.
bool Replica::may_stay_unread(const ReplicaRequest& request) {
  const HeldRange& range = range_states_[request.range];
  if (!acceptor_.accepts_over_any(request, range, range.keys.of(request.key.token))) return false;
  const Record& record = *record_of(request);
  if (lives_.is_over(record.ballot) || is_large(record.value.size())) return false;
  // A purge will want the sums in a few minutes.
  if (!record.has_value() || tombstones_.waiting().contains(request.range)) return false;
  return busy_.note_cold_write(request.range, range.promised);
}

void Replica::load(Entry& entry) {
  entry.calls_open = 1;  // so it is not evicted
  load_with_others(entry.key, StoredKey::Part::state);
}

Replica::LeftOut Replica::left_out(std::size_t value_bytes) noexcept {
  if (value_bytes < StoredKey::cached_bytes_max) return LeftOut::small;
  return value_bytes <= StoredKey::shared_job_value_bytes_max ? LeftOut::medium : LeftOut::large;
}

void Replica::load_value(Entry& entry) {
  ++entry.calls_open;
  constexpr auto part = StoredKey::Part::value;
  if (entry.value_left_out == LeftOut::large) return load_alone(entry.key, part);
  if (entry.value_left_out == LeftOut::medium && loading_ <= loaded_singly_max) {
    return load_by_job({{entry.key, part}});
  }
  load_with_others(entry.key, part);
}

void Replica::load_with_others(const KeyName& key, StoredKey::Part part) {
  wanted_.reserve(loaded_together_max);
  wanted_.emplace_back(key, part);
  if (wanted_.size() == loaded_together_max) return load_by_job(std::exchange(wanted_, {}));
  if (wanted_.size() > 1) return;
  // What asks other replicas for the same key leaves first, so that they look at the same time.
  executor_.post_after_poll([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired() && !wanted_.empty()) load_wanted();
  });
}

void Replica::load_wanted() {
  std::vector<StoredKey> keys = std::exchange(wanted_, {});
  if (keys.size() > looked_for_at_once_max) return load_by_job(std::move(keys));
  const Bytes read = StoredKey::read_cached(engine_, keys, options_.large_value_bytes);
  std::vector<StoredKey> others;
  for (const StoredKey& key : keys) {
    if (!key.read_bytes) others.emplace_back(key.name, key.part);
  }
  if (!others.empty()) load_by_job(std::move(others));
  take_all_read(keys, read);
}

void Replica::load_by_job(std::vector<StoredKey> wanted) {
  if (engine_.is_device_bound()) {
    for (const StoredKey& key : wanted) load_if_small({key}, &storage::Engine::run_small);
  } else if (wanted.size() == 1) {
    load_alone(wanted.front().name, wanted.front().part);
  } else {
    load_if_small(std::move(wanted), &storage::Engine::run);
  }
}

void Replica::load_if_small(std::vector<StoredKey> wanted, RunJob run) {
  struct Job {
    std::vector<StoredKey> keys;
    // A burst may have been queued before its first reads told of the device.
    bool is_handed_back = false;
  };
  auto job = std::make_shared<Job>(std::move(wanted));
  (engine_.*run)(
      [job, large_bytes = options_.large_value_bytes](storage::BlockingReader& reader) {
        job->is_handed_back = job->keys.size() > 1 && reader.is_device_bound();
        return job->is_handed_back ? Bytes()
                                   : StoredKey::read_small(reader, job->keys, large_bytes);
      },
      [this, alive = std::weak_ptr(alive_), job](const Result<Bytes>& read) {
        if (alive.expired() || failed_) return;
        if (job->is_handed_back) return load_by_job(std::move(job->keys));
        for (const StoredKey& key : job->keys) {
          if (!read || !key.read_bytes) load_alone(key.name, key.part);
        }
        if (read) take_all_read(job->keys, *read);
      });
}

void Replica::take_all_read(std::span<StoredKey> keys, ByteView read) {
  const std::weak_ptr<char> alive = alive_;
  for (StoredKey& key : keys) {
    if (alive.expired() || failed_) return;
    if (!key.read_bytes) continue;
    key.open(read.substr(0, *key.read_bytes));
    read.remove_prefix(*key.read_bytes);
    take_loaded(key);
  }
}

void Replica::load_alone(const KeyName& key, StoredKey::Part part) {
  auto stored = std::make_shared<StoredKey>(key, part);
  const bool is_value_wanted =
      part == StoredKey::Part::value ||
      std::ranges::any_of(lines_.at(key.packed), wants_value, &Waiting::request);
  engine_.run(
      [stored, is_value_wanted,
       large_bytes = options_.large_value_bytes](storage::BlockingReader& reader) {
        return stored->read(reader, large_bytes, is_value_wanted);
      },
      [this, alive = std::weak_ptr(alive_), stored](const Result<Bytes>& read) {
        if (alive.expired()) return;
        if (read) {
          stored->open(*read);
        } else {
          stored->error = read.error().code;
        }
        take_loaded(*stored);
      });
}

void Replica::take_loaded(StoredKey& stored) {
  Entry& entry = entries_.at(stored.name.packed);
  cached_bytes_ -= size_of(entry);
  entry.load_error = stored.error;
  if (stored.part == StoredKey::Part::state) {
    take_state(entry, stored);
  } else {
    take_value(entry, stored);
  }
  cached_bytes_ += size_of(entry);
  if (entry.load_error == ErrorCode::ok) return on_loaded(stored.name.packed);
  refuse_once_durable(entry);
}

// The entry will go, and the disk has to have all of it by then.
void Replica::refuse_once_durable(const Entry& entry) {
  gate(entry.changed_in, {},
       [this, packed = entry.key.packed](const ReplicaReply&) { on_loaded(packed); });
}

void Replica::take_state(Entry& entry, StoredKey& stored) {
  entry.state = {stored.promised.value_or(Ballot()), std::move(stored.accepted.record)};
  entry.digest = stored.accepted.digest;
  entry.value_left_out = stored.value_left_out ? LeftOut::large : LeftOut::no;
  entry.promise = stored.promised ? Stored::yes : Stored::no;
  entry.tombstone_stored = entry.state.accepted.kind == RecordKind::tombstone;
}

void Replica::take_value(Entry& entry, StoredKey& stored) {
  if (stored.error != ErrorCode::ok) return;
  // No record, or a sound one of another time: either way the disk has lost what was accepted. The
  // next to read it could not tell.
  if (stored.accepted.record.ballot != entry.state.accepted.ballot) {
    entry.load_error = ErrorCode::storage_corrupt;
    write_faulty_record(entry);
    return;
  }
  entry.state.accepted.value = std::move(stored.accepted.record.value);
  entry.value_left_out = LeftOut::no;
}

void Replica::on_loaded(ByteView packed) {
  Entry& entry = entries_.at(packed);
  if (entry.load_error == ErrorCode::storage_corrupt) {
    ++counters_.faulty_records;
    const RangeToken range = lines_.at(packed).front().request.range;
    // A sum that still counts the record would hide it from repair.
    leaves_.doubt(range, entry.key.token);
    busy_.interrupt(range);  // no vote may come between the fault and its mending
    if (on_fault_) on_fault_(range, entry.key.token);
    if (options_.bugs.has(PlantedBug::faulty_record_is_absent)) {
      const std::size_t size_before = size_of(entry);
      entry.load_error = ErrorCode::ok;
      entry.state = {};
      cached_bytes_ += size_of(entry) - size_before;
    }
  } else if (entry.state.accepted.ballot > entry.state.promised) {
    entry.state.promised = entry.state.accepted.ballot;
  }
  serve_waiting(packed);
}

void Replica::serve_waiting(ByteView packed) {
  Entry& entry = entries_.at(packed);
  // Still counted as waiting while it answers: it must not be evicted meanwhile, and requests made
  // from inside an answer line up behind those that wait.
  entry.calls_open = 1;
  const std::weak_ptr<char> alive = alive_;
  const auto place = lines_.try_emplace(entry.name()).first;
  std::vector<Waiting>& line = place->second;
  std::size_t served = 0;
  while (served < line.size() && entry.calls_open == 1) {
    if (needs_value(entry, line[served].request)) {
      load_value(entry);  // and then it is the first
      break;
    }
    Waiting next = std::move(line[served++]);
    const std::size_t bytes = value_bytes_of(next.request);
    --loading_;
    (is_large(bytes) ? large_bytes_ : loading_bytes_) -= bytes;
    serve(entry, next.request, std::move(next.reply));
    if (alive.expired() || failed_) return;
  }
  line.erase(line.begin(), line.begin() + static_cast<std::ptrdiff_t>(served));
  if (--entry.calls_open > 0) return;  // one of them waits for the engine, and the rest behind it
  lines_.erase(place);
  leave_out_value(entry);
  // What could not be read is read anew next time: the fault may have been the reading.
  if (entry.load_error != ErrorCode::ok) drop(entry);
  evict();
}

}  // namespace grey::cluster
