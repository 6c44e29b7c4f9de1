#include "bench/compare/peers/etcd.h"

#include <etcd_rpc.grpc.pb.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "bench/compare/peers/grpc_load.h"
#include "bench/compare/peers/processes.h"
#include "bench/compare/run/value_cycle.h"

namespace grey::compare {

namespace {

namespace etcd_api = etcdserverpb;

struct Putting {
  using Service = etcd_api::KV;
  using Request = etcd_api::PutRequest;
  using Response = etcd_api::PutResponse;
  KeyOrder keys;
  ValueCycle& values;

  auto start(etcd_api::KV::Stub& stub, grpc::ClientContext* context, const Request& request,
             grpc::CompletionQueue* queue) {
    return stub.AsyncPut(context, request, queue);
  }
  void ask(std::size_t, Request& request) {
    request.set_key(Bytes(key_name(keys.next())));
    const ByteView value = values.next().view();
    request.set_value(value.data(), value.size());
  }
  const char* hear(std::size_t, const Response&) { return nullptr; }
};

struct Getting {
  using Service = etcd_api::KV;
  using Request = etcd_api::RangeRequest;
  using Response = etcd_api::RangeResponse;
  KeyOrder keys;
  std::size_t value_bytes;

  auto start(etcd_api::KV::Stub& stub, grpc::ClientContext* context, const Request& request,
             grpc::CompletionQueue* queue) {
    return stub.AsyncRange(context, request, queue);
  }
  void ask(std::size_t, Request& request) { request.set_key(Bytes(key_name(keys.next()))); }
  const char* hear(std::size_t, const Response& response) {
    const bool found = response.kvs_size() == 1 && response.kvs(0).value().size() == value_bytes;
    return found ? nullptr : "the key has another value, or none";
  }
};

struct Listing : Getting {
  void ask(std::size_t, Request& request) {
    Bytes folder = folder_of(keys.next());
    request.set_key(folder);
    ++folder.back();
    request.set_range_end(folder);
  }
  const char* hear(std::size_t, const Response& response) {
    const auto is_whole = [&](const etcd_api::KeyValue& found) {
      return found.value().size() == value_bytes;
    };
    const bool has_all = std::cmp_equal(response.kvs_size(), folder_keys);
    return has_all && std::ranges::all_of(response.kvs(), is_whole) ? nullptr : "another listing";
  }
};

void swap_if_unchanged(const Bytes& key, std::int64_t revision, ByteView value,
                       etcd_api::TxnRequest& request) {
  request.Clear();
  etcd_api::Compare& compare = *request.add_compare();
  compare.set_target(etcd_api::Compare::MOD);
  compare.set_key(key);
  compare.set_mod_revision(revision);
  etcd_api::PutRequest& put = *request.add_success()->mutable_request_put();
  put.set_key(key);
  put.set_value(value.data(), value.size());
}

/// Replaces a value if its revision is still the one of our last write.
struct Swapping {
  using Service = etcd_api::KV;
  using Request = etcd_api::TxnRequest;
  using Response = etcd_api::TxnResponse;
  OwnKeys keys;
  ValueCycle& values;
  std::vector<std::int64_t>& revisions;  // of each key; 0: it does not exist
  std::vector<std::uint64_t> under_way;  // key of each hand

  auto start(etcd_api::KV::Stub& stub, grpc::ClientContext* context, const Request& request,
             grpc::CompletionQueue* queue) {
    return stub.AsyncTxn(context, request, queue);
  }
  void ask(std::size_t hand, Request& request) {
    const std::uint64_t number = keys.next(hand);
    under_way[hand] = number;
    swap_if_unchanged(Bytes(key_name(number)), revisions[number], values.next().view(), request);
  }
  const char* hear(std::size_t hand, const Response& response) {
    if (!response.succeeded()) return "the key has another revision";
    revisions[under_way[hand]] = response.header().revision();
    return nullptr;
  }
};

/// Reads the one key, and replaces it if nobody else has meanwhile. A transaction that finds it
/// changed reads it anew, which saves the next try a call.
struct Counting {
  using Service = etcd_api::KV;
  using Request = etcd_api::TxnRequest;
  using Response = etcd_api::TxnResponse;
  ValueCycle& values;
  std::vector<std::int64_t> revisions;  // that each hand has read; 0: none yet

