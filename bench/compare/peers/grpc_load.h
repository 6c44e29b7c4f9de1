// The load generator for gRPC services: the asynchronous interface with one completion queue, which
// gRPC's own guide names as the fastest for C++, and a connection for each channel.
#pragma once
#include <grpcpp/grpcpp.h>

#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

inline constexpr std::chrono::seconds grpc_answer_max{10};

/// `count` channels that share no connection. Fails with connect_timeout.
Result<std::vector<std::shared_ptr<grpc::Channel>>> open_channels(const std::string& target,
                                                                  int count);

/// `Method` has the types Service, Request and Response, and the members
///   std::unique_ptr<grpc::ClientAsyncResponseReader<Response>> start(
///       Service::Stub&, grpc::ClientContext*, const Request&, grpc::CompletionQueue*);
///   void ask(std::size_t hand, Request&);                      fills in the next request
///   const char* hear(std::size_t hand, const Response&);       null, or what is wrong
/// and, if an operation may take several calls,
///   bool goes_on(std::size_t hand, const Response&);           before hear(): ask() for the next
/// where a hand is one of the connections * depth that each have one operation under way.
template <typename Method>
class GrpcLoad {
 public:
  GrpcLoad(Method& method, Meter& meter) : method_(method), meter_(meter) {}

  Status run(const std::string& target, const Shape& shape) {
    const auto channels = open_channels(target, shape.connections);
    if (!channels) return std::unexpected(channels.error());
    for (const auto& channel : *channels) {
      stubs_.push_back(Method::Service::NewStub(channel));
      for (int i = 0; i < shape.depth; ++i) {
        calls_.emplace_back();
        calls_.back().hand = calls_.size() - 1;
        calls_.back().stub = stubs_.back().get();
      }
    }
    meter_.begin(clock_.now());
    for (Call& call : calls_) begin_operation(call);
    bool over = false;
    while (!over || outstanding_ > 0) {
      void* tag = nullptr;
      bool ok = false;
      const auto limit = std::chrono::system_clock::now() + std::chrono::milliseconds(10);
      const auto next = queue_.AsyncNext(&tag, &ok, limit);
      over = meter_.is_over(clock_.now());
      if (next == grpc::CompletionQueue::GOT_EVENT) hear(*static_cast<Call*>(tag), over);
    }
    queue_.Shutdown();
    return {};
  }

 private:
  struct Call {
    std::size_t hand = 0;
    typename Method::Service::Stub* stub = nullptr;
    MonotonicTime asked_at{};
    std::optional<grpc::ClientContext> context;  // good for one call
    typename Method::Request request;
    typename Method::Response response;
    grpc::Status status;
    std::unique_ptr<grpc::ClientAsyncResponseReader<typename Method::Response>> reader;
  };

  void begin_operation(Call& call) {
    call.asked_at = clock_.now();
    ask(call);
  }
  void ask(Call& call) {
    method_.ask(call.hand, call.request);
    call.context.emplace();
    call.context->set_deadline(std::chrono::system_clock::now() + grpc_answer_max);
    call.reader = method_.start(*call.stub, &*call.context, call.request, &queue_);
    call.reader->Finish(&call.response, &call.status, &call);
    ++outstanding_;
  }
  void hear(Call& call, bool over) {
    --outstanding_;
    if constexpr (requires { &Method::goes_on; }) {
      if (call.status.ok() && method_.goes_on(call.hand, call.response)) {
        if (!over) ask(call);
        return;
      }
    }
    const char* wrong = call.status.ok() ? method_.hear(call.hand, call.response) : nullptr;
    if (!call.status.ok()) {
      meter_.failed(call.status.error_message());
    } else if (wrong != nullptr) {
      meter_.failed(wrong);
    } else {
      meter_.ended(call.asked_at, clock_.now());
    }
    if (!over) begin_operation(call);
  }

  Method& method_;
  Meter& meter_;
  const SystemClock clock_;
  grpc::CompletionQueue queue_;
  std::vector<std::unique_ptr<typename Method::Service::Stub>> stubs_;
  std::deque<Call> calls_;
  std::size_t outstanding_ = 0;
};

}  // namespace grey::compare
