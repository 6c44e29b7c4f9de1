#include "transport/uring/connection.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"
#include "transport/uring/socket.h"

namespace grey::transport::uring {
namespace {

class StreamLink final : public Stream, private OwnerLink {
 public:
  explicit StreamLink(Connection& connection) : OwnerLink(connection) {}
  void start(StreamHandler& handler) override {
    if (auto* c = connection()) c->start(handler);
  }
  void send(SendBatch batch) override {
    if (auto* c = connection()) c->send(std::move(batch));
  }
  void send_unhurried(SendBatch batch) override {
    if (auto* c = connection()) c->send_unhurried(std::move(batch));
  }
  void hurry_sent() override {
    if (auto* c = connection()) c->hurry_sent();
  }
  void prefer() override {
    if (auto* c = connection()) c->prefer();
  }
  void pause_receive() override {
    if (auto* c = connection()) c->pause_receive();
  }
  void resume_receive() override {
    if (auto* c = connection()) c->resume_receive();
  }
  void shutdown_send() override {
    if (auto* c = connection()) c->shutdown_send();
  }
  void close() override {
    if (auto* c = connection()) c->close();
  }
  std::string peer_address() const override {
    return connection() != nullptr ? connection()->peer().to_string() : std::string();
  }

 private:
  Connection* connection() const { return static_cast<Connection*>(resource()); }
};

}  // namespace

Connection::Connection(Loop& the_loop, int descriptor, Endpoint peer)
    : Resource(the_loop, descriptor), peer_(std::move(peer)) {}

Connection::~Connection() {
  be_new_no_more();
  if (waiting_for_buffers_) buffers_->waiters().remove(*this);
}

std::unique_ptr<Stream> Connection::make(Loop& loop, int descriptor, Endpoint peer) {
  return std::make_unique<StreamLink>(*new Connection(loop, descriptor, std::move(peer)));
}

// The owner's calls. Each changes the state and, where the loop runs, launches what follows.

void Connection::start(StreamHandler& handler) {
  if (ending()) return;
  GREY_CHECK(handler_ == nullptr);
  handler_ = &handler;
  arm_receive();
}

void Connection::send(SendBatch&& batch) {
  if (ending()) return;  // on_closed() is on its way
  GREY_CHECK(handler_ != nullptr && !send_.active() && send_side_ == SendSide::open);
  send_.begin(std::move(batch));
  if (send_.done()) {
    defer();  // nothing to send: on_sent() still comes from the loop
  } else {
    launch_send();
  }
}

void Connection::send_unhurried(SendBatch&& batch) {
  // Before Linux 6.1 a send that was cut short may not tell how much it has sent.
  hurried_ = batch.size() > GatheredSend::bytes_max || !loop().ring().deferred_task_run();
  send(std::move(batch));
  hurried_ = true;
}

void Connection::hurry_sent() {
  if (sending_ && quiet_number_ >= loop().ring().quiet_submitted()) loop().poll_next();
}

void Connection::prefer() { loop().ring().prefer(*this); }

void Connection::pause_receive() {
  paused_ = true;
  be_new_no_more();
  if (!receiving_ || cancelling_receive_ || ending() || !loop().running()) return;
  cancelling_receive_ = true;
  io_uring_sqe* entry = next_entry();
  io_uring_prep_cancel64(entry, user_data(slot_receive), 0);
  launch(entry, slot_cancel_receive);
}

void Connection::resume_receive() {
  paused_ = false;
  defer();
}

void Connection::shutdown_send() {
  if (send_side_ != SendSide::open) return;
  send_side_ = SendSide::shutdown_wanted;
  hurry_sent();
  defer();
}

void Connection::close() { end_because(Error{ErrorCode::closed_locally, {}}); }

void Connection::end_because(Error reason) {
  if (ending()) return;
  reason_ = std::move(reason);
  be_new_no_more();
  begin_end();
}

void Connection::ended() {
  held_.clear();
  if (StreamHandler* handler = std::exchange(handler_, nullptr)) handler->on_closed(reason_);
}

void Connection::completed(unsigned slot, int result, std::uint32_t flags) {
  if (slot == slot_receive) {
    received(result, flags);
  } else if (slot == slot_send) {
    sent(result);
  } else {
    cancelling_receive_ = false;
  }
}

void Connection::advance() {
  if (handler_ == nullptr) return;
  deliver_held();
  if (may_call() && send_.done()) finish_send();
  if (can_deliver() && receive_side_ == ReceiveSide::end_pending) {
    receive_side_ = ReceiveSide::ended;
    handler_->on_receive_end();
  }
  if (!may_call()) return;
  if (send_.active()) {
    launch_send();
  } else if (send_side_ == SendSide::shutdown_wanted) {
    shut_send_side();
  }
  arm_receive();
  if (receive_side_ == ReceiveSide::ended && send_side_ == SendSide::shut) {
    end_because(Error{ErrorCode::peer_closed, {}});
  }
}

// Receiving.

void Connection::arm_receive() {
  if (receiving_ || waiting_for_buffers_ || paused_ || receive_side_ != ReceiveSide::open ||
      ending() || !loop().running()) {
    return;
  }
  io_uring_sqe* entry = next_entry();
  buffers_ = &loop().buffers_for(*this);
  if (buffers_->is_crowded() && !has_more_) {
    io_uring_prep_recv(entry, descriptor(), nullptr, 0, 0);
  } else {
    io_uring_prep_recv_multishot(entry, descriptor(), nullptr, 0, 0);
  }
  entry->flags |= IOSQE_BUFFER_SELECT;
  entry->buf_group = buffers_->group();
  launch(entry, slot_receive);
  receiving_ = true;
}

void Connection::wait_for_buffers() {
  GREY_CHECK(!receiving_ && !waiting_for_buffers_);
  waiting_for_buffers_ = true;
  buffers_ = &loop().buffers_for(*this);
  buffers_->waiters().push(*this);
}

void Connection::ran_out_of_buffers() {
  ++loop().counters().buffers_exhausted;
  wait_for_buffers();
  // The kernel wants a buffer before it looks for bytes: a silent one must hold up nobody.
  if (newcomer_ == Newcomer::yes && has_unread_bytes(descriptor())) {
    newcomer_ = Newcomer::starved;
    ++loop().starved_newcomers();
  }
}

/// It has been heard, or is not to be for now.
void Connection::be_new_no_more() noexcept {
  if (std::exchange(newcomer_, Newcomer::no) == Newcomer::starved) --loop().starved_newcomers();
}

void Connection::buffers_free() {
  waiting_for_buffers_ = false;
  arm_receive();
}

void Connection::received(int result, std::uint32_t flags) {
  if ((flags & IORING_CQE_F_MORE) == 0) receiving_ = false;
  if (flags & IORING_CQE_F_BUFFER) {
    const auto buffer = static_cast<std::uint16_t>(flags >> IORING_CQE_BUFFER_SHIFT);
    const auto size = static_cast<std::size_t>(std::max(result, 0));
    const bool has_more = (flags & IORING_CQE_F_SOCK_NONEMPTY) != 0;
    if (size > 0) take_bytes(buffers_->view(buffer, size), has_more);
    buffers_->give_back(buffer, size);
    if (size > 0) {
      if (!receiving_ && buffers_->is_crowded()) wait_for_buffers();
      return;
    }
  }
  switch (result) {
    case 0:
      be_new_no_more();
      receive_side_ = ReceiveSide::end_pending;
      break;
    case -ENOBUFS:
      ran_out_of_buffers();
      break;
    case -ECANCELED:
    case -EINTR:
    case -EAGAIN:
      break;  // paused or stopping, or to be tried again: advance() decides
    default:
      end_because(socket_error(-result, "receiving from " + peer_.to_string()));
  }
}

void Connection::take_bytes(std::string_view bytes, bool has_more) {
  prefetch_bytes(bytes.data(), 0, 2 * cache_line_bytes);  // while the handler finds its own state
  ++loop().counters().receives;
  loop().counters().bytes_received += bytes.size();
  // Who turns out to have more goes on in the next turn: a peer's link must not be held to one
  // buffer for each round of a thousand clients.
  const bool had_more = std::exchange(has_more_, has_more);
  if (had_more || !has_more) give_up_place();
  be_new_no_more();
  if (can_deliver() && held_.empty()) {
    handler_->on_receive(bytes);
  } else if (!ending()) {
    held_ += bytes;
  }
}

void Connection::deliver_held() {
  if (held_.empty() || !can_deliver()) return;
  const Bytes bytes = std::exchange(held_, {});
  handler_->on_receive(bytes);
}

// Sending.

void Connection::launch_send() {
  if (sending_ || send_.done() || ending() || !loop().running()) return;
  io_uring_sqe* entry = next_entry();
  const unsigned flags = MSG_WAITALL | MSG_NOSIGNAL | (hurried_ ? 0 : MSG_DONTWAIT);
  if (const ByteView only = send_.next_in_one_piece(); !only.empty()) {
    io_uring_prep_send(entry, descriptor(), only.data(), only.size(), flags);
  } else {
    io_uring_prep_sendmsg(entry, descriptor(), &send_.next_message(), flags);
  }
  if (hurried_) {
    launch(entry, slot_send);
  } else {
    quiet_number_ = loop().ring().quiet_launched();
    launch_quiet(entry, slot_send, static_cast<int>(send_.unsent_bytes()));
  }
  sending_ = true;
  loop().ring().note_send(send_.unsent_bytes());
}

void Connection::sent(int result) {
  sending_ = false;
  if (result < 0) {
    const bool again = result == -EINTR || result == -EAGAIN || result == -ECANCELED;
    if (!again) end_because(socket_error(-result, "sending to " + peer_.to_string()));
    return;
  }
  ++loop().counters().sends;
  loop().counters().bytes_sent += static_cast<std::uint64_t>(result);
  send_.advance(static_cast<std::size_t>(result));
  if (!send_.done()) ++loop().counters().sends_short;
}

void Connection::finish_send() { handler_->on_sent(send_.take()); }

void Connection::shut_send_side() {
  send_side_ = SendSide::shut;
  // ENOTCONN (the peer has reset) shows up on the receiving side.
  ::shutdown(descriptor(), SHUT_WR);
}

}  // namespace grey::transport::uring
