// The admin endpoint over real sockets, before a loop that really gets stuck.
#include "apps/admin/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <condition_variable>
#include <iterator>
#include <mutex>
#include <thread>

#include "transport/select/make_transport.h"

namespace grey::admin {
namespace {

using namespace std::chrono_literals;
using boost::asio::ip::tcp;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

constexpr metrics::Description served_things{"grey_things", metrics::Kind::gauge, "",
                                             "What there is"};

class AdminServer : public ::testing::Test {
 protected:
  AdminServer() {
    auto made = transport::make_transport(transport::TransportKind::asio);
    EXPECT_TRUE(made.has_value());
    loop_ = std::move(made->transport);
    thread_ = std::thread([this] { loop_->run(); });
  }
  ~AdminServer() override {
    release();
    loop_->stop();
    thread_.join();
    server_.reset();
  }

  void start(ServerOptions options = {}) {
    options.endpoint = {"127.0.0.1", 0};
    auto started = Server::start(options, {{0, *loop_, [this] { return report(); }}},
                                 [](std::vector<LoopReport> loops, const ServerCounters& counters) {
                                   ProcessReport out;
                                   metrics::Family refused{served_things};
                                   refused.add(static_cast<double>(counters.connections_refused));
                                   out.loops = std::move(loops);
                                   out.metrics = {refused};
                                   return out;
                                 });
    ASSERT_TRUE(started.has_value()) << started.error().message();
    server_ = std::move(*started);
  }

  /// The loop does nothing until release().
  void block() {
    loop_->post_from_any_thread([this] {
      std::unique_lock lock(mutex_);
      blocked_ = true;
      changed_.notify_all();
      changed_.wait(lock, [this] { return released_; });
    });
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return blocked_; });
  }
  void release() {
    const std::lock_guard lock(mutex_);
    released_ = true;
    changed_.notify_all();
  }

  void stop() { server_.reset(); }

