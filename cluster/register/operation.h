// One operation on one key, from its first message to its answer: the proposer of the per-key Paxos
// register. Pure: it takes replies and time-outs and returns the next step; the coordinator sends.
// The rules it carries (register.md): 4, 6, 7, 8, 10, 11, 12 and 15; each is named where it acts.
#pragma once
#include <algorithm>
#include <array>
#include <bitset>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/error.h"
#include "base/prefetch.h"
#include "cluster/register/agreement.h"
#include "cluster/register/ballot.h"
#include "cluster/register/expectation.h"
#include "cluster/register/messages.h"
#include "cluster/register/operation_stages.h"
#include "cluster/register/planted_bug.h"
#include "cluster/register/record.h"
#include "flowcontrol/fair_queue.h"

namespace grey::cluster {

/// How many replicas an answer needs. A write: majority or all. A get of stale_one is a *stale
/// read*: one replica's record as it is, which others may have replaced long ago.
enum class Level : std::uint8_t { majority, all, stale_one };

/// When a write is answered: once it is chosen, or (async) once it is on its way.
enum class Durability : std::uint8_t { synced, async };

enum class OperationKind : std::uint8_t { get, put, remove, cas, resolve };

constexpr bool is_write(OperationKind kind) noexcept {
  return kind == OperationKind::put || kind == OperationKind::remove || kind == OperationKind::cas;
}

struct OperationRequest {
  OperationKind kind = OperationKind::get;
  KeyName key;
  Placement placement;
  OperationId id;            // unused by get; resolve: the operation in question
  BallotWindow window;       // unused by get
  SharedBytes value;         // put, cas
  Expectation expected;      // cas
  bool cas_removes = false;  // cas: the new state is "absent" instead of `value`
  Level level = Level::majority;
  Durability durability = Durability::synced;  // writes
  bool wants_value = true;                     // get; false: only whether there is one
  flowcontrol::FlowId flow = 0;                // whose it is, should it have to wait for room
  std::uint64_t ttl_ms = 0;                    // put, cas: how long the value lives; 0: for ever
  std::uint64_t expires_at_ms = 0;  // put, cas: filled in by the coordinator, from its wall clock
};

struct OperationResult {
  /// ok; not_found (get); precondition_failed (cas, with the record found); deadline_exceeded,
  /// no_quorum, window_stale (all: not applied); not_all_replicas (a write of level all: applied,
  /// not on all); not_all_agreed (a get of level all: nothing is said); outcome_unknown. Of
  /// resolve: ok = applied, cancelled = never applied and never will be, outcome_unknown = nobody
  /// will ever know; deadline_exceeded and no_quorum tell nothing of the write.
  ErrorCode error = ErrorCode::ok;
  Record record;                 // get: what was read; put, remove, cas: what was written
  std::uint64_t round_seen = 0;  // the highest round in use, for the client's next window
  Ballot home_ballot;      // the latest of the range's home, if it ran there: a window's `low`
  bool fast_path = false;  // applied in one round under a range promise
  /// Of an operation that took CoordinatorOptions::slow_after or longer.
  std::shared_ptr<const EndedStages> stages = {};
  bool expiry = false;  // an expiry write was chosen on the way (rule 19)
  /// An async write's answer that left early: proposed, and neither known to be chosen nor to be on
  /// any disk. It says nothing that another operation could rest on.
  bool early = false;
  bool value_unread = false;  // of a CAS that has failed: `record` may lack its value's bytes
  /// If it ended as overloaded for want of room for a value: how large that was.
  std::uint32_t dropped_value_bytes = 0;
};

/// What the coordinator does next for an operation. Every answer of a replica yields one, so it
/// fits into registers: what is to be sent, or told, stays with the operation.
struct Step {
  /// turn: a get has to prepare, and has not the turn of its key. It begins anew when it may.
  enum class Kind : std::uint8_t { wait, read, prepare, accept, pause, turn, finish };
  Kind kind = Kind::wait;
  bool want_values = false;     // read: from all replicas (else from the one nearest); prepare
  bool nearest_only = false;    // read: of no other replica
  bool majority_first = false;  // read, accept: others later, or if these do not agree soon
  bool no_values = false;       // read: of nobody
  bool hurry = false;           // wait, pause: only a short moment
  std::uint32_t tries = 0;      // pause: read rounds so far before a read, else rounds lost

