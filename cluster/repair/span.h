// Parts of a range: spans of tokens, divided always at the same places, and spans of the records
// that lie in them.
//
// A range's arc is one span, or two if it goes across zero. A span is divided at the highest bit in
// which its ends differ: where the token space itself is divided into halves, quarters and so on.
// So replicas divide alike whatever they hold, and a part stays the same part when the arc around
// it changes.
#pragma once
#include <bit>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "cluster/register/record.h"
#include "cluster/repair/record_digest.h"
#include "cluster/ring/ring.h"

namespace grey::cluster {

/// The tokens from `first` to `last`, both included.
struct Span {
  Token first = 0;
  Token last = 0;

  bool contains(Token token) const noexcept { return first <= token && token <= last; }
  bool contains(const Span& other) const noexcept {
    return first <= other.first && other.last <= last;
  }
  bool overlaps(const Span& other) const noexcept {
    return first <= other.last && other.first <= last;
  }
  bool divisible() const noexcept { return first < last; }
  /// Halves of a divisible span.
  Span lower() const noexcept { return {first, middle() - 1}; }
  Span upper() const noexcept { return {middle(), last}; }
  friend bool operator==(const Span&, const Span&) = default;

 private:
  Token middle() const noexcept {
    const int bit = std::bit_width(first ^ last) - 1;
    return last >> bit << bit;
  }
};

/// The arc's tokens, lowest first.
inline std::vector<Span> spans_of(const Arc& arc) {
  constexpr Token highest = ~Token{0};
  if (arc.start == arc.end) return {{0, highest}};
  if (arc.start < arc.end) return {{arc.start + 1, arc.end}};
  if (arc.start == highest) return {{0, arc.end}};
  return {{0, arc.end}, {arc.start + 1, highest}};
}

/// A record's place in the order in which records are stored: by token, then by packed name.
struct RecordPlace {
  Token token = 0;
  Bytes name;
  friend auto operator<=>(const RecordPlace&, const RecordPlace&) = default;
};

inline RecordPlace place_of(const KeyName& key) { return {key.token, Bytes(key.packed)}; }

/// The records of `tokens`, but for those of the first token up to the name `after` and those of
/// the last token behind the name `up_to`. Empty names leave out nothing.
struct RecordSpan {
  Span tokens;
  Bytes after;
  Bytes up_to;

  bool contains(Token token, ByteView name) const noexcept {
    return tokens.contains(token) && (token != tokens.first || name > after) &&
           (token != tokens.last || up_to.empty() || name <= up_to);
  }
  /// The part up to `place`, and the part behind it, which may hold nothing.
  RecordSpan until(const RecordPlace& place) const {
    return {{tokens.first, place.token}, after, place.name};
  }
  RecordSpan behind(const RecordPlace& place) const {
    return {{place.token, tokens.last}, place.name, up_to};
  }
  friend bool operator==(const RecordSpan&, const RecordSpan&) = default;
};

struct ListedRecord {
  RecordPlace place;
  Digest digest;  // none: the record cannot be read
};

/// What the engine holds of a span of records, in order; but no tombstones.
struct RecordPage {
  std::vector<ListedRecord> records;
  /// The page ends with this record and the span may go on; none: the span is done.
  std::optional<RecordPlace> stopped_at;
};

}  // namespace grey::cluster
