// One page of a listing by prefix, from the request to the answer: asks the nodes for their names,
// merges them, reads through the register what they do not agree on (and values that are wanted
// and have not come along), and cuts the page at its limits. docs/register.md, "Listings", has the
// rule.
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "base/clock.h"
#include "cluster/listing/merge.h"
#include "cluster/register/operation.h"

namespace grey::cluster {

struct ListingLimits {
  std::size_t listings_max = 32;                       // under way at one node; further ones wait
  std::size_t waiting_max = 1024;                      // further ones are overloaded
  Duration wait_max = std::chrono::milliseconds(500);  // and so are those that have waited so long
  std::size_t page_bytes_max = 1u << 20;               // of keys and values; one key may be larger
  std::size_t scan_bytes_max = 512u << 10;  // of names under way for one listing, from all nodes
  std::size_t reads_max = 64;               // under way for one listing
  std::size_t rounds_max = 32;              // of scans, after which a page ends where it is
  /// How long a majority's names wait for those of the others, whose votes would save reads;
  /// and how long a bare majority is waited for before the others are asked, too.
  Duration settle_time = std::chrono::milliseconds(20);
  /// For a node's names, and again as long as that node makes progress.
  Duration scan_timeout = std::chrono::seconds(2);

  /// What a listing holds at most, decoded names being twice as large as on the wire; but for the
  /// values that single reads hold, which are bounded as those of other reads.
  std::size_t listing_bytes() const noexcept { return page_bytes_max + 2 * scan_bytes_max; }
  /// Limits that let many listings share what `state_bytes` allow for work under way.
  static ListingLimits within(std::size_t state_bytes);
};

struct ListingRequest {
  Bytes tenant;
  Bytes prefix;
  std::optional<Bytes> after;
  std::size_t keys_max = 0;
  bool with_values = false;
  std::size_t reply_bytes_max = 0;  // for keys and values, with what each takes besides
  MonotonicTime deadline{};
};

struct ListedKey {
  Bytes key;
  OperationId version;
  std::optional<Bytes> value = {};  // if wanted
};

/// How a page ended.
struct ListingResult {
  Error error;  // ok, no_quorum, reply_too_large, or as a GET ends
  std::vector<ListedKey> keys;
  std::optional<Bytes> continuation;
};

/// What a listing needs done. None of these calls back from inside.
class ListingEnvironment {
 public:
  virtual ~ListingEnvironment() = default;
  virtual MonotonicTime now() const = 0;
  /// The node's wall clock (rule 19).
  virtual std::uint64_t unix_time_ms() const = 0;
  /// Nodes that seem to be up: this one, and then the others as they are best asked.
  virtual std::vector<NodeId> nodes_up() const = 0;
  /// Ends in Listing::on_names().
  virtual void scan(std::uint64_t listing, NodeId node, const ScanRequest& request,
                    MonotonicTime deadline) = 0;
  /// A GET; ends in Listing::on_read().
  virtual void read(std::uint64_t listing, std::uint64_t row, ByteView tenant, ByteView key,
                    MonotonicTime deadline) = 0;
  /// Calls Listing::on_timer() then; a later call replaces an earlier one.
  virtual void wake_at(std::uint64_t listing, MonotonicTime at) = 0;
};

struct ListingCounters {
  std::uint64_t listings = 0;   // pages asked for
  std::uint64_t refused = 0;    // of them, because too many waited, or for too long
  std::uint64_t failed = 0;     // of them, otherwise without a page
  std::uint64_t cut_short = 0;  // pages that ended before their limits, with some progress
  std::uint64_t keys = 0;       // returned
  std::uint64_t scans = 0;      // asked of nodes, this one included
  std::uint64_t scans_lost = 0;
  std::uint64_t names = 0;      // decided, of which
  std::uint64_t undecided = 0;  // by a read
  std::uint64_t reads = 0;      // reads, also those for values
};

class Listing {
 public:
  /// All but the request outlive the listing.
  Listing(std::uint64_t id, ListingRequest request, const Ring& ring, const ReplicaSets& sets,
          const ListingLimits& limits, ListingEnvironment& environment, ListingCounters& counters);

  // Each returns true when the listing is over: take_result().
  bool start();
  bool on_names(NodeId node, Result<NamePage> names);
  bool on_read(std::uint64_t row, const OperationResult& result);
  bool on_timer();

  ListingResult take_result() { return std::move(result_); }
  void check_invariants() const;

 private:
  enum class RowState : std::uint8_t { unread, reading, present, absent, failed };
  struct Row {
    Bytes key;
    RowState state = RowState::unread;
    OperationId version;
    Bytes value;
    std::size_t value_bytes = 0;  // a hint until it is read
    Error error;
  };

  bool step();
  bool take_settled();
  void start_reads();
  bool ask_for_names();
  void call_in_spared();
  void take_names();
  void add_row(Candidate candidate, std::uint64_t unix_time_ms);
  bool finish(std::optional<Bytes> continuation);
  bool fail_or_cut(Error error);
  std::size_t size_of(const Row& row) const;
  ScanRequest scan_request(NodeId node);

  const std::uint64_t id_;
  const ListingRequest request_;
  const ReplicaSets& sets_;
  const ListingLimits& limits_;
  ListingEnvironment& environment_;
  ListingCounters& counters_;
  MonotonicTime give_up_{};  // a little before the deadline, so that a part can be answered
  ListMerge merge_;
  std::vector<NodeId> up_;       // when it began
  std::size_t taking_part_ = 0;  // the first so many of them; the others are spared
  std::set<NodeId> fresh_;       // asked in this round, and worth a moment
  std::optional<MonotonicTime> settle_at_;
  std::size_t rounds_ = 0;
  std::deque<Row> rows_;         // in order, not yet passed
  std::uint64_t first_row_ = 0;  // its number
  std::size_t reads_ = 0;        // under way
  std::size_t read_bytes_ = 0;   // of values in rows, expected or there
  std::size_t bytes_ = 0;        // of the page so far
  std::optional<Bytes> passed_;  // everything up to here is in the page, or absent
  Error last_error_;
  bool over_ = false;
  ListingResult result_;
};

}  // namespace grey::cluster
