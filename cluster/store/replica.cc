#include "cluster/store/replica.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"
#include "cluster/register/record_codec.h"
#include "cluster/store/stored_record.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

Bytes seal(ByteView key, Bytes payload, std::uint16_t version) {
  storage::seal_record_in_place(version, key, payload);
  return payload;
}

// Nothing is further from the processor's cache. The last one was fetched the time before; its
// value goes if it has at least so many bytes.
template <typename Entry>
[[gnu::always_inline]] inline void prefetch_next_to_go(const std::list<Entry>& entries,
                                                       std::size_t value_bytes_min) {
  if (entries.size() < 2) return;
  const SharedBytes& value = entries.back().state.accepted.value;
  if (value.size() >= value_bytes_min) value.fetch_owners();
  prefetch(*std::prev(entries.end(), 2));
}

}  // namespace

Replica::Replica(const ReplicaOptions& options, Shard shard, transport::Executor& executor,
                 storage::Engine& engine, FatalCallback on_fatal)
    : options_(options),
      shard_(shard),
      acceptor_(options.epoch, options.bugs),
      executor_(executor),
      engine_(engine),
      on_fatal_(std::move(on_fatal)),
      leaves_(options.ranges, options.leaf_rest_period,
              {[this](Task task) { when_settled(std::move(task)); }, [this] { flush_soon(); }},
              executor, engine),
      busy_(
          options.ranges, options.busy,
          [this](RangeToken range, const BallotCeiling& stored) {
            range_states_[range].keys.note_all_of(stored);
          },
          leaves_, executor, engine),
      tombstones_(
          options.ranges,
          [this](RangeToken range, const KeyName& key, ReplyCallback&& reply) {
            handle({options_.epoch, range, key, DropRequest{}}, std::move(reply));
          },
          [this](Task task) { when_settled(std::move(task)); }, executor, engine) {}

Replica::~Replica() = default;

void Replica::open(std::move_only_function<void(Status)> done) {
  auto [first, last] = range_storage_bounds();
  // The topology bounds the number of ranges (1,024 nodes of 1,024 points), so one page holds them.
  constexpr std::size_t entries_max = 1u << 20;
  engine_.scan(first, last, entries_max, std::size_t{1} << 30, nullptr,
               [this, alive = std::weak_ptr(alive_),
                done = std::move(done)](Result<storage::ScanPage> page) mutable {
                 if (alive.expired()) return;
                 if (!page) return done(std::unexpected(page.error()));
                 for (const storage::KeyValue& stored : page->entries) {
                   if (Status taken = take_range_state(stored); !taken) return done(taken);
                 }
                 for (const Arc& arc : options_.ranges) {
                   if (has_lost(arc)) forget(arc.end, [] {});
                 }
                 load_lives([this, done = std::move(done)](Status status) mutable {
                   if (status) tombstones_.clear_all_soon();
                   done(std::move(status));
                 });
               });
}

void Replica::handle(const ReplicaRequest& request, ReplyCallback&& reply) {
  if (failed_) return;
  const bool restores = std::holds_alternative<RestoreRequest>(request.body);
  ++(restores ? counters_.restored : counters_.requests);
  if (overloaded_by(request)) {
    ++counters_.overloaded;
    return refuse(ErrorCode::overloaded, std::move(reply));
  }
  if (is_of_range(request)) {
    return serve_range(request, std::move(reply));
  }
  Entry& entry = entry_for(request);
  if (entry.calls_open > 0) return keep_waiting(entry, request, std::move(reply));
  serve(entry, request, std::move(reply));
}

void Replica::keep_waiting(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply) {
  const std::size_t bytes = value_bytes_of(request);
  ++loading_;
  (is_large(bytes) ? large_bytes_ : loading_bytes_) += bytes;
  lines_[entry.name()].push_back({request, std::move(reply)});
}

