// What a caller wants of the cluster, and who is told how it has ended. It is made once, on the
// caller's thread, and only a pointer to it travels from there to the operation table.
//
// For one thread at a time.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <grey/types.h>
#include "base/bytes.h"
#include "client/flow.h"

namespace grey::client {

/// Of a page, beside its prefix.
struct ListQuestion {
  std::optional<Bytes> after;
  std::uint64_t keys_max = 0;
  bool with_values = false;
};

struct Request {
  Request(OperationType what, Bytes&& of) : type(what), key(std::move(of)) {}
  virtual ~Request() = default;
  Request(const Request&) = delete;
  Request& operator=(const Request&) = delete;

  /// Called once at most. `got`: of a get, the value; of a list or an explanation, the answer's
  /// body, which decodes.
  virtual void end(const FlowResult& result, Bytes&& got) = 0;

  const OperationType type;
  const Bytes key;  // of a list, the prefix
  SharedBytes value;
  Expect expect;
  bool cas_removes = false;
  protocol::Level level = protocol::Level::majority;  // of reads
  protocol::WriteTerms terms = {};                    // of writes
  ListQuestion list;
  Submission question;  // what a resolve asks about
};

using RequestPtr = std::unique_ptr<Request>;

/// One whose end() calls `done`; both are one allocation.
template <typename Done>
RequestPtr make_request(OperationType type, Bytes key, Done done) {
  class Calling final : public Request {
   public:
    Calling(OperationType what, Bytes&& of, Done&& report)
        : Request(what, std::move(of)), done_(std::move(report)) {}
    void end(const FlowResult& result, Bytes&& got) override { done_(result, std::move(got)); }

   private:
    Done done_;
  };
  return std::make_unique<Calling>(type, std::move(key), std::move(done));
}

/// Fails with bad_request, key_too_large or value_too_large if no node would take it.
Status check_limits(const Request& request);

/// The protocol's method for an attempt.
std::uint32_t method_of(OperationType type, AttemptKind attempt);

/// Appends the head of the body of what `action` sends. True if the request's value follows it.
bool encode_attempt(const Request& request, const Action& action, Duration since_call, Bytes& head);

}  // namespace grey::client
