// The merge of many replicas' names into one listing. Pure: it says which nodes to ask for their
// next names and takes what they say; out come names in order, each with what a majority of its
// own replicas agrees on, or to be read through the register (docs/register.md, "Listings").
//
// A name is decided once a majority of its range's replicas has been seen up to it and beyond: the
// *frontier* is the last name of which that holds for every range.
//
// Invariants, checked by check_invariants(): the frontier never goes back, and it is the position
// only after everything up to it has come out; no page goes back; nothing is kept that lies behind
// the position.
#pragma once
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "cluster/listing/names.h"
#include "cluster/listing/replica_sets.h"
#include "cluster/ring/ring.h"

namespace grey::cluster {

/// How far something has been seen: from nothing to everything, in the order of names.
struct SeenTo {
  enum class Where : std::uint8_t { start, name, end };
  Where where = Where::start;
  Bytes name;  // everything up to and including this one

  static SeenTo up_to(Bytes name) { return {Where::name, std::move(name)}; }
  static SeenTo everything() { return {Where::end, {}}; }
  bool is_end() const noexcept { return where == Where::end; }
  bool covers(ByteView key) const noexcept {
    return is_end() || (where == Where::name && key <= name);
  }
  friend auto operator<=>(const SeenTo&, const SeenTo&) = default;
};

/// A name that may be a key's.
struct Candidate {
  Bytes key;
  /// A majority has accepted a value under one ballot, written by `version`. If false, whether the
  /// key holds one has to be found out by a read of the register.
  bool agreed = false;
  OperationId version;
  std::uint64_t value_bytes = 0;    // as far as the replicas said; a hint if it is not agreed
  std::uint64_t expires_at_ms = 0;  // of the agreed value; 0: never
  std::optional<Bytes> value;       // the agreed one, if it has come along
};

struct MergeCounters {
  std::uint64_t names = 0;      // that any replica named
  std::uint64_t agreed = 0;     // a value, or absence, without a read
  std::uint64_t undecided = 0;  // that need a read
};

class ListMerge {
 public:
  /// `ring` and `sets`, of that ring, outlive the merge. Begins after `after`.
  ListMerge(const Ring& ring, const ReplicaSets& sets, Bytes tenant, std::optional<Bytes> after);

  /// `node` takes part: it is to be asked, from the position on.
  void add_node(NodeId node);

  /// Nodes whose names are needed to go on, and that have not been asked for them yet.
  std::vector<NodeId> to_ask() const;
  /// From where `node`, one of those, is to be asked; it counts as asked from now on.
  std::optional<Bytes> ask(NodeId node);
  /// Its answer; dropped unless it is awaited.
  void on_page(NodeId node, NamePage page);
  /// No answer will come; the node is not asked again. What it said before still counts.
  void on_lost(NodeId node);
  /// Those who have not answered yet.
  std::vector<NodeId> awaited() const;

  /// Whether names can be decided beyond the position, with what is there now.
  bool can_advance() const { return target() > position_; }
  /// Everything from the position to the frontier (or, so that every replica has its vote, to where
  /// the least of those who are neither lost nor awaited has been seen): that becomes the position.
  /// Names whose absence is agreed are left out.
  std::vector<Candidate> advance();

  /// Everything up to here has come out.
  const SeenTo& position() const noexcept { return position_; }
  bool at_end() const noexcept { return position_.is_end(); }
  /// Whether some range has lost the majority that it needs to get to the end.
  bool is_stuck() const;
  /// For people: how many ranges have no majority, and without which nodes.
  std::string what_is_missing() const;

  const MergeCounters& counters() const noexcept { return counters_; }
  /// Names kept for later; for bounds on memory.
  std::size_t names_kept() const noexcept;
  void check_invariants() const;

 private:
  struct Source {
    SeenTo seen;
    std::vector<NameEntry> page;
    std::size_t passed = 0;  // those after them are beyond the position
    bool awaited = false;
    bool lost = false;

    NameEntry* next() noexcept { return passed < page.size() ? &page[passed] : nullptr; }
  };

  SeenTo frontier() const;
  SeenTo target() const;
  bool is_out(NodeId node) const;
  NameEntry* least_name();
  std::optional<Candidate> take(Bytes key);
  std::optional<Candidate> decide(Bytes key, std::size_t absent, std::size_t majority);

  const Ring& ring_;
  const ReplicaSets& sets_;
  const Bytes tenant_;
  std::map<NodeId, Source> sources_;
  SeenTo position_;
  std::vector<NameEntry*> said_;  // of the name that is being decided, by its replicas
  MergeCounters counters_;
};

}  // namespace grey::cluster
