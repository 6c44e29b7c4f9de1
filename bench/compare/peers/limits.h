// The physical limits: programs of our own with none of Grey's layers, or its formats only.
#pragma once
#include "bench/compare/run/system.h"

namespace grey::compare {

std::unique_ptr<System> make_bare_echo(const Programs& programs);
/// Plain send() of whole messages to a process that only reads.
std::unique_ptr<System> make_bare_send(const Programs& programs);
/// write() and fdatasync(), one after the other, in this process.
std::unique_ptr<System> make_bare_send_with_crc(const Programs& programs);
std::unique_ptr<System> make_bare_disk(const Programs& programs);
/// Three processes, answers on the second acknowledgement; with and without a disk.
std::unique_ptr<System> make_skeleton(const Programs& programs);
std::unique_ptr<System> make_skeleton_without_disk(const Programs& programs);
/// With a disk, and a RocksDB behind each log.
std::unique_ptr<System> make_skeleton_with_rocksdb(const Programs& programs);
/// The three kinds of skeleton in Grey's formats (servers/formats_leader.h); puts and gets only.
std::unique_ptr<System> make_formats(const Programs& programs);
std::unique_ptr<System> make_formats_without_disk(const Programs& programs);
std::unique_ptr<System> make_formats_with_rocksdb(const Programs& programs);
/// Two quorums with a disk, each for half of the clients.
std::unique_ptr<System> make_two_skeletons(const Programs& programs);
/// So many processes without a leader (servers/mesh.h), and clients in proportion to three.
std::unique_ptr<System> make_mesh_of(const Programs& programs, std::size_t members);
template <std::size_t Members>
std::unique_ptr<System> make_mesh(const Programs& programs) {
  return make_mesh_of(programs, Members);
}

}  // namespace grey::compare
