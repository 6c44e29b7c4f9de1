// A short way through the requests and responses that nearly all traffic consists of: those without
// a trace or elements of a later version, whose strings are short and numbers unsigned. It has no
// limit to count and no error to name, so its state is two pointers.
//
// The invariant: whatever it accepts, decode() accepts too, and finds the same. What it does not
// accept may well be right: that is for decode() to say.
#pragma once
#include "protocol/messages.h"

namespace grey::protocol {

/// `out` is a new view. After false it may have been written to, and is good for decode() only.
bool decode_usual(ByteView envelope, const msgpack::Limits& limits, RequestView& out) noexcept;
bool decode_usual(ByteView envelope, const msgpack::Limits& limits, ResponseView& out) noexcept;

}  // namespace grey::protocol
