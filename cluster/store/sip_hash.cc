#include "cluster/store/sip_hash.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include "base/check.h"
#include "base/endian.h"

namespace grey::cluster {

void SipHash::Free::operator()(EVP_MAC_CTX* context) const noexcept { EVP_MAC_CTX_free(context); }

std::optional<SipHash> SipHash::make(const Key& key) {
  SipHash made;
  if (EVP_MAC* const mac = EVP_MAC_fetch(nullptr, "SIPHASH", nullptr)) {
    made.context_.reset(EVP_MAC_CTX_new(mac));
    EVP_MAC_free(mac);
  }
  const auto* const bytes = reinterpret_cast<const unsigned char*>(key.data());
  if (made.context_ && EVP_MAC_init(made.context_.get(), bytes, key.size(), nullptr) == 1) {
    return made;
  }
  ERR_clear_error();
  return std::nullopt;
}

Hash128 SipHash::of(ByteView bytes) noexcept {
  std::array<char, 16> out;
  std::size_t size = 0;
  // Without a key it begins anew with the last one (EVP_MAC_init(3)).
  GREY_CHECK(EVP_MAC_init(context_.get(), nullptr, 0, nullptr) == 1);
  GREY_CHECK(EVP_MAC_update(context_.get(), reinterpret_cast<const unsigned char*>(bytes.data()),
                            bytes.size()) == 1);
  GREY_CHECK(EVP_MAC_final(context_.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
                           out.size()) == 1);
  return {load_be<std::uint64_t>(out.data()), load_be<std::uint64_t>(&out[8])};
}

}  // namespace grey::cluster
