// RocksDB's memtables as lists of few keys each (memtable_lists.h), in place of its one skip list,
// which takes a dozen or two cache misses for each change.
#pragma once
#include <rocksdb/memtablerep.h>

#include <cstddef>
#include <memory>
#include <vector>

namespace grey::storage {

/// For memtables of `bytes` each in which most keys begin with `hashed_after`, and then a hash.
/// Keys must be compared by their bytes; inserts must not be concurrent.
std::shared_ptr<rocksdb::MemTableRepFactory> memtables(char hashed_after, std::size_t bytes);

/// For whoever is about to read these keys in the database of `memtables`: the processor
/// fetches their places from memory, all at once in place of one after the other.
void prefetch_places(const rocksdb::MemTableRepFactory& memtables,
                     const std::vector<rocksdb::Slice>& keys);
/// The same for the one thread that writes, before it writes these keys in this order, however
/// many.
void announce_inserts(const rocksdb::MemTableRepFactory& memtables,
                      const std::vector<rocksdb::Slice>& keys);

}  // namespace grey::storage
