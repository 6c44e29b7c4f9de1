// One replica of many registers: runs the acceptor over a storage engine. It keeps recently used
// states in memory, writes every change through the engine, and lets no answer leave before
// everything that the answer speaks of is on stable storage (register.md, rules 2 and 3; rule 16
// for records that fail their checksum: such a key gets no vote).
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "cluster/register/acceptor.h"
#include "cluster/register/name_table.h"
#include "cluster/register/range_map.h"
#include "cluster/ring/ring.h"
#include "cluster/ring/shard.h"
#include "cluster/store/busy_ranges.h"
#include "cluster/store/gated_answers.h"
#include "cluster/store/known_lives.h"
#include "cluster/store/leaf_keeper.h"
#include "cluster/store/stored_key.h"
#include "cluster/store/tombstone_keeper.h"
#include "cluster/store/written_names.h"
#include "metrics/histogram.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace grey::cluster {

struct ReplicaOptions {
  std::uint64_t epoch = 1;
  NodeId self = 0;
  Process process = {};  // of this node, now; incarnation 0: not to be remembered
  std::size_t cache_bytes_max = 64u << 20;  // key states kept in memory; more while being written
  /// Where that is short, the state of a key stays longer than its value, unless that is this
  /// small.
  std::size_t value_kept_bytes = 512;
  /// Changes that the engine has not made durable yet; writes beyond it are answered overloaded.
  std::size_t uncommitted_bytes_max = 32u << 20;
  /// A value from this size on goes to the engine on a way of its own (Engine::put_large), and is
  /// not kept in memory once it is there. Half of what is committed at once: a commit with more
  /// would hold up the others.
  std::size_t large_value_bytes = SharedBytes::large_bytes;
  /// Requests that wait for the engine, to load their key or to make a change durable; more are
  /// answered overloaded. A disk that stands still would collect them without end.
  std::size_t waiting_max = 16'384;
  /// The arcs of the ranges that it holds and sums up for repair (LeafKeeper); of others it takes
  /// requests, too.
  std::vector<Arc> ranges;
  Duration leaf_rest_period = std::chrono::minutes(2);
  /// What the engine holds may be older than what this replica has said: none of these ranges has a
  /// vote before it has recovered (rule 17).
  bool memory_lost = false;
  /// The same for ranges with any of these tokens only: files with some of their records are gone.
  std::vector<Span> tokens_lost = {};
  BusyRangeOptions busy = {};
  WrittenNamesOptions written_names = {};
  [[no_unique_address]] PlantedBugs bugs;
};

struct ReplicaCounters {
  std::uint64_t requests = 0;  // of coordinators and repairs
  std::uint64_t restored = 0;  // keys, of its own recovery
  std::uint64_t cache_hits = 0;
  std::uint64_t cache_misses = 0;
  std::uint64_t unread_accepts = 0;  // neither of the two: the key's state was not needed
  std::uint64_t names_spared = 0;    // of those: the index was known to have the name
  std::uint64_t commits = 0;         // batches handed to the engine
  std::uint64_t changes = 0;         // register changes in them
  std::uint64_t large_values = 0;    // written beside them
  std::uint64_t faulty_records = 0;  // reads that failed a checksum
  std::uint64_t overloaded = 0;      // requests refused, to bound what waits
  std::uint64_t unreadable = 0;      // records refused, since the disk failed to read their key
  metrics::LatencyHistogram commit_latency = {};  // of batches, until they are durable
};

class Replica {
 public:
  using ReplyCallback = GatedAnswers::ReplyCallback;
  /// The engine failed in a way that forbids going on (a failed fsync, a full disk): the replica
  /// answers nothing any more.
  using FatalCallback = std::move_only_function<void(Error)>;

  /// Takes requests for the ranges of `shard` only; the engine may hold those of others, too.
  Replica(const ReplicaOptions& options, Shard shard, transport::Executor& executor,
          storage::Engine& engine, FatalCallback on_fatal);
  ~Replica();

  /// Loads the range states and the leaves; no request may come before `done`.
  void open(std::move_only_function<void(Status)> done);

  /// Answers `request` once that is safe; perhaps from inside the call. A request is answered once,
  /// or never if the replica has failed or is destroyed.
  void handle(const ReplicaRequest& request, ReplyCallback&& reply);

