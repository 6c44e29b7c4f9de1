#include "cluster/node/replica_service.h"

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <utility>

#include "cluster/node/message_group.h"
#include "cluster/node/peer_messages.h"

namespace grey::cluster {

namespace {

/// The answers to a group, which leave together, in the order in which they came. Each message
/// owns it, all on one thread: an atomic count would wait each time for all stores before it.
class GroupAnswers
    : public boost::intrusive_ref_counter<GroupAnswers, boost::thread_unsafe_counter> {
 public:
  GroupAnswers(transport::Executor& executor, rpc::Responder responder, bool plain_votes)
      : executor_(executor), responder_(std::move(responder)), plain_votes_(plain_votes) {}
  ~GroupAnswers() { cancel_timer(); }

  void expect() noexcept { ++missing_; }
  void add(std::uint32_t number, const ReplicaReply& reply) {
    if (is_over_) return;
    head_.clear();
    if (plain_votes_ && is_plain_vote(reply)) {
      encode_plain_vote(reply, head_);
      answers_.add(number, head_, {});
    } else {
      const SharedBytes value = encode_peer_reply(reply, head_);
      answers_.add(number, head_, value.view());
    }
    // A vote says that a commit has come through; the others of that commit follow at once.
    if (reply.granted && !std::exchange(has_vote_, true) && missing_ > 1) watch_stragglers();
    settle();
  }
  /// All messages have been read.
  void end(bool is_whole) {
    is_malformed_ = !is_whole;
    settle();
  }

 private:
  void watch_stragglers() {
    executor_.post([this, self = boost::intrusive_ptr(this)] {
      if (is_over_) return;
      timer_ = executor_.schedule_after(ReplicaService::straggler_patience, [this] {
        timer_ = 0;
        boost::intrusive_ptr(this)->answer();
      });
    });
  }
  void cancel_timer() {
    if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
  }
  void settle() {
    if (--missing_ == 0) answer();
  }
  void answer() {
    if (std::exchange(is_over_, true)) return;
    cancel_timer();
    if (is_malformed_) {
      (void)responder_.refuse(ErrorCode::bad_request, "malformed group");
    } else {
      (void)responder_.answer({answers_.body(), {}});
    }
  }

  transport::Executor& executor_;
  rpc::Responder responder_;
  const bool plain_votes_;  // whoever has asked understands them
  GroupWriter answers_;
  Bytes head_;               // scratch
  std::size_t missing_ = 1;  // the end of the group counts as one
  bool is_malformed_ = false;
  bool has_vote_ = false;
  bool is_over_ = false;
  transport::TimerId timer_ = 0;
};

}  // namespace

void ReplicaService::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  if (request.method == peer_method::group) return on_group(request, std::move(responder));
  const auto decoded = decode_peer_request(request.method, request.body, limits_, request.chunked);
  if (!decoded) {
    (void)responder.refuse(decoded.error().code, decoded.error().detail);
    return;
  }
  router_.fetch({&*decoded, 1});
  router_.on_peer_request(*decoded,
                          [responder = std::move(responder)](const ReplicaReply& reply) mutable {
                            if (reply.error != ErrorCode::ok) {
                              (void)responder.refuse(reply.error);
                              return;
                            }
                            Bytes head;
                            const SharedBytes value = encode_peer_reply(reply, head);
                            (void)responder.answer({head, value});
                          });
}

void ReplicaService::on_group(const rpc::IncomingRequest& group, rpc::Responder responder) {
  const bool plain_votes = (group.peer->hello.features & plain_votes_feature) != 0;
  // Not const: a callback that has to copy it to move is put on the heap.
  boost::intrusive_ptr answers(new GroupAnswers(executor_, std::move(responder), plain_votes));
  const auto serve = [&] {
    router_.fetch(requests_);
    for (std::size_t i = 0; i < requests_.size(); ++i) {
      router_.on_peer_request(requests_[i],
                              [answers, number = numbers_[i]](const ReplicaReply& reply) {
                                answers->add(number, reply);
                              });
    }
    requests_.clear();
  };
  GroupReader messages(group.body);
  for (std::uint32_t number = 0; const auto next = messages.next(); ++number) {
    auto request = decode_peer_request(next->number, next->message, limits_);
    answers->expect();
    // Values would add up beyond what a group's answer has room for.
    if (!request || wants_value(*request)) {
      ReplicaReply refusal;
      refusal.error = request ? ErrorCode::bad_request : request.error().code;
      answers->add(number, refusal);
      continue;
    }
    numbers_[requests_.size()] = number;
    requests_.push_back(*std::move(request));
    if (requests_.size() == numbers_.size()) serve();
  }
  serve();
  answers->end(messages.is_whole());
}

}  // namespace grey::cluster
