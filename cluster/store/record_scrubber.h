// Reads everything that this shard's replica has at rest, again and again, and checks it: records,
// promises, range states and leaves. What is faulty is mended: keys by way of Recoveries (rule 16
// of docs/register.md), a range state from memory, and a leaf is counted anew.
//
// The engine checks its own files; this is about what has been damaged before it came there, or is
// in the wrong place. Slow on purpose: a pass takes most of the interval if there is much to read,
// and after each page it rests for longer than that took.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/store/store_node.h"

namespace grey::cluster {

struct RecordScrubOptions {
  Duration interval = std::chrono::hours(24 * 7);  // everything once in this time
  Duration first_after = std::chrono::minutes(1);
  std::uint64_t bytes_per_second_min = 1u << 20;  // more if the interval asks for it
};

enum class ScrubbedKind : std::uint8_t { record, promise, range_state, leaf };
inline constexpr std::array<std::string_view, 4> scrubbed_kind_names = {"record", "promise",
                                                                        "range_state", "leaf"};

struct RecordScrubCounters {
  std::uint64_t passes = 0;
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;
  std::array<std::uint64_t, scrubbed_kind_names.size()> findings{};  // by ScrubbedKind
};

class RecordScrubber {
 public:
  /// For people: a line for each finding.
  using Say = std::function<void(const std::string&)>;

  /// All outlive it.
  RecordScrubber(StoreNode& store, transport::Executor& executor, storage::Engine& engine, Say say,
                 const RecordScrubOptions& options = {});
  ~RecordScrubber() { shut_down(); }
  RecordScrubber(const RecordScrubber&) = delete;
  RecordScrubber& operator=(const RecordScrubber&) = delete;

  /// After the store has opened.
  void start();
  void shut_down();

  const RecordScrubCounters& counters() const noexcept { return counters_; }

 private:
  /// Entries of one kind, of one range or (range states) of all.
  struct Part {
    ScrubbedKind kind;
    RangeToken range;
    Span tokens;
    Bytes first;  // engine keys: [first, last)
    Bytes last;
  };
  struct Fault {
    ScrubbedKind kind;
    RangeToken range;
    std::uint64_t token;
  };
  /// What one job of a reader has seen: most parts have next to nothing, so it may span many.
  struct Page {
    std::uint64_t entries = 0;
    std::uint64_t bytes = 0;
    std::vector<Fault> faults;
    std::size_t parts_done = 0;
    Bytes next;  // where to go on in the part behind those; empty: at its beginning
  };
  static Result<Page> read_page(storage::BlockingReader& reader, const std::vector<Part>& parts);
  static void check(const Part& part, const storage::ScanPage& found, Page& page);

  void begin_pass();
  void next_page();
  void on_page(const Page& page);
  void on_fault(const Fault& fault);
  double share_done() const;
  void schedule(Duration delay, void (RecordScrubber::*step)());

  StoreNode& store_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  const Say say_;
  const RecordScrubOptions options_;
  std::vector<Part> parts_;
  std::size_t part_ = 0;  // the one at hand
  MonotonicTime pass_began_{};
  MonotonicTime page_began_{};
  transport::TimerId timer_ = 0;
  RecordScrubCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
