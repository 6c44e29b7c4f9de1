// What a power cut would leave on a node's disk, held against itself. A replica stores things that
// it derives from its records, and trusts them after a start. Clients hardly ever see one of them
// wrong, since other replicas cover for it; so no history would tell.
//
//   - A record has its name in the index, or listings miss the key.
//   - A tombstone has its entry, or no purge finds it.
//   - A leaf has the number and the sum of the records in its span, or repair overlooks them.
//
// What cannot be read contradicts nothing: that is the matter of stored_damage.h.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cluster/repair/leaf_tree.h"
#include "storage/memory/memory_disk.h"

namespace grey::sim {

/// Reads all that is durable, once. Findings are for people, and empty if all is well.
class DiskAudit {
 public:
  /// `disk` outlives it, and does not change meanwhile.
  explicit DiskAudit(const storage::MemoryDisk& disk);

  /// The first of the rules above that is broken.
  const std::string& finding() const noexcept { return finding_; }
  /// Of the leaves in a replica's memory. Only right while it has no change on its way to the disk.
  std::string finding_in(const cluster::LeafTree& tree) const;

  /// The values of these tokens, summed up; none if a record among them cannot be read.
  std::optional<cluster::StoredLeaf> count(const cluster::Span& span) const;
  std::size_t records() const noexcept { return records_; }
  /// Stored leaves that have keys, and were compared with them.
  std::size_t leaves() const noexcept { return leaves_; }

 private:
  void take_record(const storage::KeyValue& stored);
  void take_leaf(const storage::KeyValue& stored);
  void note(std::string finding);

  const storage::MemoryDisk& disk_;
  std::multimap<cluster::Token, std::optional<cluster::Digest>> values_;  // none: unreadable
  std::size_t records_ = 0;
  std::size_t leaves_ = 0;
  std::string finding_;
};

/// Audits disks as a run goes on: the more they hold, the more seldom.
class DiskAudits {
 public:
  /// To be called with each event. `nodes` are pointers to what has an id() and a disk().
  std::string step(const auto& nodes) {
    if (steps_left_ <= 1) return now(nodes);
    --steps_left_;
    return {};
  }
  std::string now(const auto& nodes) {
    steps_left_ = 64;
    for (const auto& node : nodes) {
      const DiskAudit audit(node->disk());
      steps_left_ += 4 * audit.records();
      leaves_ += audit.leaves();
      if (audit.finding().empty()) continue;
      return "on the disk of node " + std::to_string(node->id()) + " " + audit.finding();
    }
    return {};
  }
  /// The sum of DiskAudit::leaves() so far.
  std::uint64_t leaves() const noexcept { return leaves_; }

 private:
  std::size_t steps_left_ = 0;
  std::uint64_t leaves_ = 0;
};

}  // namespace grey::sim
