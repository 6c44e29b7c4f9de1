// The Grey client: linearizable get, put, remove and compare-and-swap for programs on Boost.Asio.
//
//   boost::asio::io_context io;
//   grey::Client client(io, {.seeds = {"127.0.0.1:7401"}, .tenant = "shop"});
//   client.async_put("cart/17", "…", [](boost::system::error_code ec, grey::WriteResult r) {…});
//   auto got = co_await client.async_get("cart/17", boost::asio::use_awaitable);
//
// Routing: the client learns the topology from any seed that answers, keeps one connection to each
// node, and sends each operation to the key's home, or to another replica while that one is down.
//
// Order: operations that are under way together take effect in any order, also those of one client
// and one key; a get passes writes that wait to be sent. To read a write, wait for its end first.
//
// Outcomes: success; an error (not applied); errc::outcome_unknown. A write that got no answer is
// never repeated blindly: the client asks another replica what became of it. Every operation ends
// by its timeout. Errors: grey/error.h.
//
// Thread-safety: all members of Client may be called from any thread at the same time, except
// construction, destruction and move. Completions run on the handler's associated executor, by
// default the client's, and never inside the call that started the operation. The executor's
// context may be run by any number of threads. It must outlive the client and whatever was made of
// it (an operation not yet started holds on to the client's inside), and its run() does not return
// while the client lives. After a move only destruction and assignment are allowed.
//
// Cancellation: every cancellation type is accepted, at every stage, as `total` for gets
// (operation_aborted) and as `terminal` for writes: one that has left the process ends with
// outcome_unknown. As for all of Asio, a slot's signal is emitted where nothing else touches the
// operation's handler at the same time: on its executor, or its strand if several threads run that.
//
// Destruction never blocks and never throws: what is under way ends with operation_aborted, or
// outcome_unknown for writes that have left the process. It may happen on any thread and inside any
// handler, also by a coroutine's frame that owns the client. If the context is stopped, the
// handlers are called when it runs again; if it is destroyed, they are destroyed uncalled.
#pragma once
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <grey/batch.h>
#include <grey/detail/completion.h>
#include <grey/error.h>
#include <grey/explain.h>
#include <grey/list.h>
#include <grey/options.h>
#include <grey/stats.h>
#include <grey/types.h>

namespace grey {

namespace detail {
class ClientImpl;
using ClientPtr = std::shared_ptr<ClientImpl>;

struct CasChange {
  bool removes = false;
  std::string value;
};

const boost::asio::any_io_executor& executor_of(const ClientPtr& client) noexcept;
std::uint64_t new_operation(const ClientPtr& client) noexcept;
void cancel(const std::weak_ptr<ClientImpl>& client, std::uint64_t operation);
void start_get(const ClientPtr&, std::uint64_t operation, std::string key, GetOptions,
               CompletionPtr<GetResult>);
void start_exists(const ClientPtr&, std::uint64_t operation, std::string key, GetOptions,
                  CompletionPtr<ExistsResult>);
void start_put(const ClientPtr&, std::uint64_t operation, std::string key, std::string value,
               WriteOptions, CompletionPtr<WriteResult>);
void start_remove(const ClientPtr&, std::uint64_t operation, std::string key, WriteOptions,
                  CompletionPtr<WriteResult>);
void start_cas(const ClientPtr&, std::uint64_t operation, std::string key, Expect, CasChange,
               WriteOptions, CompletionPtr<WriteResult>);
void start_resolve(const ClientPtr&, std::uint64_t operation, std::string key, WriteToken,
                   OperationOptions, CompletionPtr<ResolveResult>);
void start_explain(const ClientPtr&, std::uint64_t operation, std::string key, OperationOptions,
                   CompletionPtr<ExplainResult>);
void start_cluster(const ClientPtr&, std::uint64_t operation, OperationOptions,
                   CompletionPtr<ClusterView>);
void start_status(const ClientPtr&, std::uint64_t operation, std::uint32_t node, StatusOptions,
                  CompletionPtr<StatusResult>);

void start_list(const ClientPtr&, std::uint64_t operation, std::string prefix, ListOptions,
                CompletionPtr<ListPage>);
void start_list_all(const ClientPtr&, std::uint64_t operation, std::string prefix, ListOptions,
                    ListVisitor, CompletionPtr<ListSummary>);
void start_batch(const ClientPtr&, std::uint64_t operation, std::vector<Operation>, BatchOptions,
                 CompletionPtr<BatchResult>);

/// Makes any completion token work with any of the start functions above.
template <typename Result, typename Token, typename Start, typename... Args>
auto initiate(const ClientPtr& client, Token&& token, Start start, Args&&... args) {
  return boost::asio::async_initiate<Token, void(boost::system::error_code, Result)>(
      [client, start](auto handler, auto... arguments) {
        const std::uint64_t operation = new_operation(client);
        if (auto slot = boost::asio::get_associated_cancellation_slot(handler);
            slot.is_connected()) {
          slot.assign([weak = std::weak_ptr<ClientImpl>(client),
                       operation](boost::asio::cancellation_type type) {
            if (type != boost::asio::cancellation_type::none) cancel(weak, operation);
          });
        }
        start(client, operation, std::move(arguments)...,
              make_completion<Result>(std::move(handler), executor_of(client)));
      },
      token, std::forward<Args>(args)...);
}
}  // namespace detail

/// Asynchronous operations on a cluster; what holds for all of them stands at the top of its
/// header.
class Client {
 public:
  /// Starts to connect. Throws std::invalid_argument if the options cannot work, and
  /// boost::system::system_error if the system has no descriptors left.
  Client(boost::asio::any_io_executor executor, const Options& options);
  /// The same, on a context's executor.
  Client(boost::asio::io_context& context, const Options& options)
      : Client(boost::asio::any_io_executor(context.get_executor()), options) {}
  /// Ends what is under way; blocks for nothing and never throws.
  ~Client();
  /// Takes over the other's operations; the other may only be destroyed or assigned to then.
  Client(Client&&) noexcept = default;
  /// The same, after ending its own.
  Client& operator=(Client&&) noexcept;

