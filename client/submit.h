// From a program's call to an operation of the table, and from its end to the program's handler.
//
// Thread-safety: for any thread.
#pragma once
#include <utility>

#include "client/convert.h"
#include "client/on_strand.h"

namespace grey::detail {

/// A request that has room in the client for its key and `value_bytes`. In its end `completion`
/// gets what `report(flow's result, got, Result&)` fills in, with the code that it returns.
/// Null if there is no room: the operation has been refused then.
template <typename Result, typename Report>
client::RequestPtr admit(client::Admission& admission, client::OperationType type, Bytes&& key,
                         std::size_t value_bytes, CompletionPtr<Result> completion, Report report) {
  auto ticket = admission.enter(key.size() + value_bytes);
  if (!ticket) {
    Result refused;
    refused.detail = "too many operations or bytes under way in this client";
    completion->complete(errc::overloaded, std::move(refused));
    return nullptr;
  }
  auto done = [completion = std::move(completion), ticket = std::move(*ticket), report](
                  const client::FlowResult& result, Bytes&& got) mutable {
    ticket.release();
    Result out;
    const ErrorCode code = report(result, std::move(got), out);
    out.detail = result.detail;
    completion->complete(to_error_code(code), std::move(out));
  };
  return client::make_request(type, std::move(key), std::move(done));
}

/// Starts it on the client's strand.
inline void submit(const ClientPtr& client, std::uint64_t id, client::RequestPtr request,
                   OperationOptions options) {
  on_strand(client, [id, request = std::move(request), options](ClientImpl& impl) mutable {
    impl.start(id, std::move(request), options);
  });
}

}  // namespace grey::detail
