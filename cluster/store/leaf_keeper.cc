#include "cluster/store/leaf_keeper.h"

#include <algorithm>
#include <array>
#include <unordered_set>
#include <utility>

#include "base/check.h"
#include "cluster/register/record_codec.h"
#include "cluster/store/record_scan.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

constexpr std::size_t page_records = 1024;
constexpr Duration pause_after_failed_count = std::chrono::milliseconds(100);

Result<bool> has_records(storage::BlockingReader& reader, const Span& span) {
  const auto [first, end] = record_storage_bounds(span.first, span.last);
  const auto page = reader.scan_beginnings(first, end, 1, 1, 0);
  if (!page) return std::unexpected(page.error());
  return !page->entries.empty();
}

/// The leaves on disk that begin in `arc`. Those that cannot be read count as missing; `found` has
/// the first tokens of all of them. Where there are no records there is one without keys.
Result<std::vector<StoredLeaf>> read_leaves(storage::BlockingReader& reader, const Arc& arc,
                                            std::vector<Token>& found) {
  constexpr std::size_t entries_max = 4096;
  constexpr std::size_t bytes_max = 1u << 20;
  std::vector<StoredLeaf> leaves;
  for (const Span& span : spans_of(arc)) {
    const std::size_t found_before = found.size();
    auto [first, end] = leaf_storage_bounds(span);
    for (bool more = true; more;) {
      const auto page = reader.scan(first, end, entries_max, bytes_max);
      if (!page) return std::unexpected(page.error());
      for (const auto& [key, stored] : page->entries) {
        if (const auto token = parse_leaf_storage_key(key)) found.push_back(*token);
        const auto opened = storage::open_record(key, stored, leaf_version);
        if (!opened || opened->version != leaf_version) continue;
        if (const auto leaf = decode_leaf(key, opened->payload)) leaves.push_back(*leaf);
      }
      more = page->more && !page->entries.empty();
      if (more) first = page->entries.back().key + '\0';
    }
    if (found.size() > found_before) continue;
    const auto any = has_records(reader, span);
    if (!any) return std::unexpected(any.error());
    if (!*any) leaves.push_back({span, 0, {}});
  }
  return leaves;
}

}  // namespace

LeafKeeper::LeafKeeper(std::vector<Arc> ranges, Duration rest_period, Batches batches,
                       transport::Executor& executor, storage::Engine& engine)
    : ranges_(std::move(ranges)),
      rest_period_(rest_period),
      batches_(std::move(batches)),
      executor_(executor),
      engine_(engine) {}

void LeafKeeper::open(std::move_only_function<void(Status)> done) {
  if (ranges_.empty()) return done({});
  struct Read {
    Trees trees;
    std::vector<std::pair<RangeToken, Token>> strays;  // leaves of no use
  };
  auto read = std::make_shared<Read>();
  engine_.run(
      [ranges = ranges_, read](storage::BlockingReader& reader) -> Result<Bytes> {
        for (const Arc& arc : ranges) {
          std::vector<Token> found;
          const auto leaves = read_leaves(reader, arc, found);
          if (!leaves) return std::unexpected(leaves.error());
          const LeafTree& tree = read->trees.find_or_make(arc.end, arc, *leaves);
          for (const Token first : found) {
            if (!tree.stored_form(first)) read->strays.emplace_back(arc.end, first);
          }
        }
        return Bytes();
      },
      [this, alive = std::weak_ptr(alive_), read,
       done = std::move(done)](const Result<Bytes>& result) mutable {
        if (alive.expired()) return;
        if (!result) return done(std::unexpected(result.error()));
        trees_ = std::move(read->trees);
        // They go with the first batch: before anything else could make them look right again.
        for (const auto& [range, first] : read->strays) touch(*tree_of(range), first);
        for (const auto& [range, tree] : trees_) count_soon(tree);
        done({});
      });
}

// ---- changes ----------------------------------------------------------------------------------

LeafTree* LeafKeeper::find(RangeToken range) noexcept {
  auto* const found = trees_.find(range);
  return found == nullptr ? nullptr : &found->second;
}

const LeafTree* LeafKeeper::tree_of(RangeToken range) const noexcept {
  const auto* const found = trees_.find(range);
  return found == nullptr ? nullptr : &found->second;
}

std::set<RangeToken> LeafKeeper::ranges_changed_lately() const {
  std::unordered_set<const LeafTree*> changed;
  for (const auto& [first, leaf] : restless_) changed.insert(leaf.tree);
  std::set<RangeToken> ranges;
  for (const auto& [range, tree] : trees_) {
    if (changed.contains(&tree) || tree.is_suspended()) ranges.insert(range);
  }
  return ranges;
}