  /// What it was constructed with.
  const boost::asio::any_io_executor& get_executor() const noexcept {
    return detail::executor_of(impl_);
  }

  /// What this client has done so far.
  ClientStats stats() const;

  /// Reads a key: void(error_code, GetResult). errc::not_found if it is absent.
  template <typename Token>
  auto async_get(std::string key, GetOptions options, Token&& token) {
    return detail::initiate<GetResult>(impl_, std::forward<Token>(token), &detail::start_get,
                                       std::move(key), options);
  }
  /// The same, with default options.
  template <typename Token>
  auto async_get(std::string key, Token&& token) {
    return async_get(std::move(key), GetOptions(), std::forward<Token>(token));
  }

  /// Whether a key holds a value, which does not travel: void(error_code, ExistsResult).
  template <typename Token>
  auto async_exists(std::string key, GetOptions options, Token&& token) {
    return detail::initiate<ExistsResult>(impl_, std::forward<Token>(token), &detail::start_exists,
                                          std::move(key), options);
  }
  /// The same, with default options.
  template <typename Token>
  auto async_exists(std::string key, Token&& token) {
    return async_exists(std::move(key), GetOptions(), std::forward<Token>(token));
  }

  /// Writes a key: void(error_code, WriteResult).
  template <typename Token>
  auto async_put(std::string key, std::string value, WriteOptions options, Token&& token) {
    return detail::initiate<WriteResult>(impl_, std::forward<Token>(token), &detail::start_put,
                                         std::move(key), std::move(value), options);
  }
  /// The same, with default options.
  template <typename Token>
  auto async_put(std::string key, std::string value, Token&& token) {
    return async_put(std::move(key), std::move(value), WriteOptions(), std::forward<Token>(token));
  }

  /// Removes a key, which need not exist: void(error_code, WriteResult).
  template <typename Token>
  auto async_remove(std::string key, WriteOptions options, Token&& token) {
    return detail::initiate<WriteResult>(impl_, std::forward<Token>(token), &detail::start_remove,
                                         std::move(key), options);
  }
  /// The same, with default options.
  template <typename Token>
  auto async_remove(std::string key, Token&& token) {
    return async_remove(std::move(key), WriteOptions(), std::forward<Token>(token));
  }

