// A replica's page of names: the engine's index says which names there are, the record of each says
// what the replica has accepted for it. Records lie in the order of their tokens, so each is a read
// of its own; those that the replica has in memory are taken from there.
//
// Thread-safety: one thread at a time; the steps may run on different ones.
#pragma once
#include <optional>
#include <vector>

#include "cluster/listing/names.h"
#include "cluster/register/record.h"
#include "cluster/ring/ring.h"
#include "cluster/store/replica.h"
#include "storage/engine.h"

namespace grey::cluster {

/// A page ends early once so much has been read for it; and for a listing with values, where that
/// has no room for more.
inline constexpr std::size_t scan_record_bytes_max = 8u << 20;

class IndexScan {
 public:
  /// `ring` outlives it.
  IndexScan(const Ring& ring, NodeId self, ScanRequest request);

  /// The names at first, and the next time the records that are not known by then. Blocks: it is a
  /// job for the engine's threads (storage::Engine::run). Fails as the engine's reads do.
  Status read(storage::BlockingReader& reader);
  /// Between the two, on the replica's thread: takes the records that it can give at once.
  void recall(Replica& replica);
  /// Adds the engine's keys of the records that the next read() may look for.
  void add_unknown_records(std::vector<Bytes>& keys) const;

  bool is_complete() const noexcept { return has_names_ && unknown_ == 0; }
  /// How much a read() has been, in names; a KiB of records counts as one.
  std::size_t effort() const noexcept { return names_.size() + (used_.read_bytes >> 10); }
  /// Once complete: the page that was asked for, which gets on by one name at least.
  NamePage take_page();

 private:
  // A key that the index has, and that this node holds a replica of.
  struct Name {
    KeyName key;
    RangeToken range = 0;
    bool is_supplied = false;             // its value is wanted from here
    bool is_known = false;                // its record has been looked at
    std::optional<NameEntry> entry = {};  // none then: there is no record
  };
  struct Used {
    std::size_t answer_bytes = 0;
    std::size_t value_bytes = 0;
    std::size_t read_bytes = 0;
  };

  Status read_names(storage::BlockingReader& reader);
  void add_name(ByteView key);
  void fetch_from(std::size_t name, const Replica& replica) const;
  Status read_records(storage::BlockingReader& reader);
  void describe_stored(Name& name, ByteView key, ByteView stored);
  void describe(Name& name, const Record* record,
                std::optional<std::uint64_t> unread_value_bytes = {});
  bool pass(std::size_t name);

  const Ring& ring_;
  const NodeId self_;
  ScanRequest request_;
  bool has_names_ = false;
  std::vector<Name> names_;
  std::size_t unknown_ = 0;       // of them
  std::optional<Bytes> seen_to_;  // none: to the end
  Used used_;                     // by the names that have been passed
};

}  // namespace grey::cluster
