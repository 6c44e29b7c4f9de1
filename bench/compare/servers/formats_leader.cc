#include "bench/compare/servers/formats_leader.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "base/check.h"
#include "base/hash.h"
#include "bench/compare/servers/quorum.h"
#include "cluster/register/record_codec.h"
#include "protocol/data_messages.h"
#include "protocol/session.h"
#include "storage/record_frame.h"

namespace grey::compare {
namespace {

protocol::SessionConfig leader_session() {
  protocol::SessionConfig config;
  config.role = protocol::SessionRole::acceptor;
  config.cluster_id = "compare";
  config.node_id = 1;
  config.incarnation = 1;
  config.topology_hash = 1;
  return config;
}

class FormatsLeader final : private protocol::SessionEvents {
 public:
  explicit FormatsLeader(Quorum& quorum) : quorum_(quorum) {
    cluster::Record usual;
    usual.kind = cluster::RecordKind::value;
    record_ = cluster::encode_record_head(usual, storage::record_frame_bytes);
    value_at_ = record_.size();
  }

  void receive(BareServer::Client& client, ByteView bytes) {
    protocol::SessionEvents& events = *this;
    const auto [found, is_new] = askers_.try_emplace(&client, client, events);
    asker_ = &found->second;
    if (is_new) asker_->session.start(now_);
    const std::size_t first = waiting_.size();
    records_.clear();
    asker_->session.receive(bytes, now_);
    const std::uint64_t end = quorum_.append(records_);
    for (std::size_t i = first; i < waiting_.size(); ++i) waiting_[i].end = end;
    flush(*asker_);
  }

  void answer_up_to(std::uint64_t durable) {
    now_ = {clock_.now(), clock_.unix_time_ns()};
    const auto end = std::ranges::upper_bound(waiting_, durable, {}, &Waiting::end);
    for (auto next = waiting_.begin(); next != end; ++next) {
      answer(*next);
      if (next + 1 == end || next[1].asker != next->asker) flush(*next->asker);
    }
    waiting_.erase(waiting_.begin(), end);
  }

 private:
  struct Asker {
    Asker(BareServer::Client& of, protocol::SessionEvents& events)
        : client(of), session(leader_session(), events) {}
    BareServer::Client& client;
    protocol::Session session;
  };
  struct Waiting {
    Asker* asker;
    protocol::ReplyTo reply_to;
    protocol::CreditToken credit;
    OperationId put = {};   // none: a get
    std::uint64_t end = 0;  // in the log, of all that came together with it
  };

  void request(const protocol::RequestView& request, protocol::ReplyTo reply_to,
               protocol::CreditToken credit, const SharedBytes&) override {
    waiting_.push_back({asker_, reply_to, credit});
    if (request.method == protocol::method::get) {
      protocol::GetRequest get;
      GREY_CHECK(protocol::decode(request.body, {}, get) == ErrorCode::ok);
      return add_record(get.key, {});
    }
    protocol::PutRequest put;
    GREY_CHECK(request.method == protocol::method::put &&
               protocol::decode(request.body, {}, put) == ErrorCode::ok);
    waiting_.back().put = last_put_ = put.operation;
    const Hash128 hash = xxh3_128(put.value);
    std::memcpy(record_.data() + value_at_ - sizeof hash, &hash, sizeof hash);
    record_.resize(value_at_);
    record_ += put.value;
    storage::seal_record_in_place(cluster::record_version_plain, put.key, record_);
    add_record(put.key, record_);
  }

  void add_record(ByteView key, ByteView record) {
    GREY_CHECK(key.size() == skeleton_key_bytes);
    const SkeletonHead head{.record_bytes = static_cast<std::uint32_t>(key.size() + record.size())};
    records_.append(reinterpret_cast<const char*>(&head), sizeof head).append(key).append(record);
  }

  void answer(const Waiting& asked) {
    const protocol::WireHint hint{1, protocol::WireBallot{1, 1, 1, 1, asked.end}};
    body_.clear();
    if (asked.put) {
      encode_head(protocol::WriteReply{hint, asked.put}, body_);
    } else {
      const ByteView value = ByteView(record_).substr(value_at_);
      encode_head(protocol::GetReply{hint, last_put_, value, 0}, body_);
      body_ += value;
    }
    GREY_CHECK(asked.asker->session.send_response(asked.reply_to, {}, {body_}, now_));
    asked.asker->session.release(asked.credit, now_);
  }

  void flush(Asker& asker) {
    while (asker.session.has_output()) {
      asker.session.take_output(output_, now_);
      for (std::size_t i = 0; i < output_.piece_count(); ++i) asker.client.next += output_.piece(i);
      output_.clear();
    }
    quorum_.ring().send(asker.client);
  }

  void established(const protocol::PeerInfo&) override {}
  void oneway(const protocol::OnewayView&, protocol::CreditToken, const SharedBytes&) override {}
  void response(const protocol::ResponseView&, std::uint64_t,
                const std::shared_ptr<Bytes>&) override {}
  void cancel(std::uint64_t, ErrorCode) override {}
  void pong(std::uint64_t) override {}
  void goaway(const protocol::GoAway&) override {}
  void send_possible() override {}
  bool admit(std::uint64_t) override { return true; }
  void unadmit(std::uint64_t) override {}
  void failed(const Error&) override {}  // the session tells the generator, which reports it

  Quorum& quorum_;
  const SystemClock clock_;
  protocol::Instant now_{clock_.now(), clock_.unix_time_ns()};
  std::unordered_map<BareServer::Client*, Asker> askers_;
  Asker* asker_ = nullptr;  // whose bytes are being read
  std::vector<Waiting> waiting_;
  OperationId last_put_;
  Bytes record_;  // of that put
  std::size_t value_at_ = 0;
  Bytes records_, body_;
  SendBatch output_;
};

}  // namespace

void lead_with_formats(std::uint16_t port, const std::vector<std::uint16_t>& followers,
                       const std::string& log_file, const GroupLog::Reader& reader) {
  Quorum quorum(port, followers, log_file, reader);
  FormatsLeader leader(quorum);
  quorum.serve([&](BareServer::Client& client, ByteView bytes) { leader.receive(client, bytes); },
               [&](std::uint64_t durable) { leader.answer_up_to(durable); });
}

}  // namespace grey::compare