void LeafKeeper::touch(const LeafTree& tree, std::optional<Token> first) {
  if (first) touched_.push_back({*first, &tree});
  count_soon(tree);
}

// Each step tells where the next one lies, so all take one before any takes the next.
void LeafKeeper::fetch(std::span<const ReplicaRequest> requests) const {
  std::array<std::pair<const LeafTree*, Token>, fetched_together_max> room;
  std::size_t count = 0;
  for (const ReplicaRequest& request : requests) {
    if (record_of(request) != nullptr) trees_.fetch_place(request.range);
  }
  for (const ReplicaRequest& request : requests) {
    const LeafTree* const tree = record_of(request) != nullptr ? tree_of(request.range) : nullptr;
    if (tree == nullptr) continue;
    prefetch(*tree);
    room.at(count++) = {tree, request.key.token};
  }
  const auto changed = std::span(room).first(count);
  for (const auto& [tree, token] : changed) tree->leaves().fetch_blocks();
  for (const auto& [tree, token] : changed) tree->leaves().fetch_first_leaves();
  for (const auto& [tree, token] : changed) prefetch(tree->leaf_at(token));
}

void LeafKeeper::change(RangeToken range, const KeyName& key, const Digest& before,
                        const Digest& now) {
  if (LeafTree* tree = find(range)) {
    touch(*tree, tree->replace(key.token, key.packed, before, now));
  }
}

void LeafKeeper::doubt(RangeToken range, const Span& tokens) {
  LeafTree* tree = find(range);
  if (tree == nullptr) return;
  for (const Span& span : tree->spans()) {
    if (!span.overlaps(tokens)) continue;
    for (Token token = std::max(span.first, tokens.first); true;) {
      const Token last = tree->leaf_span(token).last;
      touch(*tree, tree->doubt(token));
      if (last >= std::min(span.last, tokens.last)) break;
      token = last + 1;
    }
  }
  if (!touched_.empty()) batches_.end_soon();
}

void LeafKeeper::suspend(RangeToken range) {
  LeafTree& tree = *find(range);
  for (const Token first : tree.suspend()) touch(tree, first);
}

void LeafKeeper::resume(RangeToken range) {
  LeafTree& tree = *find(range);
  tree.resume();
  count_soon(tree);
}

void LeafKeeper::when_gaps_are_counted(Task task) {
  on_gaps_counted_ = std::move(task);
  post_count();
}

// Until it is over the leaf stays off the disk: a crash may leave the old record or the new one. A
// count may see either, too, so it is told what to take it for.
bool LeafKeeper::begin_large(RangeToken range, const KeyName& key, const Digest& before) {
  LeafTree* tree = find(range);
  if (tree == nullptr) return false;
  large_writes_[Bytes(key.packed)] = {range, key.token, before};
  tree->replace(key.token, key.packed, before, before);
  touch(*tree, tree->leaf_at(key.token).first);
  return true;
}

void LeafKeeper::end_large(const KeyName& key, const Digest& now) {
  const auto ended = large_writes_.extract(Bytes(key.packed));
  if (ended.empty()) return;
  change(ended.mapped().range, key, ended.mapped().before, now);
  if (!touched_.empty()) batches_.end_soon();  // a leaf of large values takes long to count
}

bool LeafKeeper::has_large_write(const LeafTree& tree, const Span& span) const noexcept {
  return std::any_of(large_writes_.begin(), large_writes_.end(), [&](const auto& write) {
    return span.contains(write.second.token) && tree_of(write.second.range) == &tree;
  });
}

void LeafKeeper::write_to(storage::WriteBatch& batch) {
  for (const auto& [first, tree] : touched_) {
    const auto [known, is_new] = restless_.try_emplace(first, Restless{tree, period_});
    known->second.period = period_;
    if (is_new) batch.remove(leaf_storage_key(first));
  }
  touched_.clear();
  for (const Token first : std::exchange(rested_, {})) put_back(first, batch);
  rest_later();
}

void LeafKeeper::put_back(Token first, storage::WriteBatch& batch) {
  const auto found = restless_.find(first);
  if (found == restless_.end() || found->second.period == period_) return;  // changed again
  const LeafTree& tree = *found->second.tree;
  const auto leaf = tree.stored_form(first);
  if (leaf && has_large_write(tree, leaf->span)) return;
  restless_.erase(found);
  if (!leaf) return;  // it is a part of another now, or will be counted
  Bytes key = leaf_storage_key(first);
  Bytes value = encode_leaf(*leaf, storage::record_frame_bytes);
  storage::seal_record_in_place(leaf_version, key, value);
  batch.put(key, std::move(value));
}

