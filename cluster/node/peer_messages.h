// How nodes speak to one another: the bodies of the replica methods (docs/protocol.md has the frame
// and the envelope; docs/data-methods.md lists the methods). Layout as for the data methods:
// [[fields...], value], the value last so that it travels without a copy.
#pragma once
#include <cstdint>

#include "base/bytes.h"
#include "base/error.h"
#include "cluster/register/messages.h"
#include "protocol/data_messages.h"
#include "protocol/messages.h"

namespace grey::cluster {

namespace peer_method {
inline constexpr std::uint32_t read = protocol::method::first_of_nodes;
inline constexpr std::uint32_t prepare = read + 1;
inline constexpr std::uint32_t accept = read + 2;
inline constexpr std::uint32_t prepare_range = read + 3;
inline constexpr std::uint32_t learn = read + 4;
inline constexpr std::uint32_t end = read + 5;  // of those whose bodies are below
inline constexpr std::uint32_t scan = end;      // cluster/listing/scan_messages.h
inline constexpr std::uint32_t tree = end + 1;  // cluster/repair/tree_messages.h
inline constexpr std::uint32_t keys = end + 2;
inline constexpr std::uint32_t raise_floor = end + 3;  // its body is below, too
inline constexpr std::uint32_t states = end + 4;       // cluster/repair/tree_messages.h
inline constexpr std::uint32_t round = end + 5;        // cluster/repair/copy_messages.h
inline constexpr std::uint32_t copy = end + 6;
inline constexpr std::uint32_t missed = end + 7;    // cluster/repair/missed_keys.h
inline constexpr std::uint32_t group = end + 8;     // several of the first ones (message_group.h)
inline constexpr std::uint32_t describe = end + 9;  // key_description.h
}  // namespace peer_method

/// Ballots of a higher round are malformed: a range that has promised one could not be outbid. The
/// windows of clients end at half of it (protocol::limit::round_end), so that nodes have room above
/// them.
inline constexpr std::uint64_t peer_round_end = 1ull << 63;

/// What an answer without a value takes in a group, at most.
inline constexpr std::size_t grouped_answer_bytes_max = 320;

/// The request is not a DropRequest: those stay at home.
std::uint32_t method_of(const ReplicaRequest& request);

/// Appends everything up to the value's bytes to `head`; the value to send behind it comes back.
SharedBytes encode_peer_request(const ReplicaRequest& request, Bytes& head);
/// An answer that is no vote (reply.error) has nothing but its reason.
SharedBytes encode_peer_reply(const ReplicaReply& reply, Bytes& head);
/// In HELLO's features: "I understand plain votes".
inline constexpr std::uint64_t plain_votes_feature = 1ull << protocol::feature::first_of_others;
/// Appends a plain vote without all that is known: 3 bytes instead of 120.
void encode_plain_vote(const ReplicaReply& reply, Bytes& head);

/// `chunked` is the message that `body` lies in, if it came in chunks: a large value shares it.
/// Fails with bad_request for anything malformed.
Result<ReplicaRequest> decode_peer_request(std::uint32_t method, ByteView body,
                                           const protocol::DataLimits& limits,
                                           const SharedBytes& chunked = {});
/// The same into a new `request` where it is to stay: to move one costs as much as to read it.
/// After a failure it has anything.
ErrorCode decode_peer_request_into(ReplicaRequest& request, std::uint32_t method, ByteView body,
                                   const protocol::DataLimits& limits,
                                   const SharedBytes& chunked = {});
/// Fails with bad_envelope for anything malformed.
Result<ReplicaReply> decode_peer_reply(ByteView body, const SharedBytes& chunked = {});

}  // namespace grey::cluster
