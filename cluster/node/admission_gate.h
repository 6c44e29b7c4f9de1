// The gate that clients' operations pass: lets in what the node can carry, keeps the rest waiting
// for a moment, fairly between clients, and answers OVERLOADED to what it cannot carry, early and
// with a time to come back (breaker/admission.h decides, flowcontrol/fair_queue.h keeps the order).
// Each kind of a client's work is a flow, with an equal share of what is let in (ADR 0059).
// What was let in and what other nodes ask is never touched: it is the work that is paid for.
//
// An operation is in service from its start until its responder has answered. Everything that comes
// here is answered; nothing that is refused has been begun.
//
// Thread-safety: loop's thread only. Lives as long as a responder that it observes.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "breaker/admission.h"
#include "cluster/node/owned_request.h"
#include "flowcontrol/fair_queue.h"
#include "flowcontrol/flow_counts.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class AdmissionGate final : public rpc::AnswerObserver,
                            public std::enable_shared_from_this<AdmissionGate> {
 public:
  /// Carries a request out, in this turn of the loop; answers whenever it likes.
  using Handler = std::function<void(const rpc::IncomingRequest&, rpc::Responder)>;
  /// How many of those in service wait for something that takes none of the node's strength. That
  /// shows only when they have begun: `exactly` has all begin that were handed over.
  using Parked = std::function<std::size_t(bool exactly)>;

  /// `executor` outlives the time until close().
  static std::shared_ptr<AdmissionGate> make(transport::Executor& executor,
                                             const breaker::AdmissionOptions& options,
                                             Random random, Handler handler, Parked parked);
  ~AdmissionGate() override;

  void on_request(breaker::WorkKind kind, const rpc::IncomingRequest& request,
                  rpc::Responder responder);
  /// Nothing is carried out any more; what waits is dropped.
  void close();

  const breaker::AdmissionCounters& counters() const noexcept { return admission_.counters(); }
  std::uint32_t limit() const noexcept { return admission_.limit(); }
  std::size_t in_service() const noexcept { return admission_.in_service(); }
  std::size_t waiting() const noexcept { return queue_.size(); }
  void check_invariants() const;

 private:
  struct Waiting {
    flowcontrol::FlowId flow;
    OwnedRequest request;
    rpc::Responder responder;
    MonotonicTime arrived, wait_until;
  };

  AdmissionGate(transport::Executor& executor, const breaker::AdmissionOptions& options,
                Random random, Handler handler, Parked parked);
  void on_answered(std::uint64_t cookie, ErrorCode code) override;
  std::size_t parked();
  breaker::QueueView view_for(flowcontrol::FlowId flow) const noexcept;
  void start(flowcontrol::FlowId flow, const rpc::IncomingRequest& request,
             rpc::Responder responder);
  void refuse(breaker::Verdict verdict, rpc::Responder& responder);
  void keep_waiting(flowcontrol::FlowId flow, const rpc::IncomingRequest& request,
                    rpc::Responder responder);
  void take_turn(Waiting waiting);
  void pump();
  void post_pump();
  void sweep();
  Waiting take(std::uint64_t number);

  transport::Executor* executor_;  // null: closed
  breaker::Admission admission_;
  Handler handler_;
  Parked parked_;
  flowcontrol::FairQueue queue_;
  std::map<std::uint64_t, Waiting> waiting_;  // by their numbers in it
  std::uint64_t next_number_ = 0;
  std::uint64_t queued_bytes_ = 0;
  std::vector<flowcontrol::FlowId> freed_;  // that wait, and have had an answer since the last pump
  bool pump_posted_ = false;
  transport::TimerId sweep_timer_ = 0;
  flowcontrol::FlowCounts present_;  // in service, or waiting
};

}  // namespace grey::cluster
