// SipHash-2-4 with 128 bits (Aumasson and Bernstein, 2012), by OpenSSL: who does not know the key
// cannot choose inputs that collide, which XXH3 does not promise for any seed.
//
// Not thread-safe.
#pragma once
#include <array>
#include <memory>
#include <optional>

#include "base/bytes.h"
#include "base/hash.h"

struct evp_mac_ctx_st;

namespace grey::cluster {

class SipHash {
 public:
  using Key = std::array<char, 16>;

  /// None where OpenSSL is set up without it, as for FIPS 140.
  static std::optional<SipHash> make(const Key& key);

  /// The 16 bytes of the output as one big-endian number.
  Hash128 of(ByteView bytes) noexcept;

 private:
  struct Free {
    void operator()(evp_mac_ctx_st* context) const noexcept;
  };
  SipHash() = default;

  std::unique_ptr<evp_mac_ctx_st, Free> context_;
};

}  // namespace grey::cluster
