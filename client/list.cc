// Listings: a page is an operation of the table; a walk is one page after the other.
#include <boost/asio/post.hpp>
#include <utility>

#include "client/client_impl.h"
#include "client/convert.h"
#include "client/on_strand.h"
#include "client/submit.h"
#include "protocol/list_messages.h"

namespace grey::detail {

namespace {

ListPage page_of(const Bytes& body) {
  ListPage page;
  protocol::ListReply reply;
  // The table has looked at it already.
  if (protocol::decode(body, {}, reply) != ErrorCode::ok) return page;
  page.keys.reserve(reply.entries.size());
  for (const protocol::ListEntry& entry : reply.entries) {
    page.keys.push_back({std::string(entry.key), version_of(entry.version),
                         std::string(entry.value.value_or(ByteView()))});
  }
  if (reply.continuation) page.next = std::string(*reply.continuation);
  return page;
}

void ask_for_page(ClientImpl& impl, std::uint64_t id, std::string prefix,
                  const ListOptions& options, CompletionPtr<ListPage> completion) {
  const auto report = [](const client::FlowResult& result, const Bytes& body, ListPage& page) {
    if (result.code == ErrorCode::ok) page = page_of(body);
    return result.code;
  };
  auto request = admit(impl.admission(), client::OperationType::list, std::move(prefix), 0,
                       std::move(completion), report);
  if (!request) return;
  request->list = {options.after, options.page_keys, options.values};
  impl.start(id, std::move(request), {.timeout = options.timeout});
}

/// One page after the other. Lives as long as somebody is to call it back.
class Walk final : public Composite, public std::enable_shared_from_this<Walk> {
 public:
  Walk(const ClientPtr& client, std::uint64_t id, std::string prefix, ListOptions options,
       ListVisitor visitor, CompletionPtr<ListSummary> completion)
      : client_(client),
        impl_(*client),
        id_(id),
        prefix_(std::move(prefix)),
        options_(std::move(options)),
        visitor_(std::move(visitor)),
        completion_(std::move(completion)) {
    summary_.next = options_.after.value_or(std::string());
  }

  void ask() {
    page_id_ = impl_.new_operation();
    ask_for_page(impl_, page_id_, prefix_, options_,
                 std::make_unique<PageHeard>(shared_from_this()));
  }
  void cancel() override {
    cancelled_ = true;
    if (page_id_ != 0) impl_.cancel(page_id_);
  }

 private:
  /// Unlike a program's handler it runs at once, on the strand.
  class PageHeard final : public Completion<ListPage> {
   public:
    explicit PageHeard(std::shared_ptr<Walk> walk) : walk_(std::move(walk)) {}
    void complete(const boost::system::error_code& error, ListPage page) override {
      walk_->on_page(error, page);
    }

   private:
    const std::shared_ptr<Walk> walk_;
  };

  void on_page(const boost::system::error_code& error, ListPage& page) {
    page_id_ = 0;
    if (error) {
      summary_.detail = std::move(page.detail);
      return end(error);
    }
    ClientPtr client = client_.lock();
    if (!client) return;  // being destroyed with its context
    // The visitor is the program's: it runs where the program's handlers do, and the next page
    // waits for it.
    boost::asio::post(impl_.executor(), [self = shared_from_this(), client = std::move(client),
                                         page = std::move(page)]() mutable {
      const std::size_t keys = page.keys.size();
      std::optional<std::string> next = page.next;
      const bool more = self->visitor_(page);
      on_strand(client, [self, keys, next = std::move(next), more](ClientImpl&) mutable {
        self->on_visited(keys, std::move(next), more);
      });
    });
  }
  void on_visited(std::size_t keys, std::optional<std::string> next, bool more) {
    summary_.keys += keys;
    summary_.next = next;
    if (!next || !more) return end({});
    if (cancelled_) return end(to_error_code(ErrorCode::cancelled));
    options_.after = std::move(next);
    ask();
  }
  void end(const boost::system::error_code& error) {
    const auto keep = shared_from_this();
    impl_.remove_composite(id_);
    completion_->complete(error, std::move(summary_));
  }

  const std::weak_ptr<ClientImpl> client_;  // it owns this walk, until the walk ends
  ClientImpl& impl_;                        // to be used on its strand only
  const std::uint64_t id_;
  const std::string prefix_;
  ListOptions options_;
  ListVisitor visitor_;
  CompletionPtr<ListSummary> completion_;
  std::uint64_t page_id_ = 0;  // under way; 0: the visitor has the page
  bool cancelled_ = false;
  ListSummary summary_;
};

}  // namespace

void start_list(const ClientPtr& client, std::uint64_t id, std::string prefix, ListOptions options,
                CompletionPtr<ListPage> completion) {
  on_strand(client, [id, prefix = std::move(prefix), options = std::move(options),
                     completion = std::move(completion)](ClientImpl& impl) mutable {
    ask_for_page(impl, id, std::move(prefix), options, std::move(completion));
  });
}

void start_list_all(const ClientPtr& client, std::uint64_t id, std::string prefix,
                    ListOptions options, ListVisitor visitor,
                    CompletionPtr<ListSummary> completion) {
  on_strand(client, [weak = std::weak_ptr(client), id, prefix = std::move(prefix),
                     options = std::move(options), visitor = std::move(visitor),
                     completion = std::move(completion)](ClientImpl& impl) mutable {
    auto walk = std::make_shared<Walk>(weak.lock(), id, std::move(prefix), std::move(options),
                                       std::move(visitor), std::move(completion));
    impl.add_composite(id, walk);
    walk->ask();
  });
}

}  // namespace grey::detail
