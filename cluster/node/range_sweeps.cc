#include "cluster/node/range_sweeps.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <ranges>
#include <utility>

#include "base/check.h"
#include "base/seconds.h"
#include "cluster/node/peer_messages.h"

namespace grey::cluster {

namespace {

constexpr Duration retry_delay = std::chrono::seconds(2);  // after a peer did not answer
// While one side is counting, a share of the time so far: hundreds of ranges may wait for minutes.
// The most is well within the pause of a busy range, which the other side would else end.
constexpr int count_delay_share = 8;
constexpr Duration count_delay_min = std::chrono::milliseconds(300);
constexpr Duration count_delay_max = std::chrono::seconds(5);
constexpr Duration feed_interval = std::chrono::milliseconds(10);

std::string sentence_of(NodeId peer, std::size_t ranges, std::uint64_t keys, Duration took) {
  char text[160];
  std::snprintf(text, sizeof text,
                "repair: in sync with node %u again, %.1f s after it came up: %zu ranges compared, "
                "%llu keys differed",
                peer, in_seconds(took), ranges, static_cast<unsigned long long>(keys));
  return text;
}

}  // namespace

RangeSweeps::RangeSweeps(StoreNode& store, PeerCalls& peers, RangeComparer& comparer,
                         transport::Executor& executor, Random random, Say say,
                         const SweepOptions& options)
    : store_(store),
      peers_(peers),
      comparer_(comparer),
      executor_(executor),
      random_(random),
      say_(std::move(say)),
      options_(options) {
  const Ring& ring = store_.ring();
  for (const RangeId range : ring.ranges_held_by(store_.self())) {
    if (!store_.shard().holds(ring.end_of(range))) continue;
    const auto replicas = ring.replicas_of(range);
    const auto self = std::find(replicas.begin(), replicas.end(), store_.self());
    for (auto peer = replicas.begin(); peer != replicas.end(); ++peer) {
      if (peer == self) continue;
      const auto turn = (self - replicas.begin()) + (peer - replicas.begin()) - 1;
      pairs_.push_back({.state = {.range = ring.end_of(range), .peer = *peer},
                        .turn = static_cast<int>(turn),
                        .is_own = self < peer});
      if (!pairs_.back().is_own) continue;
      ++own_pairs_;
      ++catching_up_[*peer].open;
      set_due(pairs_.size() - 1,
              executor_.now() + random_.between(Duration(0), options_.interval_max));
    }
  }
}

void RangeSweeps::set_due(std::size_t pair, MonotonicTime at) {
  order_.erase({pairs_[pair].due, pair});
  pairs_[pair].due = at;
  if (!pairs_[pair].under_way && at != never) order_.insert({at, pair});
}

void RangeSweeps::on_peer_up(NodeId peer) {
  if (const auto awaited = awaited_.find(peer); awaited != awaited_.end()) {
    awaited->second.back_since = executor_.now();
  }
  away_since_.erase(peer);  // the comparisons with it tell now what anybody lacks
  catching_up_[peer] = {.since = executor_.now()};
  forget_sync_with(peer);  // whatever was thought of it
  compare_all_with(peer, true);
}

void RangeSweeps::on_peer_watched(NodeId peer, bool writes_were_missed) {
  const MonotonicTime now = executor_.now();
  if (writes_were_missed) {
    const auto [missed, is_new] = missed_.try_emplace(peer, Missed{now, now});
    missed->second.last = now;
    if (is_new) forget_sync_with(peer);
  }
  const auto missed = missed_.find(peer);
  if (missed == missed_.end()) return;
  const auto [first, last] = missed->second;
  if (now < std::min(last + options_.calm_time, first + options_.calm_wait_max)) return;
  missed_.erase(missed);
  say_("repair: writes may have been missed; comparing with node " + std::to_string(peer));
  compare_all_with(peer, false);
}

void RangeSweeps::compare_all_with(NodeId peer, bool only_own) {
  const MonotonicTime now = executor_.now();
  const auto written = store_.replica().leaves().ranges_changed_lately();
  constexpr Duration behind_those = std::chrono::milliseconds(1);
  for (std::size_t i = 0; i < pairs_.size(); ++i) {
    if (pairs_[i].state.peer != peer || (only_own && !pairs_[i].is_own)) continue;
    forget_what_was_seen(pairs_[i]);
    const bool first = written.contains(pairs_[i].state.range);
    set_due(i, now + options_.settle_time + pairs_[i].turn * options_.turn_time +
                   (first ? Duration(0) : behind_those));
  }
  arm();
}

void RangeSweeps::on_unchecked(const std::set<RangeToken>& ranges) {
  const MonotonicTime now = executor_.now();
  for (const RangeToken range : ranges) note_unchecked(range, now + options_.unchecked_delay);
  note_ranges_of_those_away();
  std::erase_if(unchecked_, [now](const auto& range) {
    return range.second.due <= now && !range.second.has_keys;
  });
  for (auto& [range, unchecked] : unchecked_) {
    if (unchecked.due > now || !compare_range(range)) continue;
    unchecked = {now + options_.unchecked_interval};
  }
}

void RangeSweeps::note_unchecked(RangeToken range, MonotonicTime due) {
  unchecked_.try_emplace(range, due).first->second.has_keys = true;
}

void RangeSweeps::note_ranges_of_those_away() {
  const MonotonicTime now = executor_.now();
  const auto is_over = [now](const auto& awaited) {
    return !awaited.second.back_since && awaited.second.until <= now;
  };
  for (const auto& [peer, awaited] : awaited_ | std::views::filter(is_over)) {
    say_("repair: node " + std::to_string(peer) + " stays away; comparing its ranges without it");
    for (const Pair& pair : pairs_) {
      if (pair.state.peer != peer) continue;
      // By its token, so that the replicas that have lost the peer together count a range once.
      const double share = std::ldexp(static_cast<double>(pair.state.range), -64);
      note_unchecked(pair.state.range,
                     now + std::chrono::duration_cast<Duration>(share * options_.away_spread));
    }
  }
  std::erase_if(awaited_, is_over);
}

bool RangeSweeps::compare_range(RangeToken range) {
  const auto pairs = std::ranges::equal_range(pairs_, range, {},
                                              [](const Pair& pair) { return pair.state.range; });
  if (std::ranges::any_of(pairs, &Pair::under_way)) return false;
  for (Pair& pair : pairs) {
    if (missed_.contains(pair.state.peer)) continue;  // its turn comes when the overload is over
    forget_what_was_seen(pair);
    if (!pair.is_own) pair.state.in_sync_since.reset();  // or one try would be all
    set_due(static_cast<std::size_t>(&pair - pairs_.data()),
            executor_.now() + pair.turn * options_.turn_time);
  }
  arm();
  return true;
}

void RangeSweeps::on_peer_down(NodeId peer) {
  const MonotonicTime now = executor_.now();
  const auto [awaited, is_new] = awaited_.try_emplace(peer);
  const auto back_since = std::exchange(awaited->second.back_since, std::nullopt);
  const bool has_stayed = back_since && now - *back_since >= options_.away_time;
  if (is_new || has_stayed) awaited->second.until = now + options_.away_time;
  away_since_[peer] = now;
  catching_up_[peer] = {};
  forget_sync_with(peer);
}

void RangeSweeps::forget_sync_with(NodeId peer) {
  Catching& catching = catching_up_[peer];
  catching.open = 0;
  for (Pair& pair : pairs_) {
    if (pair.state.peer != peer) continue;
    pair.state.in_sync_since.reset();
    forget_what_was_seen(pair);
    if (pair.is_own) ++catching.open;
  }
}

void RangeSweeps::forget_what_was_seen(Pair& pair) {
  pair.differences.forget();
  pair.again_delay = {};
  pair.uncounted_since.reset();
  pair.is_outdated = pair.under_way;
}

void RangeSweeps::shut_down() {
  alive_.reset();
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
}

std::vector<RangeSync> RangeSweeps::ranges() const {
  std::vector<RangeSync> out;
  out.reserve(own_pairs_);
  for (const Pair& pair : pairs_) {
    if (!pair.is_own) continue;
    out.push_back(pair.state);
    if (is_in_doubt(pair)) out.back().in_sync_since.reset();
  }
  return out;
}

std::size_t RangeSweeps::in_sync() const noexcept {
  std::size_t count = own_pairs_;
  for (const auto& [peer, catching] : catching_up_) count -= catching.open;
  if (away_since_.empty()) return count;
  for (const Pair& pair : pairs_) count -= pair.is_own && is_in_doubt(pair) ? 1 : 0;
  return count;
}

bool RangeSweeps::is_in_doubt(const Pair& pair) const noexcept {
  if (!pair.state.in_sync_since) return false;
  const Ring& ring = store_.ring();
  return std::ranges::any_of(away_since_, [&](const auto& away) {
    const auto replicas = ring.replicas_of(*ring.range_ending_at(pair.state.range));
    return pair.alike_at <= away.second && std::ranges::count(replicas, away.first) > 0;
  });
}

// ---- when -------------------------------------------------------------------------------------

void RangeSweeps::arm() {
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
  if (order_.empty() || running_ >= options_.at_once_max) return;
  timer_ = executor_.schedule_at(order_.begin()->first, [this] {
    timer_ = 0;
    run_due();
  });
}

void RangeSweeps::run_due() {
  const MonotonicTime now = executor_.now();
  while (!order_.empty() && order_.begin()->first <= now && running_ < options_.at_once_max) {
    begin(order_.begin()->second);
  }
  arm();
}

void RangeSweeps::begin(std::size_t pair) {
  const RangeSync& next = pairs_[pair].state;
  if (!peers_.reachable(next.peer)) return set_due(pair, executor_.now() + retry_delay);
  order_.erase({pairs_[pair].due, pair});
  pairs_[pair].under_way = true;
  pairs_[pair].began = executor_.now();
  ++running_;
  comparer_.compare(next.range, next.peer,
                    [this, alive = std::weak_ptr(alive_), pair](Result<ComparedRange> found) {
                      if (!alive.expired()) on_compared(pair, std::move(found));
                    });
}

void RangeSweeps::finish(std::size_t pair, Duration wait) {
  pairs_[pair].under_way = false;
  --running_;
  if (std::exchange(pairs_[pair].is_outdated, false)) {
    set_due(pair, executor_.now() + options_.settle_time);
  } else {
    const bool is_done = !pairs_[pair].is_own && pairs_[pair].state.in_sync_since;
    set_due(pair, is_done ? never : executor_.now() + wait);
  }
  arm();
}

// ---- what was found ---------------------------------------------------------------------------

void RangeSweeps::on_compared(std::size_t index, Result<ComparedRange> found) {
  Pair& pair = pairs_[index];
  if (!found || pair.is_outdated) return finish(index, retry_delay);
  if (missed_.contains(pair.state.peer)) pair.differences.forget();  // hints cannot be relied on
  const auto [is_in_sync, doubtful] = pair.differences.judge(*found);
  const Duration wait = wait_after(pair, *found, is_in_sync);
  note(pair, *found, is_in_sync);
  // Also what seems to be under way: it is little, and nobody looks again for hours.
  const std::uint64_t epoch = store_.ring().topology().epoch;
  auto missed = cluster::tell_missed(found->keys, epoch, pair.state.range);
  // Nobody knows whose sum is the wrong one.
  for (const Span& tokens : doubtful) store_.doubt_sums(pair.state.range, tokens);
  tell_doubtful(doubtful, epoch, pair.state.range, missed);
  hand_over(std::make_shared<Sweep>(index, *std::move(found), std::move(missed), wait));
}

Duration RangeSweeps::wait_after(Pair& pair, const ComparedRange& found, bool is_in_sync) {
  const MonotonicTime now = executor_.now();
  const MonotonicTime since = pair.uncounted_since.value_or(now);
  pair.uncounted_since = found.uncounted.empty() ? std::nullopt : std::optional(since);
  if (is_in_sync) {
    pair.again_delay = {};
    return random_.between(options_.interval_max / 2, options_.interval_max);
  }
  if (found.different.empty()) {
    return std::clamp((now - since) / count_delay_share, count_delay_min, count_delay_max);
  }
  const bool closer = found.keys.size() < pair.state.keys_different;
  // Who is still counting cannot be in sync yet, however well repair works.
  const bool was_in_vain = pair.again_delay != Duration(0) && !closer && found.uncounted.empty();
  return pair.again_delay = was_in_vain ? std::min(2 * pair.again_delay, options_.again_delay_max)
                                        : options_.again_delay;
}

void RangeSweeps::note(Pair& pair, const ComparedRange& found, bool is_in_sync) {
  ++counters_.ranges_compared;
  counters_.ranges_different += found.different.empty() ? 0 : 1;
  counters_.leaves_different += found.different.size();
  counters_.keys_different += found.keys.size();
  counters_.bytes += found.bytes;
  pair.state.leaves_different = is_in_sync ? 0 : found.different.size();
  pair.state.keys_different = is_in_sync ? 0 : found.keys.size();
  Catching& catching = catching_up_[pair.state.peer];
  catching.keys += found.keys.size();
  if (is_in_sync) {
    note_in_sync(pair);
  } else if (pair.state.in_sync_since) {
    pair.state.in_sync_since.reset();
    if (pair.is_own) ++catching.open;
  }
}

void RangeSweeps::note_in_sync(Pair& pair) {
  const MonotonicTime now = executor_.now();
  if (is_in_doubt(pair)) pair.state.in_sync_since = now;
  pair.alike_at = pair.began;
  if (pair.state.in_sync_since) return;
  pair.state.in_sync_since = now;
  if (!pair.is_own) return;
  Catching& catching = catching_up_[pair.state.peer];
  GREY_CHECK(catching.open > 0);
  if (--catching.open > 0 || catching.since == MonotonicTime{}) return;
  const auto ranges = std::ranges::count_if(pairs_, [&](const Pair& other) {
    return other.is_own && other.state.peer == pair.state.peer;
  });
  say_(sentence_of(pair.state.peer, static_cast<std::size_t>(ranges), catching.keys,
                   now - catching.since));
  catching.since = {};  // what differs later is told by the figures
}

// ---- repair -----------------------------------------------------------------------------------

// As fast as they are repaired, so that any number of them is remembered in one place only.
void RangeSweeps::hand_over(const std::shared_ptr<Sweep>& sweep) {
  const ComparedRange& found = sweep->found;
  while (sweep->handed_over < found.keys.size()) {
    if (store_.repairer().has_backlog()) {
      executor_.schedule_after(feed_interval, [this, alive = std::weak_ptr(alive_), sweep] {
        if (!alive.expired()) hand_over(sweep);
      });
      return;
    }
    const KeyDifference& next = found.keys[sweep->handed_over++];
    if (next.own) store_.repair({ShortBytes(next.own->name), next.own->token});
  }
  tell_missed(sweep);
}

// One message after the other. One that is lost, or more than the peer remembers, is found by the
// next comparison.
void RangeSweeps::tell_missed(const std::shared_ptr<Sweep>& sweep) {
  const Pair& pair = pairs_[sweep->pair];
  if (sweep->told == sweep->missed.size()) return finish(sweep->pair, sweep->wait);
  Bytes body;
  encode(sweep->missed[sweep->told++], body);
  counters_.bytes += body.size();
  peers_.ask(pair.state.peer, peer_method::missed, std::move(body),
             [this, alive = std::weak_ptr(alive_), sweep](const Result<ByteView>&) {
               if (!alive.expired()) tell_missed(sweep);
             });
}

}  // namespace grey::cluster
