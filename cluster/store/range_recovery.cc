#include "cluster/store/range_recovery.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "cluster/store/key_text.h"

namespace grey::cluster {

namespace {

constexpr Duration overloaded_delay = std::chrono::milliseconds(20);
/// While others use the cluster, a page is followed by a pause so many times as long, so that they
/// do not meet the work of several recoveries at once; but one that has waited for a lost answer
/// was no work, and needs no rest. `rebuild_bench` shows what both sides have of it.
constexpr int pause_factor = 6;
constexpr Duration pause_max = std::chrono::milliseconds(250);

std::string name_of(NodeId node) { return "node " + std::to_string(node); }

RangeRecovery::Failure no_records_from(NodeId node, const Error& why) {
  return {{why.code, name_of(node) + " does not send its records: " + why.message()}, node};
}

RangeRecovery::Failure held_up_by(NodeId node, const KeyName& key) {
  return {
      {ErrorCode::storage_corrupt, show_name(key) + " is damaged at " + name_of(node) + ", too"},
      node,
      true};
}

/// Says of a key what a replica without a record of it says whose purge floor is `floor`.
Record removal_at(const Ballot& floor) {
  Record tombstone;
  tombstone.ballot = floor;
  tombstone.kind = RecordKind::tombstone;
  return tombstone;
}

}  // namespace

RangeRecovery::RangeRecovery(StoreNode& store, RecoveryPeers& peers, transport::Executor& executor,
                             storage::Engine& engine, RangeToken range, std::optional<Token> part,
                             RecoveryCounters& counters, PlantedBugs bugs)
    : store_(store),
      peers_(peers),
      executor_(executor),
      engine_(engine),
      range_(range),
      part_(part),
      counters_(counters),
      bugs_(bugs) {
  const RangeId id = store_.ring().range_ending_at(range).value();
  for (const NodeId node : store_.ring().replicas_of(id)) {
    if (node != store_.self()) others_.push_back(node);
  }
  // The work of sending the records is shared.
  if (!others_.empty()) std::ranges::rotate(others_, others_.begin() + id % others_.size());
  if (part_) {
    spans_.push_back({{*part_, *part_}, {}, {}});
  } else {
    for (const Span& span : spans_of(store_.ring().arc_of(id))) spans_.push_back({span, {}, {}});
  }
}

template <typename Function>
auto RangeRecovery::guarded(Function function) {
  return [this, alive = std::weak_ptr(alive_),
          function = std::move(function)](auto&&... arguments) mutable {
    if (!alive.expired() && done_) function(std::forward<decltype(arguments)>(arguments)...);
  };
}

std::uint64_t RangeRecovery::tokens_left() const noexcept {
  std::uint64_t tokens = 0;
  for (const RecordSpan& span : spans_) tokens += span.tokens.last - span.tokens.first;
  return tokens;
}

void RangeRecovery::start(Done done, SharedLoss shared_loss) {
  done_ = std::move(done);
  accepts_loss_ = shared_loss == SharedLoss::is_accepted;
  if (others_.empty() && !accepts_loss_) {
    return finish(Failure{{ErrorCode::no_quorum, "no other node has a replica of it"}, 0, true});
  }
  if (part_ && store_.replica().memory_of(range_) != RangeMemory::whole) {
    return finish(Failure{{ErrorCode::cancelled, "a faulty key waits for its range"}, 0});
  }
  // The fence makes up only for the votes that were given before the rounds were asked for.
  if (part_) begin_mending(*part_);
  ask_for_rounds();
}

void RangeRecovery::finish(std::optional<Failure> failure) {
  if (failure) ++counters_.failures;
  if (!failure && accepts_loss_) ++counters_.losses_accepted;
  std::exchange(done_, nullptr)(std::move(failure));
}

// ---- the fence --------------------------------------------------------------------------------

void RangeRecovery::ask_for_rounds() {
  round_ =
      std::max(store_.coordinator().highest_round(), store_.replica().promise_of(range_).round);
  lives_ = {{store_.self(), store_.coordinator().incarnation()}};
  const RoundRequest request{store_.ring().topology().epoch, range_};
  for (const TopologyNode& node : store_.ring().topology().nodes) {
    if (node.id == store_.self()) continue;
    ++awaited_;
    peers_.ask(node.id, request, guarded([this, node = node.id](const Result<RoundReply>& reply) {
                 if (!reply) {
                   return finish(Failure{
                       {reply.error().code, name_of(node) + " does not say which ballots it "
                                                            "has in use"},
                       node});
                 }
                 take_round(node, *reply);
                 if (--awaited_ == 0) make_fence();
               }));
  }
  if (awaited_ == 0) make_fence();
}

void RangeRecovery::take_round(NodeId node, const RoundReply& reply) {
  round_ = std::max(round_, reply.round);
  lives_.push_back({node, reply.incarnation});
  if (reply.has_lost_range && std::ranges::find(others_, node) != others_.end()) {
    lost_.push_back(node);
  }
}

void RangeRecovery::make_fence() {
  // Single keys wait for the other's range, which may well come back without them.
  if (!lost_.empty() && (part_ || !accepts_loss_)) {
    const NodeId node = std::ranges::min(lost_);
    return finish(Failure{
        {ErrorCode::replica_recovering, name_of(node) + " has lost the range, too"}, node, !part_});
  }
  store_.replica().note_lives(lives_);
  // Who has lost the range promises nothing to others, but has to hold the fence: this one takes it
  // by itself, the others with COPY.
  if (!part_) lost_.push_back(store_.self());
  // A sound record goes with its faulty promise, and may be the last one: it is copied like
  // others'.
  if (accepts_loss_) others_.push_back(store_.self());
  store_.fence(range_, round_, lost_, guarded([this](const Result<Ballot>& fence) {
                 if (!fence) {
                   return finish(Failure{{fence.error().code,
                                          "not all other replicas of the range answer, or one of "
                                          "them has lost its memory, too"},
                                         0});
                 }
                 fence_ = *fence;
                 if (part_) return next_page();
                 store_.replica().fence(range_, fence_, guarded([this] { next_page(); }));
               }));
}

// ---- pages ------------------------------------------------------------------------------------

void RangeRecovery::next_page() {
  if (spans_.empty() || bugs_.has(PlantedBug::recovers_without_copying)) return regain();
  ++counters_.pages;
  page_began_ = executor_.now();
  requests_before_ = store_.replica().counters().requests;
  page_ = spans_.front();
  auto own = std::make_shared<OwnPage>();
  engine_.run(
      [own, span = page_](storage::BlockingReader& reader) -> Result<Bytes> {
        auto page = list_own(reader, span);
        if (!page) return std::unexpected(std::move(page.error()));
        *own = *std::move(page);
        return Bytes();
      },
      guarded([this, own](const Result<Bytes>& read) {
        if (!read) return finish(Failure{read.error(), 0});
        take_own(std::move(*own));
        ask_for_copies(0);
      }));
}

void RangeRecovery::take_own(OwnPage own) {
  if (own.stopped_at) page_ = page_.until(*own.stopped_at);
  known_ = std::move(own.known);
  faulty_ = std::move(own.faulty);
  answers_.clear();
  if (!part_) {
    for (const KeyName& key : faulty_) begin_mending(key.token);
  }
  // Nobody sends what it claims to have, and a sound record goes with a faulty promise.
  std::erase_if(known_,
                [this](const KnownRecord& known) { return mending_.contains(known.key.token); });
}

void RangeRecovery::begin_mending(Token token) {
  mending_.insert(token);
  store_.replica().begin_mending(token);
}

void RangeRecovery::end_mending() {
  for (const Token token : std::exchange(mending_, {})) store_.replica().end_mending(token);
}

// One after the other: each is told what the ones before have sent.
void RangeRecovery::ask_for_copies(std::size_t peer) {
  const bool is_last =
      peer == others_.size() || (peer == 1 && bugs_.has(PlantedBug::recovers_from_one_replica));
  if (is_last) return restore();
  const NodeId node = others_[peer];
  if (known_.size() > copy_limit::known) shorten_page();
  CopyRequest request{store_.ring().topology().epoch, range_, page_, lives_, {}};
  if (is_lost(node)) request.fence = fence_;
  for (const KnownRecord& known : known_) {
    if (page_.contains(known.key.token, known.key.packed)) request.known.push_back(known.mark);
  }
  auto take = guarded([this, node, peer](Result<SharedBytes> reply) {
    if (!reply) return finish(no_records_from(node, reply.error()));
    open_answer(peer, *std::move(reply));
  });
  if (node != store_.self()) return peers_.ask(node, request, std::move(take));
  store_.copies().on_copy(std::move(request), [take = std::move(take)](Result<Bytes> body) mutable {
    take(Result<SharedBytes>(std::move(body)));
  });
}

// More than three replicas that differ may have sent more than a request can name.
void RangeRecovery::shorten_page() {
  std::vector<RecordPlace> places;
  places.reserve(known_.size());
  for (const KnownRecord& known : known_) places.push_back(place_of(known.key));
  const auto last = places.begin() + copy_limit::own;  // leaves room for all records of that key
  std::ranges::nth_element(places, last);
  if (page_.contains(last->token, last->name)) page_ = page_.until(*last);
}

// Not on the loop: a node that spends too long on 64 MiB is taken for dead, and has to ask again.
void RangeRecovery::open_answer(std::size_t peer, SharedBytes body) {
  auto page = std::make_shared<Result<CopiedPage>>();
  engine_.run(
      [page, body = std::move(body)](storage::BlockingReader&) -> Result<Bytes> {
        *page = open_copies(body.view());
        return Bytes();
      },
      guarded([this, page, peer](const Result<Bytes>& ran) {
        if (!ran) return finish(Failure{ran.error(), 0});
        if (!*page) return finish(no_records_from(others_[peer], page->error()));
        if (part_ && !accepts_loss_ && !(*page)->faulty.empty()) {
          return finish(held_up_by(others_[peer], (*page)->faulty.front()));
        }
        if (bugs_.has(PlantedBug::remains_passed_over) && is_lost(others_[peer])) {
          (*page)->records.clear();
        }
        take_copies(*std::move(*page));
        ask_for_copies(peer + 1);
      }));
}

void RangeRecovery::take_copies(CopiedPage page) {
  purge_floor_ = std::max(purge_floor_, page.purge_floor);
  if (bugs_.has(PlantedBug::faulty_copy_passed_over)) page.faulty.clear();
  answers_.push_back({page.purge_floor,
                      known_.size(),
                      {page.missing.begin(), page.missing.end()},
                      std::move(page.faulty)});
  if (page.stopped_at) page_ = page_.until(*page.stopped_at);
  for (OpenedCopy& copy : page.records) {
    known_.push_back(copy.known);
    copied_.push_back(std::move(copy));
  }
}

// It may have lost what it has sent, and gone on with what was here (rule 21).
bool RangeRecovery::cancel_after_restart() {
  const bool has_restarted = std::ranges::any_of(lives_, [this](const Life& life) {
    return std::ranges::find(others_, life.node) != others_.end() &&
           store_.replica().lives().last_of(life.node).incarnation > life.incarnation;
  });
  if (!has_restarted) return false;
  finish(Failure{{ErrorCode::cancelled, "another replica has started again"}, 0});
  return true;
}

Ballot RangeRecovery::removed_up_to(std::uint16_t holders) const {
  Ballot floor;
  for (std::size_t i = 0; i < answers_.size(); ++i) {
    if ((holders >> i & 1) != 0 || is_lost(others_[i])) continue;
    floor = std::max(floor, answers_[i].purge_floor);
  }
  return floor;
}

// The others' answers for a key are judged as those to a PREPARE (rule 6): no record means that
// there has been nothing since the purge floor. Without that a removed value that one of them has
// learnt late would have a majority again.
void RangeRecovery::restore() {
  if (cancel_after_restart()) return;
  std::map<RecordPlace, Findings> found;
  for (std::size_t at = 0; at < known_.size(); ++at) {
    const KnownRecord& known = known_[at];
    std::uint16_t holders = 0;
    for (std::size_t i = 0; i < answers_.size(); ++i) {
      // What came after its answer it does not have, but for what it has sent itself.
      const bool asked = at < answers_[i].known_before && !answers_[i].missing.contains(known.mark);
      const std::size_t sent_up_to =
          i + 1 < answers_.size() ? answers_[i + 1].known_before : known_.size();
      const bool sent = at >= answers_[i].known_before && at < sent_up_to;
      if (asked || sent) holders |= static_cast<std::uint16_t>(1u << i);
    }
    found[place_of(known.key)].holders |= holders;
  }
  // Nobody may have a record of these: then there never was one that counts.
  for (const KeyName& key : std::exchange(faulty_, {})) {
    found[place_of(key)].is_faulty = true;
  }
  for (std::size_t i = 0; i < answers_.size(); ++i) {
    for (const KeyName& key : answers_[i].faulty) {
      Findings& findings = found[place_of(key)];
      findings.is_faulty_elsewhere = true;
      findings.holders |= static_cast<std::uint16_t>(1u << i);  // it has not been purged there
    }
  }
  // Of each key the newest only: whatever is stored may give it its vote back.
  for (OpenedCopy& copy : std::exchange(copied_, {})) {
    ++counters_.records;
    counters_.bytes += copy.stored_bytes;
    if (store_.placement_of(copy.known.key).range != range_) {
      return finish(Failure{{ErrorCode::bad_envelope, "a record of another range"}, 0});
    }
    Record& kept = found.at(place_of(copy.known.key)).newest;
    if (copy.record.ballot > kept.ballot) kept = std::move(copy.record);
  }
  awaited_ = 1;  // until all have been handed over
  for (auto& [place, findings] : found) {
    // Behind the page not everybody has been asked yet.
    if (!page_.contains(place.token, place.name)) continue;
    const KeyName key{ShortBytes(place.name), place.token};
    if (findings.is_faulty_elsewhere && !accepts_loss_) {
      ++counters_.keys_left_faulty;
      left_faulty_.push_back(key.token);
      restore(key, {.record = {}, .is_faulty = true});
      continue;
    }
    const Ballot removed = removed_up_to(findings.holders);
    if (findings.newest.ballot < removed) findings.newest = removal_at(removed);
    // Most keys are here already, and nobody has anything to add.
    if (!findings.newest.ballot && !findings.is_faulty) continue;
    restore(key, {std::move(findings.newest)});
  }
  if (--awaited_ == 0) end_page();
}

void RangeRecovery::restore(const KeyName& key, RestoreRequest request) {
  ++awaited_;
  request.news_of_lives = store_.replica().lives().news();
  ReplicaRequest message{store_.ring().topology().epoch, range_, key, request};
  store_.replica().handle(
      message, guarded([this, key, request = std::move(request)](const ReplicaReply& reply) {
        if (reply.error == ErrorCode::overloaded || reply.error == ErrorCode::cancelled) {
          executor_.schedule_after(overloaded_delay, guarded([this, key, request] {
                                     --awaited_;
                                     if (!cancel_after_restart()) restore(key, request);
                                   }));
          return;
        }
        if (reply.error == ErrorCode::storage_corrupt) {
          return finish(Failure{{reply.error, "a key has changed while it was copied"}, 0});
        }
        if (reply.error != ErrorCode::ok) return finish(Failure{{reply.error, "storing it"}, 0});
        if (--awaited_ == 0) end_page();
      }));
}

void RangeRecovery::end_page() {
  if (!part_) end_mending();
  const RecordSpan whole = spans_.front();
  spans_.pop_front();
  if (!(page_ == whole)) spans_.push_front(whole.behind({page_.tokens.last, page_.up_to}));
  // Every read and write of a client reaches this replica, too, though it has no vote.
  const bool is_used = store_.replica().counters().requests != requests_before_;
  const Duration took = executor_.now() - page_began_;
  if (!is_used) return next_page();
  executor_.schedule_after(std::min<Duration>(pause_factor * took, pause_max),
                           guarded([this] { next_page(); }));
}

void RangeRecovery::regain() {
  if (part_) {
    ++counters_.keys;
    store_.replica().look_for_tombstones(range_);
    return finish(std::nullopt);
  }
  const auto lost_again = [this](RangeMemory expected) {
    if (store_.replica().memory_of(range_) == expected) return false;
    finish(Failure{{ErrorCode::cancelled, "more of the range was lost meanwhile"}, 0});
    return true;
  };
  if (lost_again(RangeMemory::fenced)) return;
  store_.replica().regain(range_, purge_floor_, guarded([this, lost_again] {
                            if (lost_again(RangeMemory::whole)) return;
                            ++counters_.ranges;
                            finish(std::nullopt);
                          }));
}

}  // namespace grey::cluster
