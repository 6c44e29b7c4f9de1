#include "cluster/node/key_description.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

KeyDescription after_its_way(RecordKind kind, ByteView value) {
  ReplicaReply reply;
  reply.record.kind = kind;
  reply.record.value = SharedBytes::copy_of(value);
  return decode_description(encode_description(description_of(reply))).value();
}

TEST(KeyDescription, HasLengthAndHashOfAValueEvenOfAnEmptyOne) {
  for (const Bytes& value : {Bytes(), Bytes(100'000, 'v')}) {
    const KeyDescription told = after_its_way(RecordKind::value, value);
    EXPECT_EQ(told.value_bytes, value.size());
    EXPECT_EQ(told.value_hash, xxh3_128(value));
  }
  EXPECT_EQ(after_its_way(RecordKind::tombstone, {}).value_hash, Hash128());
}

TEST(KeyDescription, SaysWhyThereIsNoVote) {
  KeyDescription damaged;
  damaged.reply.error = ErrorCode::storage_corrupt;
  EXPECT_EQ(decode_description(encode_description(damaged)).value().reply.error,
            ErrorCode::storage_corrupt);
}

TEST(KeyDescription, IsWholeOrRefusedButMayHaveLaterElements) {
  Bytes body = encode_description({});
  for (std::size_t size = 0; size < body.size(); ++size) {
    EXPECT_FALSE(decode_description(body.substr(0, size))) << size;
  }
  body += '\0';
  EXPECT_FALSE(decode_description(body));
  ++body[1];  // the length of the inner array
  EXPECT_TRUE(decode_description(body));
}

}  // namespace
}  // namespace grey::cluster
