// A leader of the skeleton (skeleton.h) that keeps to Grey's two frozen formats and does nothing
// else of what a node does: clients speak Grey's protocol, and a put becomes a record of the size,
// and with the two hashes, that it has on Grey's disks. Only the leader makes it; followers store
// bytes unseen. Nobody knows a key's state, compares a ballot, keeps sums for repair, watches a
// deadline or accounts for memory, and nothing is allocated for a request.
//
// A get goes round the quorum as its key, and is answered with the value that was put last, of
// whichever key.
#pragma once
#include "bench/compare/servers/skeleton.h"

namespace grey::compare {

/// Serves until killed; aborts on anything but puts and gets of keys of skeleton_key_bytes.
[[noreturn]] void lead_with_formats(std::uint16_t port, const std::vector<std::uint16_t>& followers,
                                    const std::string& log_file, const GroupLog::Reader& reader);

}  // namespace grey::compare
