// Host names for seeds and for the nodes of the topology; a name server that changes its mind, does
// not know, or never answers.
#include <optional>

#include "client/names/testing/name_server.h"
#include "tests/client/client_scene.h"

namespace grey::testing {
namespace {

using namespace std::chrono_literals;
using boost::system::error_code;
namespace asio = boost::asio;

class Names : public ClientScene {
 protected:
  /// The first node under a name.
  Options named() const {
    const std::string node = cluster.endpoints()[0];
    Options options = options_for({"grey.test" + node.substr(node.rfind(':'))});
    options.name_servers = {server.endpoint()};
    return options;
  }
  Client& connect(Options with) {
    client.emplace(io, std::move(with));
    return *client;
  }
  GetResult get(error_code& ec) {
    Ending<GetResult> got;
    client->async_get("k", got.handler());
    ec = got.wait(io).error;
    return got.result;
  }
  error_code put() {
    Ending<WriteResult> written;
    client->async_put("k", "v", written.handler());
    return written.wait(io).error;
  }

  client::testing::NameServer server;
  asio::io_context io;
  std::optional<Client> client;
};

TEST_F(Names, OfSeedsAndOfNodes) {
  server.set("grey.test", {"127.0.0.1"});
  server.set("nodes.grey.test", {"127.0.0.1"});
  cluster.set_host("nodes.grey.test");
  connect(named());
  EXPECT_FALSE(put());
  error_code ec;
  EXPECT_EQ(get(ec).value, "v");
  EXPECT_FALSE(ec);
}

TEST_F(Names, AllAddressesOfANameAreTried) {
  server.set("grey.test", {"::1", "127.0.0.77", "127.0.0.1"});  // nobody listens at the first two
  connect(named());
  EXPECT_FALSE(put());
}

TEST_F(Names, OneThatMovesIsFollowed) {
  server.set("grey.test", {"127.0.0.77"});
  connect(named());
  Ending<WriteResult> written;
  client->async_put("k", "v", written.handler());
  const int before = server.questions();
  while (server.questions() < before + 4) io.run_one_for(10ms);  // asked again and again
  EXPECT_EQ(written.calls, 0);
  server.set("grey.test", {"127.0.0.1"});
  EXPECT_FALSE(written.wait(io).error);
}

TEST_F(Names, NodesThatTheTopologyGivesAnotherOneAreFollowed) {
  server.set("grey.test", {"127.0.0.1"});
  server.set("old.grey.test", {"127.0.0.1"});
  server.set("new.grey.test", {"127.0.0.1"});
  cluster.set_host("old.grey.test");
  connect(named());
  ASSERT_FALSE(put());
  cluster.set_host("new.grey.test");
  for (const NodeId node : {1, 2, 3}) cluster.stop(node);
  cluster.start(1);
  ASSERT_FALSE(put());
  server.set("old.grey.test", {"127.0.0.77"});
  cluster.stop(1);
  cluster.start(2);
  EXPECT_FALSE(put());
}

// As while a cluster's addresses are changed, one node after the other.
TEST_F(Names, NodesThatTellDifferentOnesDoNotMakeTheClientGoBackAndForth) {
  for (const char* name : {"grey.test", "old.grey.test", "new.grey.test"}) {
    server.set(name, {"127.0.0.1"});
  }
  cluster.set_host("old.grey.test");
  cluster.set_host(1, "new.grey.test");
  Options with = named();
  with.ping_interval = 60s;  // no connection is lost to a busy machine
  connect(with);
  for (int i = 0; i < 500; ++i) ASSERT_FALSE(put());
  const std::lock_guard lock(cluster.store.mutex);
  EXPECT_LE(cluster.store.topologies_told, 4) << "by the seed, and by each node";
}

TEST_F(Names, ANodeIsLookedForAtItsNewOneOnceItHasLeftTheOld) {
  for (const char* name : {"grey.test", "old.grey.test", "new.grey.test"}) {
    server.set(name, {"127.0.0.1"});
  }
  cluster.set_host("old.grey.test");
  connect(named());
  const auto await_answer = [&](NodeId node) {  // the test's time limit ends it
    for (;; io.run_for(10ms)) {
      Ending<StatusResult> status;
      client->async_status(node, {}, status.handler());
      if (!status.wait(io).error) return;
    }
  };
  for (const NodeId node : {1, 2, 3}) await_answer(node);
  cluster.set_host("new.grey.test");
  cluster.stop(1);
  cluster.start(1);
  await_answer(1);
  server.set("old.grey.test", {"127.0.0.77"});
  cluster.stop(2);
  cluster.start(2);
  await_answer(2);
}

TEST_F(Names, OneThatNobodyKnowsIsNamedInTheError) {
  Options with = named();
  with.connect_wait = 300ms;
  connect(with);
  error_code ec;
  const GetResult got = get(ec);
  EXPECT_EQ(ec, errc::address_invalid);
  EXPECT_EQ(ec, condition::unreachable);
  EXPECT_NE(got.detail.find("'grey.test'"), std::string::npos) << got.detail;
}

TEST_F(Names, AServerThatNeverAnswersCostsAnOperationItsTimeAndNoMore) {
  server.set_silent(true);
  Options with = named();
  with.connect_timeout = 100ms;
  with.timeout = 400ms;
  connect(with);
  Ending<WriteResult> written;
  Ending<GetResult> got;
  client->async_put("k", "v", written.handler());
  client->async_get("k", got.handler());
  EXPECT_EQ(written.wait(io).error, condition::unreachable) << written.error.message();
  EXPECT_EQ(got.wait(io).error, errc::connect_timeout) << got.error.message();
  EXPECT_NE(got.result.detail.find("'grey.test'"), std::string::npos) << got.result.detail;
}

TEST_F(Names, TheClientMayGoWhileAServerIsAsked) {
  server.set_silent(true);
  connect(named());
  Ending<GetResult> got;
  client->async_get("k", got.handler());
  while (server.questions() == 0) io.run_one_for(10ms);
  client.reset();
  io.run();
  EXPECT_EQ(got.calls, 1);
  EXPECT_EQ(got.error, asio::error::operation_aborted);
  // And its context with it.
  auto context = std::make_unique<asio::io_context>();
  auto doomed = std::make_unique<Client>(*context, named());
  context->run_for(20ms);
  doomed.reset();
  context.reset();
}

TEST_F(Names, ASilentServerIsForgottenOnceItSpeaks) {
  server.set("grey.test", {"127.0.0.1"});
  server.set_silent(true);
  Options with = named();
  with.connect_timeout = 100ms;
  connect(with);
  Ending<WriteResult> written;
  client->async_put("k", "v", written.handler());
  while (server.questions() < 3) io.run_one_for(10ms);
  server.set_silent(false);
  EXPECT_FALSE(written.wait(io).error) << written.error.message();
}

TEST_F(Names, NameServersAreChecked) {
  Options with = named();
  with.name_servers = {"ns.example:53"};
  EXPECT_THROW(Client(io, with), std::invalid_argument);
}

}  // namespace
}  // namespace grey::testing
