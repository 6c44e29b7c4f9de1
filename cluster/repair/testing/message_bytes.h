// A message of repair as it travels, for the tests of its encoding.
#pragma once
#include "base/bytes.h"

namespace grey::cluster {

template <typename Message>
Bytes bytes_of(const Message& message) {
  Bytes out;
  encode(message, out);
  return out;
}

}  // namespace grey::cluster