void LeafKeeper::rest_later() {
  if (restless_.empty() || std::exchange(rest_timer_set_, true)) return;
  executor_.schedule_after(rest_period_, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    rest_timer_set_ = false;
    put_back_rested(2);
    rest_later();
  });
}

void LeafKeeper::put_back_all() { put_back_rested(1); }

/// Those that have not changed for so many periods, the one that ends here included.
void LeafKeeper::put_back_rested(std::uint64_t periods) {
  ++period_;
  for (const auto& [first, leaf] : restless_) {
    if (leaf.period + periods <= period_) rested_.push_back(first);
  }
  std::sort(rested_.begin(), rested_.end());
  if (!rested_.empty()) batches_.end_soon();
}

// ---- counting ---------------------------------------------------------------------------------

void LeafKeeper::count_soon(const LeafTree& tree) {
  if (!tree.wants_count()) return;
  wanting_.insert(tree.range());
  post_count();
}

void LeafKeeper::post_count() {
  if (counting_ != nullptr || std::exchange(count_posted_, true)) return;
  executor_.post([this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    count_posted_ = false;
    count_next();
  });
}

std::optional<RangeToken> LeafKeeper::first_with_gaps() {
  for (auto at = wanting_.begin(); at != wanting_.end();) {
    const LeafTree& tree = *tree_of(*at);
    if (tree.has_gaps()) return *at;
    at = tree.wants_count() ? std::next(at) : wanting_.erase(at);
  }
  return std::nullopt;
}

// Gaps go range by range, and in the same order on all replicas: a comparison needs the whole of a
// range on both sides. Otherwise a range gets as many turns as it has leaves waiting when it is
// visited. With one turn each the large ranges would fall behind for as long as keys are added.
std::optional<RangeToken> LeafKeeper::next_to_count() {
  if (const auto range = first_with_gaps()) return range;
  if (wanting_.empty()) return std::nullopt;
  if (turns_left_ > 0 && wanting_.contains(visited_)) {
    --turns_left_;
    return visited_;
  }
  const auto next = wanting_.upper_bound(visited_);
  visited_ = next == wanting_.end() ? *wanting_.begin() : *next;
  turns_left_ = tree_of(visited_)->turns() - 1;
  return visited_;
}

void LeafKeeper::count_next() {
  if (counting_ != nullptr) return;
  if (on_gaps_counted_ && !first_with_gaps()) std::exchange(on_gaps_counted_, {})();
  while (const auto range = next_to_count()) {
    LeafTree* const tree = find(*range);
    const auto ahead = tree->begin_count();
    if (!ahead) continue;
    counting_ = tree;
    for (const auto& [name, write] : large_writes_) {
      if (write.range == *range) {
        counting_->replace(write.token, name, write.before, write.before);
      }
    }
    // What has changed up to here has to be there to be read; what changes from here on is noted.
    batches_.when_settled([this, alive = std::weak_ptr(alive_), span = *ahead] {
      if (!alive.expired()) read_page(span);
    });
    return;
  }
  if (!touched_.empty()) batches_.end_soon();  // all is counted: worth keeping
}

void LeafKeeper::read_page(const RecordSpan& span) {
  ++counters_.pages;
  list_records(engine_, {span}, page_records,
               [this, alive = std::weak_ptr(alive_),
                began = executor_.now()](const Result<std::vector<RecordPage>>& pages) {
                 if (alive.expired()) return;
                 // Foreground work goes first: half of the time at least nothing is read here.
                 const Duration pause = pages ? executor_.now() - began : pause_after_failed_count;
                 if (!pages) ++counters_.pages_failed;
                 std::optional<RecordSpan> ahead;
                 if (pages) {
                   std::vector<Token> made;
                   ahead = counting_->take_page(pages->front(), made);
                   for (const Token first : made) touched_.push_back({first, counting_});
                 } else {
                   counting_->give_up_count();
                 }
                 executor_.schedule_after(pause, [this, alive, ahead] {
                   if (alive.expired()) return;
                   if (ahead) return read_page(*ahead);
                   counting_ = nullptr;
                   count_next();
                 });
               });
}

void LeafKeeper::check_invariants() const {
  for (const auto& [range, tree] : trees_) {
    tree.check_invariants();
    GREY_CHECK(!tree.wants_count() || wanting_.contains(range));
  }
}

}  // namespace grey::cluster
