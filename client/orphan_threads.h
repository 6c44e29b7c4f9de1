// Threads that outlive the client that owned them, because it was destroyed on them. Such a thread
// still closes connections and gives back what OpenSSL keeps for it. Detached, it would do that
// while exit() frees OpenSSL's locks and providers (OPENSSL_cleanup(3)); so exit() waits for it.
#pragma once
#include <memory>
#include <thread>

namespace grey::client {

/// Joins `thread` when the process exits, or in a later call once `work` has expired, which must
/// mean that the thread runs no more code of the program's. OpenSSL must have been used before:
/// exit handlers run in reverse order. Thread-safe; meant to be called on `thread` itself.
void join_before_exit(std::thread thread, std::weak_ptr<const void> work);

}  // namespace grey::client