  auto start(etcd_api::KV::Stub& stub, grpc::ClientContext* context, const Request& request,
             grpc::CompletionQueue* queue) {
    return stub.AsyncTxn(context, request, queue);
  }
  void ask(std::size_t hand, Request& request) {
    const Bytes key = Bytes(key_name(0));
    request.Clear();
    if (revisions[hand] != 0)
      swap_if_unchanged(key, revisions[hand], values.next().view(), request);
    etcd_api::RequestOp& read =
        revisions[hand] != 0 ? *request.add_failure() : *request.add_success();
    read.mutable_request_range()->set_key(key);
  }
  bool goes_on(std::size_t hand, const Response& response) {
    const bool has_read =
        response.responses_size() == 1 && response.responses(0).response_range().kvs_size() == 1;
    revisions[hand] = has_read ? response.responses(0).response_range().kvs(0).mod_revision() : 0;
    return has_read;
  }
  const char* hear(std::size_t, const Response& response) {
    const bool has_put = response.responses_size() == 1 && response.responses(0).has_response_put();
    return has_put ? nullptr : "the key has no value";
  }
};

class Etcd final : public System {
 public:
  explicit Etcd(const Programs& programs) : program_(programs.etcd) {}

  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(2 * nodes);
    if (!ports) return std::unexpected(ports.error());
    const auto url = [&](std::size_t i) {
      return "http://127.0.0.1:" + std::to_string((*ports)[i]);
    };
    std::string cluster;
    for (std::size_t i = 0; i < nodes; ++i) {
      cluster += (i == 0 ? "n" : ",n") + std::to_string(i) + "=" + url(nodes + i);
    }
    for (std::size_t i = 0; i < nodes; ++i) {
      const std::string name = "n" + std::to_string(i);
      const std::pair<const char*, std::string> flags[] = {
          {"--name", name},
          {"--data-dir", directory + "/" + name},
          {"--listen-client-urls", url(i)},
          {"--advertise-client-urls", url(i)},
          {"--listen-peer-urls", url(nodes + i)},
          {"--initial-advertise-peer-urls", url(nodes + i)},
          {"--initial-cluster", cluster},
          {"--quota-backend-bytes", "8589934592"},
          {"--logger", "zap"},
          {"--log-level", "error"}};
      std::vector<std::string> arguments = {program_};
      for (const auto& [flag, value] : flags) arguments.insert(arguments.end(), {flag, value});
      if (Status up = processes_.start(arguments, directory + "/" + name + ".log"); !up) return up;
    }
    for (std::size_t i = 0; i < nodes; ++i) {
      if (Status up = processes_.wait_for((*ports)[i]); !up) return up;
    }
    return find_leader(*ports);
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }

  Status drive(const Shape& shape, Meter& meter) override {
    ValueCycle values(shape.value_bytes);
    if (shape.operation == Operation::get) {
      Getting getting{KeyOrder(shape), shape.value_bytes};
      return GrpcLoad(getting, meter).run(leader_, shape);
    }
    if (shape.operation == Operation::list) {
      Listing listing{{KeyOrder(shape), shape.value_bytes}};
      return GrpcLoad(listing, meter).run(leader_, shape);
    }
    const auto hands = static_cast<std::size_t>(shape.connections * shape.depth);
    if (shape.operation == Operation::count) {
      Counting counting{values, std::vector<std::int64_t>(hands)};
      return GrpcLoad(counting, meter).run(leader_, shape);
    }
    if (shape.operation == Operation::cas) {
      revisions_.resize(shape.keys);
      Swapping swapping{OwnKeys(shape, hands), values, revisions_,
                        std::vector<std::uint64_t>(hands)};
      return GrpcLoad(swapping, meter).run(leader_, shape);
    }
    Putting putting{KeyOrder(shape), values};
    return GrpcLoad(putting, meter).run(leader_, shape);
  }

 private:
  static constexpr std::size_t nodes = 3;

  Status find_leader(const std::vector<std::uint16_t>& ports) {
    for (int tries = 0; tries < 200; ++tries) {
      for (std::size_t i = 0; i < nodes; ++i) {
        const std::string target = "127.0.0.1:" + std::to_string(ports[i]);
        const auto stub = etcd_api::Maintenance::NewStub(
            grpc::CreateChannel(target, grpc::InsecureChannelCredentials()));
        grpc::ClientContext context;
        context.set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(1));
        etcd_api::StatusResponse status;
        if (!stub->Status(&context, {}, &status).ok()) continue;
        if (status.leader() != 0 && status.leader() == status.header().member_id()) {
          leader_ = target;
          return {};
        }
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    return fail(ErrorCode::connect_timeout, "etcd has no leader");
  }

  const std::string program_;
  Processes processes_;
  std::string leader_;
  std::vector<std::int64_t> revisions_;
};

}  // namespace

std::unique_ptr<System> make_etcd(const Programs& programs) {
  return std::make_unique<Etcd>(programs);
}

}  // namespace grey::compare