// Large values share the room with the rest, but leave it a quarter: whoever sends them must not
// have everybody else refused. One is always let in, since the limits on values bound it.
bool Replica::overloaded_by(const ReplicaRequest& request) const noexcept {
  if (waiting() >= options_.waiting_max) return true;
  if (std::holds_alternative<ReadRequest>(request.body)) return false;
  const std::size_t max = options_.uncommitted_bytes_max;
  const std::size_t others = uncommitted_bytes_ + open_batch_.size_bytes() + loading_bytes_;
  const std::size_t bytes = value_bytes_of(request);
  if (is_large(bytes)) return large_bytes_ > 0 && large_bytes_ + others + bytes > max;
  return others > max - std::min(large_bytes_, max / 4 * 3);
}

void Replica::refuse(ErrorCode error, ReplyCallback&& reply) const {
  ReplicaReply answer;
  answer.error = error;
  answer.epoch = options_.epoch;
  reply(answer);
}

void Replica::when_durable(Task task) {
  if (failed_) return;
  gate(open_number_ - 1, {}, [task = std::move(task)](const ReplicaReply&) mutable { task(); });
}

void Replica::when_at_rest(Task task) {
  if (large_writes_.empty()) return when_settled(std::move(task));
  after_large_.emplace_back(large_writes_begun_, std::move(task));
}

void Replica::settle_to_end(Task done) {
  when_at_rest([this, done = std::move(done)]() mutable {
    leaves_.put_back_all();
    when_settled(std::move(done));
  });
}

// ---- serving ----------------------------------------------------------------------------------

void Replica::serve(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply) {
  if (std::holds_alternative<RestoreRequest>(request.body)) {
    return serve_restore(entry, request, std::move(reply));
  }
  // Rule 16: a record that fails its checksum has lost its promise too, so the key gets no vote.
  if (entry.load_error != ErrorCode::ok) {
    note_refusal(entry, request);
    return refuse(entry.load_error, std::move(reply));
  }
  if (needs_value(entry, request)) {
    keep_waiting(entry, request, std::move(reply));
    return load_value(entry);
  }
  const auto* accept = std::get_if<AcceptRequest>(&request.body);
  if (accept != nullptr && lives_.is_over(accept->record.ballot)) {
    return refuse(ErrorCode::disk_rolled_back, std::move(reply));  // nobody hears it
  }
  store(entry, request, std::move(reply));
}

void Replica::note_refusal(const Entry& entry, const ReplicaRequest& request) {
  const auto* accept = std::get_if<AcceptRequest>(&request.body);
  if (accept == nullptr || accept->record.ballot <= entry.state.accepted.ballot) return;
  // A recovery brings everything.
  if (memory_of(request.range) != RangeMemory::whole) return;
  if (entry.load_error == ErrorCode::storage_io) ++counters_.unreadable;
  if (on_miss_) on_miss_(entry.key);
}

void Replica::store(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply) {
  HeldRange& range = range_states_[request.range];
  const bool existed = entry.state.accepted.kind != RecordKind::absent;
  const std::size_t size_before = size_of(entry);
  AcceptorOutcome outcome = acceptor_.on_key_request(request, range, entry.state);
  range.keys.note(entry.key.token, entry.state.promised, range.promised);
  if (!mendable_.empty() && outcome.change != AcceptorChange::none &&
      !options_.bugs.has(PlantedBug::mending_erases_new_votes)) {
    end_mending(entry.key.token);
  }
  switch (outcome.change) {
    case AcceptorChange::none:
      note_refusal(entry, request);
      if (std::holds_alternative<DropRequest>(request.body) &&
          entry.state.accepted.kind != RecordKind::tombstone) {
        open_batch_.remove(tombstone_storage_key(entry.key));  // it has outlived its tombstone
        entry.changed_in = join_batch();
      }
      break;
    case AcceptorChange::key_promise:
      write_promise(entry);
      break;
    case AcceptorChange::key_record:
      entry.value_left_out = LeftOut::no;
      if (const auto weight = scan_weight_of(entry.state.accepted.value.size());
          weight > 1 || !existed) {
        busy_.note_growth(request.range, weight);
      }
      if (is_large(entry.state.accepted.value.size())) {
        cached_bytes_ += size_of(entry) - size_before;
        return write_large_record(entry, !existed, request.range, std::move(outcome.reply),
                                  std::move(reply));
      }
      write_record(entry, !existed, request.range);
      break;
    case AcceptorChange::key_dropped:
      drop_record(entry);
      break;
    case AcceptorChange::range:
      GREY_CHECK(false);
  }
  cached_bytes_ += size_of(entry) - size_before;
  const BatchNumber batch = std::max(entry.changed_in, range.changed_in);
  evict();
  // Last, because whoever is answered may ask again from inside, or end this replica.
  gate(batch, std::move(outcome.reply), std::move(reply));
}