  /// Of a read, for one replica.
  bool asks_for_value(bool is_nearest) const noexcept {
    return !no_values && (want_values || is_nearest);
  }
};

/// Mints ballots that no other attempt of this process ever had.
class BallotSource {
 public:
  virtual ~BallotSource() = default;
  /// A new ballot in `round` of the current epoch.
  virtual Ballot mint(std::uint64_t round) = 0;
  virtual std::uint64_t epoch() const = 0;
  /// The round of the latest promise of the range that this node has asked for. Nothing is prepared
  /// there: a home takes all ballots of its interval for those of its one-round writes (rule 10).
  virtual std::uint64_t promise_round(RangeToken) const { return 0; }
  /// This node's wall clock. It decides only when an expiry write is tried (rule 19), never what is
  /// chosen or in which order. 0, as here: nothing ever expires.
  virtual std::uint64_t unix_time_ms() const { return 0; }
};

class Operation {
 public:
  Operation(OperationRequest&& request, std::uint64_t round_seen, BallotSource& ballots,
            PlantedBugs bugs = {});

  /// Tells of a round in use, so that the first PREPARE goes above it; before the start.
  void note_round(std::uint64_t round) noexcept { round_seen_ = std::max(round_seen_, round); }
  /// Whether it is its node's one proposer of the key.
  void set_turn(bool has) noexcept { has_turn_ = has; }
  bool has_turn() const noexcept { return has_turn_; }
  /// Starts a GET: by asking for agreement, or one replica for a stale read.
  Step begin_read();
  /// Starts by preparing a ballot of its own: any coordinator, any key (also for resolve).
  Step begin_prepare();
  /// Starts a put or remove with one ACCEPT under the range promise `home` (rule 8), or a cas on
  /// `last_write`, the home's last chosen write of this promise (rule 9).
  Step begin_home_accept(const Ballot& home, const Record* last_write);
  /// Starts a cas by reading under the range promise `home` (rule 10).
  Step begin_home_read(const Ballot& home);

  /// A replica answered the current step's message.
  Step on_reply(std::size_t replica, const ReplicaReply& reply);
  /// No answer to the current step will come from this replica.
  Step on_no_reply(std::size_t replica);
  /// The current step has waited long enough, or the pause is over.
  Step on_timeout();
  /// The deadline has passed: the honest answer as things stand.
  OperationResult expire() const;
  /// Whether a blind write that was never sent may count as replaced by this later one, which is
  /// chosen: only if no RESOLVE of it can ever say "never applied" (rules 15 and 20).
  bool may_hide_behind(const Record& chosen) const noexcept;
  /// What a put or remove writes, without a ballot.
  Record blind_record() const { return proposal_on({}, {}); }

  /// Of the current step, if that is a prepare.
  const Ballot& ballot() const noexcept { return ballot_; }
  /// Of the current step, if that is an accept.
  const Record& record() const noexcept { return record_; }
  /// Once, after the step finish.
  OperationResult take_result();

  const OperationRequest& request() const noexcept { return request_; }
  /// True once an ACCEPT that carries this operation's id was sent.
  bool attempted() const noexcept { return first_.has_value(); }
  /// True if this operation prepared the key above its home's interval.
  bool prepared() const noexcept { return prepared_; }
  std::uint64_t round_seen() const noexcept { return round_seen_; }
  /// Has the processor fetch what it keeps of replies, which lies apart from it.
  [[gnu::always_inline]] void fetch_reports() const noexcept {
    if (!reports_.empty()) prefetch_bytes(reports_.data(), 0, reports_.size() * sizeof(Report));
  }
  /// Of the values in the replies that it keeps.
  std::size_t reply_value_bytes() const noexcept;
  /// True if `replica` has answered the current step, or will not.
  bool settled(std::size_t replica) const noexcept { return votes_[replica] != Vote::none; }
  /// True if `replica` has said yes to the current step; after the end, to the last one.
  bool granted(std::size_t replica) const noexcept { return votes_[replica] == Vote::granted; }
  /// True once `replica` can add nothing to the current step: it refused, or will not answer.
  bool useless(std::size_t replica) const noexcept {
    return votes_[replica] == Vote::refused || votes_[replica] == Vote::lost;
  }
  /// Of a get without agreement: the key has changed under its eyes, so a writer is at work, and
  /// another look is worth more than a PREPARE that would throw that one back (rule 18).
  bool defers_to_writer() const noexcept {
    constexpr std::uint32_t reads_max = 8;
    return has_seen_writer_ && reads_ < reads_max;
  }
  /// A majority has accepted, and it goes on only because its level is `all`.
  bool waits_for_all() const noexcept {
    return request_.level == Level::all && phase_ == Phase::accepting &&
           count(Vote::granted) >= request_.placement.replicas.majority();
  }
  /// After the end: true if `replica` has not taken what was chosen, or has shown an older record.
  bool may_lack_record(std::size_t replica, const Record& result) const noexcept;
  void check_invariants() const;

