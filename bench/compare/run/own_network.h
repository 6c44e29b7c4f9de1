// The network that the systems meet. BBR spaces segments out by timers, also on loopback, where it
// has no link to spare: a bare send() then carries a fraction of what the machine can, and whatever
// is compared with it looks too good. So where the machine has BBR, the comparison leaves for a
// network of its own (network_namespaces(7)). The machine's settings stay as they are.
#pragma once
#include <string>

#include "base/error.h"

namespace grey::compare {

/// That of the calling thread's new TCP sockets, as Linux names it; "unknown" if it does not say.
std::string congestion_control();
/// Whether the congestion control of that name waits between segments.
inline bool paces(const std::string& name) { return name.starts_with("bbr"); }

/// Moves the calling thread, and all that it starts from now on, into a network with nothing but
/// loopback, under Reno: every kernel has that, and without loss it does what Debian's CUBIC does.
/// Takes CAP_SYS_ADMIN and CAP_NET_ADMIN. Fails with transport_io; the thread is where it was then.
Status enter_own_network();

}  // namespace grey::compare
