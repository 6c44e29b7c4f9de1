#include "cluster/store/index_scan.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"
#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "cluster/store/sealed_head.h"

namespace grey::cluster {

namespace {

constexpr std::size_t index_entries_at_once = 1024;
constexpr std::size_t index_bytes_at_once = 256u << 10;
constexpr std::size_t records_at_once = 64;
constexpr std::size_t small_record_bytes =
    storage::record_frame_bytes + record_head_bytes_max + scan_limit::value_bytes_max;
static_assert(scan_limit::value_bytes_max <= plain_value_bytes_max, "such values are read");

/// The first string after all that begin with `prefix`. There is one: index keys begin with a
/// letter.
Bytes end_of_prefix(Bytes prefix) {
  while (prefix.back() == '\xff') prefix.pop_back();
  prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return prefix;
}

Bytes index_key(const Bytes& tenant, ByteView key) {
  return index_storage_key(KeyName::make(tenant, key, 0));
}

}  // namespace

IndexScan::IndexScan(const Ring& ring, NodeId self, ScanRequest request)
    : ring_(ring), self_(self), request_(std::move(request)) {
  request_.names_max = std::clamp<std::size_t>(request_.names_max, 1, scan_limit::names_max);
  request_.bytes_max = std::clamp(request_.bytes_max, scan_limit::bytes_min, scan_limit::bytes_max);
}

Status IndexScan::read(storage::BlockingReader& reader) {
  if (has_names_) return read_records(reader);
  Status read = read_names(reader);
  has_names_ = true;
  unknown_ = names_.size();
  return read;
}

Status IndexScan::read_names(storage::BlockingReader& reader) {
  const std::size_t key_offset = index_key(request_.tenant, {}).size();
  Bytes first = index_key(request_.tenant, request_.prefix);
  const Bytes last = end_of_prefix(first);
  if (request_.after) first = std::max(first, index_key(request_.tenant, *request_.after) + '\0');
  for (std::size_t bytes = 0;;) {
    // One more than fit shows whether the page is the last one.
    const std::size_t wanted = request_.names_max - names_.size() + 1;
    const auto index =
        reader.scan(first, last, std::min(wanted, index_entries_at_once), index_bytes_at_once);
    if (!index) return std::unexpected(index.error());
    names_.reserve(names_.size() + index->entries.size());
    for (const storage::KeyValue& entry : index->entries) {
      const ByteView key = ByteView(entry.key).substr(key_offset);
      bytes += key.size() + scan_limit::name_overhead_bytes;
      const bool is_full = names_.size() == request_.names_max || bytes > request_.bytes_max;
      if (is_full && seen_to_) return {};
      add_name(key);
      seen_to_ = key;
    }
    if (!index->more) break;
    first = index->entries.back().key + '\0';
  }
  seen_to_.reset();
  return {};
}

void IndexScan::add_name(ByteView key) {
  const Token token = token_of(request_.tenant, key);
  const RangeId range = ring_.range_of(token);
  if (!ring_.is_replica(range, self_)) return;
  Name& name = names_.emplace_back();
  name.key.assign(request_.tenant, key, token);
  name.range = ring_.end_of(range);
  name.is_supplied = request_.values_for != 0 &&
                     supplier_of(ring_.replicas_of(range), request_.values_for) == self_;
}

void IndexScan::recall(Replica& replica) {
  used_ = {};
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (i % fetched_together_max == 0) fetch_from(i, replica);
    Name& name = names_[i];
    if (const auto seen = replica.look(name.range, name.key.packed, true)) {
      describe(name, &seen->key.accepted);
    }
    if (!pass(i)) return;
  }
}

void IndexScan::fetch_from(std::size_t name, const Replica& replica) const {
  std::array<ByteView, fetched_together_max> keys;
  const std::size_t count = std::min(keys.size(), names_.size() - name);
  for (std::size_t i = 0; i < count; ++i) {
    keys[i] = names_[name + i].key.packed;
    replica.fetch(names_[name + i].range);
  }
  replica.fetch(std::span(keys).first(count));
}

