#include "transport/select/loop_group.h"

#include <thread>
#include <utility>

#include "transport/asio/steered_listener.h"

namespace grey::transport {

namespace {

class GroupListener final : public Listener {
 public:
  explicit GroupListener(std::unique_ptr<asio::SteeredListener> listener)
      : listener_(std::move(listener)) {}
  Endpoint local_endpoint() const override { return listener_->local_endpoint(); }

 private:
  std::unique_ptr<asio::SteeredListener> listener_;
};

}  // namespace

Result<LoopGroup> LoopGroup::make(TransportKind kind, std::size_t count) {
  std::vector<ChosenTransport> loops;
  for (std::size_t i = 0; i < count; ++i) {
    auto made = make_transport(kind);
    if (!made) return std::unexpected(made.error());
    loops.push_back(*std::move(made));
  }
  return LoopGroup(std::move(loops));
}

void LoopGroup::run() {
  std::vector<std::jthread> threads;
  for (std::size_t i = 1; i < loops_.size(); ++i) {
    threads.emplace_back([&loop = *loops_[i].transport] { loop.run(); });
  }
  loops_.front().transport->run();
}

void LoopGroup::stop() {
  for (const ChosenTransport& loop : loops_) loop.transport->stop();
}

std::size_t LoopGroup::unsteered_max() noexcept {
  constexpr asio::SteeringOptions options;
  return options.waiting_max + options.passages_max;
}

Result<std::unique_ptr<Listener>> LoopGroup::listen(const Endpoint& endpoint, Steer steer,
                                                    Accept accept) {
  const auto take = std::make_shared<const Accept>(std::move(accept));
  auto listener = asio::SteeredListener::listen(
      endpoint, {.loops = loops_.size()}, std::move(steer),
      [this, take](std::size_t loop, Descriptor descriptor,
                   asio::SteeredListener::Passage passage) {
        const ChosenTransport& to = loops_[loop];
        to.transport->post_from_any_thread(
            [take, loop, &adopt = to.adopt, &transport = *to.transport,
             descriptor = std::move(descriptor), passage = std::move(passage)]() mutable {
              if (auto stream = adopt(std::move(descriptor))) (*take)(loop, std::move(stream));
              // It has arrived when the loop has looked at what it says.
              transport.post_after_poll([passage = std::move(passage)] {});
            });
      });
  if (!listener) return std::unexpected(listener.error());
  return std::make_unique<GroupListener>(*std::move(listener));
}

}  // namespace grey::transport
