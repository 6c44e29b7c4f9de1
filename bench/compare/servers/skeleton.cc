#include "bench/compare/servers/skeleton.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <deque>

#include "bench/compare/servers/bare_server.h"

namespace grey::compare {

namespace {

constexpr std::uint64_t log_cookie = 1;

class Leader {
 public:
  Leader(std::uint16_t port, const std::vector<std::uint16_t>& followers,
         const std::string& log_file, const GroupLog::Reader& reader)
      : server_(port), log_(server_.ring(), log_cookie, log_file, reader) {
    for (std::size_t i = 0; i < followers_.size(); ++i) {
      followers_[i].descriptor = bench::connect_to(followers[i]);
      server_.ring().adopt(followers_[i]);
    }
  }

  [[noreturn]] void run() {
    server_.serve(
        [this](BareServer::Client& client, std::string_view bytes) {
          for (Follower& follower : followers_) {
            if (&follower == &client) return hear(follower, bytes);
          }
          take(client, bytes);
        },
        [this](std::uint64_t, int result) { log_.written(result); }, [this] { after_turn(); });
  }

 private:
  struct Follower : BareServer::Client {
    std::uint64_t durable = 0;
  };
  struct Waiting {
    BareServer::Client* client;
    std::size_t answer_bytes;
    std::uint64_t end;  // of its records in the log
  };

  // Whole requests only go to the log.
  void take(BareServer::Client& client, std::string_view bytes) {
    const bool continued = !client.rest.empty();
    if (continued) client.rest += bytes;
    const std::string_view all = continued ? std::string_view(client.rest) : bytes;
    std::size_t answers = 0;
    const std::size_t whole =
        for_each_request(all, [&](SkeletonHead head, ByteView) { answers += head.answer_bytes; });
    if (whole > 0) {
      const std::string_view records = all.substr(0, whole);
      log_.append(records);
      for (Follower& follower : followers_) follower.next += records;
      appended_ += whole;
      waiting_.push_back({&client, answers, appended_});
    }
    client.rest = Bytes(all.substr(whole));
  }

  static void hear(Follower& follower, std::string_view bytes) {
    follower.rest += bytes;
    const std::size_t whole = follower.rest.size() / sizeof follower.durable;
    if (whole == 0) return;
    std::memcpy(&follower.durable, follower.rest.data() + (whole - 1) * sizeof follower.durable,
                sizeof follower.durable);
    follower.rest.erase(0, whole * sizeof follower.durable);
  }

  void after_turn() {
    log_.write();
    for (Follower& follower : followers_) server_.ring().send(follower);
    std::array<std::uint64_t, 3> durable = {log_.durable_bytes(), followers_[0].durable,
                                            followers_[1].durable};
    std::sort(durable.begin(), durable.end());
    for (; !waiting_.empty() && waiting_.front().end <= durable[1]; waiting_.pop_front()) {
      BareServer::Client& client = *waiting_.front().client;
      client.next.append(waiting_.front().answer_bytes, 'a');
      server_.ring().send(client);
    }
  }

  BareServer server_;
  GroupLog log_;
  std::array<Follower, 2> followers_;
  std::deque<Waiting> waiting_;
  std::uint64_t appended_ = 0;
};

}  // namespace

void lead_skeleton(std::uint16_t port, const std::vector<std::uint16_t>& followers,
                   const std::string& log_file, const GroupLog::Reader& reader) {
  Leader(port, followers, log_file, reader).run();
}

void follow_skeleton(std::uint16_t port, const std::string& log_file,
                     const GroupLog::Reader& reader) {
  BareServer server(port);
  GroupLog log(server.ring(), log_cookie, log_file, reader);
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
