#include "cluster/node/listing.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "protocol/list_messages.h"

namespace grey::cluster {

namespace {

constexpr Duration reserve_max = std::chrono::milliseconds(250);

}  // namespace

ListingLimits ListingLimits::within(std::size_t state_bytes) {
  ListingLimits limits;
  limits.page_bytes_max = std::clamp<std::size_t>(state_bytes / 32, 64u << 10, 1u << 20);
  limits.scan_bytes_max = limits.page_bytes_max / 2;
  return limits;
}

Listing::Listing(std::uint64_t id, ListingRequest request, const Ring& ring,
                 const ReplicaSets& sets, const ListingLimits& limits,
                 ListingEnvironment& environment, ListingCounters& counters)
    : id_(id),
      request_(std::move(request)),
      sets_(sets),
      limits_(limits),
      environment_(environment),
      counters_(counters),
      merge_(ring, sets, request_.tenant, request_.after) {
  const MonotonicTime now = environment_.now();
  const Duration time = std::max(request_.deadline - now, Duration(0));
  give_up_ = request_.deadline - std::min(reserve_max, time / 8);
}

// Where every node holds everything a majority of them will do. Elsewhere each has values that no
// other one sends.
bool Listing::start() {
  up_ = environment_.nodes_up();
  taking_part_ = up_.size();
  if (sets_.sets().size() == 1) taking_part_ = std::min(taking_part_, sets_.sets()[0].majority());
  for (std::size_t i = 0; i < taking_part_; ++i) merge_.add_node(up_[i]);
  environment_.wake_at(id_, give_up_);
  return step();
}

bool Listing::on_names(NodeId node, Result<NamePage> names) {
  fresh_.erase(node);
  if (names) {
    merge_.on_page(node, *std::move(names));
  } else {
    ++counters_.scans_lost;
    last_error_ = std::move(names.error());
    merge_.on_lost(node);
    call_in_spared();
  }
  return step();
}

bool Listing::on_read(std::uint64_t row, const OperationResult& result) {
  GREY_CHECK(row >= first_row_ && row - first_row_ < rows_.size());
  Row& read = rows_[row - first_row_];
  GREY_CHECK(read.state == RowState::reading);
  --reads_;
  const std::size_t expected = std::exchange(read.value_bytes, 0);
  if (result.error == ErrorCode::ok) {
    read.state = RowState::present;
    read.version = result.record.operation;
    if (request_.with_values) read.value = result.record.value.view();
    read.value_bytes = read.value.size();
  } else if (result.error == ErrorCode::not_found) {
    read.state = RowState::absent;
  } else {
    read.state = RowState::failed;
    read.error = {result.error, "while a key of the page was read"};
  }
  read_bytes_ = read_bytes_ - expected + read.value_bytes;
  return step();
}

bool Listing::on_timer() {
  const MonotonicTime now = environment_.now();
  if (now >= give_up_) {
    const bool waits_for_names = rows_.empty() && !merge_.can_advance();
    return fail_or_cut({waits_for_names ? ErrorCode::no_quorum : ErrorCode::deadline_exceeded,
                        waits_for_names ? "too few nodes told their names in time" : ""});
  }
  environment_.wake_at(id_, give_up_);
  if (settle_at_ && now >= *settle_at_) {
    settle_at_.reset();
    fresh_.clear();
    call_in_spared();
  }
  return step();
}

// ---- the page ---------------------------------------------------------------------------------

bool Listing::step() {
  while (!over_) {
    if (take_settled()) return true;
    start_reads();
    if (!rows_.empty()) return false;  // until the first of them has been read
    if (merge_.at_end()) return finish(std::nullopt);
    if (result_.keys.size() == request_.keys_max) return finish(passed_);
    if (rounds_ >= limits_.rounds_max) {
      ++counters_.cut_short;
      return finish(passed_);
    }
    if (!ask_for_names()) return over_;
    take_names();
  }
  return true;
}

// Moves what is known from the front of the rows into the page. True if the page is over.
bool Listing::take_settled() {
  while (!rows_.empty()) {
    Row& row = rows_.front();
    if (row.state == RowState::failed) return fail_or_cut(row.error);
    if (row.state != RowState::present && row.state != RowState::absent) return false;
    if (row.state == RowState::present) {
      if (result_.keys.size() == request_.keys_max) return finish(passed_);
      const std::size_t size = size_of(row);
      const bool first = result_.keys.empty();
      const std::size_t room = first ? request_.reply_bytes_max
                                     : std::min(request_.reply_bytes_max, limits_.page_bytes_max);
      if (bytes_ + size > room) {
        if (!first) return finish(passed_);
        return fail_or_cut({ErrorCode::reply_too_large,
                            "the first key of the page needs " + std::to_string(size) + " bytes"});
      }
      bytes_ += size;
      if (request_.with_values) read_bytes_ -= row.value_bytes;
      ListedKey& listed = result_.keys.emplace_back(std::move(row.key), row.version);
      if (request_.with_values) listed.value = std::move(row.value);
      passed_ = listed.key;
    } else {
      passed_ = std::move(row.key);
    }
    rows_.pop_front();
    ++first_row_;
  }
  if (merge_.position().where == SeenTo::Where::name) passed_ = merge_.position().name;
  return false;
}

// Not more keys than the page still has room for, as far as that is known.
void Listing::start_reads() {
  const std::size_t wanted = request_.keys_max - result_.keys.size();
  std::size_t ahead = 0;  // keys before this row that may be in the page
  for (std::size_t i = 0; i < rows_.size() && ahead <= wanted; ++i) {
    Row& row = rows_[i];
    ahead += row.state == RowState::absent ? 0 : 1;
    if (row.state != RowState::unread) continue;
    const bool room = reads_ < limits_.reads_max &&
                      bytes_ + read_bytes_ + row.value_bytes <= limits_.page_bytes_max;
    if (!room && i > 0) return;  // the first one is what everything waits for
    row.state = RowState::reading;
    ++reads_;
    read_bytes_ += row.value_bytes;
    ++counters_.reads;
    environment_.read(id_, first_row_ + i, request_.tenant, row.key, give_up_);
  }
}

std::size_t Listing::size_of(const Row& row) const {
  return protocol::limit::list_entry_overhead_bytes + row.key.size() + row.value.size();
}

// ---- names ------------------------------------------------------------------------------------

// True if the merge can go on; else names are awaited, or the page is over.
bool Listing::ask_for_names() {
  if (!merge_.can_advance() && merge_.is_stuck()) {
    std::string detail = merge_.what_is_missing();
    if (last_error_) detail += "; last: " + last_error_.message();
    fail_or_cut({ErrorCode::no_quorum, std::move(detail)});
    return false;
  }
  for (const NodeId node : merge_.to_ask()) {
    ++counters_.scans;
    fresh_.insert(node);
    const ScanRequest request = scan_request(node);
    environment_.scan(id_, node, request, give_up_);
  }
  const bool can_advance = merge_.can_advance();
  if (can_advance && fresh_.empty()) return true;
  if (!settle_at_ && (can_advance || taking_part_ < up_.size())) {
    settle_at_ = environment_.now() + limits_.settle_time;
    environment_.wake_at(id_, std::min(*settle_at_, give_up_));
  }
  return false;
}

void Listing::call_in_spared() {
  for (; taking_part_ < up_.size(); ++taking_part_) merge_.add_node(up_[taking_part_]);
}

ScanRequest Listing::scan_request(NodeId node) {
  // Each node holds its share of the names, and replicas do not hold quite the same.
  const std::size_t nodes = up_.size();
  const std::size_t copies = sets_.sets().front().nodes.size();
  const std::size_t wanted = request_.keys_max - result_.keys.size();
  ScanRequest scan;
  scan.tenant = request_.tenant;
  scan.prefix = request_.prefix;
  scan.after = merge_.ask(node);
  // A round that was not enough has mostly met tombstones, and there may be many more.
  const std::size_t names = (wanted * copies / nodes + wanted / 8 + 16)
                            << std::min<std::size_t>(rounds_, 8);
  scan.names_max = std::min(names, scan_limit::names_max);
  scan.bytes_max =
      std::clamp(limits_.scan_bytes_max / nodes, 2 * scan_limit::bytes_min, scan_limit::bytes_max);
  if (request_.with_values) scan.values_for = up_.front();
  return scan;
}

void Listing::take_names() {
  ++rounds_;
  settle_at_.reset();
  fresh_.clear();
  const MergeCounters before = merge_.counters();
  const std::uint64_t unix_time_ms = environment_.unix_time_ms();
  for (Candidate& candidate : merge_.advance()) add_row(std::move(candidate), unix_time_ms);
  counters_.names += merge_.counters().names - before.names;
  counters_.undecided += merge_.counters().undecided - before.undecided;
}

// Rule 19: what has expired is gone only once that is chosen, and a GET sees to it.
void Listing::add_row(Candidate candidate, std::uint64_t unix_time_ms) {
  Row& row = rows_.emplace_back();
  row.key = std::move(candidate.key);
  row.version = candidate.version;
  row.value_bytes = candidate.value_bytes;
  const bool is_expired = candidate.expires_at_ms != 0 && unix_time_ms >= candidate.expires_at_ms;
  if (!candidate.agreed || is_expired) return;
  if (request_.with_values) {
    if (!candidate.value) return;
    row.value = *std::move(candidate.value);
    read_bytes_ += row.value_bytes;
  }
  row.state = RowState::present;
}

// ---- the end ----------------------------------------------------------------------------------

bool Listing::finish(std::optional<Bytes> continuation) {
  over_ = true;
  counters_.keys += result_.keys.size();
  result_.continuation = std::move(continuation);
  return true;
}

// What is known by now is a page, too, if it leads any further.
bool Listing::fail_or_cut(Error error) {
  const bool further = passed_ && (!request_.after || *passed_ > *request_.after);
  if (further) {
    ++counters_.cut_short;
    return finish(passed_);
  }
  over_ = true;
  ++counters_.failed;
  result_.keys.clear();
  result_.error = std::move(error);
  return true;
}

void Listing::check_invariants() const {
  merge_.check_invariants();
  GREY_CHECK(result_.keys.size() <= request_.keys_max);
  GREY_CHECK(static_cast<std::size_t>(std::ranges::count(rows_, RowState::reading, &Row::state)) ==
             reads_);
  for (std::size_t i = 1; i < rows_.size(); ++i) GREY_CHECK(rows_[i - 1].key < rows_[i].key);
  for (std::size_t i = 1; i < result_.keys.size(); ++i) {
    GREY_CHECK(result_.keys[i - 1].key < result_.keys[i].key);
  }
}

}  // namespace grey::cluster
