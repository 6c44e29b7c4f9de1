// compare_bare_server: the physical limits, servers with none of Grey's layers but its formats.
//
//   echo PORT                               sends back what comes
//   sink PORT                               reads what comes, one connection at a time
//   lead PORT FOLLOWER FOLLOWER [LOG_FILE]  the skeleton quorum (skeleton.h)
//   lead-formats ...                        the same in Grey's formats (formats_leader.h)
//   follow PORT [LOG_FILE]
//   mesh PORT LOG_FILE OTHER OTHER...       one of many without a leader (mesh.h)
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "bench/compare/servers/bare_server.h"
#include "bench/compare/servers/formats_leader.h"
#include "bench/compare/servers/mesh.h"
#include "bench/compare/servers/skeleton.h"

namespace grey::compare {
namespace {

[[noreturn]] void echo(std::uint16_t port) {
  BareServer server(port);
  server.serve(
      [&](BareServer::Client& client, std::string_view bytes) {
        client.next += bytes;
        server.ring().send(client);
      },
      [](std::uint64_t, int) {}, [] {});
}

[[noreturn]] void sink(std::uint16_t port) {
  const int listener = bench::listen_on(port);
  Bytes buffer(1u << 20, '\0');
  while (true) {
    const int connection = ::accept(listener, nullptr, nullptr);
    while (::recv(connection, buffer.data(), buffer.size(), 0) > 0) {
    }
    ::close(connection);
  }
}

std::uint16_t port_from(const std::string& text) {
  return static_cast<std::uint16_t>(std::strtoul(text.c_str(), nullptr, 10));
}

int run(const std::vector<std::string>& arguments) {
  const std::string what = arguments.empty() ? "" : arguments[0];
  const auto at = [&](std::size_t i) { return i < arguments.size() ? arguments[i] : ""; };
  if (what == "echo") echo(port_from(at(1)));
  if (what == "sink") sink(port_from(at(1)));
  if (what == "lead") lead_skeleton(port_from(at(1)), {port_from(at(2)), port_from(at(3))}, at(4));
  if (what == "lead-formats") {
    lead_with_formats(port_from(at(1)), {port_from(at(2)), port_from(at(3))}, at(4), {});
  }
  if (what == "follow") follow_skeleton(port_from(at(1)), at(2));
  if (what == "mesh" && arguments.size() >= 5) {
    std::vector<std::uint16_t> others;
    for (std::size_t i = 3; i < arguments.size(); ++i) others.push_back(port_from(at(i)));
    serve_in_mesh(port_from(at(1)), others, at(2));
  }
  std::fprintf(stderr,
               "usage: compare_bare_server echo|sink|lead|lead-formats|follow|mesh PORT ...\n");
  return 1;
}

}  // namespace
}  // namespace grey::compare

int main(int argc, char** argv) { return grey::compare::run({argv + 1, argv + argc}); }
