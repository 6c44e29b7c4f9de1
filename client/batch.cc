// Batches: operations of the table, so many at a time, and those of one key in their order.
#include <algorithm>
#include <deque>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/client_impl.h"
#include "client/convert.h"
#include "client/on_strand.h"

namespace grey::detail {

namespace {

using client::OperationType;

// How soon a batch looks again when the program's other operations leave it no room.
constexpr Duration no_room_delay = std::chrono::milliseconds(2);

OperationType type_of(Operation::Kind kind) {
  switch (kind) {
    case Operation::Kind::get:
      return OperationType::get;
    case Operation::Kind::put:
      return OperationType::put;
    case Operation::Kind::remove:
      return OperationType::remove;
    case Operation::Kind::cas:
    case Operation::Kind::cas_remove:
      break;
  }
  return OperationType::cas;
}

std::size_t bytes_of(Operation& operation) {
  return operation.key().size() + operation.value().size() + operation.expect().bytes().size();
}

OperationOutcome outcome_of(Operation::Kind kind, const client::FlowResult& result, Bytes value) {
  OperationOutcome outcome;
  outcome.error = to_error_code(result.code);
  outcome.detail = result.detail;
  if (kind == Operation::Kind::get) {
    if (result.code != ErrorCode::ok) return outcome;
    outcome.value = std::move(value);
    outcome.version = version_of(result.version);
    return outcome;
  }
  const bool leaves_value = kind == Operation::Kind::put || kind == Operation::Kind::cas;
  if (result.code != ErrorCode::ok || leaves_value) outcome.version = version_of(result.version);
  outcome.token = token_of(result.submission);
  return outcome;
}

class Batch final : public Composite, public std::enable_shared_from_this<Batch> {
 public:
  Batch(ClientImpl& impl, std::uint64_t id, std::vector<Operation> operations,
        const BatchOptions& options, CompletionPtr<BatchResult> completion)
      : impl_(impl),
        id_(id),
        operations_(std::move(operations)),
        deadline_(impl.deadline_of({.timeout = options.timeout})),
        at_once_max_(std::max<std::size_t>(impl.operations_max() / 2, 1)),
        completion_(std::move(completion)),
        ids_(operations_.size()),
        successors_(operations_.size()) {
    result_.outcomes.resize(operations_.size());
    std::unordered_map<std::string_view, std::size_t> last_of_key;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const auto [last, is_first] = last_of_key.try_emplace(operations_[i].key(), i);
      if (is_first) {
        ready_.push_back(i);
      } else {
        successors_[std::exchange(last->second, i)] = i;
      }
    }
  }

  /// Starts as many as there is room for.
  void go_on() {
    if (going_on_) return;  // an operation ended at once
    const auto keep = shared_from_this();
    going_on_ = true;
    while (!ready_.empty() && !cancelled_ && under_way_ < at_once_max_) {
      const std::size_t bytes = bytes_of(operations_[ready_.front()]);
      if (!impl_.admission().has_room(bytes)) break;
      auto ticket = impl_.admission().enter(bytes);
      if (!ticket) break;
      start(take_ready(), std::move(*ticket));
    }
    going_on_ = false;
    if (cancelled_) refuse_the_rest(ErrorCode::cancelled);
    if (impl_.now() >= deadline_) refuse_the_rest(ErrorCode::deadline_exceeded);
    if (ready_.empty() && under_way_ == 0) return end();
    if (under_way_ == 0) {
      impl_.schedule_after(no_room_delay, [weak = weak_from_this()] {
        if (const auto batch = weak.lock()) batch->go_on();
      });
    }
  }
  void cancel() override {
    cancelled_ = true;
    for (const std::uint64_t id : ids_) {
      if (id != 0) impl_.cancel(id);
    }
    go_on();
  }

 private:
  std::size_t take_ready() {
    const std::size_t index = ready_.front();
    ready_.pop_front();
    return index;
  }
  // Before the others: a key with many operations takes longest.
  void release_successor(std::size_t index) {
    if (successors_[index] != 0) ready_.push_front(successors_[index]);
  }
  void start(std::size_t index, client::Admission::Ticket ticket) {
    Operation& operation = operations_[index];
    const Operation::Kind kind = operation.kind();
    ++under_way_;
    ids_[index] = impl_.new_operation();
    auto done = [self = shared_from_this(), index, kind, ticket = std::move(ticket)](
                    const client::FlowResult& result, Bytes value) mutable {
      ticket.release();
      self->on_end(index, outcome_of(kind, result, std::move(value)));
    };
    auto request = client::make_request(type_of(kind), std::move(operation.key()), std::move(done));
    if (!operation.value().empty()) request->value = SharedBytes(std::move(operation.value()));
    request->expect = std::move(operation.expect());
    request->cas_removes = kind == Operation::Kind::cas_remove;
    impl_.start_part(ids_[index], std::move(request), deadline_);
  }
  void on_end(std::size_t index, OperationOutcome outcome) {
    result_.outcomes[index] = std::move(outcome);
    ids_[index] = 0;
    --under_way_;
    release_successor(index);
    go_on();
  }
  void refuse_the_rest(ErrorCode why) {
    while (!ready_.empty()) {
      const std::size_t index = take_ready();
      result_.outcomes[index].error = to_error_code(why);
      release_successor(index);
    }
  }
  void end() {
    impl_.remove_composite(id_);
    boost::system::error_code error;
    if (cancelled_) error = to_error_code(ErrorCode::cancelled);
    if (completion_) std::exchange(completion_, nullptr)->complete(error, std::move(result_));
  }

  ClientImpl& impl_;  // it owns this batch until the batch ends; on its strand only
  const std::uint64_t id_;
  std::vector<Operation> operations_;
  const MonotonicTime deadline_;
  const std::size_t at_once_max_;  // leaves room for what else the program does
  CompletionPtr<BatchResult> completion_;
  std::vector<std::uint64_t> ids_;       // of those under way; else 0
  std::vector<std::size_t> successors_;  // the next operation of the same key; 0: none
  std::deque<std::size_t> ready_;        // not begun, and all before them of their key have ended
  std::size_t under_way_ = 0;
  bool going_on_ = false;
  bool cancelled_ = false;
  BatchResult result_;
};

}  // namespace

void start_batch(const ClientPtr& client, std::uint64_t id, std::vector<Operation> operations,
                 BatchOptions options, CompletionPtr<BatchResult> completion) {
  on_strand(client, [id, operations = std::move(operations), options,
                     completion = std::move(completion)](ClientImpl& impl) mutable {
    auto batch =
        std::make_shared<Batch>(impl, id, std::move(operations), options, std::move(completion));
    impl.add_composite(id, batch);
    batch->go_on();
  });
}

}  // namespace grey::detail
