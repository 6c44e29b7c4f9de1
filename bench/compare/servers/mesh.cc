#include "bench/compare/servers/mesh.h"

#include <algorithm>

#include "base/random.h"
#include "bench/compare/servers/bare_server.h"
#include "bench/compare/servers/skeleton.h"

namespace grey::compare {
namespace {

constexpr std::uint64_t mesh_log_cookie = 1;

class Member {
 public:
  Member(std::uint16_t port, const std::vector<std::uint16_t>& others, const std::string& log_file)
      : server_(port),
        log_(server_.ring(), mesh_log_cookie, log_file),
        others_(others.size()),
        random_(port) {
    for (std::size_t i = 0; i < others.size(); ++i) others_[i].port = others[i];
  }

  [[noreturn]] void run() {
    server_.serve([this](BareServer::Client& client, ByteView bytes) { hear(client, bytes); },
                  [this](std::uint64_t, int result) { log_.written(result); },
                  [this] { after_turn(); });
  }

 private:
  struct Other : BareServer::Client {
    std::uint16_t port = 0;
    std::uint64_t copies = 0, acknowledged = 0;
  };
  struct Waiting {
    BareServer::Client* client;
    std::size_t answer_bytes;
    std::uint64_t end;  // of its record in the log
    const Other* other = nullptr;
    std::uint64_t copy = 0;  // its number there
  };

  void hear(BareServer::Client& client, ByteView bytes) {
    for (Other& other : others_) {
      if (&other != &client) continue;
      other.acknowledged += bytes.size();
      return;
    }
    client.rest += bytes;
    const auto each = [&](SkeletonHead head, ByteView record) { take(client, head, record); };
    client.rest.erase(0, for_each_request(client.rest, each));
  }

  void take(BareServer::Client& client, SkeletonHead head, ByteView record) {
    log_.append(record);
    appended_ += record.size();
    if (head.answer_bytes == 0) return waiting_.push_back({&client, 1, appended_});
    Other& other = draw_other();
    const SkeletonHead copy{.record_bytes = head.record_bytes};
    other.next.append(reinterpret_cast<const char*>(&copy), sizeof copy).append(record);
    waiting_.push_back({&client, head.answer_bytes, appended_, &other, ++other.copies});
  }

  Other& draw_other() {
    const std::size_t count = others_.size();
    const std::size_t first = random_.next() % count;
    const std::size_t second = (first + 1 + random_.next() % (count - 1)) % count;
    Other& other = others_[std::min(first, second)];
    if (other.copies == 0) {
      other.descriptor = bench::connect_to(other.port);
      server_.ring().adopt(other);
    }
    return other;
  }

  void after_turn() {
    log_.write();
    for (Other& other : others_) server_.ring().send(other);
    std::erase_if(waiting_, [this](const Waiting& waiting) {
      if (waiting.end > log_.durable_bytes()) return false;
      if (waiting.other != nullptr && waiting.copy > waiting.other->acknowledged) return false;
      waiting.client->next.append(waiting.answer_bytes, 'a');
      answered_.push_back(waiting.client);
      return true;
    });
    for (BareServer::Client* client : answered_)
      server_.ring().send(*client);  // all that is for one, at once
    answered_.clear();
  }

  BareServer server_;
  GroupLog log_;
  std::vector<Other> others_;
  Random random_;
  std::vector<Waiting> waiting_;
  std::vector<BareServer::Client*> answered_;
  std::uint64_t appended_ = 0;
};

}  // namespace

void serve_in_mesh(std::uint16_t port, const std::vector<std::uint16_t>& others,
                   const std::string& log_file) {
  Member(port, others, log_file).run();
}

}  // namespace grey::compare
