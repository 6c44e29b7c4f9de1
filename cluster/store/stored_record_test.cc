#include "cluster/store/stored_record.h"

#include <gtest/gtest.h>

#include "cluster/register/record_codec.h"
#include "storage/record_frame.h"

namespace grey::cluster {
namespace {

TEST(StoredRecord, IsTheSameWhetherItsValueIsCopiedOrShared) {
  const KeyName name = KeyName::make("tenant", "key", 5);
  const Bytes key = record_storage_key(name);
  Bytes scratch;
  for (const std::size_t size : {1024u, 0u, 100u, 1025u, 16'384u}) {
    Record record;
    record.ballot = {1, 2, 3, 4, 5};
    record.kind = RecordKind::value;
    record.value = SharedBytes(Bytes(size, 'v'));
    storage::WriteBatch batch;
    EXPECT_EQ(put_sealed(batch, name, key, record, scratch), record_digest(name, record));
    const auto& stored = batch.changes()[0].value.value();
    EXPECT_EQ(stored.joined(),
              storage::seal_record(version_of(record), key, encode_record(record)));
    EXPECT_EQ(stored.rest.data() == record.value.view().data(), size > 1024) << size;
  }
}

}  // namespace
}  // namespace grey::cluster
