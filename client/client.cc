#include <grey/client.h>

#include <boost/asio/post.hpp>
#include <memory>
#include <stdexcept>
#include <utility>

#include "client/client_impl.h"
#include "client/convert.h"
#include "client/on_strand.h"
#include "client/submit.h"

namespace grey {
namespace detail {
namespace {

using client::FlowResult;
using client::OperationType;

/// What the options ask, as it travels; a reason if they cannot be had together.
std::string take_terms(const WriteOptions& options, bool leaves_value,
                       protocol::WriteTerms& terms) {
  const auto ttl_max = std::chrono::milliseconds(protocol::limit::ttl_ms);
  if (options.level == WriteLevel::all) terms.level = protocol::Level::all;
  if (options.durability == Durability::async) terms.durability = protocol::Durability::async;
  if (options.level == WriteLevel::all && options.durability == Durability::async) {
    return "an async write is answered before any replica has it, so level all cannot be had";
  }
  if (!options.ttl) return {};
  if (!leaves_value) return "a removal leaves no value that could have a time to live";
  if (*options.ttl < std::chrono::milliseconds(1) || *options.ttl > ttl_max) {
    return "a time to live is 1 ms to 100 years";
  }
  terms.ttl_ms = static_cast<std::uint64_t>(options.ttl->count());
  return {};
}

protocol::Level level_of(ReadLevel level) noexcept {
  if (level == ReadLevel::one_stale) return protocol::Level::stale_one;
  return level == ReadLevel::all ? protocol::Level::all : protocol::Level::majority;
}

void start_write(const ClientPtr& client, std::uint64_t id, OperationType type, Bytes&& key,
                 Expect&& expect, CasChange&& change, const WriteOptions& options,
                 CompletionPtr<WriteResult> completion) {
  const bool leaves_value = !change.removes;
  protocol::WriteTerms terms;
  if (std::string wrong = take_terms(options, leaves_value, terms); !wrong.empty()) {
    WriteResult refused;
    refused.detail = std::move(wrong);
    return completion->complete(errc::usage, std::move(refused));
  }
  const auto report = [leaves_value](const FlowResult& result, Bytes&&, WriteResult& out) {
    if (result.code != ErrorCode::ok || leaves_value) out.version = version_of(result.version);
    out.token = token_of(result.submission);
    out.pending = result.early;
    return result.code;
  };
  const std::size_t value_bytes = change.value.size() + expect.bytes().size();
  auto request =
      admit(client->admission(), type, std::move(key), value_bytes, std::move(completion), report);
  if (!request) return;
  if (leaves_value) request->value = SharedBytes(std::move(change.value));
  request->expect = std::move(expect);
  request->cas_removes = change.removes;
  request->terms = terms;
  submit(client, id, std::move(request), {options.timeout});
}

}  // namespace

const boost::asio::any_io_executor& executor_of(const ClientPtr& client) noexcept {
  return client->executor();
}

std::uint64_t new_operation(const ClientPtr& client) noexcept { return client->new_operation(); }

void cancel(const std::weak_ptr<ClientImpl>& weak, std::uint64_t operation) {
  if (const ClientPtr client = weak.lock()) {
    on_strand(client, [operation](ClientImpl& impl) { impl.cancel(operation); });
  }
}

void start_get(const ClientPtr& client, std::uint64_t id, std::string key, GetOptions options,
               CompletionPtr<GetResult> completion) {
  const bool stale_read = options.level == ReadLevel::one_stale;
  const auto report = [stale_read](const FlowResult& result, Bytes&& value, GetResult& out) {
    out.stale_read = stale_read;
    out.expires_at_ms = result.expires_at_ms;
    if (result.code == ErrorCode::ok) {
      out.value = std::move(value);
      out.version = version_of(result.version);
    }
    return result.code;
  };
  auto request = admit(client->admission(), OperationType::get, std::move(key), 0,
                       std::move(completion), report);
  if (!request) return;
  request->level = level_of(options.level);
  submit(client, id, std::move(request), {options.timeout});
}

void start_exists(const ClientPtr& client, std::uint64_t id, std::string key, GetOptions options,
                  CompletionPtr<ExistsResult> completion) {
  const bool stale_read = options.level == ReadLevel::one_stale;
  const auto report = [stale_read](const FlowResult& result, Bytes&&, ExistsResult& out) {
    out.exists = result.code == ErrorCode::ok;
    if (out.exists) out.version = version_of(result.version);
    out.expires_at_ms = result.expires_at_ms;
    out.stale_read = stale_read;
    return result.code == ErrorCode::not_found ? ErrorCode::ok : result.code;
  };
  auto request = admit(client->admission(), OperationType::exists, std::move(key), 0,
                       std::move(completion), report);
  if (!request) return;
  request->level = level_of(options.level);
  submit(client, id, std::move(request), {options.timeout});
}

void start_put(const ClientPtr& client, std::uint64_t id, std::string key, std::string value,
               WriteOptions options, CompletionPtr<WriteResult> completion) {
  start_write(client, id, OperationType::put, std::move(key), {}, {.value = std::move(value)},
              options, std::move(completion));
}

void start_remove(const ClientPtr& client, std::uint64_t id, std::string key, WriteOptions options,
                  CompletionPtr<WriteResult> completion) {
  start_write(client, id, OperationType::remove, std::move(key), {}, {.removes = true, .value = {}},
              options, std::move(completion));
}

void start_cas(const ClientPtr& client, std::uint64_t id, std::string key, Expect expect,
               CasChange change, WriteOptions options, CompletionPtr<WriteResult> completion) {
  start_write(client, id, OperationType::cas, std::move(key), std::move(expect), std::move(change),
              options, std::move(completion));
}

void start_resolve(const ClientPtr& client, std::uint64_t id, std::string key, WriteToken token,
                   OperationOptions options, CompletionPtr<ResolveResult> completion) {
  const auto report = [](const FlowResult& result, Bytes&&, ResolveResult& out) {
    out.resolution = static_cast<Resolution>(result.resolution);
    return result.code;
  };
  auto request = admit(client->admission(), OperationType::resolve, std::move(key), 0,
                       std::move(completion), report);
  if (!request) return;
  request->question = submission_of(token);
  submit(client, id, std::move(request), options);
}

void start_cluster(const ClientPtr& client, std::uint64_t id, OperationOptions options,
                   CompletionPtr<ClusterView> completion) {
  on_strand(client, [id, options, completion = std::move(completion)](ClientImpl& impl) mutable {
    impl.start_cluster(id, options, std::move(completion));
  });
}

void start_status(const ClientPtr& client, std::uint64_t id, std::uint32_t node,
                  StatusOptions options, CompletionPtr<StatusResult> completion) {
  on_strand(client,
            [id, node, options, completion = std::move(completion)](ClientImpl& impl) mutable {
              impl.start_status(id, node, options, std::move(completion));
            });
}

}  // namespace detail

namespace {

void shut_down(detail::ClientPtr client) {
  if (!client) return;
  const auto strand = client->strand();
  boost::asio::post(strand, [client = std::move(client)] { client->shut_down(); });
}

// The last owner may be anything, on any thread: a coroutine's frame, an operation that was made
// and never started, a cancellation that came too late. What is inside lives on its strand, beside
// its own timers and sockets, so that is where it is destroyed, too.
detail::ClientPtr make_client(boost::asio::any_io_executor executor, client::Config config) {
  return detail::ClientPtr(new detail::ClientImpl(std::move(executor), std::move(config)),
                           [](detail::ClientImpl* client) {
                             const auto strand = client->strand();
                             boost::asio::post(
                                 strand, [owned = std::unique_ptr<detail::ClientImpl>(client)] {});
                           });
}

}  // namespace

Client::Client(boost::asio::any_io_executor executor, const Options& options) {
  auto config = client::Config::make(options);
  if (!config) throw std::invalid_argument(config.error().message());
  impl_ = make_client(std::move(executor), std::move(*config));
  boost::asio::post(impl_->strand(), [impl = impl_] { impl->begin(); });
}

ClientStats Client::stats() const { return impl_->stats(); }

Client::~Client() { shut_down(std::move(impl_)); }

Client& Client::operator=(Client&& other) noexcept {
  if (this != &other) shut_down(std::exchange(impl_, std::move(other.impl_)));
  return *this;
}

}  // namespace grey