void Replica::serve_range(const ReplicaRequest& request, ReplyCallback&& reply) {
  HeldRange& range = range_states_[request.range];
  const Ballot floor = range.purge_floor;
  AcceptorOutcome outcome = acceptor_.on_range_request(request, range);
  if (outcome.change == AcceptorChange::range) write_range(request.range, range);
  outcome.reply.key_promise = range.keys.of_all();
  if (range.purge_floor > floor) tombstones_.clear_soon(request.range);
  gate(range.changed_in, std::move(outcome.reply), std::move(reply));
}

BatchNumber Replica::write_range(RangeToken range, const RangeState& state) {
  Bytes key = range_storage_key(range);
  Bytes value =
      seal(key, encode_range_state(state, storage::record_frame_bytes), version_of(state));
  open_batch_.put(key, std::move(value));
  return range_states_[range].changed_in = join_batch();
}

void Replica::write_promise(Entry& entry) {
  Bytes key = promise_storage_key(entry.key);
  Bytes value =
      seal(key, encode_promise(entry.state.promised, storage::record_frame_bytes), promise_version);
  open_batch_.put(key, std::move(value));
  entry.promise = Stored::yes;
  entry.changed_in = join_batch();
}

void Replica::write_record(Entry& entry, bool created, RangeToken range) {
  assign_record_storage_key(record_key_, entry.key);
  const Digest digest =
      put_sealed(open_batch_, entry.key, record_key_, entry.state.accepted, sealed_);
  leaves_.change(range, entry.key, std::exchange(entry.digest, digest), digest);
  if (created) write_name(entry.key, range);
  if (entry.state.accepted.kind == RecordKind::tombstone) {
    open_batch_.put(tombstone_storage_key(entry.key), {});
    entry.tombstone_stored = true;
    tombstones_.note(range);
  } else if (std::exchange(entry.tombstone_stored, false)) {
    open_batch_.remove(tombstone_storage_key(entry.key));
  }
  // Accepting promised the same ballot, so a promise record of its own has nothing more to say; but
  // one above a record that was learnt has.
  if (entry.promise == Stored::yes && entry.state.promised == entry.state.accepted.ballot) {
    open_batch_.remove(promise_storage_key(entry.key));
    entry.promise = Stored::no;
  }
  entry.changed_in = join_batch();
}

// In a busy range the key may only seem to be new.
void Replica::write_name(const KeyName& key, RangeToken range) {
  if (!busy_.is_busy(range)) return open_batch_.put(index_storage_key(key), {});
  names_in_doubt_.push_back(key);
  if (names_in_doubt_.size() == fetched_together_max) write_names_in_doubt();
}

// A name that is known went with this batch or an earlier one, so it is durable no later than the
// record.
void Replica::write_names_in_doubt() {
  if (names_in_doubt_.empty()) return;
  std::array<ByteView, fetched_together_max> names;
  std::ranges::transform(names_in_doubt_, names.begin(),
                         [](const KeyName& key) -> ByteView { return key.packed; });
  const auto is_new = written_names_.insert(std::span(names).first(names_in_doubt_.size()));
  for (std::size_t i = 0; i < names_in_doubt_.size(); ++i) {
    if (is_new[i] && !options_.bugs.has(PlantedBug::unread_key_has_name)) {
      open_batch_.put(index_storage_key(names_in_doubt_[i]), {});
    } else {
      ++counters_.names_spared;
    }
  }
  names_in_doubt_.clear();
}