  /// What it holds of a key and of its range. Valid until it is asked for anything else.
  struct Sight {
    const KeyState& key;
    const RangeState& range;
  };
  /// Its state of a key, if it may speak of it now: it is in memory, all of it is on stable
  /// storage, and it has a vote. Else handle() is the way.
  std::optional<Sight> look(RangeToken range, ByteView key, bool wants_value);
  /// Its record likewise, but also while that is on its way to the disk: only for who knows by
  /// other means that it is chosen. Else null.
  const Record* accepted(RangeToken range, ByteView key, bool wants_value) const;
  /// Has the processor fetch what it holds of these keys, fetched_together_max at most, at once.
  void fetch(std::span<const ByteView> keys) const;
  /// The same for the state of a range.
  [[gnu::always_inline]] void fetch(RangeToken range) const noexcept { range_states_.fetch(range); }
  /// The same for all that these requests need, fetched_together_max at most.
  void fetch(std::span<const ReplicaRequest> requests) const;
  /// The answer to a READ, on the same terms.
  std::optional<ReplicaReply> read_at_once(const ReplicaRequest& request);

  /// Runs `task` once everything that the engine has been given so far is on stable storage;
  /// perhaps from inside the call, never if the replica has failed. For answers that were not made
  /// by handle(): what they read of the engine may not be durable yet.
  void when_durable(Task task);
  /// The same for everything that has been accepted so far: also for what the engine has not been
  /// given yet, and for large values, which go there on their own. For answers about the leaves.
  void when_at_rest(Task task);
  /// Before an orderly end, when no requests come any more: as when_at_rest(), and the next open()
  /// finds all leaves that are known now.
  void settle_to_end(Task done);

  /// What it holds of each of ReplicaOptions::ranges, summed up. To have a leaf counted that may be
  /// wrong, doubt() it.
  std::uint64_t epoch() const noexcept { return options_.epoch; }
  const LeafKeeper& leaves() const noexcept { return leaves_; }
  void doubt(RangeToken range, const Span& tokens) { leaves_.doubt(range, tokens); }
  /// To be called by whoever compares the range, each time: a busy one has no sums otherwise.
  void want_sums(RangeToken range) { busy_.want_sums(range); }
  std::size_t busy_ranges() const noexcept { return busy_.count(); }

  /// Tells of each key of which it has refused a record that is newer than its own. Others may have
  /// chosen that, and whoever proposed it does not listen any more once they have.
  using MissListener = std::move_only_function<void(const KeyName&)>;
  void tell_of_misses(MissListener listener) { on_miss_ = std::move(listener); }

  const TombstoneKeeper& tombstones() const noexcept { return tombstones_; }
  /// The key's record is a tombstone without an entry of its own: an older program has written it,
  /// and nobody else would ever find it. It is no harm to be wrong.
  void note_tombstone(RangeToken range, const KeyName& key);
  /// Keys of the range could not be read for a while: tombstones among them may have been left.
  void look_for_tombstones(RangeToken range) { tombstones_.clear_soon(range); }

  // ---- lost memory (rules 16 and 17); cluster/store/recoveries.h drives it ----------------------

  /// Tells of each key that cannot be read, by its range and token, whenever it is asked for.
  using FaultListener = std::move_only_function<void(RangeToken, Token)>;
  void tell_of_faults(FaultListener listener) { on_fault_ = std::move(listener); }
  /// From here on the range has no vote, also after a restart once `done` has been called.
  void forget(RangeToken range, Task done);
  /// The range's other replicas have promised `fence`, which is above whatever this one may have
  /// promised. New records are stored from here on; RestoreRequests bring the old ones.
  void fence(RangeToken range, const Ballot& fence, Task done);
  /// The range accepts nothing below `ballot` any more, whether it has a vote or not; durable
  /// before anything that is answered from here on.
  void raise_promise(RangeToken range, const Ballot& ballot);
  /// It has all that the others had: when `done` is called the range has its vote back.
  void regain(RangeToken range, const Ballot& purge_floor, Task done);
  RangeMemory memory_of(RangeToken range) const;
  Ballot promise_of(RangeToken range) const;
  Ballot purge_floor_of(RangeToken range) const;
  bool has_lost_ranges() const noexcept { return !lost_ranges_.empty(); }
  /// A key of that token was found to be faulty by somebody else.
  void report_fault(RangeToken range, Token token);
  /// A RestoreRequest erases a faulty key, with all of its votes. It is refused (storage_corrupt)
  /// unless it comes between these calls, and no key of that token has changed since the first, nor
  /// a range been forgotten: who copies from the others knows nothing of later votes.
  void begin_mending(Token token) { mendable_.insert(token); }
  void end_mending(Token token) { mendable_.erase(token); }
  /// The stored state of the range was found to be faulty: it is written anew, as it is known here.
  void restate(RangeToken range);
  /// Accepts nothing any more that an earlier life of one of these nodes has proposed; durable
  /// before anything that is answered from here on.
  void note_lives(const std::vector<Life>& lives);
  /// Another node has connected. Fails with disk_rolled_back if it is known in a newer life.
  Status meet(const Life& life, std::uint64_t process_nonce);
  /// What it remembers of the lives of all nodes.
  const KnownLives& lives() const noexcept { return lives_; }

