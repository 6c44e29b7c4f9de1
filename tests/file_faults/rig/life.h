// One process of greyd under an injector, and a client that does not wait for a node that is gone.
#pragma once
#include <grey/client.h>

#include <boost/asio/io_context.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "apps/dev_cluster/dev_cluster.h"
#include "tests/file_faults/rig/fault.h"

namespace grey::file_faults {

/// A promise is broken; what() says which.
struct Wrong : std::runtime_error {
  using runtime_error::runtime_error;
};

inline void require(bool holds, const std::string& otherwise) {
  if (!holds) throw Wrong(otherwise);
}

using Node = dev::DevCluster::Node;

/// Whatever waits throws Wrong if the node hangs. An empty answer is an error, or the node's end.
class Life {
 public:
  /// `words`: "run", or "init" and its flags.
  Life(const Node& node, const std::vector<std::string>& words, Injector& injector);

  /// False if it ends before.
  bool serves();
  /// Of a key that is absent: an empty text.
  std::optional<std::string> get(const std::string& key);
  bool put(const std::string& key, const std::string& value);
  std::optional<std::uint64_t> counter(std::string_view name);

  /// Gives the node time for that: until it has ended, or for a little while once it has a fault.
  void allow(const std::string& what, const std::function<bool()>& has_come);

  /// Waits for the end: true if it was a success. Throws Wrong unless the fault explains it.
  bool succeeds();
  /// The same after SIGTERM.
  void terminate();

 private:
  void wait_until(const std::string& what, const std::function<bool()>& condition);
  template <typename Answer, typename Begin>
  std::optional<Answer> ask(const Begin& begin);

  const Node& node_;
  Injector& injector_;
  WatchedProcess process_;
  boost::asio::io_context context_;
  std::optional<Client> client_;
};

}  // namespace grey::file_faults
