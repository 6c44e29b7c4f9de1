#include "protocol/frame_reader.h"

#include <gtest/gtest.h>

#include "protocol/frame_writer.h"

namespace grey::protocol {
namespace {

class FrameReaderMemory : public ::testing::Test {
 protected:
  static constexpr std::size_t large_bytes = 200'000, idle_bytes_max = 16 << 10;

  Bytes frame_of(std::size_t payload_bytes) {
    SendBatch out;
    writer_.write(out, 0, 0, {.head = Bytes(payload_bytes, 'x'), .body = {}});
    return out.flatten();
  }
  /// As a session does. Returns how many frames there were.
  int receive(ByteView input) {
    for (int frames = 0;; ++frames, ++rules_.message_id) {
      ByteView frame;
      EXPECT_EQ(reader_.next(input, rules_, {}, frame), ErrorCode::ok);
      if (frame.empty()) return frames;
    }
  }
  /// A large frame in two inputs; the second goes on with `following`.
  void receive_split(const Bytes& frame, ByteView following) {
    EXPECT_EQ(receive(ByteView(frame).substr(0, 100)), 0);
    EXPECT_EQ(receive(frame.substr(100).append(following)), 1);
  }

  FrameWriter writer_;
  FrameReader reader_;
  FrameRules rules_{.payload_bytes_max = 1u << 20};
};

TEST_F(FrameReaderMemory, GrowsWithWhatHasArrivedNotWithWhatIsClaimed) {
  EXPECT_EQ(receive(frame_of(large_bytes).substr(0, 100)), 0);
  EXPECT_LT(reader_.memory_bytes(), 1000u);
}

TEST_F(FrameReaderMemory, IsTakenOverByTheNextLargeFrame) {
  const Bytes first = frame_of(large_bytes), second = frame_of(large_bytes);
  receive_split(first, ByteView(second).substr(0, 100));
  EXPECT_GE(reader_.memory_bytes(), second.size());
  EXPECT_EQ(receive(ByteView(second).substr(100)), 1);
  EXPECT_LE(reader_.memory_bytes(), idle_bytes_max);
}

TEST_F(FrameReaderMemory, IsNotHeldByASmallFrame) {
  const Bytes first = frame_of(large_bytes), second = frame_of(1000);
  receive_split(first, ByteView(second).substr(0, 100));
  EXPECT_LE(reader_.memory_bytes(), idle_bytes_max);
  EXPECT_EQ(receive(ByteView(second).substr(100)), 1);
}

TEST_F(FrameReaderMemory, IsNotHeldByAPartOfAHeader) {
  const Bytes first = frame_of(large_bytes), second = frame_of(large_bytes);
  receive_split(first, ByteView(second).substr(0, 10));
  EXPECT_LE(reader_.memory_bytes(), idle_bytes_max);
  EXPECT_EQ(receive(ByteView(second).substr(10)), 1);
}

}  // namespace
}  // namespace grey::protocol