 private:
  enum class Phase : std::uint8_t {
    idle,
    reading,
    stale_reading,
    home_reading,
    preparing,
    accepting,
    pausing
  };
  enum class Vote : std::uint8_t { none, granted, refused, lost };
  /// What it means when the record being accepted is chosen.
  enum class Purpose : std::uint8_t {
    proposal,
    own,
    read_identity,  // of a get: a copy of what it found, or its expiry write
    failure,
    resolve_identity
  };

  /// What is needed of an answer to a READ or a PREPARE.
  struct Report {
    Record record;
    bool value_included = false;
  };

  Step enter(Phase phase, Step::Kind kind);
  Step read(bool want_values);
  Step prepare();
  Step read_again_or_prepare();
  Step accept(Record&& record, Purpose purpose);
  Step wait_for_turn();
  Step pause();
  Step pause_before_read();
  Step finish(ErrorCode error, const Record& record = {});
  Step answer_get(const Record& record);
  Step stale_read();
  Step advance();  // after a vote: what the votes so far allow

  Step advance_reading();
  Step advance_stale_reading();
  Step advance_home_reading();
  Step advance_preparing();
  Step advance_accepting();
  Step on_chosen();
  Step decide(const Record& newest, bool agreed);
  Step decide_write(const Record& newest, bool agreed);
  Step end_expired(const Record& expired, Purpose purpose);
  Step propose_on(const Record& current, Purpose on_mismatch, bool mismatch_is_settled);
  Step resolve_answer();

  std::size_t count(Vote vote) const noexcept;
  /// How many replicas must agree on what is read or accept what is written.
  std::size_t needed() const noexcept;
  bool expired(const Record& record) const { return record.expired(ballots_->unix_time_ms()); }
  bool all_settled() const noexcept;
  bool is_contested() const noexcept;
  const Record& first_granted() const noexcept;
  /// The granted replies of this step.
  Answers answers() const;
  /// A granted reply's record at `wanted`'s ballot that includes its value, if any.
  const Record* with_value(const Record& wanted) const;
  bool lacks_value(const Record& newest) const;
  Step hurry() const;
  void look_for_writer(const Ballot& reported) noexcept;
  void note_rounds(const ReplicaReply& reply);
  void keep(std::size_t replica, const ReplicaReply& reply);
  Record proposal_on(const Ballot& base, const Ballot& at) const;

  OperationRequest request_;
  BallotSource* ballots_;
  [[no_unique_address]] PlantedBugs bugs_;

  Phase phase_ = Phase::idle;
  Phase ended_in_ = Phase::idle;
  Purpose purpose_ = Purpose::proposal;
  ErrorCode outcome_ = ErrorCode::ok;  // at the end
  Ballot ballot_;                      // of the current prepare or accept
  Ballot home_;                        // the range promise in use on the fast path
  Record record_;                      // being accepted; at the end, that of the result
  Ballot source_;                      // resolve: the ballot of the record that record_ copies
  std::optional<Ballot> first_;        // rule 12: the earliest attempt
  Ballot last_;                        // the latest attempt; only a planted bug looks at it
  std::uint64_t round_seen_;
  Ballot floor_;  // the largest purge floor seen in this step (rule 6)
  std::uint32_t reads_ = 0;
  std::uint32_t rounds_lost_ = 0;    // to other proposers
  std::uint64_t sequence_seen_ = 0;  // the highest of a ballot that its reads have found
  bool has_seen_writer_ = false;
  bool has_turn_ = false;
  bool asked_ = false;        // some message was sent
  bool quorum_seen_ = false;  // a majority answered some step
  bool copies_ = false;       // a PREPARE has found a value that has to be copied
  bool next_read_ = false;    // after the pause: read again rather than prepare
  bool fast_ = false;
  bool expiry_ = false;  // the record being accepted is an expiry write
  bool wrote_expiry_ = false;
  bool prepared_ = false;
  std::array<Vote, ReplicaSet::capacity> votes_{};
  std::bitset<ReplicaSet::capacity> recovering_;  // replicas that have said so
  // By replica; none before one has been asked for its record, which most writes do not do.
  std::vector<Report> reports_;
};

}  // namespace grey::cluster
