#include "sim/trace.h"

#include <cstdio>
#include <variant>

#include "base/seconds.h"

namespace grey::sim {

namespace {

using namespace cluster;

std::string text_of(const Record& record) {
  switch (record.kind) {
    case RecordKind::absent:
      return record.ballot ? "nothing since " + record.ballot.to_string() : "nothing";
    case RecordKind::tombstone:
      return "removed @" + record.ballot.to_string();
    case RecordKind::value:
      break;
  }
  return Bytes(record.value.view()) + " @" + record.ballot.to_string();
}

std::string name_of(const ReplicaRequest& request) {
  struct Name {
    std::string operator()(const ReadRequest&) const { return "READ"; }
    std::string operator()(const PrepareRequest& r) const {
      return "PREPARE " + r.ballot.to_string();
    }
    std::string operator()(const AcceptRequest& r) const { return "ACCEPT " + text_of(r.record); }
    std::string operator()(const PrepareRangeRequest& r) const {
      return "PREPARE_RANGE " + r.ballot.to_string();
    }
    std::string operator()(const LearnRequest& r) const { return "LEARN " + text_of(r.record); }
    std::string operator()(const RaiseFloorRequest& r) const {
      return "RAISE_FLOOR " + r.floor.to_string();
    }
    std::string operator()(const DropRequest&) const { return "DROP"; }
    std::string operator()(const RestoreRequest& r) const { return "RESTORE " + text_of(r.record); }
  };
  const std::string what = std::visit(Name(), request.body);
  return request.key.packed.empty() ? what : Bytes(request.key.key()) + " " + what;
}

std::string way(NodeId from, NodeId to) {
  return "n" + std::to_string(from) + " -> n" + std::to_string(to) + "  ";
}

std::string value_text(ValueNumber value) { return value == 0 ? "nothing" : std::to_string(value); }

std::string call_text(const HistoryEvent& event) {
  const std::string key = " key" + std::to_string(event.key);
  switch (event.kind) {
    case EventKind::get:
      return "get" + key;
    case EventKind::put:
      return "put" + key + " = " + value_text(event.written);
    case EventKind::remove:
      return "remove" + key;
    case EventKind::cas:
      break;
  }
  return "cas" + key + " " + value_text(event.expected) + " -> " + value_text(event.written);
}

std::string outcome_text(const HistoryEvent& event) {
  switch (event.outcome) {
    case EventOutcome::applied:
      return event.kind == EventKind::get ? value_text(event.seen) : "ok";
    case EventOutcome::mismatched:
      return "failed: the key holds something else";
    case EventOutcome::not_applied:
      return "not applied";
    case EventOutcome::unknown:
      break;
  }
  return "unknown";
}

}  // namespace

void Trace::sent(NodeId from, NodeId to, const ReplicaRequest& request) {
  add(way(from, to) + name_of(request));
}

void Trace::answered(NodeId from, NodeId to, const ReplicaRequest& request,
                     const ReplicaReply& reply) {
  std::string text = way(from, to) + name_of(request) + ": ";
  if (reply.error != ErrorCode::ok) {
    text += "no vote (" + std::string(error_name(reply.error)) + ")";
  } else if (!reply.granted) {
    text += "refused, promised " + reply.highest_promise().to_string();
  } else if (wants_value(request) || std::holds_alternative<ReadRequest>(request.body)) {
    text += text_of(reply.record);
  } else {
    text += "ok";
  }
  add(std::move(text));
}

void Trace::happened(NodeId node, const std::string& what) {
  add("n" + std::to_string(node) + "        " + what);
}

std::string Trace::to_string(const History& history) const {
  Lines all = lines_;
  for (const HistoryEvent& event : history) {
    const std::string who = "client " + std::to_string(event.client) + "  " + call_text(event);
    all.emplace(event.invoked, who);
    if (event.returned != never) all.emplace(event.returned, who + ": " + outcome_text(event));
  }
  std::string out;
  for (const auto& [at, text] : all) {
    char time[32];
    std::snprintf(time, sizeof time, "%11.3f ms  ", in_milliseconds(at - began_));
    out += time + text + "\n";
  }
  return out;
}

}  // namespace grey::sim
