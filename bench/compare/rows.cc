#include "bench/compare/rows.h"

#include <algorithm>

namespace grey::compare {

namespace {

using enum Bound;
using measure::p50_us;
using measure::p99_us;
using measure::per_second;
using measure::servers_cpu_us;
using measure::system_calls;

constexpr std::size_t kib = 1024;

Shape shape(Operation operation, int connections, int depth, std::size_t value_bytes) {
  return {.operation = operation,
          .connections = connections,
          .depth = depth,
          .value_bytes = value_bytes};
}

void add_store_rows(std::vector<RowPlan>& rows) {
  rows.push_back(
      {"put",
       "durable quorum put, 3 nodes, 100 B, 50 clients",
       shape(Operation::put, 50, 1, 100),
       {"grey", "grey-spread", "grey-library", "etcd", "redis", "skeleton", "formats-rocksdb"},
       {{per_second, "grey", "etcd", at_least, 4},
        {per_second, "grey", "redis", at_least, 1.6},
        {per_second, "grey", "skeleton", at_least, 0.7},
        {p99_us, "grey", "etcd", at_most, 1.0 / 3}}});
  rows.back().limits = {{per_second, "formats-rocksdb", "skeleton", at_least, 0.7}};
  rows.push_back({"put-pipelined",
                  "durable quorum put, 100 B, 50 connections pipelined by 16",
                  shape(Operation::put, 50, 16, 100),
                  {"grey-patient", "skeleton", "skeleton-rocksdb", "formats", "formats-rocksdb"},
                  {{per_second, "grey-patient", "skeleton", at_least, 0.5}}});
  rows.back().limits = {{per_second, "skeleton-rocksdb", "skeleton", at_least, 0.5},
                        {per_second, "formats", "skeleton", at_least, 0.5},
                        {per_second, "formats-rocksdb", "skeleton", at_least, 0.5}};
  rows.push_back({"put-one",
                  "durable quorum put, 1 client",
                  shape(Operation::put, 1, 1, 100),
                  {"grey", "grey-library", "etcd", "redis", "skeleton", "bare-disk"},
                  {{p50_us, "grey", "etcd", at_most, 0.5},
                   {p50_us, "grey", "redis", at_most, 0.75},
                   {p50_us, "grey", "skeleton", at_most, 1.4}}});
  rows.push_back({"put-hot",
                  "durable quorum put, 100 B, 50 clients on one key",
                  shape(Operation::put, 50, 1, 100),
                  {"grey", "etcd", "redis"},
                  {},
                  true});
  rows.back().shape.keys = 1;
  rows.push_back(
      {"get",
       "linearizable get, 3 nodes, 100 B, 50 clients",
       shape(Operation::get, 50, 1, 100),
       {"grey", "grey-spread", "grey-library", "etcd", "skeleton-memory", "formats-memory"},
       {{per_second, "grey", "etcd", at_least, 4},
        {per_second, "grey", "skeleton-memory", at_least, 0.6}}});
  rows.back().limits = {{per_second, "formats-memory", "skeleton-memory", at_least, 0.6}};
  rows.push_back({"get-pipelined",
                  "linearizable get, 100 B, 50 connections pipelined by 16",
                  shape(Operation::get, 50, 16, 100),
                  {"grey-patient", "skeleton-memory"},
                  {},
                  true});
  rows.push_back({"get-one",
                  "linearizable get, 1 client",
                  shape(Operation::get, 1, 1, 100),
                  {"grey", "etcd"},
                  {{p50_us, "grey", "etcd", at_most, 0.45}}});
  rows.push_back({"cas",
                  "compare-and-swap, 50 clients on {keys} keys",
                  shape(Operation::cas, 50, 1, 100),
                  {"grey", "etcd"},
                  {{per_second, "grey", "etcd", at_least, 4}}});
  rows.push_back({"counter",
                  "read and compare-and-swap until it succeeds, 50 clients on one key",
                  shape(Operation::count, 50, 1, 100),
                  {"grey", "etcd"},
                  {},
                  true});
  rows.back().shape.keys = 1;
  rows.push_back({"list",
                  "the 100 keys of a prefix with their values of 100 B, 50 clients",
                  shape(Operation::list, 50, 1, 100),
                  {"grey", "etcd"},
                  {}});
  rows.push_back({"list-one",
                  "the 100 keys of a prefix with their values of 100 B, 1 client",
                  shape(Operation::list, 1, 1, 100),
                  {"grey", "etcd"},
                  {},
                  true});
  rows.push_back({"put-16k",
                  "durable quorum put of 16 KiB, 50 clients",
                  shape(Operation::put, 50, 1, 16 * kib),
                  {"grey", "etcd", "skeleton"},
                  {{per_second, "grey", "etcd", at_least, 5}}});
  rows.back().limits = {{per_second, "skeleton", "etcd", at_least, 5}};
  rows.push_back({"get-memory",
                  "single node in memory, get of 100 B, 50 connections pipelined by 16",
                  shape(Operation::get, 50, 16, 100),
                  {"grey-memory", "redis-memory"},
                  {{per_second, "grey-memory", "redis-memory", at_least, 1}}});
}

// More connections have bytes than a node has receive buffers.
void add_crowd_rows(std::vector<RowPlan>& rows) {
  rows.push_back({"put-crowd",
                  "durable quorum put, 100 B, 1,000 clients",
                  shape(Operation::put, 1000, 1, 100),
                  {"grey-patient", "etcd", "skeleton"},
                  {},
                  true});
  rows.push_back({"get-crowd",
                  "linearizable get, 100 B, 1,000 clients",
                  shape(Operation::get, 1000, 1, 100),
                  {"grey-patient", "etcd", "skeleton-memory"},
                  {},
                  true});
  rows.push_back({"put-16k-crowd",
                  "durable quorum put of 16 KiB, 300 clients",
                  shape(Operation::put, 300, 1, 16 * kib),
                  {"grey-patient", "etcd", "skeleton"},
                  {},
                  true});
  rows.push_back({"get-16k-crowd",
                  "linearizable get of 16 KiB, 300 clients",
                  shape(Operation::get, 300, 1, 16 * kib),
                  {"grey-patient", "etcd"},
                  {},
                  true});
}

// A node has the states of all keys at hand, and not all values. Of 1 KiB that takes --keys 60000.
void add_evicted_value_rows(std::vector<RowPlan>& rows) {
  for (const std::size_t size_kib : {1u, 16u}) {
    for (const int clients : {50, 1}) {
      const std::string size = std::to_string(size_kib);
      rows.push_back({"get-" + size + (clients == 1 ? "k-one" : "k"),
                      "linearizable get of " + size + " KiB, {keys} keys, " +
                          (clients == 1 ? "1 client" : "50 clients"),
                      shape(Operation::get, clients, 1, size_kib * kib),
                      {"grey", "etcd"},
                      {},
                      true});
    }
  }
}

// As a service does it: all of its requests go through one client.
void add_shared_client_rows(std::vector<RowPlan>& rows) {
  rows.push_back({"put-shared",
                  "durable quorum put, 100 B, one client with 64 under way",
                  shape(Operation::put, 1, 64, 100),
                  {"grey", "grey-library", "grey-blocking", "etcd"},
                  {},
                  true});
  rows.push_back({"get-shared",
                  "linearizable get, 100 B, one client with 64 under way",
                  shape(Operation::get, 1, 64, 100),
                  {"grey", "grey-library", "grey-blocking", "etcd"},
                  {},
                  true});
  rows.push_back({"get-alone",
                  "linearizable get, 100 B, one client with one under way",
                  shape(Operation::get, 1, 1, 100),
                  {"grey", "grey-library", "grey-blocking", "etcd"},
                  {},
                  true});
  rows.push_back({"get-1m",
                  "linearizable get of one value of 1 MiB, one client with one under way",
                  shape(Operation::get, 1, 1, 1024 * kib),
                  {"grey", "grey-library", "grey-blocking", "etcd"},
                  {},
                  true});
  rows.back().shape.keys = 1;
}

// As in a container whose profile forbids io_uring: some of the rows above, without their goals.
void add_fallback_rows(std::vector<RowPlan>& rows) {
  for (const std::string id : {"put", "put-one", "get", "get-one"}) {
    const RowPlan usual = *std::ranges::find(rows, id, &RowPlan::id);
    rows.push_back({id + "-asio",
                    usual.title + ", without io_uring",
                    usual.shape,
                    {"grey", "grey-asio", "etcd"},
                    {},
                    true});
  }
}

void add_wire_rows(std::vector<RowPlan>& rows) {
  rows.push_back({"echo-one",
                  "echo over the full protocol, 64 B, 50 outstanding on one connection",
                  shape(Operation::echo, 1, 50, 64),
                  {"grey-echo", "grpc"},
                  {{per_second, "grey-echo", "grpc", at_least, 8}}});
  rows.push_back({"echo-50",
                  "echo over the full protocol, 64 B, 50 connections with one each",
                  shape(Operation::echo, 50, 1, 64),
                  {"grey-echo", "bare-echo"},
                  {{per_second, "grey-echo", "bare-echo", at_least, 0.85}}});
  rows.push_back({"echo-deep",
                  "echo over the full protocol, 64 B, 50 connections with 32 each",
                  shape(Operation::echo, 50, 32, 64),
                  {"grey-echo", "bare-echo"},
                  {{per_second, "grey-echo", "", at_least, 2e6}}});
  rows.back().limits = {{per_second, "bare-echo", "", at_least, 2e6}};
  rows.push_back({"bulk",
                  "messages of 64 KiB with CRC and credit, one connection",
                  shape(Operation::send, 1, 16, 64 * kib),
                  {"grey-echo", "grey-wide", "bare-send", "bare-send-crc"},
                  {{per_second, "grey-echo", "bare-send", at_least, 0.85}}});
  rows.back().limits = {{per_second, "bare-send-crc", "bare-send", at_least, 0.85}};
}

// Fewer system calls than Asio makes for the same work: half at one connection, a tenth at many.
void add_transport_rows(std::vector<RowPlan>& rows) {
  for (const int connections : {1, 50, 1000}) {
    for (const std::size_t bytes : {std::size_t{64}, 4 * kib, 64 * kib}) {
      const std::string size =
          bytes < kib ? std::to_string(bytes) + " B" : std::to_string(bytes / kib) + " KiB";
      rows.push_back(
          {"transport-" + std::to_string(connections) + "-" + std::to_string(bytes),
           "io_uring against Asio, " + size + ", connections: " + std::to_string(connections),
           shape(Operation::echo, connections, 1, bytes),
           {"uring", "asio"},
           {{per_second, "uring", "asio", at_least, 1},
            {system_calls, "uring", "asio", at_most, connections == 1 ? 0.5 : 0.1}},
           false,
           // With so much under way a short turn has only three or four round trips.
           static_cast<std::size_t>(connections) * bytes > 16 * kib * kib ? 2 : 0.25});
    }
  }
}

void add_long_rows(std::vector<RowPlan>& rows) {
  const Shape puts = shape(Operation::put, 50, 1, 100);
  rows.push_back({"nodes",
                  "CPU of a put with more nodes, and clients in proportion",
                  puts,
                  {"grey-spread", "grey-5-nodes", "grey-9-nodes", "mesh-3", "mesh-5", "mesh-9"},
                  {{servers_cpu_us, "grey-5-nodes", "grey-spread", at_most, 1.1},
                   {servers_cpu_us, "grey-9-nodes", "grey-spread", at_most, 1.1}},
                  true});
  rows.back().limits = {{servers_cpu_us, "mesh-5", "mesh-3", at_most, 1.1},
                        {servers_cpu_us, "mesh-9", "mesh-3", at_most, 1.1}};
  rows.push_back({"shards",
                  "CPU of a put with two event loops a node",
                  puts,
                  {"grey-library", "grey-2-shards", "skeleton", "two-skeletons"},
                  {{servers_cpu_us, "grey-2-shards", "grey-library", at_most, 1.1}},
                  true});
  rows.back().limits = {{servers_cpu_us, "two-skeletons", "skeleton", at_most, 1.1}};
  rows.push_back({"keys",
                  "put with ten million keys (takes 10 GB of disk)",
                  puts,
                  {"grey", "grey-10m-keys"},
                  {{per_second, "grey-10m-keys", "grey", at_least, 0.8}},
                  true});
  // Of shorter ones all merges would be in the pauses. With turns of a minute the system that
  // ought to rest was seen at work again, at its neighbour's cost.
  constexpr int long_turns = 15;
  rows.back().time_factor = long_turns;
  rows.push_back({"keys-limit",
                  "put with ten million keys, skeleton with RocksDB",
                  puts,
                  {"skeleton-rocksdb", "skeleton-10m-keys"},
                  {},
                  true,
                  long_turns});
  rows.back().limits = {{per_second, "skeleton-10m-keys", "skeleton-rocksdb", at_least, 0.8}};
}

}  // namespace

const std::vector<RowPlan>& row_plans() {
  static const std::vector<RowPlan> plans = [] {
    std::vector<RowPlan> rows;
    add_store_rows(rows);
    add_crowd_rows(rows);
    add_evicted_value_rows(rows);
    add_shared_client_rows(rows);
    add_fallback_rows(rows);
    add_wire_rows(rows);
    rows.push_back({"frozen",
                    "put with one of three nodes frozen, 50 clients",
                    shape(Operation::put, 50, 1, 100),
                    {"grey-library", "grey-frozen"},
                    {{p99_us, "grey-frozen", "grey-library", at_most, 2}}});
    add_transport_rows(rows);
    add_long_rows(rows);
    return rows;
  }();
  return plans;
}

}  // namespace grey::compare
