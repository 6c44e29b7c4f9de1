// Ends of connections over the transport seam that send back what they receive, or at least could.
#pragma once
#include <memory>
#include <utility>

#include "bench/steady_copy.h"
#include "transport/stream.h"

namespace grey::bench {

/// One end of a connection that sends what is appended to it, batch after batch.
class Sender : public transport::StreamHandler {
 public:
  explicit Sender(std::unique_ptr<transport::Stream> stream) : stream_(std::move(stream)) {}
  void start() { stream_->start(*this); }
  void append(ByteView bytes) {
    if (!bytes.empty()) copy_steadily(bytes, next_.extend(bytes.size()));
  }
  void flush() {
    if (next_.empty() || stream_ == nullptr) return;
    if (sending_) return stream_->hurry_sent();
    sending_ = true;
    stream_->send_unhurried(std::exchange(next_, std::move(spare_)));
  }
  void on_receive_end() override { stream_->close(); }
  void on_sent(SendBatch batch) override {
    sending_ = false;
    spare_ = std::move(batch);
    flush();
  }
  // A server that keeps its ends would otherwise grow with every round.
  void on_closed(const Error&) override {
    stream_.reset();
    next_ = {};
    spare_ = {};
  }

 private:
  std::unique_ptr<transport::Stream> stream_;
  SendBatch next_, spare_;
  bool sending_ = false;
};

class Echo final : public Sender {
 public:
  using Sender::Sender;
  void on_receive(std::string_view bytes) override {
    append(bytes);
    flush();
  }
};

}  // namespace grey::bench
