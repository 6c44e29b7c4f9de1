#include "apps/dev_cluster/network.h"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <future>
#include <optional>
#include <thread>
#include <utility>

#include "apps/dev_cluster/forwarder.h"
#include "base/check.h"
#include "base/descriptor_limit.h"

namespace grey::dev {

namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

/// The port at which one node reaches another.
class Passage {
 public:
  Passage(boost::asio::io_context& io, std::uint32_t from, std::uint32_t to, std::uint16_t target)
      : from_(from),
        to_(to),
        target_(boost::asio::ip::address_v4::loopback(), target),
        acceptor_(io) {}

  error_code listen() {
    const tcp::endpoint any(boost::asio::ip::address_v4::loopback(), 0);
    error_code error;
    if (acceptor_.open(any.protocol(), error)) return error;
    if (acceptor_.bind(any, error)) return error;
    if (acceptor_.listen(16, error)) return error;
    if (acceptor_.non_blocking(true, error)) return error;
    port_ = acceptor_.local_endpoint(error).port();
    if (!error) accept();
    return error;
  }
  std::uint16_t port() const noexcept { return port_; }
  bool joins(std::uint32_t from, std::uint32_t to) const noexcept {
    return from_ == from && to_ == to;
  }

  void part(const std::vector<std::uint32_t>& groups) {
    const bool cut = groups[from_ - 1] != groups[to_ - 1];
    if (cut == gate_.is_closed()) return;
    if (cut) return gate_.close();
    // Who knocked meanwhile was not heard; most have given up, and their words are old.
    error_code error;
    while (!error) acceptor_.accept(error);
    const bool waits = unheard_.has_value();
    unheard_.reset();
    gate_.open();
    if (waits) accept();
  }

 private:
  void accept() {
    acceptor_.async_accept([this](const error_code& error, tcp::socket socket) {
      if (error == boost::asio::error::operation_aborted) return;
      if (gate_.is_closed()) {  // the kernel keeps a few more, and does not answer the rest
        unheard_ = std::move(socket);
        return;
      }
      if (!error) std::make_shared<Forwarder>(std::move(socket), gate_)->start(target_);
      accept();
    });
  }

  std::uint32_t from_;
  std::uint32_t to_;
  tcp::endpoint target_;
  tcp::acceptor acceptor_;
  std::uint16_t port_ = 0;
  Gate gate_;
  std::optional<tcp::socket> unheard_;
};

}  // namespace

struct Network::Inside {
  boost::asio::io_context io{1};
  std::vector<std::unique_ptr<Passage>> passages;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io.get_executor()};
  std::thread thread;
};

Network::Network() : inside_(std::make_unique<Inside>()) {}

Network::~Network() {
  inside_->io.stop();
  if (inside_->thread.joinable()) inside_->thread.join();
}

Result<std::unique_ptr<Network>> Network::make(const std::vector<std::uint16_t>& ports) {
  raise_descriptor_limit();  // it takes two for each connection
  std::unique_ptr<Network> network(new Network);
  Inside& inside = *network->inside_;
  const auto count = static_cast<std::uint32_t>(ports.size());
  for (std::uint32_t from = 1; from <= count; ++from) {
    for (std::uint32_t to = 1; to <= count; ++to) {
      if (from == to) continue;
      inside.passages.push_back(std::make_unique<Passage>(inside.io, from, to, ports[to - 1]));
      if (const error_code error = inside.passages.back()->listen()) {
        return fail(ErrorCode::transport_io, "no port between two nodes: " + error.message());
      }
    }
  }
  inside.thread = std::thread([&inside] { inside.io.run(); });
  return network;
}

std::uint16_t Network::port(std::uint32_t from, std::uint32_t to) const {
  for (const auto& passage : inside_->passages) {
    if (passage->joins(from, to)) return passage->port();
  }
  GREY_CHECK(false);
}

void Network::part(const std::vector<std::uint32_t>& groups) {
  std::promise<void> done;
  boost::asio::post(inside_->io, [&] {
    for (const auto& passage : inside_->passages) passage->part(groups);
    done.set_value();
  });
  done.get_future().wait();
}

}  // namespace grey::dev
