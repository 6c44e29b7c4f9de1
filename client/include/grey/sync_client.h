// The client for programs without an event loop: every call waits for its end. It owns a thread,
// on which a grey::Client runs.
//
// Thread-safety: all members may be called from any thread at the same time, except construction
// and destruction. Handlers of operations that were started through async() run on the client's
// thread: a blocking call from there is refused with errc::usage, since it would wait for itself.
// Neither a signal nor pthread_cancel() ends a call: its time-out does.
//
// Destruction ends what async() started (as Client's does) and waits for the thread to end, which
// waits for nothing but the handlers that are running; no blocking call may be under way. From
// inside a handler it waits for nothing: the thread ends once that handler has returned, and the
// process's exit() waits for that. Never throws.
#pragma once
#include <grey/client.h>

#include <memory>
#include <string>

namespace grey {

/// Blocking operations on a cluster; what holds for all of them stands at the top of its header.
class SyncClient {
 public:
  /// Throws as Client's constructor does.
  explicit SyncClient(const Options& options);
  /// Ends what is under way; waits for its thread, never for the network.
  ~SyncClient();
  SyncClient(const SyncClient&) = delete;
  SyncClient& operator=(const SyncClient&) = delete;

  // As the operations of Client; the outcome is in `ec`.

  /// Client::async_get
  GetResult get(std::string key, boost::system::error_code& ec, GetOptions options = {});
  /// Client::async_exists
  ExistsResult exists(std::string key, boost::system::error_code& ec, GetOptions options = {});
  /// Client::async_put
  WriteResult put(std::string key, std::string value, boost::system::error_code& ec,
                  WriteOptions options = {});
  /// Client::async_remove
  WriteResult remove(std::string key, boost::system::error_code& ec, WriteOptions options = {});
  /// Client::async_cas
  WriteResult cas(std::string key, Expect expect, std::string value, boost::system::error_code& ec,
                  WriteOptions options = {});
  /// Client::async_cas_remove
  WriteResult cas_remove(std::string key, Expect expect, boost::system::error_code& ec,
                         WriteOptions options = {});
  /// Client::async_list
  ListPage list(std::string prefix, boost::system::error_code& ec, ListOptions options = {});
  /// The visitor is called on this thread.
  ListSummary list_all(const std::string& prefix, const ListVisitor& visitor,
                       boost::system::error_code& ec, ListOptions options = {});
  /// Client::async_batch
  BatchResult batch(std::vector<Operation> operations, boost::system::error_code& ec,
                    BatchOptions options = {});
  /// Client::async_resolve
  ResolveResult resolve(std::string key, WriteToken write, boost::system::error_code& ec,
                        OperationOptions options = {});
  /// Client::async_explain
  ExplainResult explain(std::string key, boost::system::error_code& ec,
                        OperationOptions options = {});
  /// Client::async_cluster
  ClusterView cluster(boost::system::error_code& ec, OperationOptions options = {});
  /// Client::async_status
  StatusResult status(std::uint32_t node, boost::system::error_code& ec,
                      StatusOptions options = {});

  /// The client inside, for what is better done asynchronously.
  Client& async() noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace grey
