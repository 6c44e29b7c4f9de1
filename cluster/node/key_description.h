// What a replica tells of a key for EXPLAIN: its answer to a READ, with the value's length and hash
// in place of the value. Pure.
//
//   DESCRIBE  as READ (peer_messages.h)
//   answer    [[the answer to that READ without its value, value bytes, hash high, hash low]]
#pragma once
#include <cstdint>

#include "base/hash.h"
#include "cluster/register/messages.h"

namespace grey::cluster {

struct KeyDescription {
  ReplicaReply reply;
  std::uint64_t value_bytes = 0;
  Hash128 value_hash = {};  // XXH3-128; zero unless the record is a value
};

/// Of the answer to a READ that wanted the value. Takes as long as hashing that does.
KeyDescription description_of(ReplicaReply reply);

Bytes encode_description(const KeyDescription& description);
/// Fails with bad_envelope for anything malformed.
Result<KeyDescription> decode_description(ByteView body);

}  // namespace grey::cluster
