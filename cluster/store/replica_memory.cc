// What a replica does about memory that it has lost: of a range, or of a key whose record or
// promise cannot be read (register.md, rules 16 and 17).
#include <algorithm>
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/replica.h"
#include "storage/record_frame.h"

namespace grey::cluster {

// A state that cannot be read speaks for every key of the range: all of them have lost something.
Status Replica::take_range_state(const storage::KeyValue& stored) {
  const auto token = parse_range_storage_key(stored.key);
  if (!token) return std::unexpected(token.error());
  if (!shard_.holds(*token)) return {};
  const auto opened = storage::open_record(stored.key, stored.value, range_version_max);
  if (!opened && opened.error().code != ErrorCode::storage_corrupt) {
    return std::unexpected(opened.error());
  }
  const auto state = opened ? decode_range_state(opened->payload, opened->version)
                            : Result<RangeState>(std::unexpected(opened.error()));
  if (state) {
    range_states_[*token] = {*state};
    set_memory(*token, state->memory);
  } else {
    ++counters_.faulty_records;
    forget(*token, [] {});
  }
  return {};
}

RangeMemory Replica::memory_of(RangeToken range) const {
  const auto* const found = range_states_.find(range);
  return found == nullptr ? RangeMemory::whole : found->second.memory;
}

Ballot Replica::promise_of(RangeToken range) const {
  const auto* const found = range_states_.find(range);
  return found == nullptr ? Ballot() : found->second.promised;
}

Ballot Replica::purge_floor_of(RangeToken range) const {
  const auto* const found = range_states_.find(range);
  return found == nullptr ? Ballot() : found->second.purge_floor;
}

RangeState& Replica::set_memory(RangeToken range, RangeMemory memory) {
  if (memory == RangeMemory::whole) {
    lost_ranges_.erase(range);
  } else {
    lost_ranges_.insert(range);
  }
  RangeState& state = range_states_[range];
  state.memory = memory;
  return state;
}

void Replica::report_fault(RangeToken range, Token token) {
  ++counters_.faulty_records;
  leaves_.doubt(range, token);
  busy_.interrupt(range);
  drop_cached(token);
  if (on_fault_) on_fault_(range, token);
}

void Replica::restate(RangeToken range) {
  ++counters_.faulty_records;
  const auto* const found = range_states_.find(range);
  if (!failed_ && found != nullptr) write_range(range, found->second);
}

// What is cached may be sound where the disk is not, and only a key that is read from there is
// found to be faulty, and mended. What is being written is on its way to the disk anyhow.
void Replica::drop_cached(Token token) {
  for (std::list<Entry>* const list : {&young_, &old_}) {
    for (auto at = list->begin(); at != list->end();) {
      Entry& entry = *at++;
      if (entry.key.token == token && !is_busy(entry)) drop(entry);
    }
  }
}

bool Replica::has_lost(const Arc& range) const {
  const std::vector<Span> spans = spans_of(range);
  return options_.memory_lost || std::ranges::any_of(options_.tokens_lost, [&](const Span& lost) {
           return std::ranges::any_of(spans,
                                      [&lost](const Span& span) { return span.overlaps(lost); });
         });
}

// Leaves lie elsewhere on the disk than their records, and know nothing of the loss.
void Replica::doubt_lost_leaves() {
  if (options_.tokens_lost.empty()) return;
  for (const Arc& range : options_.ranges) {
    if (has_lost(range)) leaves_.doubt(range.end, Span{0, ~Token{0}});
  }
}

void Replica::load_lives(std::move_only_function<void(Status)> done) {
  auto [first, last] = KnownLives::storage_bounds();
  constexpr std::size_t entries_max = 1u << 20;
  engine_.scan(first, last, entries_max, std::size_t{1} << 30, nullptr,
               [this, alive = std::weak_ptr(alive_),
                done = std::move(done)](const Result<storage::ScanPage>& page) mutable {
                 if (alive.expired()) return;
                 if (!page) return done(std::unexpected(page.error()));
                 for (const storage::KeyValue& stored : page->entries) lives_.load(stored);
                 if (options_.process.incarnation != 0) {
                   lives_.begin(options_.process, options_.memory_lost, open_batch_);
                   join_batch();
                 }
                 leaves_.open([this, done = std::move(done)](Status opened) mutable {
                   if (!opened) return done(std::move(opened));
                   doubt_lost_leaves();
                   // What has been forgotten must stay so.
                   when_settled([done = std::move(done)]() mutable { done({}); });
                 });
               });
}

void Replica::note_lives(const std::vector<Life>& lives) {
  if (failed_) return;
  for (const Life& life : lives) {
    if (lives_.note(life, 0, open_batch_)) join_batch();
  }
}

Status Replica::meet(const Life& life, std::uint64_t process_nonce) {
  if (Status known = lives_.check(life, process_nonce); !known) return known;
  if (!failed_ && lives_.note(life, process_nonce, open_batch_)) join_batch();
  return {};
}

void Replica::forget(RangeToken range, Task done) {
  if (failed_) return;
  const RangeState& state = set_memory(range, RangeMemory::lost);
  busy_.interrupt(range);
  mendable_.clear();
  gate(write_range(range, state), {},
       [done = std::move(done)](const ReplicaReply&) mutable { done(); });
}

void Replica::fence(RangeToken range, const Ballot& fence, Task done) {
  if (failed_) return;
  RangeState& state = set_memory(range, RangeMemory::fenced);
  state.promised = std::max(state.promised, fence);
  gate(write_range(range, state), {},
       [done = std::move(done)](const ReplicaReply&) mutable { done(); });
}

void Replica::raise_promise(RangeToken range, const Ballot& ballot) {
  if (failed_ || ballot <= promise_of(range)) return;
  RangeState& state = range_states_[range];
  state.promised = ballot;
  write_range(range, state);
}

// Votes are answers, and an answer speaks of nothing that is not durable yet: the range has its
// vote only then.
void Replica::regain(RangeToken range, const Ballot& purge_floor, Task done) {
  if (failed_) return;
  RangeState& state = range_states_[range];
  state.purge_floor = std::max(state.purge_floor, purge_floor);
  RangeState whole = state;
  whole.memory = RangeMemory::whole;
  const BatchNumber batch = write_range(range, whole);
  gate(batch, {}, [this, range, batch, done = std::move(done)](const ReplicaReply&) mutable {
    // Unless it has been lost again meanwhile, perhaps in the same batch.
    const HeldRange& now = range_states_[range];
    if (now.changed_in == batch && now.memory == RangeMemory::fenced) {
      set_memory(range, RangeMemory::whole);
      tombstones_.clear_soon(range);
    }
    done();
  });
}

// Whatever has a vote must not be changed by what others hold: it may have promised not to accept
// that.
void Replica::serve_restore(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply) {
  const bool is_faulty_here = entry.load_error == ErrorCode::storage_corrupt;
  if (entry.load_error != ErrorCode::ok && !is_faulty_here) {
    return refuse(entry.load_error, std::move(reply));
  }
  const auto& restore = std::get<RestoreRequest>(request.body);
  if (restore.news_of_lives != lives_.news()) return refuse(ErrorCode::cancelled, std::move(reply));
  if (restore.is_faulty) return make_faulty(entry, request, std::move(reply));
  if (is_faulty_here) {
    if (!mendable_.contains(entry.key.token)) return refuse(entry.load_error, std::move(reply));
    end_mending(entry.key.token);
    entry.load_error = ErrorCode::ok;
    erase(entry, request.range);
    // That comes to the disk after this batch. A crash in between must not make the key absent.
    if (is_large(value_bytes_of(request))) write_faulty_record(entry);
  } else if (memory_of(request.range) != RangeMemory::fenced) {
    return gate(entry.changed_in, {}, std::move(reply));
  }
  store(entry, request, std::move(reply));
}

void Replica::make_faulty(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply) {
  if (memory_of(request.range) != RangeMemory::fenced) {
    return refuse(ErrorCode::storage_corrupt, std::move(reply));
  }
  erase(entry, request.range);
  write_faulty_record(entry);
  entry.load_error = ErrorCode::storage_corrupt;
  // It goes the way of a key that a read has found to be faulty, but not before the disk says so.
  ++entry.calls_open;
  keep_waiting(entry, {request.epoch, request.range, request.key, ReadRequest{}},
               [reply = std::move(reply)](const ReplicaReply&) mutable { reply({}); });
  refuse_once_durable(entry);
}

// Nothing at all is no sound record to anybody who reads it. Without its name a listing would take
// the key for absent.
void Replica::write_faulty_record(Entry& entry) {
  open_batch_.put(record_storage_key(entry.key), {});
  open_batch_.put(index_storage_key(entry.key), {});
  entry.changed_in = join_batch();
}

// What could not be read goes, whichever of the entries it was, so that nothing of it is left if no
// other replica has a record of the key.
void Replica::erase(Entry& entry, RangeToken range) {
  const std::size_t size_before = size_of(entry);
  leaves_.doubt(range, entry.key.token);
  entry.state = {};
  entry.digest = {};
  entry.value_left_out = LeftOut::no;
  entry.promise = Stored::no;
  open_batch_.remove(record_storage_key(entry.key));
  remove_name(entry.key);
  open_batch_.remove(promise_storage_key(entry.key));
  open_batch_.remove(tombstone_storage_key(entry.key));
  entry.tombstone_stored = false;
  entry.changed_in = join_batch();
  cached_bytes_ += size_of(entry) - size_before;
}

}  // namespace grey::cluster
