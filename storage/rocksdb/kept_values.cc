#include "storage/rocksdb/kept_values.h"

#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

/// Takes a group's changes one by one. Their values are views into the group's data.
class Referring final : public rocksdb::WriteBatch::Handler {
 public:
  Referring(const char* data, const GroupPlace& place, rocksdb::WriteBatch& into)
      : data_(data), place_(place), into_(into) {}

  rocksdb::Status PutCF(std::uint32_t, const rocksdb::Slice& key,
                        const rocksdb::Slice& value) override {
    if (value.size() < kept_value_bytes_min) return into_.Put(key, value);
    const JournalReference kept{
        .file = place_.file,
        .group = place_.group,
        .place = place_.content + static_cast<std::uint64_t>(value.data() - data_),
        .value_bytes = value.size()};
    list.add(key.ToStringView(), kept);
    return into_.Put(key, store_reference(kept));
  }
  rocksdb::Status DeleteCF(std::uint32_t, const rocksdb::Slice& key) override {
    return into_.Delete(key);
  }

  KeptList list;

 private:
  const char* const data_;
  const GroupPlace place_;
  rocksdb::WriteBatch& into_;
};

}  // namespace

Result<KeptList> refer(const rocksdb::WriteBatch& group, const GroupPlace& place,
                       rocksdb::WriteBatch& into) {
  Referring referring(group.Data().data(), place, into);
  const auto status = group.Iterate(&referring);
  if (!status.ok()) return std::unexpected(to_error(status, "a group of the journal"));
  return std::move(referring.list);
}

}  // namespace grey::storage
