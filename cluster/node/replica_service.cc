#include "cluster/node/replica_service.h"

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <utility>

#include "cluster/node/group_answers.h"
#include "cluster/node/message_group.h"
#include "cluster/node/peer_messages.h"

namespace grey::cluster {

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
  const GroupAnswers::Asker asker{
      .understands_plain_votes = (group.peer->hello.features & plain_votes_feature) != 0,
      .waits_for_all = group.peer->lane == protocol::Lane::bulk};
  // Not const: a callback that has to copy it to move is put on the heap.
  boost::intrusive_ptr answers(new GroupAnswers(executor_, std::move(responder), asker));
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
    numbers_[requests_.size()] = number;
    ReplicaRequest& request = requests_.emplace_back();
    const ErrorCode bad = decode_peer_request_into(request, next->number, next->message, limits_);
    answers->expect();
    // Values would add up beyond what a group's answer has room for.
    if (bad != ErrorCode::ok || wants_value(request)) {
      requests_.pop_back();
      ReplicaReply refusal;
      refusal.error = bad == ErrorCode::ok ? ErrorCode::bad_request : bad;
      answers->add(number, refusal);
      continue;
    }
    if (requests_.size() == numbers_.size()) serve();
  }
  serve();
  answers->end(messages.is_whole());
}

}  // namespace grey::cluster
