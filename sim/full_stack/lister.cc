#include "sim/full_stack/lister.h"

#include <utility>

#include "client/convert.h"
#include "protocol/list_messages.h"

namespace grey::sim::full_stack {

Lister::Lister(std::uint32_t number, transport::sim::World& world,
               const cluster::Topology& topology, const FullProfile& profile,
               ClientRecords& records, Random random)
    : number_(number),
      world_(world),
      profile_(profile),
      records_(records),
      random_(random),
      transport_(world.transport(client_host(number))),
      table_(transport_, simulated_client_config(number, topology, random_)) {
  transport_.post([this] { table_.begin(); });
}

Lister::~Lister() = default;

void Lister::start() {
  busy_ = true;
  ask_soon();
}

void Lister::list_once(Duration timeout) {
  busy_ = true;
  final_ = true;
  after_.reset();
  last_failure_.clear();
  transport_.post([this, timeout] { ask(timeout); });
}

void Lister::ask_soon() {
  if (stopping_) {
    busy_ = false;
    return;
  }
  world_.schedule_at(
      world_.now() + random_.between(Duration(0), profile_.workload.think_max),
      [this] { transport_.post([this] { ask(profile_.workload.operation_timeout); }); });
}

void Lister::ask(Duration timeout) {
  Page page;
  page.after = after_;
  page.asked = world_.now();
  auto done = [this, page = std::move(page), timeout](const client::FlowResult& result,
                                                      const Bytes& body) mutable {
    on_page(std::move(page), result, body, timeout);
  };
  auto request = client::make_request(client::OperationType::list, "key", std::move(done));
  request->list.after = after_;
  request->list.keys_max = random_.between(1, profile_.workload.keys);
  request->list.with_values = random_.chance(0.3);
  table_.start(next_id_++, std::move(request), transport_.now(), world_.now() + timeout);
}

void Lister::on_page(Page page, const client::FlowResult& result, const Bytes& body,
                     Duration timeout) {
  ++records_.codes[result.code];
  protocol::ListReply reply;
  const bool good =
      result.code == ErrorCode::ok && protocol::decode(body, {}, reply) == ErrorCode::ok;
  if (!good) {
    ++counters_.failed;
    last_failure_ = Error{result.code, result.detail}.message();
    if (final_) {
      busy_ = false;
    } else {
      ask_soon();
    }
    return;
  }
  page.answered = world_.now();
  for (const protocol::ListEntry& entry : reply.entries) {
    std::optional<Bytes> value;
    if (entry.value) value = Bytes(*entry.value);
    page.keys[Bytes(entry.key)] = {detail::version_of(entry.version), std::move(value)};
  }
  if (reply.continuation) page.end = Bytes(*reply.continuation);
  ++counters_.pages;
  counters_.keys += page.keys.size();
  after_ = page.end;
  if (!after_) ++counters_.listings;
  pages_.push_back(std::move(page));
  if (!final_) return ask_soon();
  if (after_) {
    ask(timeout);
  } else {
    busy_ = false;
  }
}

std::string Lister::append_to(History& history, std::size_t keys) const {
  std::uint64_t sequence = 0;
  for (const Page& page : pages_) {
    std::size_t known = 0;
    for (std::uint32_t key = 0; key < keys; ++key) {
      const Bytes name = key_bytes(key);
      if (!page.covers(name)) continue;
      HistoryEvent event;
      event.client = number_;
      event.key = key;
      event.sequence = ++sequence;
      event.kind = EventKind::get;
      event.outcome = EventOutcome::applied;
      event.invoked = page.asked;
      event.returned = page.answered;
      if (const auto found = page.keys.find(name); found != page.keys.end()) {
        ++known;
        const auto& [version, value] = found->second;
        const auto writer = records_.writers.find(version.to_string());
        if (writer == records_.writers.end()) {
          return "a listing shows " + name + " with a version that no write had";
        }
        event.seen = writer->second;
        if (value && number_of(*value, profile_.values) != event.seen) {
          return "a listing shows " + name + " with another value than its version's";
        }
      }
      history.push_back(event);
    }
    if (known != page.keys.size()) return "a listing shows a key outside of its bounds";
  }
  return {};
}

}  // namespace grey::sim::full_stack
