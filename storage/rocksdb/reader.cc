#include "storage/rocksdb/reader.h"

#include <algorithm>
#include <utility>

#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/status.h"
#include "storage/rocksdb/stored_value.h"

namespace grey::storage {
namespace {

Peeked peeked_of(const rocksdb::Status& found, ByteView stored, std::size_t value_bytes_max) {
  if (found.IsNotFound()) return {true};
  if (!found.ok() || stored.size() > value_bytes_max || is_marked(stored)) return {};
  return {true, Bytes(stored)};
}

/// Of a value that stays in the journal, under a lease from before its reference was read. What is
/// wrong with one is for a get() to tell.
Peeked peek_kept(const ValueFiles& values, ByteView reference, std::size_t value_bytes_max) {
  const std::size_t bytes = value_bytes_of(reference);
  if (bytes > value_bytes_max) return {};
  Result<Bytes> value = values.read(Bytes(reference), whole_value);
  if (!value || value->size() != bytes) return {};
  return {true, *std::move(value)};
}

}  // namespace

Result<std::optional<Bytes>> Reader::get_beginning(ByteView key, std::size_t value_bytes_max) {
  ++gets_;
  if (!make_readable(key)) return std::unexpected(readable_.error());
  const auto sample = sample_if_due();
  const ValueFiles::Lease files = from_.values.lease();
  Bytes stored;
  const auto status = from_.database.Get(options(), key, &stored);
  if (status.IsNotFound()) return std::nullopt;
  if (!status.ok()) return failed(status, "get");
  return from_.values.read(std::move(stored), value_bytes_max);
}

Result<ScanPage> Reader::scan_beginnings(ByteView first, ByteView last, std::size_t entries_max,
                                         std::size_t bytes_max, std::size_t value_bytes_max) {
  if (!make_readable(std::nullopt)) return std::unexpected(readable_.error());
  auto bounded = options();
  const rocksdb::Slice bound(last);
  if (!last.empty()) bounded.iterate_upper_bound = &bound;
  ScanPage page;
  if (!last.empty() && first >= last) return page;
  const ValueFiles::Lease files = from_.values.lease();
  const std::unique_ptr<rocksdb::Iterator> entry(from_.database.NewIterator(bounded));
  std::size_t bytes = 0;
  for (entry->Seek(first); entry->Valid(); entry->Next()) {
    const ByteView stored = entry->value().ToStringView();
    const std::size_t size =
        entry->key().size() + std::min(value_bytes_of(stored), value_bytes_max);
    const bool full = page.entries.size() >= entries_max || bytes + size > bytes_max;
    if (full && !page.entries.empty()) {
      page.more = true;
      break;
    }
    bytes += size;
    auto value = from_.values.read(Bytes(stored), value_bytes_max);
    if (!value) return std::unexpected(std::move(value.error()));
    page.entries.push_back({entry->key().ToString(), *std::move(value)});
  }
  if (!entry->status().ok()) return failed(entry->status(), "scan");
  return page;
}

// Keys that are looked for together share the way through each table's index and filter.
std::vector<Peeked> Reader::peek(std::span<const Bytes> keys, std::size_t value_bytes_max) {
  std::vector<Peeked> peeked(keys.size());
  if (!has_all_ && !from_.committer.are_readable(keys)) return peeked;
  gets_ += keys.size();
  const auto sample = sample_if_due();
  const std::vector<rocksdb::Slice> wanted(keys.begin(), keys.end());
  prefetch_places(from_.memtables, wanted);
  std::vector<rocksdb::PinnableSlice> stored(keys.size());
  std::vector<rocksdb::Status> found(keys.size());
  const ValueFiles::Lease files = from_.values.lease();
  auto limited = options();
  limited.value_size_soft_limit = 1u << 20;  // who holds many large values is not read to the end
  from_.database.MultiGet(limited, from_.database.DefaultColumnFamily(), keys.size(), wanted.data(),
                          stored.data(), found.data());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const ByteView held = stored[i].ToStringView();
    peeked[i] = found[i].ok() && journal_reference_in(held)
                    ? peek_kept(from_.values, held, value_bytes_max)
                    : peeked_of(found[i], held, value_bytes_max);
  }
  return peeked;
}

// Two in a row: the turn mostly falls to what follows a slow read. In jobs that look for a key's
// promise and then read its record, that would always be the promise.
std::optional<DeviceWatch::Sample> Reader::sample_if_due() {
  if (!std::exchange(samples_next_, false)) {
    const Duration now(from_.database.GetEnv()->NowNanos());
    if (!from_.device.take_turn_to_sample(now)) return std::nullopt;
    samples_next_ = true;
  }
  return std::optional<DeviceWatch::Sample>(std::in_place, from_.device);
}

bool Reader::make_readable(std::optional<ByteView> key) {
  if (readable_ && !has_all_) readable_ = from_.committer.make_readable(key);
  has_all_ = has_all_ || !key;
  return readable_.has_value();
}

rocksdb::ReadOptions Reader::options() const {
  rocksdb::ReadOptions options;
  options.verify_checksums = true;
  if (snapshot_) options.snapshot = snapshot_->snapshot;
  return options;
}

std::unexpected<Error> Reader::failed(const rocksdb::Status& status, std::string_view what) const {
  if (status.IsCorruption()) from_.files.suspect(status);
  return std::unexpected(to_error(status, what));
}

std::vector<Peeked> peek_in_memory(const ReadSource& from, std::span<const Bytes> keys,
                                   std::size_t value_bytes_max) {
  std::vector<Peeked> peeked(keys.size());
  if (!from.committer.are_readable(keys)) return peeked;
  rocksdb::ReadOptions options;
  options.read_tier = rocksdb::kBlockCacheTier;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    rocksdb::PinnableSlice stored;
    const auto found =
        from.database.Get(options, from.database.DefaultColumnFamily(), keys[i], &stored);
    // Before RocksDB 9.1 that is also how a table looks that is not open (TableCache::Get).
    if (found.ok() && stored.empty()) break;
    peeked[i] = peeked_of(found, stored.ToStringView(), value_bytes_max);
    if (!peeked[i].is_known) break;
  }
  return peeked;
}

}  // namespace grey::storage