void Replica::remove_name(const KeyName& key) {
  write_names_in_doubt();  // or this one might come back behind its removal
  written_names_.erase(key.packed);
  open_batch_.remove(index_storage_key(key));
}

void Replica::drop_record(Entry& entry) {
  open_batch_.remove(record_storage_key(entry.key));
  remove_name(entry.key);
  open_batch_.remove(tombstone_storage_key(entry.key));
  entry.tombstone_stored = false;
  if (std::exchange(entry.promise, Stored::no) != Stored::no) {
    open_batch_.remove(promise_storage_key(entry.key));
  }
  entry.changed_in = join_batch();
}

void Replica::note_tombstone(RangeToken range, const KeyName& key) {
  open_batch_.put(tombstone_storage_key(key), {});
  join_batch();
  tombstones_.clear_soon(range);
}

// ---- batches ----------------------------------------------------------------------------------

// All changes of one turn of the loop share a batch; the engine makes many batches share a sync.
BatchNumber Replica::join_batch() {
  ++counters_.changes;
  flush_soon();
  return open_number_;
}

void Replica::flush_soon() {
  if (std::exchange(flush_posted_, true)) return;
  executor_.post([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) flush();
  });
}

// A batch builds on those before: a record on its name, and on its leaf's being off the disk.
void Replica::flush() {
  flush_posted_ = false;
  if (failed_) return;
  write_names_in_doubt();
  leaves_.write_to(open_batch_);
  ++counters_.commits;
  const BatchNumber number = open_number_++;
  const std::size_t bytes = open_batch_.size_bytes();
  uncommitted_bytes_ += bytes;
  const bool forgets_to_sync = options_.bugs.has(PlantedBug::written_without_sync);
  engine_.commit(
      std::exchange(open_batch_, {}),
      forgets_to_sync ? storage::Durability::buffered : storage::Durability::chained,
      [this, alive = std::weak_ptr(alive_), number, bytes, began = executor_.now()](Status status) {
        if (alive.expired()) return;
        uncommitted_bytes_ -= bytes;
        counters_.commit_latency.observe(executor_.now() - began);
        on_committed(number, status);
      });
}

// As when_durable(), and for what has not been given to the engine yet.
void Replica::when_settled(Task task) {
  if (failed_) return;
  gate(flush_posted_ ? open_number_ : open_number_ - 1, {},
       [task = std::move(task)](const ReplicaReply&) mutable { task(); });
}

void Replica::gate(BatchNumber batch, ReplicaReply&& answer, ReplyCallback&& reply) {
  const bool is_durable =
      batch <= durable_number_ || options_.bugs.has(PlantedBug::answered_before_durable);
  if (is_durable) return reply(answer);
  gated_.add(batch, std::move(answer), std::move(reply), executor_.now());
}

void Replica::on_committed(BatchNumber batch, const Status& status) {
  if (failed_) return;
  if (!status) return fail_with(status.error());
  GREY_CHECK(batch == durable_number_ + 1);
  durable_number_ = batch;
  const std::weak_ptr<char> alive = alive_;
  while (gated_.has_one_up_to(durable_number_)) {
    GatedAnswers::Gated next = gated_.take_first();
    next.answer.commit_wait = executor_.now() - next.since;
    next.reply(next.answer);
    if (alive.expired() || failed_) return;
  }
  evict();
}

// What is in memory may be ahead of the disk now, so nothing more may be answered from it.
void Replica::fail_with(Error error) {
  failed_ = true;
  gated_.clear();
  on_fatal_(std::move(error));
}

// ---- memory -----------------------------------------------------------------------------------

Replica::Entry& Replica::entry_for(const ReplicaRequest& request) {
  const KeyName& key = request.key;
  if (Entry* const known = entries_.find(key.packed)) {
    ++counters_.cache_hits;
    touch(*known);
    return *known;
  }
  Entry& entry = young_.emplace_front();
  entry.key = key;
  entry.place = young_.begin();
  entries_.insert(entry);
  cached_bytes_ += size_of(entry);
  if (may_stay_unread(request)) {
    ++counters_.unread_accepts;
    entry.promise = Stored::unknown;
  } else {
    ++counters_.cache_misses;
    load(entry);
  }
  return entry;
}

