#include <grey/sync_client.h>

#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

#include "base/done_signal.h"
#include "client/orphan_threads.h"

namespace grey {

class SyncClient::Impl {
 public:
  explicit Impl(const Options& options)
      : context_(std::make_shared<boost::asio::io_context>(1)),
        client_(std::in_place, *context_, options) {
    thread_ = std::thread([context = context_] { context->run(); });
  }
  ~Impl() {
    client_.reset();  // then nothing keeps the context busy
    if (is_own_thread()) {
      // It owns the context, and ends when the handler that is here returns.
      client::join_before_exit(std::move(thread_), context_);
    } else {
      thread_.join();
    }
  }

  Client& client() noexcept { return *client_; }

  /// Starts an operation and waits for it.
  template <typename Result, typename Start>
  Result wait(boost::system::error_code& ec, Start start) {
    if (is_own_thread()) {  // it would wait for itself
      ec = errc::usage;
      Result refused;
      refused.detail = "a blocking call inside a handler of the client's own thread";
      return refused;
    }
    Result result;
    DoneSignal done;
    start([&](boost::system::error_code error, Result got) {
      ec = error;
      result = std::move(got);
      done.give();
    });
    done.wait();
    return result;
  }

 private:
  bool is_own_thread() const noexcept { return thread_.get_id() == std::this_thread::get_id(); }

  std::shared_ptr<boost::asio::io_context> context_;  // the thread's, too
  std::optional<Client> client_;
  std::thread thread_;
};

SyncClient::SyncClient(const Options& options) : impl_(std::make_unique<Impl>(options)) {}
SyncClient::~SyncClient() = default;
Client& SyncClient::async() noexcept { return impl_->client(); }

GetResult SyncClient::get(std::string key, boost::system::error_code& ec, GetOptions options) {
  return impl_->wait<GetResult>(ec, [&](auto handler) {
    impl_->client().async_get(std::move(key), options, std::move(handler));
  });
}

ExistsResult SyncClient::exists(std::string key, boost::system::error_code& ec,
                                GetOptions options) {
  return impl_->wait<ExistsResult>(ec, [&](auto handler) {
    impl_->client().async_exists(std::move(key), options, std::move(handler));
  });
}

WriteResult SyncClient::put(std::string key, std::string value, boost::system::error_code& ec,
                            WriteOptions options) {
  return impl_->wait<WriteResult>(ec, [&](auto handler) {
    impl_->client().async_put(std::move(key), std::move(value), options, std::move(handler));
  });
}

WriteResult SyncClient::remove(std::string key, boost::system::error_code& ec,
                               WriteOptions options) {
  return impl_->wait<WriteResult>(ec, [&](auto handler) {
    impl_->client().async_remove(std::move(key), options, std::move(handler));
  });
}

WriteResult SyncClient::cas(std::string key, Expect expect, std::string value,
                            boost::system::error_code& ec, WriteOptions options) {
  return impl_->wait<WriteResult>(ec, [&](auto handler) {
    impl_->client().async_cas(std::move(key), std::move(expect), std::move(value), options,
                              std::move(handler));
  });
}

WriteResult SyncClient::cas_remove(std::string key, Expect expect, boost::system::error_code& ec,
                                   WriteOptions options) {
  return impl_->wait<WriteResult>(ec, [&](auto handler) {
    impl_->client().async_cas_remove(std::move(key), std::move(expect), options,
                                     std::move(handler));
  });
}

ListPage SyncClient::list(std::string prefix, boost::system::error_code& ec, ListOptions options) {
  return impl_->wait<ListPage>(ec, [&](auto handler) {
    impl_->client().async_list(std::move(prefix), options, std::move(handler));
  });
}

ListSummary SyncClient::list_all(const std::string& prefix, const ListVisitor& visitor,
                                 boost::system::error_code& ec, ListOptions options) {
  ListSummary summary;
  summary.next = options.after.value_or(std::string());
  for (;;) {
    ListPage page = list(prefix, ec, options);
    if (ec) {
      summary.detail = std::move(page.detail);
      return summary;
    }
    summary.keys += page.keys.size();
    summary.next = page.next;
    options.after = page.next;
    if (!visitor(page) || !summary.next) return summary;
  }
}

BatchResult SyncClient::batch(std::vector<Operation> operations, boost::system::error_code& ec,
                              BatchOptions options) {
  return impl_->wait<BatchResult>(ec, [&](auto handler) {
    impl_->client().async_batch(std::move(operations), options, std::move(handler));
  });
}

ResolveResult SyncClient::resolve(std::string key, WriteToken write, boost::system::error_code& ec,
                                  OperationOptions options) {
  return impl_->wait<ResolveResult>(ec, [&](auto handler) {
    impl_->client().async_resolve(std::move(key), write, options, std::move(handler));
  });
}

ExplainResult SyncClient::explain(std::string key, boost::system::error_code& ec,
                                  OperationOptions options) {
  return impl_->wait<ExplainResult>(ec, [&](auto handler) {
    impl_->client().async_explain(std::move(key), options, std::move(handler));
  });
}

ClusterView SyncClient::cluster(boost::system::error_code& ec, OperationOptions options) {
  return impl_->wait<ClusterView>(
      ec, [&](auto handler) { impl_->client().async_cluster(options, std::move(handler)); });
}

StatusResult SyncClient::status(std::uint32_t node, boost::system::error_code& ec,
                                StatusOptions options) {
  return impl_->wait<StatusResult>(
      ec, [&](auto handler) { impl_->client().async_status(node, options, std::move(handler)); });
}

}  // namespace grey
