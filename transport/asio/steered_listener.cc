#include "transport/asio/steered_listener.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <list>
#include <thread>
#include <utility>

#include "transport/asio/address.h"

namespace grey::transport::asio {

namespace net = boost::asio;
using boost::system::error_code;

namespace {

// Between two looks at a connection whose first bytes do not suffice: its socket stays readable, so
// waiting for that would spin.
constexpr auto look_again_delay = std::chrono::milliseconds(5);
// When the machine is out of descriptors: the connection stays in the backlog.
constexpr auto shortage_delay = std::chrono::milliseconds(50);
// When the loops are behind: likewise.
constexpr auto behind_delay = std::chrono::milliseconds(1);

}  // namespace

class SteeredListener::Impl {
 public:
  Impl(const SteeringOptions& options, Steer steer, Deliver deliver)
      : options_(options), steer_(std::move(steer)), deliver_(std::move(deliver)) {}
  ~Impl() {
    context_.stop();
    if (thread_.joinable()) thread_.join();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Status open(const Endpoint& endpoint) {
    const auto address = to_asio(endpoint);
    if (!address) return std::unexpected(address.error());
    error_code error;
    const auto attempt = [&](auto&& operation) {
      if (!error) operation();
    };
    attempt([&] { acceptor_.open(address->protocol(), error); });
    attempt([&] { acceptor_.set_option(net::socket_base::reuse_address(true), error); });
    attempt([&] { acceptor_.bind(*address, error); });
    attempt([&] { acceptor_.listen(net::socket_base::max_listen_connections, error); });
    attempt([&] { local_ = from_asio(acceptor_.local_endpoint(error)); });
    if (error) return std::unexpected(endpoint_error(error, endpoint));
    keep_from_children(acceptor_.native_handle());
    accept();
    thread_ = std::thread([this] { context_.run(); });
    return {};
  }
  const Endpoint& local_endpoint() const noexcept { return local_; }

 private:
  struct Waiting {
    Waiting(net::ip::tcp::socket connected, net::io_context& context)
        : socket(std::move(connected)), timer(context) {}
    net::ip::tcp::socket socket;
    net::steady_timer timer;  // the next look, or the end of waiting
    net::steady_timer::time_point give_up_at;
    bool gone = false;  // handed over; handlers of it may still come
    std::list<std::shared_ptr<Waiting>>::iterator place;
  };
  using WaitingPointer = std::shared_ptr<Waiting>;

  void accept() {
    if (std::cmp_greater(passage_.use_count(), options_.passages_max)) return rest(behind_delay);
    acceptor_.async_accept([this](const error_code& error, net::ip::tcp::socket socket) {
      if (!error) {
        take(std::move(socket));
        return accept();
      }
      // Of one connection, or a shortage: either way a short rest does no harm.
      rest(shortage_delay);
    });
  }

  void rest(Duration delay) {
    rest_.expires_after(delay);
    rest_.async_wait([this](const error_code&) { accept(); });
  }

  void take(net::ip::tcp::socket socket) {
    prepare_socket(socket);
    if (waiting_.size() >= options_.waiting_max) hand_over(waiting_.front(), next_loop());
    auto connection = std::make_shared<Waiting>(std::move(socket), context_);
    connection->timer.expires_after(options_.wait_max);
    connection->give_up_at = connection->timer.expiry();
    connection->place = waiting_.insert(waiting_.end(), connection);
    connection->timer.async_wait([this, connection](const error_code& error) {
      if (!error) look(connection);
    });
    connection->socket.async_wait(net::socket_base::wait_read,
                                  [this, connection](const error_code&) { look(connection); });
  }

  void look(const WaitingPointer& connection) {
    if (connection->gone) return;
    const ssize_t got = ::recv(connection->socket.native_handle(), first_bytes_.data(),
                               first_bytes_.size(), MSG_PEEK | MSG_DONTWAIT);
    const bool over = got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR);
    const std::string_view seen(first_bytes_.data(), got > 0 ? static_cast<std::size_t>(got) : 0);
    const auto loop = seen.empty() ? std::nullopt : steer_(seen);
    if (loop) return hand_over(connection, *loop % options_.loops);
    const auto now = net::steady_timer::clock_type::now();
    // A loop notices the end of a connection by itself, and says so as it always does.
    if (over || seen.size() == first_bytes_.size() || now >= connection->give_up_at) {
      return hand_over(connection, next_loop());
    }
    connection->timer.expires_at(std::min(connection->give_up_at, now + look_again_delay));
    connection->timer.async_wait([this, connection](const error_code& error) {
      if (!error) look(connection);
    });
  }

  // NOLINTNEXTLINE(performance-unnecessary-value-param): it may be the one that is erased
  void hand_over(WaitingPointer connection, std::size_t loop) {
    connection->gone = true;
    waiting_.erase(connection->place);
    connection->timer.cancel();
    error_code error;
    // Asio has made it non-blocking; rings want it as it was.
    connection->socket.non_blocking(false, error);
    connection->socket.native_non_blocking(false, error);
    const int descriptor = connection->socket.release(error);
    if (!error) deliver_(loop, Descriptor(descriptor), passage_);
  }

  std::size_t next_loop() noexcept { return turn_++ % options_.loops; }

  const SteeringOptions options_;
  const Steer steer_;
  const Deliver deliver_;
  const Passage passage_ = std::make_shared<char>();  // its other owners are on their way
  Endpoint local_;
  net::io_context context_{1};
  net::ip::tcp::acceptor acceptor_{context_};
  net::steady_timer rest_{context_};
  std::list<WaitingPointer> waiting_;  // longest waiting first
  std::size_t turn_ = 0;
  std::array<char, first_bytes_max> first_bytes_;
  std::thread thread_;  // last: it uses all of the above
};

SteeredListener::SteeredListener(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
SteeredListener::~SteeredListener() = default;

Result<std::unique_ptr<SteeredListener>> SteeredListener::listen(const Endpoint& endpoint,
                                                                 const SteeringOptions& options,
                                                                 Steer steer, Deliver deliver) {
  try {
    auto impl = std::make_unique<Impl>(options, std::move(steer), std::move(deliver));
    if (Status opened = impl->open(endpoint); !opened) return std::unexpected(opened.error());
    return std::unique_ptr<SteeredListener>(new SteeredListener(std::move(impl)));
  } catch (const boost::system::system_error& error) {
    return fail(ErrorCode::transport_io, error.what());  // out of descriptors
  }
}

Endpoint SteeredListener::local_endpoint() const { return impl_->local_endpoint(); }

}  // namespace grey::transport::asio