// To move it to the front of its list would touch its neighbours, which are seldom in the
// processor's cache.
void Replica::touch(Entry& entry) {
  entry.asked_for = true;
  if (!std::exchange(entry.is_old, false)) return;
  old_bytes_ -= size_of(entry);
  young_.splice(young_.begin(), old_, entry.place);
}

void Replica::retire(Entry& entry) {
  const std::size_t size_before = size_of(entry);
  if (const auto bytes = entry.state.accepted.value.size(); bytes > options_.value_kept_bytes) {
    entry.state.accepted.value = {};
    entry.value_left_out = left_out(bytes);
  }
  const std::size_t size = size_of(entry);
  cached_bytes_ += size - size_before;
  old_bytes_ += size;
  entry.is_old = true;
  old_.splice(old_.begin(), young_, entry.place);
}

void Replica::drop(Entry& entry) {
  const std::size_t size = size_of(entry);
  cached_bytes_ -= size;
  if (entry.is_old) old_bytes_ -= size;
  entries_.erase(entry);
  (entry.is_old ? old_ : young_).erase(entry.place);
}

// Who has been asked for gets a second chance (CLOCK), but not all of them at once: the loop would
// stand still meanwhile. Values go first, but leave half of the room to those that are asked for.
void Replica::evict() {
  int chances_left = 32;
  const std::size_t max = options_.cache_bytes_max;
  auto oldest = young_.end();
  while (cached_bytes_ > max) {
    if (oldest == young_.begin() || old_bytes_ > max / 2) {
      if (old_.empty()) return;
      drop(old_.back());
      prefetch_next_to_go(old_, 1);
      if (!old_.empty()) entries_.fetch_place(entries_.hash_of(old_.back().name()));
      continue;
    }
    Entry& entry = *std::prev(oldest);
    if (is_busy(entry)) {
      --oldest;  // the engine does not have it yet
    } else if (std::exchange(entry.asked_for, false) && chances_left-- > 0) {
      young_.splice(young_.begin(), young_, entry.place);
    } else {
      retire(entry);
      prefetch_next_to_go(young_, options_.value_kept_bytes + 1);
    }
  }
}

// Large values are here in passing only.
std::size_t Replica::size_of(const Entry& entry) const noexcept {
  constexpr std::size_t overhead_bytes = 128;  // in the list and the table; the value's owners
  const std::size_t value = entry.state.accepted.value.size();
  return sizeof(Entry) + overhead_bytes + entry.key.packed.heap_bytes() +
         (is_large(value) ? 0 : value);
}

void Replica::check_invariants() const {
  for (const auto& [range, state] : range_states_) {
    GREY_CHECK(lost_ranges_.contains(range) == (state.memory != RangeMemory::whole));
  }
  std::size_t bytes = 0;
  const auto check = [&](const Entry& entry) {
    GREY_CHECK(entries_.find(entry.name()) == &entry);
    bytes += size_of(entry);
    GREY_CHECK(entry.changed_in <= open_number_);
    if (entry.calls_open == 0 && entry.load_error == ErrorCode::ok) {
      Acceptor::check_invariants({}, entry.state);
    }
  };
  std::ranges::for_each(young_, check);
  std::ranges::for_each(old_, check);
  GREY_CHECK(bytes == cached_bytes_);
  std::size_t loading = 0;
  for (const auto& [name, line] : lines_) {
    GREY_CHECK(entries_.at(name).calls_open > 0);
    loading += line.size();
  }
  GREY_CHECK(loading >= loading_);  // those being answered are still in their line
  GREY_CHECK(young_.size() + old_.size() == entries_.size());
  std::size_t old_bytes = 0;
  for (const Entry& entry : old_) {
    GREY_CHECK(entry.is_old && !is_busy(entry));
    old_bytes += size_of(entry);
  }
  GREY_CHECK(old_bytes == old_bytes_);
  GREY_CHECK(durable_number_ < open_number_);
  busy_.check_invariants();
}

}  // namespace grey::cluster
