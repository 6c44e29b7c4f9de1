#include "bench/compare/peers/grpc_echo.h"

#include <echo.grpc.pb.h>

#include "bench/compare/peers/grpc_load.h"
#include "bench/compare/peers/processes.h"

namespace grey::compare {

namespace {

struct Echoing {
  using Service = Echo;
  using Request = Message;
  using Response = Message;
  Bytes body;

  auto start(Echo::Stub& stub, grpc::ClientContext* context, const Message& request,
             grpc::CompletionQueue* queue) {
    return stub.AsyncEcho(context, request, queue);
  }
  void ask(std::size_t, Message& request) { request.set_body(body); }
  const char* hear(std::size_t, const Message& response) {
    return response.body().size() == body.size() ? nullptr : "another answer";
  }
};

class GrpcEcho final : public System {
 public:
  explicit GrpcEcho(std::string program) : program_(std::move(program)) {}
  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(1);
    if (!ports) return std::unexpected(ports.error());
    target_ = "127.0.0.1:" + std::to_string(ports->front());
    if (Status up = processes_.start({program_, target_}, directory + "/server.log"); !up)
      return up;
    return processes_.wait_for(ports->front());
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }
  Status drive(const Shape& shape, Meter& meter) override {
    Echoing echoing{Bytes(shape.value_bytes, 'm')};
    return GrpcLoad(echoing, meter).run(target_, shape);
  }

 private:
  const std::string program_;
  std::string target_;
  Processes processes_;
};

}  // namespace

std::unique_ptr<System> make_grpc_echo(const Programs& programs) {
  return std::make_unique<GrpcEcho>(programs.folder + "/compare_grpc_server");
}

}  // namespace grey::compare
