#include "bench/compare/servers/skeleton.h"

#include <deque>

#include "bench/compare/servers/quorum.h"

namespace grey::compare {

void lead_skeleton(std::uint16_t port, const std::vector<std::uint16_t>& followers,
                   const std::string& log_file, const GroupLog::Reader& reader) {
  struct Waiting {
    BareServer::Client* client;
    std::size_t answer_bytes;
    std::uint64_t end;  // of its records in the log
  };
  std::deque<Waiting> waiting;
  Quorum quorum(port, followers, log_file, reader);
  quorum.serve(
      [&](BareServer::Client& client, ByteView bytes) {
        const bool continued = !client.rest.empty();
        if (continued) client.rest += bytes;
        const ByteView all = continued ? ByteView(client.rest) : bytes;
        std::size_t answers = 0;
        // Whole requests only go to the log.
        const std::size_t whole = for_each_request(
            all, [&](SkeletonHead head, ByteView) { answers += head.answer_bytes; });
        if (whole > 0) waiting.push_back({&client, answers, quorum.append(all.substr(0, whole))});
        client.rest = Bytes(all.substr(whole));
      },
      [&](std::uint64_t durable) {
        for (; !waiting.empty() && waiting.front().end <= durable; waiting.pop_front()) {
          BareServer::Client& client = *waiting.front().client;
          client.next.append(waiting.front().answer_bytes, 'a');
          quorum.ring().send(client);
        }
      });
}

void follow_skeleton(std::uint16_t port, const std::string& log_file,
                     const GroupLog::Reader& reader) {
  BareServer server(port);
  GroupLog log(server.ring(), /*cookie=*/1, log_file, reader);
  BareServer::Client* leader = nullptr;
  std::uint64_t told = 0;
  server.serve(
      [&](BareServer::Client& client, std::string_view bytes) {
        leader = &client;
        log.append(bytes);
      },
      [&](std::uint64_t, int result) { log.written(result); },
      [&] {
        log.write();
        const std::uint64_t durable = log.durable_bytes();
        if (leader == nullptr || durable == told) return;
        told = durable;
        leader->next.append(reinterpret_cast<const char*>(&told), sizeof told);
        server.ring().send(*leader);
      });
}

}  // namespace grey::compare
