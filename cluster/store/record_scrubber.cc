#include "cluster/store/record_scrubber.h"

#include <algorithm>
#include <limits>
#include <span>
#include <utility>

#include "base/endian.h"
#include "cluster/register/record_codec.h"
#include "cluster/repair/leaf_codec.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

constexpr std::size_t scrubbed_page_entries = 256;
constexpr std::size_t scrubbed_page_bytes = 256u << 10;
/// Each is a seek in every table. A pass has thousands, and to wake two threads for each, on cold
/// caches, costs many times as much.
constexpr std::size_t scrubbed_page_parts = 16;
/// What a page counts for however little it has.
constexpr std::uint64_t page_cost_bytes_min = 32u << 10;
constexpr Duration pause_after_failed_page = std::chrono::seconds(10);
/// It rests for so many times as long as a page has taken, at least.
constexpr int rest_factor = 2;
/// Of the interval, for one pass: something may come in meanwhile.
constexpr double pass_share = 0.75;

/// The token stands behind the first byte of every key that is looked at.
std::uint64_t token_in(ByteView key) {
  return key.size() < 1 + sizeof(std::uint64_t) ? 0 : load_be<std::uint64_t>(key.data() + 1);
}

}  // namespace

RecordScrubber::RecordScrubber(StoreNode& store, transport::Executor& executor,
                               storage::Engine& engine, Say say, const RecordScrubOptions& options)
    : store_(store),
      executor_(executor),
      engine_(engine),
      say_(std::move(say)),
      options_(options) {}

void RecordScrubber::shut_down() {
  alive_.reset();
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
}

void RecordScrubber::schedule(Duration delay, void (RecordScrubber::*step)()) {
  timer_ = executor_.schedule_after(delay, [this, step] {
    timer_ = 0;
    (this->*step)();
  });
}

void RecordScrubber::start() { schedule(options_.first_after, &RecordScrubber::begin_pass); }

void RecordScrubber::begin_pass() {
  parts_.clear();
  part_ = 0;
  pass_began_ = executor_.now();
  auto [first, last] = range_storage_bounds();
  parts_.push_back({ScrubbedKind::range_state, 0, {0, ~Token{0}}, first, last});
  for (const RangeId id : store_.ring().ranges_held_by(store_.self())) {
    const Arc arc = store_.ring().arc_of(id);
    if (!store_.shard().holds(arc.end)) continue;
    const auto add = [&](ScrubbedKind kind, const Span& span, std::pair<Bytes, Bytes> bounds) {
      parts_.push_back({kind, arc.end, span, std::move(bounds.first), std::move(bounds.second)});
    };
    for (const Span& span : spans_of(arc)) {
      add(ScrubbedKind::record, span, record_storage_bounds(span.first, span.last));
      add(ScrubbedKind::promise, span, promise_storage_bounds(span.first, span.last));
      add(ScrubbedKind::leaf, span, leaf_storage_bounds(span));
    }
  }
  next_page();
}

Result<RecordScrubber::Page> RecordScrubber::read_page(storage::BlockingReader& reader,
                                                       const std::vector<Part>& parts) {
  Page page;
  for (const Part& part : parts) {
    const auto found = reader.scan(part.first, part.last, scrubbed_page_entries - page.entries,
                                   scrubbed_page_bytes - page.bytes);
    if (!found && page.parts_done > 0) break;  // what was seen is not to wait for that part
    if (!found) return std::unexpected(found.error());
    check(part, *found, page);
    if (!page.next.empty()) break;
    ++page.parts_done;
    if (page.entries >= scrubbed_page_entries || page.bytes >= scrubbed_page_bytes) break;
  }
  return page;
}

// Entries of a newer version are not faulty: somebody else can read them.
void RecordScrubber::check(const Part& part, const storage::ScanPage& found, Page& page) {
  for (const auto& [key, stored] : found.entries) {
    ++page.entries;
    page.bytes += key.size() + stored.size();
    if (storage::open_record(key, stored, std::numeric_limits<std::uint16_t>::max())) continue;
    const std::uint64_t token = token_in(key);
    page.faults.push_back(
        {part.kind, part.kind == ScrubbedKind::range_state ? token : part.range, token});
  }
  if (found.more && !found.entries.empty()) page.next = found.entries.back().key + '\0';
  if (page.next >= part.last) page.next.clear();
}

void RecordScrubber::next_page() {
  page_began_ = executor_.now();
  auto page = std::make_shared<Page>();
  const auto ahead =
      std::span(parts_).subspan(part_, std::min(scrubbed_page_parts, parts_.size() - part_));
  engine_.run(
      [page, parts = std::vector(ahead.begin(), ahead.end())](
          storage::BlockingReader& reader) -> Result<Bytes> {
        Result<Page> read = read_page(reader, parts);
        if (!read) return std::unexpected(read.error());
        *page = *std::move(read);
        return Bytes();
      },
      [this, alive = std::weak_ptr(alive_), page](const Result<Bytes>& read) {
        if (alive.expired()) return;
        if (read) return on_page(*page);
        schedule(pause_after_failed_page, &RecordScrubber::next_page);
      });
}

void RecordScrubber::on_page(const Page& page) {
  counters_.entries += page.entries;
  counters_.bytes += page.bytes;
  for (const Fault& fault : page.faults) on_fault(fault);
  part_ += page.parts_done;
  if (!page.next.empty()) parts_[part_].first = page.next;
  const MonotonicTime now = executor_.now();
  if (part_ == parts_.size()) {
    ++counters_.passes;
    const MonotonicTime next = pass_began_ + options_.interval;
    return schedule(std::max<Duration>(next - now, options_.interval / 4),
                    &RecordScrubber::begin_pass);
  }
  // As slowly as the interval allows, but not slower than the least rate.
  const auto due =
      std::chrono::duration_cast<Duration>(options_.interval * pass_share * share_done());
  const std::uint64_t cost_bytes = std::max(page.bytes, page_cost_bytes_min);
  const Duration at_least_rate = std::chrono::microseconds(
      cost_bytes * 1'000'000 / std::max<std::uint64_t>(1, options_.bytes_per_second_min));
  const Duration rest = std::min<Duration>(pass_began_ + due - now, at_least_rate);
  schedule(std::max<Duration>(rest, rest_factor * (now - page_began_)), &RecordScrubber::next_page);
}

double RecordScrubber::share_done() const {
  const Part& part = parts_[part_];
  const auto size = static_cast<double>(part.tokens.last - part.tokens.first) + 1;
  const std::uint64_t token = std::max(token_in(part.first), part.tokens.first);
  const double of_part = static_cast<double>(token - part.tokens.first) / size;
  return (static_cast<double>(part_) + std::min(1.0, of_part)) / static_cast<double>(parts_.size());
}

void RecordScrubber::on_fault(const Fault& fault) {
  const auto [kind, range, token] = fault;
  if (!store_.shard().holds(range)) return;
  ++counters_.findings[static_cast<std::size_t>(kind)];
  say_("scrub: a stored " + std::string(scrubbed_kind_names[static_cast<std::size_t>(kind)]) +
       " fails its checksum (token " + std::to_string(token) + " in range " +
       std::to_string(range) + "): it is mended");
  Replica& replica = store_.replica();
  switch (kind) {
    case ScrubbedKind::record:
    case ScrubbedKind::promise:
      return replica.report_fault(range, token);
    case ScrubbedKind::range_state:
      return replica.restate(range);
    case ScrubbedKind::leaf:
      return replica.doubt(range, {token, token});
  }
}

}  // namespace grey::cluster
