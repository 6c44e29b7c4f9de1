// Keys as they stand in a log. Pure.
#pragma once
#include <string>

#include "base/bytes.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// Quoted, at most 64 bytes of it, whatever is not printable ASCII escaped.
std::string show_key(ByteView key);

/// `tenant="shop" key="cart/17"`.
std::string show_name(const KeyName& name);

}  // namespace grey::cluster
