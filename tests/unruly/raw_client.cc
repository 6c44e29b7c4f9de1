#include "tests/unruly/raw_client.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "protocol/data_messages.h"

namespace grey::unruly {

namespace {

protocol::SessionConfig config_of(std::uint64_t number) {
  protocol::SessionConfig config;
  config.self = protocol::PeerRole::client;
  config.client_id = {0x756e72756c79, number};
  config.reply_bytes_outstanding_max = std::uint64_t{1} << 40;
  return config;
}

bool wait_for(int socket, short events, int timeout_ms) {
  pollfd one{.fd = socket, .events = events, .revents = 0};
  return ::poll(&one, 1, timeout_ms) > 0;
}

}  // namespace

RawClient::RawClient(int socket, std::uint64_t number)
    : socket_(socket), session_(config_of(number), *this), client_{0x756e72756c79, number} {}

RawClient::~RawClient() { ::close(socket_); }

std::unique_ptr<RawClient> RawClient::connect(std::uint16_t port, std::uint64_t number) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return nullptr;
  std::unique_ptr<RawClient> client(new RawClient(socket, number));
  // What the kernel holds for a client that does not read is not the node's, and only delays it.
  const int receive_bytes = 64 << 10;
  ::setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &receive_bytes, sizeof receive_bytes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int made = ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  if (made != 0 && (errno != EINPROGRESS || !wait_for(socket, POLLOUT, 5000))) return nullptr;
  return client->shake_hands() ? std::move(client) : nullptr;
}

bool RawClient::shake_hands() {
  session_.start(instant());
  for (int i = 0; i < 1000 && is_connected() && !session_.is_established(); ++i) {
    send();
    (void)wait_for(socket_, POLLIN, 10);
    receive();
  }
  return session_.is_established();
}

void RawClient::send() {
  while (!is_broken_) {
    if (piece_ == batch_.piece_count()) {
      batch_.clear();
      piece_ = offset_ = 0;
      if (!session_.has_output()) return;
      session_.take_output(batch_, instant());
      if (batch_.empty()) return;
    }
    const ByteView piece = batch_.piece(piece_).substr(offset_);
    const ssize_t sent = ::send(socket_, piece.data(), piece.size(), MSG_NOSIGNAL);
    if (sent < 0) {
      is_broken_ = errno != EAGAIN && errno != EWOULDBLOCK;
      return;
    }
    offset_ += static_cast<std::size_t>(sent);
    if (offset_ == batch_.piece(piece_).size()) {
      ++piece_;
      offset_ = 0;
    }
  }
}

void RawClient::receive() {
  std::array<char, 64 << 10> buffer;
  while (!is_broken_) {
    const ssize_t got = ::recv(socket_, buffer.data(), buffer.size(), 0);
    if (got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return;
    is_broken_ = got <= 0;
    if (got > 0) session_.receive({buffer.data(), static_cast<std::size_t>(got)}, instant());
  }
}

bool RawClient::is_connected() {
  pollfd one{.fd = socket_, .events = 0, .revents = 0};
  if (::poll(&one, 1, 0) > 0 && (one.revents & (POLLERR | POLLHUP)) != 0) is_broken_ = true;
  return !is_broken_ && !session_.is_over();
}

Status RawClient::get(const std::string& key, std::uint32_t reply_bytes_max) {
  Bytes head;
  protocol::encode_head(protocol::GetRequest{.key = key}, head);
  return ask(protocol::method::get, head, {}, reply_bytes_max);
}

Status RawClient::put(const std::string& key, const SharedBytes& value) {
  protocol::PutRequest put;
  put.key = key;
  put.operation = {client_, ++sequence_};
  put.window = {1, {}, 1u << 20};
  put.value = value.view();
  Bytes head;
  protocol::encode_head(put, head);
  return ask(protocol::method::put, head, value, 64u << 10);
}

Status RawClient::ask(std::uint32_t method, const Bytes& head, const SharedBytes& value,
                      std::uint32_t reply_bytes_max) {
  protocol::RequestOptions options;
  options.method = method;
  options.deadline = clock_.now() + std::chrono::seconds(15);
  options.reply_bytes_max = reply_bytes_max;
  options.tenant = "test";
  const auto sent = session_.send_request(options, {.head = head, .value = value}, instant());
  if (!sent) return std::unexpected(sent.error());
  return {};
}

void RawClient::response(const protocol::ResponseView& response, std::uint64_t,
                         const std::shared_ptr<Bytes>&) {
  ++answers_[response.code];
  retry_after_ms_max_ = std::max(retry_after_ms_max_, response.retry_after_ms);
}

std::uint64_t RawClient::answer_count() const noexcept {
  std::uint64_t count = 0;
  for (const auto& [code, number] : answers_) count += number;
  return count;
}

void pump(const std::vector<std::unique_ptr<RawClient>>& clients, bool read) {
  ::usleep(1000);
  for (const auto& client : clients) {
    client->send();
    if (read) client->receive();
  }
}

}  // namespace grey::unruly
