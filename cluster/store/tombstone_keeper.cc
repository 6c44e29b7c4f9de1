#include "cluster/store/tombstone_keeper.h"

#include <algorithm>
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/repair/span.h"

namespace grey::cluster {

namespace {

constexpr std::size_t page_entries = 128;
constexpr std::size_t page_bytes = 1u << 20;
constexpr Duration pause_after_failure = std::chrono::milliseconds(100);

}  // namespace

TombstoneKeeper::TombstoneKeeper(const std::vector<Arc>& ranges, Drop drop,
                                 WhenSettled when_settled, transport::Executor& executor,
                                 storage::Engine& engine)
    : drop_(std::move(drop)),
      when_settled_(std::move(when_settled)),
      executor_(executor),
      engine_(engine) {
  for (const Arc& arc : ranges) ranges_.emplace(arc.end, arc);
}

void TombstoneKeeper::note(RangeToken range) { waiting_.try_emplace(range, executor_.now()); }

std::uint64_t TombstoneKeeper::round_in_the_way(RangeToken range) const noexcept {
  const auto found = rounds_in_the_way_.find(range);
  return found == rounds_in_the_way_.end() ? 0 : found->second;
}

void TombstoneKeeper::clear_all_soon() {
  for (const auto& [range, arc] : ranges_) to_clear_.insert(range);
  next_pass();
}

void TombstoneKeeper::clear_soon(RangeToken range) {
  if (!ranges_.contains(range)) return;
  // Those that are not to go now are met on the way, and noted again.
  waiting_.erase(range);
  to_clear_.insert(range);
  next_pass();
}

void TombstoneKeeper::next_pass() {
  if (pass_ != nullptr || to_clear_.empty()) return;
  pass_ = std::make_unique<Pass>();
  pass_->range = to_clear_.extract(to_clear_.begin()).value();
  for (const Span& span : spans_of(ranges_.at(pass_->range))) {
    pass_->ahead.push_back(tombstone_storage_bounds(span.first, span.last));
  }
  rounds_in_the_way_.erase(pass_->range);
  // The range waits no more, so a tombstone that the scan did not see yet would stay for good.
  when_settled_([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) next_page();
  });
}

void TombstoneKeeper::next_page() {
  pass_->page_began = executor_.now();
  const auto& [first, last] = pass_->ahead.back();
  engine_.scan(first, last, page_entries, page_bytes, nullptr,
               [this, alive = std::weak_ptr(alive_)](const Result<storage::ScanPage>& page) {
                 if (alive.expired()) return;
                 if (page) return on_page(*page);
                 executor_.schedule_after(pause_after_failure, [this, alive] {
                   if (!alive.expired()) next_page();
                 });
               });
}

void TombstoneKeeper::on_page(const storage::ScanPage& page) {
  if (page.more && !page.entries.empty()) {
    pass_->ahead.back().first = page.entries.back().key + '\0';
  } else {
    pass_->ahead.pop_back();
  }
  // One more than there are: answers may come from inside the calls.
  pass_->unanswered = 1;
  for (const storage::KeyValue& entry : page.entries) {
    const auto name = parse_tombstone_storage_key(entry.key);
    if (!name) continue;
    ++pass_->unanswered;
    drop_(pass_->range, *name, [this, alive = std::weak_ptr(alive_)](const ReplicaReply& reply) {
      if (!alive.expired()) on_answer(reply);
    });
  }
  end_page();
}

void TombstoneKeeper::on_answer(const ReplicaReply& reply) {
  if (reply.error == ErrorCode::overloaded) {
    to_clear_.insert(pass_->range);  // there is work that cannot wait
  } else if (reply.error == ErrorCode::storage_io) {
    note(pass_->range);  // perhaps the next purge can read it
  } else if (reply.error == ErrorCode::ok && reply.granted) {
    ++counters_.dropped;
  } else if (reply.error == ErrorCode::ok && reply.record.kind == RecordKind::tombstone) {
    ++counters_.left;
    note(pass_->range);
    std::uint64_t& round = rounds_in_the_way_[pass_->range];
    round = std::max(round, reply.key_promise.round);
  }
  end_page();
}

void TombstoneKeeper::end_page() {
  if (--pass_->unanswered > 0) return;
  // Foreground work goes first: half of the time at least nothing is done here.
  const Duration pause = executor_.now() - pass_->page_began;
  executor_.schedule_after(pause, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    if (!pass_->ahead.empty()) return next_page();
    pass_ = nullptr;
    next_pass();
  });
}

}  // namespace grey::cluster
