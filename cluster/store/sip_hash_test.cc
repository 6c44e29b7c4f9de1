#include "cluster/store/sip_hash.h"

#include <gtest/gtest.h>

#include <numeric>

namespace grey::cluster {
namespace {

// vectors_sip128 of the reference implementation: key 00 01 .. 0f, inputs 00 01 ..
TEST(SipHash, GivesTheReferenceVectorsOneAfterTheOther) {
  SipHash::Key key;
  std::iota(key.begin(), key.end(), 0);
  auto hash = SipHash::make(key);
  ASSERT_TRUE(hash.has_value());
  for (int pass = 0; pass < 2; ++pass) {
    EXPECT_EQ(hash->of({}), (Hash128{0xa3817f04ba25a8e6, 0x6df67214c7550293}));
    EXPECT_EQ(hash->of({key.data(), 1}), (Hash128{0xda87c1d86b99af44, 0x347659119b22fc45}));
  }
}

}  // namespace
}  // namespace grey::cluster
