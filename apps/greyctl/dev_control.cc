#include "apps/greyctl/dev_control.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <charconv>
#include <memory>
#include "base/system_message.h"

namespace grey::ctl {

namespace {

using boost::asio::local::stream_protocol;
using boost::system::error_code;

constexpr std::size_t request_bytes_max = 4096;
constexpr const char* socket_name = "control";

/// The socket's path by way of an open directory: an address of a socket has at most 107 bytes,
/// paths may be longer.
class SocketPath {
 public:
  explicit SocketPath(const std::string& directory)
      : directory_(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)) {}
  ~SocketPath() {
    if (directory_ >= 0) ::close(directory_);
  }
  SocketPath(const SocketPath&) = delete;
  SocketPath& operator=(const SocketPath&) = delete;

  bool is_open() const noexcept { return directory_ >= 0; }
  std::string text() const {
    return "/proc/self/fd/" + std::to_string(directory_) + "/" + socket_name;
  }

 private:
  int directory_;
};

std::unexpected<Error> socket_error(const std::string& directory, const std::string& why) {
  return fail(ErrorCode::file_error, directory + "/" + socket_name + ": " + why);
}

}  // namespace

struct ControlServer::Connection : std::enable_shared_from_this<Connection> {
  explicit Connection(stream_protocol::socket opened) : socket(std::move(opened)) {}

  void serve(const Handler& handler) {
    boost::asio::async_read_until(
        socket, boost::asio::dynamic_buffer(text, request_bytes_max), '\n',
        [self = shared_from_this(), &handler](const error_code& error, std::size_t size) {
          if (!error) self->answer(handler, self->text.substr(0, size - 1));
        });
  }
  void answer(const Handler& handler, const std::string& line) {
    const std::size_t space = std::min(line.find(' '), line.size());
    const auto format = parse_output_format(line.substr(0, space));
    const ControlAnswer answer = handler(line.substr(space), format.value_or(OutputFormat::table));
    text = std::to_string(static_cast<int>(answer.code)) + "\n" + answer.text;
    boost::asio::async_write(socket, boost::asio::buffer(text),
                             [self = shared_from_this()](const error_code&, std::size_t) {});
  }

  stream_protocol::socket socket;
  std::string text;
};

Status ControlServer::listen(const std::string& directory) {
  const SocketPath path(directory);
  if (!path.is_open()) return socket_error(directory, system_message(errno));
  ::unlink(path.text().c_str());
  const stream_protocol::endpoint endpoint(path.text());
  error_code error;
  const auto failed = [&](const char* what) {
    return socket_error(directory, what + error.message());
  };
  if (acceptor_.open(endpoint.protocol(), error)) return failed("");
  if (acceptor_.bind(endpoint, error)) return failed("");
  // Nobody can connect before it listens.
  if (::chmod(path.text().c_str(), 0600) != 0)
    return socket_error(directory, system_message(errno));
  if (acceptor_.listen(16, error)) return failed("");
  accept();
  return {};
}

void ControlServer::accept() {
  acceptor_.async_accept([this](const error_code& error, stream_protocol::socket socket) {
    if (error == boost::asio::error::operation_aborted) return;
    if (!error) std::make_shared<Connection>(std::move(socket))->serve(handler_);
    accept();
  });
}

Result<ControlAnswer> ask_dev(const std::string& directory, const std::string& line,
                              OutputFormat format) {
  const SocketPath path(directory);
  boost::asio::io_context io;
  stream_protocol::socket socket(io);
  error_code error = boost::asio::error::connection_refused;
  if (path.is_open()) socket.connect(stream_protocol::endpoint(path.text()), error);
  if (error == boost::asio::error::connection_refused ||
      error == boost::system::errc::no_such_file_or_directory) {
    return fail(ErrorCode::connection_refused, "no `greyctl dev` runs in " + directory);
  }
  const std::string request = std::string(name_of(format)) + " " + line + "\n";
  if (!error) boost::asio::write(socket, boost::asio::buffer(request), error);
  std::string answer;
  if (!error) boost::asio::read(socket, boost::asio::dynamic_buffer(answer), error);
  if (error != boost::asio::error::eof) return socket_error(directory, error.message());
  int code = 0;
  const auto [end, wrong] = std::from_chars(answer.data(), answer.data() + answer.size(), code);
  if (wrong != std::errc() || end == answer.data() + answer.size()) {
    return socket_error(directory, "it ended before it had answered");
  }
  return ControlAnswer{static_cast<ExitCode>(code),
                       answer.substr(static_cast<std::size_t>(end - answer.data()) + 1)};
}

}  // namespace grey::ctl
