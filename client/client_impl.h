// What is behind grey::Client: an OperationTable on a strand, and the queries that are not
// operations. The functions that grey/client.h declares bring work to the strand from any thread.
#pragma once
#include <atomic>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <memory>
#include <unordered_map>

#include <grey/client.h>
#include "client/admission.h"
#include "client/composite.h"
#include "client/names/ares_resolver.h"
#include "client/names/named_transport.h"
#include "client/operation_table.h"
#include "transport/asio/asio_transport.h"

namespace grey::detail {

/// Constructed anywhere, used and destroyed on its strand only (see make_client in client.cc).
class ClientImpl final {
 public:
  using Strand = boost::asio::strand<boost::asio::any_io_executor>;

  ClientImpl(boost::asio::any_io_executor executor, client::Config config);
  ~ClientImpl();
  ClientImpl(const ClientImpl&) = delete;
  ClientImpl& operator=(const ClientImpl&) = delete;

  const boost::asio::any_io_executor& executor() const noexcept { return executor_; }
  /// It never runs anything inside of execute().
  const Strand& strand() const noexcept { return strand_later_; }
  std::uint64_t new_operation() noexcept { return next_id_.fetch_add(1) + 1; }
  client::Admission& admission() noexcept { return *admission_; }
  ClientStats stats() const noexcept;

  // On the strand:
  void begin();
  /// Ends everything that is under way.
  void shut_down();
  void start(std::uint64_t id, client::RequestPtr request, OperationOptions options);
  void start_cluster(std::uint64_t id, OperationOptions options,
                     CompletionPtr<ClusterView> completion);
  void start_status(std::uint64_t id, NodeId node, StatusOptions options,
                    CompletionPtr<StatusResult> completion);
  void cancel(std::uint64_t id);

  // For composites, which belong to the client from add to remove:
  void add_composite(std::uint64_t id, std::shared_ptr<Composite> composite) {
    composites_.emplace(id, std::move(composite));
  }
  void remove_composite(std::uint64_t id) { composites_.erase(id); }
  MonotonicTime deadline_of(const OperationOptions& options) const {
    return now() + timeout_of(options);
  }
  MonotonicTime now() const { return transport_.now(); }
  void start_part(std::uint64_t id, client::RequestPtr request, MonotonicTime deadline) {
    operations_.start(id, std::move(request), now(), deadline);
  }
  std::size_t operations_max() const { return operations_.config().operations_max; }
  void schedule_after(Duration delay, Task task) {
    transport_.schedule_after(delay, std::move(task));
  }

 private:
  struct ClusterQuery {
    CompletionPtr<ClusterView> completion;
    transport::TimerId timer = 0;
  };
  struct StatusQuery {
    CompletionPtr<StatusResult> completion;
    NodeId node = 0;
    bool ranges = false;
    MonotonicTime deadline{};
    transport::TimerId timer = 0;  // while no topology is known
    rpc::CallId call = 0;
  };

  struct ContextEnd;

  Duration timeout_of(const OperationOptions& options) const;
  void abandon();
  void on_topology();
  void finish_cluster(std::uint64_t id, const boost::system::error_code& error);
  void ask_status(std::uint64_t id);
  void finish_status(std::uint64_t id, ErrorCode code, StatusResult result);

  const boost::asio::any_io_executor executor_;
  const Strand strand_;
  const Strand strand_later_;  // the same, as post() would make it anew each time
  std::atomic<std::uint64_t> next_id_{0};
  const std::shared_ptr<client::Admission> admission_;
  std::unique_ptr<transport::asio::AsioTransport> sockets_;
  client::AresResolver resolver_;
  client::NamedTransport transport_;
  bool closed_ = false;
  boost::asio::steady_timer context_end_;  // never expires; see ContextEnd
  const std::shared_ptr<ClientImpl*> here_ = std::make_shared<ClientImpl*>(this);
  std::unordered_map<std::uint64_t, ClusterQuery> cluster_queries_;
  std::unordered_map<std::uint64_t, StatusQuery> status_queries_;
  std::unordered_map<std::uint64_t, std::shared_ptr<Composite>> composites_;
  client::OperationTable operations_;  // goes first: its links complete the queries' calls
};

}  // namespace grey::detail