  /// Writes a key if it holds what is expected: void(error_code, WriteResult).
  /// errc::precondition_failed if it does not.
  template <typename Token>
  auto async_cas(std::string key, Expect expect, std::string value, WriteOptions options,
                 Token&& token) {
    return detail::initiate<WriteResult>(impl_, std::forward<Token>(token), &detail::start_cas,
                                         std::move(key), std::move(expect),
                                         detail::CasChange{false, std::move(value)}, options);
  }
  /// The same, with default options.
  template <typename Token>
  auto async_cas(std::string key, Expect expect, std::string value, Token&& token) {
    return async_cas(std::move(key), std::move(expect), std::move(value), WriteOptions(),
                     std::forward<Token>(token));
  }
  /// Removes a key if it holds what is expected.
  template <typename Token>
  auto async_cas_remove(std::string key, Expect expect, WriteOptions options, Token&& token) {
    return detail::initiate<WriteResult>(impl_, std::forward<Token>(token), &detail::start_cas,
                                         std::move(key), std::move(expect),
                                         detail::CasChange{true, {}}, options);
  }

  /// A page of the keys that begin with `prefix` (which may be empty: all keys of the tenant), in
  /// byte order: void(error_code, ListPage). Each key is linearizable, the listing is no snapshot
  /// (grey/list.h). errc::no_quorum unless a majority of every range can be reached.
  template <typename Token>
  auto async_list(std::string prefix, ListOptions options, Token&& token) {
    return detail::initiate<ListPage>(impl_, std::forward<Token>(token), &detail::start_list,
                                      std::move(prefix), std::move(options));
  }
  /// All pages, one after the other: void(error_code, ListSummary). `visitor` is called with each
  /// on the client's executor, never twice at the same time; the next page is asked for when it has
  /// returned. It ends early, with success, when the visitor returns false; after an error
  /// ListSummary::next says where to go on.
  template <typename Token>
  auto async_list_all(std::string prefix, ListOptions options, ListVisitor visitor, Token&& token) {
    return detail::initiate<ListSummary>(impl_, std::forward<Token>(token), &detail::start_list_all,
                                         std::move(prefix), std::move(options), std::move(visitor));
  }

  /// Many operations, each with an outcome of its own, in their order: void(error_code,
  /// BatchResult). Not atomic (grey/batch.h). Any number: at most half of Options::operations_max
  /// are under way at a time. The error code is only that of a cancellation; the operations that
  /// were not started then have it as their outcome, too.
  template <typename Token>
  auto async_batch(std::vector<Operation> operations, BatchOptions options, Token&& token) {
    return detail::initiate<BatchResult>(impl_, std::forward<Token>(token), &detail::start_batch,
                                         std::move(operations), options);
  }

  /// Asks what became of a write that ended with outcome_unknown: void(error_code, ResolveResult).
  /// An error says that nobody could tell in time: the write is as unknown as before, ask again.
  template <typename Token>
  auto async_resolve(std::string key, WriteToken write, OperationOptions options, Token&& token) {
    return detail::initiate<ResolveResult>(impl_, std::forward<Token>(token),
                                           &detail::start_resolve, std::move(key), write, options);
  }

  /// What each replica of a key holds, and what a read would make of it: void(error_code,
  /// ExplainResult). For people (grey/explain.h); changes nothing. Works without a majority, too.
  template <typename Token>
  auto async_explain(std::string key, OperationOptions options, Token&& token) {
    return detail::initiate<ExplainResult>(impl_, std::forward<Token>(token),
                                           &detail::start_explain, std::move(key), options);
  }

  /// The topology as soon as some node has told it, and which nodes are connected:
  /// void(error_code, ClusterView).
  template <typename Token>
  auto async_cluster(OperationOptions options, Token&& token) {
    return detail::initiate<ClusterView>(impl_, std::forward<Token>(token), &detail::start_cluster,
                                         options);
  }
  /// What one node says of itself: void(error_code, StatusResult).
  template <typename Token>
  auto async_status(std::uint32_t node, StatusOptions options, Token&& token) {
    return detail::initiate<StatusResult>(impl_, std::forward<Token>(token), &detail::start_status,
                                          node, options);
  }

 private:
  detail::ClientPtr impl_;
};

}  // namespace grey
