#include "bench/compare/systems.h"

#include "bench/compare/peers/etcd.h"
#include "bench/compare/peers/grey.h"
#include "bench/compare/peers/grpc_echo.h"
#include "bench/compare/peers/limits.h"
#include "bench/compare/peers/redis.h"

namespace grey::compare {

const std::vector<SystemKind>& system_kinds() {
  constexpr std::uint64_t many_keys = 10'000'000;
  static const std::vector<SystemKind> kinds = {
      {"grey", "Grey",
       "Three greyd with default settings (one event loop each, synced writes on a majority), but "
       "the first one is the home of all keys (preferred_home), as the peers have one leader; "
       "docs/operations.md recommends it for nodes that share processors. Each client speaks "
       "Grey's protocol on a connection to every node and sends to a key's home.",
       make_grey, Built::servers},
      {"grey-spread", "Grey, homes spread",
       "The same without preferred_home: each node is the home of a third of the keys.",
       make_grey_spread, Built::servers},
      {"grey-library", "Grey, client library",
       "The same nodes; the load comes through grey::Client, one for each connection of the shape.",
       make_grey_library, Built::servers_and_client},
      {"grey-blocking", "Grey, blocking client",
       "The same through grey::SyncClient, with a thread for each operation under way.",
       make_grey_blocking, Built::servers_and_client},
      {"grey-asio", "Grey without io_uring",
       "As Grey, with transport: asio, which nodes fall back to where io_uring is forbidden.",
       make_grey_on_asio, Built::servers},
      {"grey-patient", "Grey, patient",
       "As Grey, with overload.target at 1 s: with the default of 50 ms the nodes refuse a part of "
       "so many operations at once, to keep the delay of the others short.",
       make_grey_patient, Built::servers},
      {"grey-frozen", "Grey, one node frozen",
       "The same through the client library, with the home of all keys stopped by SIGSTOP since "
       "1.5 s "
       "before the load begins. (What clients feel at that moment: fault_recovery_bench.)",
       make_grey_frozen, Built::servers_and_client},
      {"grey-5-nodes", "Grey, 5 nodes",
       "Homes spread, each key on three of the nodes, clients in proportion.", make_grey_5_nodes,
       Built::servers},
      {"grey-9-nodes", "Grey, 9 nodes",
       "Homes spread, each key on three of the nodes, clients in proportion.", make_grey_9_nodes,
       Built::servers},
      {"grey-2-shards", "Grey, 2 shards", "Three greyd with cores: 2, through the client library.",
       make_grey_2_shards, Built::servers_and_client},
      // Filled faster than tables are merged, a replica would fall behind, and be repaired in the
      // rounds.
      {"grey-10m-keys", "Grey, 10 M keys",
       "As Grey, with ten million keys in place of ten thousand.", make_grey, Built::servers,
       many_keys, 1},
      {"grey-memory", "Grey, memory engine",
       "One node, the whole of it but RocksDB, on the memory engine.", make_grey_memory,
       Built::servers},
      {"grey-echo", "Grey's protocol",
       "Requests and responses over a data lane: session, credit, CRC-32, deadlines, a circuit "
       "breaker for each connection. Answered by a process of its own.",
       make_grey_echo, Built::servers},
      {"grey-wide", "Grey's protocol, window of 4 MiB",
       "The same with four times the window and the messages under way: as much as Linux lets a "
       "socket's send buffer grow by default. No node grants more than 1 MiB, so this has no goal; "
       "it tells what the window costs.",
       make_grey_wide_window},
      {"uring", "io_uring transport", "Bytes over Grey's own transport, both ends.",
       make_uring_echo, Built::servers},
      {"asio", "Asio transport", "Bytes over Grey's transport on Boost.Asio (epoll), both ends.",
       make_asio_echo},
      {"etcd", "etcd",
       "Three members, default timing (100 ms heartbeat, 1 s election), which etcd's tuning guide "
       "keeps for a local network; backend quota 8 GiB. Asked over gRPC at the leader, as in its "
       "own benchmark, a connection for each client; reads are linearizable.",
       make_etcd},
      {"redis", "Redis + WAIT",
       "A primary and two replicas, appendonly with appendfsync always on all three; every SET is "
       "followed by WAIT 1 in the same packet. No snapshots, no rewrite of the log meanwhile. This "
       "is no quorum: an acknowledged write can be lost in a failover.",
       make_redis_durable},
      {"redis-memory", "Redis", "One server without any persistence.", make_redis_memory},
      {"grpc", "gRPC unary",
       "C++, asynchronous interface on both sides, one completion queue and thread for each "
       "processor but one in the server, one in the client; no TLS.",
       make_grpc_echo},
      {"skeleton", "skeleton quorum",
       "Three processes over bare io_uring: append to a preallocated log, one sync for all that "
       "came meanwhile, answer on the second acknowledgement. No keys, no recovery.",
       make_skeleton},
      {"skeleton-memory", "skeleton quorum without disk", "The same, nothing written.",
       make_skeleton_without_disk},
      {"skeleton-rocksdb", "skeleton quorum with RocksDB",
       "The skeleton with its disk, and in each process a thread that puts keys and values into a "
       "RocksDB after they are answered, as Grey's engine does and with its settings. No ballots, "
       "no checksums, no protocol.",
       make_skeleton_with_rocksdb},
      {"skeleton-10m-keys", "skeleton with RocksDB, 10 M keys",
       "The same with ten million keys. It never reads, and has no index of names.",
       make_skeleton_with_rocksdb, Built::nothing, many_keys, 16},
      {"formats", "skeleton in Grey's formats",
       "The skeleton quorum, asked by Grey's generator in Grey's protocol. The leader alone makes "
       "a "
       "record of Grey's size, with its two hashes. No state of keys, no ballots compared, no sums "
       "for repair, no deadlines, no bounds on memory.",
       make_formats},
      {"formats-memory", "skeleton in Grey's formats without disk",
       "The same, nothing written; a get looks nothing up.", make_formats_without_disk},
      {"formats-rocksdb", "skeleton in Grey's formats with RocksDB",
       "The same with its disk, and a RocksDB behind each log as above.",
       make_formats_with_rocksdb},
      {"two-skeletons", "two skeleton quorums",
       "Each with half of the clients, as two shards. Unlike Grey's they share no log.",
       make_two_skeletons},
      {"mesh-3", "skeleton mesh of 3",
       "Bare processes that each have clients and a log. A request goes to its process's log and "
       "to "
       "one of two others that are drawn for it; the third copy is never made.",
       make_mesh<3>},
      {"mesh-5", "skeleton mesh of 5", "The same, clients in proportion.", make_mesh<5>},
      {"mesh-9", "skeleton mesh of 9", "The same, clients in proportion.", make_mesh<9>},
      {"bare-echo", "bare io_uring", "An echo over bare io_uring, both ends.", make_bare_echo},
      {"bare-send", "bare send", "send() to a process that only reads.", make_bare_send},
      {"bare-send-crc", "bare send with a CRC",
       "The same, and the sender computes each message's CRC-32. Nobody checks it or answers.",
       make_bare_send_with_crc},
      {"bare-disk", "write + fdatasync",
       "One after the other, into a file that has its size already.", make_bare_disk},
  };
  return kinds;
}

}  // namespace grey::compare