  struct HeldRange : RangeState {
    BatchNumber changed_in = 0;  // the last batch that carries a change of the state
    BallotCeiling keys = {};     // of those that were met since the start; of all if it is busy
  };
  /// All range states known, in order of their tokens.
  const RangeMap<HeldRange>& ranges() const noexcept { return range_states_; }
  const ReplicaCounters& counters() const noexcept { return counters_; }
  std::size_t cached_bytes() const noexcept { return cached_bytes_; }
  std::size_t written_names_bytes() const noexcept { return written_names_.memory_bytes(); }
  bool is_device_bound() const noexcept { return engine_.is_device_bound(); }
  /// Requests that wait for the engine.
  std::size_t waiting() const noexcept { return loading_ + gated_.size(); }
  /// Replaces ReplicaOptions::waiting_max; who waits already is not turned away.
  void limit_waiting(std::size_t requests) noexcept { options_.waiting_max = requests; }
  void check_invariants() const;

 private:
  struct Waiting {
    ReplicaRequest request;
    ReplyCallback reply;
  };
  enum class Stored : std::uint8_t { no, yes, unknown };  // the last: the key was not read
  /// Whether only the engine has the value. A small one may need no job, a medium one can share it.
  enum class LeftOut : std::uint8_t { no, small, medium, large };
  static LeftOut left_out(std::size_t value_bytes) noexcept;
  struct Entry {
    ByteView name() const noexcept { return key.packed; }
    /// Has the processor fetch what it points to.
    [[gnu::always_inline]] void fetch_parts() const noexcept {
      __builtin_prefetch(name().data());
      prefetch_bytes(state.accepted.value.view().data(), 0, 2 * cache_line_bytes);
      state.accepted.value.fetch_owners();
    }

    // What every request looks at is together at the begin: each line of memory may be a cache
    // miss.
    KeyName key;
    BatchNumber changed_in = 0;            // the last batch that carries a change of this key
    ErrorCode load_error = ErrorCode::ok;  // why there is no state: the key gets no vote
    /// Calls to the engine that the key's requests wait for: while it is loaded, and while a
    /// large value is written or read.
    std::uint8_t calls_open = 0;
    Stored promise = Stored::no;    // a record of its own in the engine
    bool tombstone_stored = false;  // the engine has an entry that says that it is one
    LeftOut value_left_out = LeftOut::no;
    bool is_old = false;     // it is in old_
    bool asked_for = false;  // since evict() last looked at it
    KeyState state;
    Digest digest;  // of the accepted record
    std::list<Entry>::iterator place;
  };
  // With its links in a list it fills five lines of memory. jemalloc's next size has six.
  static_assert(sizeof(Entry) + 2 * sizeof(void*) <= 320);

