// Answers whose bodies have been encoded whole: pages of names, keys or records.
#pragma once
#include <utility>

#include "rpc/request_handler.h"

namespace grey::cluster {

/// Answers with the body, which is not copied to wait for its turn; or refuses with the error.
inline void answer_encoded(Result<Bytes> body, rpc::Responder& responder) {
  if (!body) {
    (void)responder.refuse(body.error().code, body.error().detail);
    return;
  }
  (void)responder.answer({.value = SharedBytes(*std::move(body))});
}

/// The same as a callback.
inline auto answer_to(rpc::Responder responder) {
  return [responder = std::move(responder)](Result<Bytes> body) mutable {
    answer_encoded(std::move(body), responder);
  };
}

}  // namespace grey::cluster
