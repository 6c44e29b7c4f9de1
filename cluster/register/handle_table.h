// What is kept of things under way, by numbers that were given out one after the other. A number's
// last bits are its place, so that neighbours in time are neighbours in the table, and where an
// object lies is known without a look at it. Their memory is used again, the last one freed first.
//
// For numbers of our own only: whoever chooses them can make one chain of all. Not thread-safe.
#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/prefetch.h"

namespace grey::cluster {

template <typename T>
class HandleTable {
  struct Node {
    std::uint64_t handle = 0;
    Node* next = nullptr;  // of the same place, or of the free ones
    std::optional<T> object;
  };

 public:
  /// An object that is not in the table any more. It ends with this, which the table outlives.
  class Taken {
   public:
    Taken(HandleTable& table, Node& node) noexcept : table_(table), node_(node) {}
    Taken(const Taken&) = delete;
    Taken& operator=(const Taken&) = delete;
    ~Taken() {
      node_.object.reset();
      node_.next = std::exchange(table_.free_, &node_);
    }
    T& operator*() const noexcept { return *node_.object; }

   private:
    HandleTable& table_;
    Node& node_;
  };

  std::size_t size() const noexcept { return size_; }

  /// Null if there is none.
  T* find(std::uint64_t handle) const noexcept {
    Node* node = places_[place_of(handle)];
    while (node != nullptr && node->handle != handle) node = node->next;
    return node == nullptr ? nullptr : &*node->object;
  }
  /// The one that is there.
  T& at(std::uint64_t handle) const {
    T* const found = find(handle);
    GREY_CHECK(found != nullptr);
    return *found;
  }
  /// Has the processor fetch what is most likely the object of `handle`; waits for nothing of it.
  [[gnu::always_inline]] void fetch(std::uint64_t handle) const noexcept {
    if (const Node* const node = places_[place_of(handle)]) prefetch(*node);
  }

  /// `handle` is not in use. The object stays where it is until it is taken.
  template <typename... Arguments>
  T& emplace(std::uint64_t handle, Arguments&&... arguments) {
    GREY_CHECK(find(handle) == nullptr);
    if (2 * (size_ + 1) > places_.size()) grow();
    if (free_ == nullptr) free_ = nodes_.emplace_back(std::make_unique<Node>()).get();
    Node& node = *free_;
    T& object = node.object.emplace(std::forward<Arguments>(arguments)...);
    free_ = node.next;
    if (free_ != nullptr) prefetch(*free_);  // of many, the last one freed is long ago
    node.handle = handle;
    link(node);
    ++size_;
    return object;
  }

  /// `handle` is in use.
  Taken take(std::uint64_t handle) {
    Node** link = &places_[place_of(handle)];
    while (*link != nullptr && (*link)->handle != handle) link = &(*link)->next;
    GREY_CHECK(*link != nullptr);
    Node& node = **link;
    *link = node.next;
    --size_;
    return {*this, node};
  }

  /// Calls `visit(handle, object)` for all, in an order that follows from the calls so far.
  template <typename Visit>
  void for_each(Visit visit) const {
    for (const Node* node : places_) {
      for (; node != nullptr; node = node->next) visit(node->handle, *node->object);
    }
  }

 private:
  std::size_t place_of(std::uint64_t handle) const noexcept {
    return handle & (places_.size() - 1);
  }
  void link(Node& node) noexcept {
    node.next = std::exchange(places_[place_of(node.handle)], &node);
  }
  void grow() {
    for (Node* node : std::exchange(places_, std::vector<Node*>(2 * places_.size()))) {
      while (node != nullptr) link(*std::exchange(node, node->next));
    }
  }

  std::vector<Node*> places_ = std::vector<Node*>(16);  // a power of two
  std::vector<std::unique_ptr<Node>> nodes_;
  Node* free_ = nullptr;
  std::size_t size_ = 0;
};

}  // namespace grey::cluster
