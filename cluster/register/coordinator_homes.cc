// The promises of ranges: taking them, losing them, and what is told of those of others (rule 18).
// And what a home may believe of a key under one (rule 9).
#include <algorithm>

#include "base/check.h"
#include "cluster/register/coordinator.h"

namespace grey::cluster {

HomeRange& Coordinator::range_of(const Placement& placement) {
  HomeRange& home = ranges_[placement.range];
  if (home.replicas.count == 0) home.replicas = placement.replicas;
  return home;
}

void Coordinator::note_range_round(RangeToken range, std::uint64_t round) {
  HomeRange& home = ranges_[range];
  home.round_seen = std::max(home.round_seen, round);
  highest_round_ = std::max(highest_round_, round);
}

std::uint64_t Coordinator::promise_round(RangeToken range) const {
  return ranges_.find(range)->second.promise_round;
}

// The first replica that is up, in the order of homes, takes the promise if a majority can give it;
// others leave it alone.
bool Coordinator::may_acquire(const HomeRange& home, MonotonicTime now) const {
  if (!options_.use_home || now < home.not_before) return false;
  if (!is_majority_connected(home.replicas)) return false;
  for (std::size_t i = 0; i < home.replicas.count; ++i) {
    if (home.replicas.nodes[i] == options_.self) return true;
    if (environment_.reachable(home.replicas.nodes[i])) return false;
  }
  return false;
}

void Coordinator::acquire(RangeToken token, HomeRange& home, MonotonicTime now) {
  home.state = HomeRange::State::acquiring;
  ++home.generation;
  home.granted.fill(false);
  home.settled.fill(false);
  home.is_refused = false;
  home.key_round = 0;
  home.promise_round = ++home.round_seen;
  home.promise = mint(home.promise_round);
  home.due = now + options_.acquire_timeout;
  set_timer({home.due, token, true});
  const ReplicaRequest message{options_.epoch, token, {}, PrepareRangeRequest{home.promise}};
  for (std::size_t i = 0; i < home.replicas.count; ++i) {
    environment_.send(home.replicas.nodes[i], {token, home.generation, true}, message);
  }
}

void Coordinator::on_range_vote(RangeToken token, HomeRange& home, std::size_t replica,
                                const ReplicaReply* reply, MonotonicTime now) {
  if (home.state != HomeRange::State::acquiring || home.settled[replica]) return;
  home.settled[replica] = true;
  if (reply != nullptr && reply->error == ErrorCode::ok && reply->epoch == options_.epoch) {
    home.granted[replica] = reply->granted && reply->range_promise == home.promise;
    home.is_refused = home.is_refused || !home.granted[replica];
    home.key_round = std::max(home.key_round, reply->key_promise.round);
    home.round_seen =
        std::max({home.round_seen, reply->range_promise.round, reply->key_promise.round});
  }
  const auto end = home.replicas.count;
  const auto granted =
      static_cast<std::size_t>(std::count(home.granted.begin(), home.granted.begin() + end, true));
  const auto open =
      static_cast<std::size_t>(std::count(home.settled.begin(), home.settled.begin() + end, false));
  if (granted >= home.replicas.majority()) {
    // Keys that were written without a home have gone ahead. A blind write below them would be
    // refused and in doubt.
    const bool is_above_keys = home.promise.round >= home.key_round;
    if (!is_above_keys && ++home.tries < 4) return acquire(token, home, now);
    return settle_range(token, home, true, now);
  }
  if (granted + open >= home.replicas.majority()) {
    // Those that have answered can do the writes that wait, each under a ballot of its own.
    const bool is_contested = home.is_refused && end - open >= home.replicas.majority();
    if (is_contested && now + options_.settle_time < home.due) {
      home.due = now + options_.settle_time;
      set_timer({home.due, token, true});
    }
    return;
  }
  // Refused: an older promise has a higher round. Go above it, a few times.
  if (home.round_seen > home.promise.round && ++home.tries < 4) return acquire(token, home, now);
  settle_range(token, home, false, now);
}

void Coordinator::settle_range(RangeToken, HomeRange& home, bool held, MonotonicTime now) {
  home.tries = 0;
  home.state = held ? HomeRange::State::held : HomeRange::State::idle;
  if (held) {
    ++counters_.range_promises;
    home.not_before = now + options_.repromise_interval;
  } else {
    home.promise = {};
    home.not_before = now + random_.between(Duration(0), options_.lost_promise_delay_max);
  }
  for (const OperationHandle handle : home.waiting) ready_.push_back(handle);
  home.waiting.clear();
}

void Coordinator::note_range_promise(RangeToken range, const Ballot& promise, MonotonicTime now) {
  note_promise(ranges_[range], promise, now);
}

void Coordinator::note_foreign_ballot(RangeToken range, ByteView key, const Ballot& ballot) {
  HomeRange& home = ranges_[range];
  home.round_seen = std::max(home.round_seen, ballot.round);  // the next promise is to be above it
  if (home.state == HomeRange::State::idle || ballot <= home.promise) return;
  home_keys_.mark_raised(key, home.promise);
  renew_marks();
}

Ballot Coordinator::mint_above(RangeToken range, std::uint64_t round) {
  HomeRange& home = ranges_[range];
  home.round_seen = std::max(home.round_seen, round) + 1;
  return mint(home.round_seen);
}

void Coordinator::note_promise(HomeRange& home, const Ballot& promise, MonotonicTime now) {
  home.round_seen = std::max(home.round_seen, promise.round);
  if (home.state != HomeRange::State::held || promise <= home.promise) return;
  ++counters_.range_promises_lost;
  home.state = HomeRange::State::idle;
  home.promise = {};
  home.not_before = now + random_.between(Duration(0), options_.lost_promise_delay_max);
}

const Record* Coordinator::last_write(const OperationRequest& request,
                                      const HomeRange& home) const {
  const Record* const own = environment_.own_record(request.placement.range, request.key.packed,
                                                    request.expected.needs_value());
  if (own == nullptr || options_.bugs.has(PlantedBug::home_builds_on_any_record)) return own;
  return home.is_last_write(own->ballot) ? own : nullptr;
}

// Mostly it has voted. If not, its disk is most likely only the slowest.
bool Coordinator::own_replica_has(const Operation& write, const Ballot& chosen) const {
  if (options_.bugs.has(PlantedBug::own_replica_misses_nothing)) return true;
  const Placement& placement = write.request().placement;
  const int self = placement.replicas.index_of(options_.self);
  GREY_CHECK(self >= 0);
  if (write.granted(static_cast<std::size_t>(self))) return true;
  const Record* const own =
      environment_.own_record(placement.range, write.request().key.packed, false);
  return own != nullptr && own->ballot == chosen;
}

// What the home may believe of the key from now on (rules 9 and 18).
void Coordinator::after_write(const Running& running, const OperationResult& result) {
  const Operation& operation = running.operation;
  HomeRange& home = running.home;
  if (home.state == HomeRange::State::idle) return;
  const ByteView key = running.name();
  const Ballot& ballot = result.record.ballot;
  if (result.fast_path && is_write(operation.request().kind) &&
      ballot.same_interval(home.promise)) {
    if (!own_replica_has(operation, ballot)) {
      home.missed_sequence = std::max(home.missed_sequence, ballot.sequence);
    }
    return home_keys_.lift_ban(key);
  }
  if (operation.prepared()) home_keys_.mark_raised(key, home.promise);
  if (operation.attempted() || operation.prepared()) {
    home_keys_.ban_fast_cas(key, home.promise);
    renew_marks();
  }
}

// Marks may not be forgotten under the promises they belong to, so a full table ends those
// promises. One that is still being acquired goes on: nothing has been written under it, and its
// marks tell of prepared ballots only, as other nodes use them without the home's knowing.
void Coordinator::renew_marks() {
  if (home_keys_.size_bytes() <= options_.marks_bytes_max) return;
  home_keys_.drop_marks();
  if (options_.bugs.has(PlantedBug::promise_outlives_marks)) return;
  for (auto& [token, home] : ranges_) {
    if (home.state != HomeRange::State::held) continue;
    home.state = HomeRange::State::idle;
    home.promise = {};
  }
}

bool Coordinator::is_home(RangeToken range) const {
  const auto* const found = ranges_.find(range);
  return found != nullptr && found->second.state == HomeRange::State::held;
}

std::vector<std::pair<RangeToken, Ballot>> Coordinator::promises() const {
  std::vector<std::pair<RangeToken, Ballot>> held;
  for (const auto& [token, home] : ranges_) {
    if (home.state == HomeRange::State::held) held.emplace_back(token, home.promise);
  }
  return held;
}

std::size_t Coordinator::homes_held() const {
  return static_cast<std::size_t>(std::count_if(ranges_.begin(), ranges_.end(), [](const auto& r) {
    return r.second.state == HomeRange::State::held;
  }));
}

}  // namespace grey::cluster