  tcp::iostream connect() {
    tcp::iostream stream;
    stream.expires_after(30s);
    stream.connect(
        tcp::endpoint(boost::asio::ip::address_v4::loopback(), server_->local_endpoint().port));
    EXPECT_TRUE(stream.good());
    return stream;
  }
  /// Everything that is answered to `request`, until the connection ends.
  std::string say(const std::string& request) {
    tcp::iostream stream = connect();
    stream << request << std::flush;
    return {std::istreambuf_iterator<char>(stream), {}};
  }
  std::string get(const std::string& target, const std::string& method = "GET") {
    return say(method + " " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  }

  std::atomic<int> reports_{0};

 private:
  NodeReport report() {
    ++reports_;
    NodeReport out;
    metrics::Family family{served_things};
    family.add(3);
    out.metrics = {family};
    out.status.node = 7;
    out.checks = {{"serving", true, "yes"}};
    return out;
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  bool blocked_ = false;
  bool released_ = false;
  std::unique_ptr<transport::RunnableTransport> loop_;
  std::thread thread_;
  std::unique_ptr<Server> server_;
};

TEST_F(AdminServer, AnswersItsPages) {
  start();
  EXPECT_THAT(get("/livez"), StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(get("/livez"), HasSubstr("\r\n\r\nok\n"));
  EXPECT_THAT(get("/readyz?verbose"), HasSubstr("[+] serving: yes\nready\n"));
  EXPECT_THAT(get("/metrics"), HasSubstr("grey_things 3\n"));
  EXPECT_THAT(get("/metrics"), HasSubstr("Content-Type: text/plain; version=0.0.4"));
  EXPECT_THAT(get("/status.json"), HasSubstr("\"node\": 7"));
  EXPECT_THAT(get("/elsewhere"), StartsWith("HTTP/1.1 404"));
  EXPECT_THAT(get("/metrics", "POST"), StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(get("/metrics", "POST"), HasSubstr("Allow: GET, HEAD\r\n"));
}

TEST_F(AdminServer, HeadHasTheLengthAndNoBody) {
  start();
  const std::string answer = get("/livez", "HEAD");
  EXPECT_THAT(answer, HasSubstr("Content-Length: 3\r\n"));
  EXPECT_TRUE(answer.ends_with("\r\n\r\n"));
}

TEST_F(AdminServer, KeepsAConnectionForSeveralRequests) {
  start();
  const std::string one = "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n";
  const std::string last = "GET /livez HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
  const std::string answers = say(one + one + last);
  std::size_t count = 0;
  for (std::size_t at = 0; (at = answers.find("200 OK", at)) != std::string::npos; ++at) ++count;
  EXPECT_EQ(count, 3u);
}

TEST_F(AdminServer, ClosesAConnectionAfterItsShareOfRequests) {
  start({.requests_max = 2});
  const std::string one = "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n";
  const std::string answers = say(one + one + one);
  EXPECT_EQ(answers.find("200 OK", answers.find("200 OK", answers.find("200 OK") + 1) + 1),
            std::string::npos);
}

TEST_F(AdminServer, RefusesWhatIsNoRequest) {
  start();
  EXPECT_THAT(say("nonsense\r\n\r\n"), StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(say(std::string("\x16\x03\x01\0\xff\r\n\r\n", 9)), StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(say("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(say("GET /" + std::string(100'000, 'x') + " HTTP/1.1\r\n\r\n"),
              StartsWith("HTTP/1.1 431"));
  EXPECT_THAT(say("GET /livez HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello"),
              StartsWith("HTTP/1.1 413"));
  EXPECT_THAT(get("/livez"), HasSubstr("ok\n"));
}

TEST_F(AdminServer, DoesNotWaitForWhoSaysNothing) {
  start({.request_timeout = 50ms});
  EXPECT_EQ(say("GET /liv"), "");
  EXPECT_EQ(say(""), "");
  // On a busy machine this may be too slow for the limit as well, but not for ever.
  std::string answer;
  for (int i = 0; i < 1000 && answer.empty(); ++i) answer = get("/livez");
  EXPECT_THAT(answer, HasSubstr("ok\n"));
}

TEST_F(AdminServer, BoundsTheConnections) {
  start({.connections_max = 2});
  tcp::iostream first = connect(), second = connect();
  // They are connections once they are served.
  for (tcp::iostream* stream : {&first, &second}) {
    *stream << "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n" << std::flush;
    std::string line;
    std::getline(*stream, line);
    EXPECT_THAT(line, StartsWith("HTTP/1.1 200"));
  }
  tcp::iostream third = connect();
  EXPECT_EQ(third.get(), std::char_traits<char>::eof());
  first.close();
  std::string answer;
  for (int i = 0; i < 1000 && answer.empty(); ++i) answer = get("/metrics");
  EXPECT_THAT(answer, Not(HasSubstr("grey_things 0\n")));
}

TEST_F(AdminServer, AStuckLoopFailsLivezAndHidesNothingElse) {
  start({.loop_timeout = 50ms});
  block();
  EXPECT_THAT(get("/livez"), StartsWith("HTTP/1.1 503"));
  EXPECT_THAT(get("/livez"), HasSubstr("did not answer within 50 ms"));
  EXPECT_THAT(get("/readyz"), HasSubstr("[-] loop: "));
  EXPECT_THAT(get("/status.json"), StartsWith("HTTP/1.1 503"));
  EXPECT_THAT(get("/metrics"), StartsWith("HTTP/1.1 200"));
  // However often it was asked, it has one answer to give.
  EXPECT_EQ(reports_, 0);
  release();
  while (get("/livez").find("ok\n") == std::string::npos) {
  }
  EXPECT_LE(reports_, 3);
}

TEST_F(AdminServer, EndsWhileALoopIsStuckAndPeersAreConnected) {
  start({.loop_timeout = 1h});
  block();
  tcp::iostream silent = connect(), waiting = connect();
  waiting << "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n" << std::flush;
  std::this_thread::sleep_for(20ms);
  stop();
  release();
}

TEST(AdminServerStart, SaysWhyItCannotListen) {
  auto made = transport::make_transport(transport::TransportKind::asio);
  ASSERT_TRUE(made.has_value());
  const auto nothing = [](std::vector<LoopReport>, const ServerCounters&) {
    return ProcessReport{};
  };
  const auto first = Server::start({.endpoint = {"127.0.0.1", 0}}, {}, nothing);
  ASSERT_TRUE(first.has_value());
  const auto second = Server::start({.endpoint = (*first)->local_endpoint()}, {}, nothing);
  ASSERT_FALSE(second.has_value());
  EXPECT_EQ(second.error().code, ErrorCode::address_in_use);
  EXPECT_THAT(second.error().detail, HasSubstr("admin.listen"));
  const auto elsewhere = Server::start({.endpoint = {"192.0.2.1", 1}}, {}, nothing);
  ASSERT_FALSE(elsewhere.has_value());
  EXPECT_EQ(elsewhere.error().code, ErrorCode::address_invalid);
}

}  // namespace
}  // namespace grey::admin
