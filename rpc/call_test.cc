// What a completion may keep of a reply.
#include "rpc/call.h"

#include "rpc/testing/fixture.h"

namespace grey::rpc {
namespace {

using namespace testing;

constexpr std::size_t chunked_bytes = 600'000;

/// Without both ends, so that either is seen to be cut off.
ByteView middle_of(ByteView body) { return body.substr(7, body.size() - 12); }

class TakenReply : public RpcTest {
 protected:
  void echo(std::size_t size_bytes, CallFunction look) {
    connect();
    Bytes value(size_bytes, '\0');
    for (std::size_t i = 0; i < size_bytes; ++i) value[i] = static_cast<char>('a' + i % 23);
    msgpack::Writer(body).bin(value);
    bool is_answered = false;
    channel->call({.method = method::echo, .reply_bytes_max = 1u << 20}, {body, {}},
                  [&](const Reply& reply) {
                    is_answered = true;
                    ASSERT_EQ(reply.code, ErrorCode::ok);
                    look(reply);
                  });
    ASSERT_TRUE(world.run_until([&] { return is_answered; }, 10s));
  }

  Bytes body;
  Bytes taken;
};

TEST_F(TakenReply, OfOneFrameIsCopied) {
  echo(100, [&](const Reply& reply) { taken = reply.take(middle_of(reply.body)); });
  EXPECT_EQ(taken, middle_of(body));
}

TEST_F(TakenReply, OfChunksIsTheMemoryInWhichTheyWerePutTogether) {
  const char* message = nullptr;
  echo(chunked_bytes, [&](const Reply& reply) {
    message = reply.owner().view().data();
    taken = reply.take(middle_of(reply.body));
  });
  EXPECT_TRUE(taken.data() == message);
  EXPECT_TRUE(taken == middle_of(body));

  call(method::echo, text("next"), 1);
  ASSERT_TRUE(run_until_ended(1));
  EXPECT_EQ(sink.ended.at(1).body, text("next"));
}

TEST_F(TakenReply, IsCopiedIfTheMessageHasAnotherOwner) {
  SharedBytes kept;
  echo(chunked_bytes, [&](const Reply& reply) {
    kept = SharedBytes::keep(reply.body, reply.owner());
    taken = reply.take(middle_of(reply.body));
  });
  EXPECT_TRUE(kept.view() == body);
  EXPECT_TRUE(taken == middle_of(body));
}

// A peer may send the shortest message in chunks. Its bytes then lie within the string itself.
TEST(Reply, EveryPartOfAShortMessageCanBeTaken) {
  constexpr ByteView message = "0123456789";
  for (std::size_t begin = 0; begin <= message.size(); ++begin) {
    for (std::size_t size = 0; begin + size <= message.size(); ++size) {
      const auto bytes = std::make_shared<Bytes>(message);
      const Reply reply{.body = *bytes, .chunked = &bytes};
      EXPECT_EQ(reply.take(reply.body.substr(begin, size)), message.substr(begin, size));
    }
  }
}

}  // namespace
}  // namespace grey::rpc