  Entry* entry_at_hand(const RangeState& range, ByteView key, bool wants_value) const;
  Entry& entry_for(const ReplicaRequest& request);
  bool may_stay_unread(const ReplicaRequest& request);
  void load(Entry& entry);
  void load_value(Entry& entry);
  void load_with_others(const KeyName& key, StoredKey::Part part);
  void load_wanted();
  void load_by_job(std::vector<StoredKey> wanted);
  using RunJob = decltype(&storage::Engine::run);
  void load_if_small(std::vector<StoredKey> wanted, RunJob run);
  void take_all_read(std::span<StoredKey> keys, ByteView read);
  void load_alone(const KeyName& key, StoredKey::Part part);
  void take_loaded(StoredKey& stored);
  static void take_state(Entry& entry, StoredKey& stored);
  void take_value(Entry& entry, StoredKey& stored);
  void on_loaded(ByteView packed);
  void refuse_once_durable(const Entry& entry);
  void serve_waiting(ByteView packed);
  void keep_waiting(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply);
  bool overloaded_by(const ReplicaRequest& request) const noexcept;
  void refuse(ErrorCode error, ReplyCallback&& reply) const;
  void serve(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply);
  void note_refusal(const Entry& entry, const ReplicaRequest& request);
  void serve_range(const ReplicaRequest& request, ReplyCallback&& reply);
  void serve_restore(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply);
  void store(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply);
  BatchNumber write_range(RangeToken range, const RangeState& state);
  void make_faulty(Entry& entry, const ReplicaRequest& request, ReplyCallback&& reply);
  void write_faulty_record(Entry& entry);
  void erase(Entry& entry, RangeToken range);
  void load_lives(std::move_only_function<void(Status)> done);
  Status take_range_state(const storage::KeyValue& stored);
  RangeState& set_memory(RangeToken range, RangeMemory memory);
  bool has_lost(const Arc& range) const;
  void doubt_lost_leaves();
  void drop_cached(Token token);
  void write_promise(Entry& entry);
  void write_record(Entry& entry, bool created, RangeToken range);
  void write_name(const KeyName& key, RangeToken range);
  void write_names_in_doubt();
  void drop_record(Entry& entry);
  void remove_name(const KeyName& key);
  void write_large_record(Entry& entry, bool created, RangeToken range, ReplicaReply&& answer,
                          ReplyCallback&& reply);
  void on_large_written(ByteView packed, const Digest& digest, RangeToken range,
                        ReplicaReply&& answer, ReplyCallback&& reply);
  void end_large_write(std::uint64_t number);
  void leave_out_value(Entry& entry);
  /// The request cannot be served before load_value().
  static bool needs_value(const Entry& entry, const ReplicaRequest& request);
  static std::size_t value_bytes_of(const ReplicaRequest& request) {
    const Record* record = record_of(request);
    return record == nullptr ? 0 : record->value.size();
  }
  bool is_large(std::size_t value_bytes) const noexcept {
    return value_bytes >= options_.large_value_bytes;
  }
  BatchNumber join_batch();
  void flush_soon();
  void when_settled(Task task);
  void gate(BatchNumber batch, ReplicaReply&& answer, ReplyCallback&& reply);
  void flush();
  void on_committed(BatchNumber batch, const Status& status);
  void fail_with(Error error);
  bool is_busy(const Entry& entry) const noexcept {
    return entry.calls_open > 0 || entry.changed_in > durable_number_;
  }
  void touch(Entry& entry);
  void retire(Entry& entry);
  void drop(Entry& entry);
  void evict();
  std::size_t size_of(const Entry& entry) const noexcept;

  ReplicaOptions options_;
  const Shard shard_;
  Acceptor acceptor_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  FatalCallback on_fatal_;
  bool failed_ = false;
  std::size_t uncommitted_bytes_ = 0;
  std::size_t loading_ = 0;        // requests in lines_
  std::size_t loading_bytes_ = 0;  // values in them that are not large
  std::size_t large_bytes_ = 0;    // large values that wait or are being written
  std::uint64_t large_writes_begun_ = 0;
  std::set<std::uint64_t> large_writes_;                    // under way, by their numbers
  std::deque<std::pair<std::uint64_t, Task>> after_large_;  // each waits for all up to a number
  // Callbacks that outlive the replica find this expired.
  std::shared_ptr<char> alive_ = std::make_shared<char>();

  RangeMap<HeldRange> range_states_;
  std::set<RangeToken> lost_ranges_;  // those of them whose memory is not whole
  std::set<Token> mendable_;          // see begin_mending()
  NameTable<Entry> entries_;
  std::list<Entry> young_;  // the next to be looked at by evict() last
  // Where memory is short, who has not been asked for lately is here, without its value. To vote on
  // the next write takes the rest only.
  std::list<Entry> old_;
  // Who waits for the engine, by Entry::name(). Apart from the entries, which outlive the wait.
  std::map<ByteView, std::vector<Waiting>> lines_;
  std::vector<StoredKey> wanted_;  // to be loaded together
  std::size_t cached_bytes_ = 0;
  std::size_t old_bytes_ = 0;

  storage::WriteBatch open_batch_;
  std::vector<KeyName> names_in_doubt_;  // of its records: the index may have them already
  Bytes record_key_, sealed_;            // scratch
  bool flush_posted_ = false;
  BatchNumber open_number_ = 1;     // the batch being filled
  BatchNumber durable_number_ = 0;  // all up to here are on stable storage
  GatedAnswers gated_;
  LeafKeeper leaves_;
  BusyRanges busy_;
  WrittenNames written_names_{options_.written_names};
  TombstoneKeeper tombstones_;
  FaultListener on_fault_;
  MissListener on_miss_;
  KnownLives lives_{options_.self};
  ReplicaCounters counters_;
};

}  // namespace grey::cluster
