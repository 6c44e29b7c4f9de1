// How far accepting runs ahead of receiving, on every transport with real sockets (ADR 0043).
#pragma once

namespace grey::transport {

/// Connections that a listener hands over in one turn of its loop, at most.
inline constexpr unsigned accepts_per_turn = 8;

/// Streams that were started as they came, and whose first bytes are there but not delivered yet,
/// at most. Within a turn the listener may come before those of the last one. Whoever takes a
/// stream for silent because later ones have come must wait for more than these.
inline constexpr unsigned accepted_unheard_max = 2 * accepts_per_turn;

}  // namespace grey::transport
