// The operations of a node that wait while another one has the turn of their key.
#pragma once
#include <cstddef>
#include <cstdint>
#include <list>

namespace grey::cluster {

/// Names an operation at its coordinator; chosen by whoever starts it, never 0. Best counted up.
using OperationHandle = std::uint64_t;

/// Goes with the turn from one operation to the next. Few keys ever have one.
struct Line {
  std::size_t size() const noexcept { return writes.size() + gets.size() + overtaken.size(); }
  /// Of one that ends before its turn. Linear.
  void leave(OperationHandle handle) {
    if (writes.remove(handle) == 0 && gets.remove(handle) == 0) overtaken.remove(handle);
  }

  std::list<OperationHandle> writes;     // in their order; resolves before them
  std::list<OperationHandle> gets;       // that have found no agreement
  std::list<OperationHandle> overtaken;  // blind writes that the one with the turn replaces
  /// How many operations the node had started when the one with the turn began to send. What that
  /// finds out was true at a moment when all of these were under way.
  std::uint64_t started_before_turn = 0;
};

}  // namespace grey::cluster