void IndexScan::add_unknown_records(std::vector<Bytes>& keys) const {
  for (const Name& name : names_) {
    if (!name.is_known) keys.push_back(record_storage_key(name.key));
  }
}

Status IndexScan::read_records(storage::BlockingReader& reader) {
  used_ = {};
  std::vector<Bytes> keys;
  std::vector<storage::Peeked> peeked;
  std::size_t next = 0;  // of those
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (!names_[i].is_known) {
      if (next == keys.size()) {
        keys.clear();
        for (std::size_t k = i; k < names_.size() && keys.size() < records_at_once; ++k) {
          if (!names_[k].is_known) keys.push_back(record_storage_key(names_[k].key));
        }
        peeked = reader.peek(keys, small_record_bytes);
        next = 0;
      }
      Result<std::optional<Bytes>> stored = std::move(peeked[next].value);
      if (!peeked[next].is_known) stored = read_to_head(reader, keys[next]);
      if (!stored) return std::unexpected(stored.error());
      if (*stored) {
        describe_stored(names_[i], keys[next], **stored);
      } else {
        const Record absent;
        describe(names_[i], &absent);
      }
      ++next;
    }
    if (!pass(i)) break;
  }
  return {};
}

void IndexScan::describe_stored(Name& name, ByteView key, ByteView stored) {
  used_.read_bytes += stored.size();
  const auto opened = open_head(key, stored);
  if (!opened) return describe(name, nullptr);
  const auto record = opened->unread_value_bytes
                          ? decode_record_head(opened->bytes, opened->version)
                          : decode_record(opened->bytes, opened->version);
  describe(name, record ? &*record : nullptr, opened->unread_value_bytes);
}

// Null: it has failed its checksum.
void IndexScan::describe(Name& name, const Record* record,
                         std::optional<std::uint64_t> unread_value_bytes) {
  name.is_known = true;
  --unknown_;
  if (record != nullptr && record->kind == RecordKind::absent) return;  // as if there were no name
  NameEntry& entry = name.entry.emplace();
  entry.key = name.key.key();
  entry.kind = NameKind::faulty;
  if (record == nullptr) return;
  entry.kind = record->has_value() ? NameKind::value : NameKind::tombstone;
  entry.ballot = record->ballot;
  entry.operation = record->operation;
  entry.value_bytes = unread_value_bytes.value_or(record->value.size());
  entry.expires_at_ms = record->expires_at_ms;
  const bool is_small = record->has_value() && entry.value_bytes <= scan_limit::value_bytes_max;
  if (name.is_supplied && is_small && !unread_value_bytes) entry.value = record->value.view();
}

// Counts what is known of the name. False if the next one might not fit: the page ends here then.
bool IndexScan::pass(std::size_t name) {
  if (const std::optional<NameEntry>& entry = names_[name].entry) {
    used_.answer_bytes += answer_bytes_of(*entry);
    used_.value_bytes += entry->value_bytes;
  }
  if (name + 1 == names_.size()) return true;
  const Name& next = names_[name + 1];
  const std::size_t next_bytes = scan_limit::name_overhead_bytes + next.key.key().size() +
                                 (next.is_supplied ? scan_limit::value_bytes_max : 0);
  const bool has_values_enough =
      request_.values_for != 0 && used_.value_bytes >= scan_limit::bytes_max;
  if (used_.answer_bytes + next_bytes <= request_.bytes_max && !has_values_enough &&
      used_.read_bytes < scan_record_bytes_max) {
    return true;
  }
  seen_to_ = names_[name].key.key();
  for (; names_.size() > name + 1; names_.pop_back()) unknown_ -= names_.back().is_known ? 0 : 1;
  return false;
}

NamePage IndexScan::take_page() {
  GREY_CHECK(is_complete());
  NamePage page{request_.epoch, std::move(seen_to_), {}};
  page.entries.reserve(names_.size());
  for (Name& name : names_) {
    if (name.entry) page.entries.push_back(*std::move(name.entry));
  }
  return page;
}

}  // namespace grey::cluster
