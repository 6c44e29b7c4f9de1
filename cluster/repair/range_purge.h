// One purge of a range (rule 13 of docs/register.md): after it the range's replicas may drop every
// tombstone up to a ballot, the floor, because none of them holds anything older that could come
// back. Pure: it takes what happened and returns the next step.
//
//   fence        all replicas promise a new ballot: below it nothing changes any more, except
//                that a replica may learn what is chosen
//   compare      the sums of this replica, as they were at one moment after the fence, with
//                those of every other one: where they are equal, all hold the same
//   list         what every replica holds in the leaves that differ (convergence.h)
//   repair       keys that are not settled, and list them again
//   raise floor  all replicas make the fence's ballot their floor. Each drops its tombstones itself
//
// Every step needs every replica. Whatever is in the way ends the purge, and nothing has happened;
// a floor that only some have raised does no harm either.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "cluster/register/planted_bug.h"
#include "cluster/repair/convergence.h"

namespace grey::cluster {

enum class PurgeOutcome : std::uint8_t {
  purged,         // replicas drop their tombstones now
  no_answer,      // of a replica: every one is needed
  not_counted,    // a replica has no sums yet
  unsettled,      // keys that go on differing
  faulty_records  // a replica cannot read what it holds
};
inline constexpr std::size_t purge_outcome_count = 5;
std::string_view outcome_name(PurgeOutcome outcome) noexcept;

struct PurgeStep {
  enum class Kind : std::uint8_t {
    wait,
    fence,        // the range
    compare,      // sums with every other replica
    list,         // have every replica answer StatesRequest{spans, ballot}
    repair,       // keys; a while later on_repaired()
    raise_floor,  // to `ballot`, at every replica
    finish
  };
  Kind kind = Kind::wait;
  Ballot ballot{};  // the fence's
  std::vector<RecordSpan> spans{};
  std::vector<RecordPlace> keys{};
  PurgeOutcome outcome = PurgeOutcome::purged;
};

/// Where sums of two replicas differ, of one comparison.
struct DifferentSums {
  std::vector<Span> different;
  std::vector<Span> uncounted;
};

class RangePurge {
 public:
  /// `replicas` of the range, this one included.
  explicit RangePurge(std::size_t replicas, PlantedBugs bugs = {})
      : replicas_(replicas), bugs_(bugs) {}

  PurgeStep begin() const { return next(PurgeStep::Kind::fence); }
  PurgeStep on_fenced(const Result<Ballot>& ballot);
  /// One for each other replica.
  PurgeStep on_compared(const Result<DifferentSums>& sums);
  /// One for each replica.
  PurgeStep on_listed(Result<std::vector<StatePage>> pages);
  PurgeStep on_repaired() { return list(); }
  PurgeStep on_floor_raised(const Result<Ballot>& floor);

 private:
  std::size_t needed() const noexcept;  // replicas
  PurgeStep next(PurgeStep::Kind kind) const;
  PurgeStep list();
  PurgeStep finish(PurgeOutcome outcome);
  PurgeStep finish(const Error& error);

  static constexpr int rounds_max = 8;  // of repairs

  const std::size_t replicas_;
  [[no_unique_address]] PlantedBugs bugs_;
  Ballot fence_;
  std::size_t compared_ = 0;
  std::vector<Span> different_;  // by any of the comparisons
  std::optional<ConvergenceCheck> check_;
  std::vector<std::vector<StatePage>> listed_;  // of the step under way
  int rounds_ = 0;
  bool over_ = false;
};

}  // namespace grey::cluster
