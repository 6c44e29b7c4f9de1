#include "sim/lincheck/formats/edn_kv.h"

#include <charconv>
#include <optional>

#include "sim/lincheck/formats/edn.h"
#include "sim/lincheck/formats/event_log.h"
#include "sim/lincheck/formats/lines.h"

namespace grey::lincheck {
namespace {

using edn::Value;

/// The text of a member that is no list. Only :value may be missing.
Result<Bytes> text_field(const Value& map, ByteView name) {
  const Value* const value = map.find(name);
  if (value == nullptr && name == ":value") return Bytes();
  if (value == nullptr) return fail(ErrorCode::usage, "no " + Bytes(name));
  if (!value->is_scalar()) return fail(ErrorCode::usage, Bytes(name) + " is a list");
  return value->text;
}

template <typename Number>
std::optional<Number> number(const Value* value) {
  if (value == nullptr || value->kind != Value::Kind::number) return std::nullopt;
  Number out = 0;
  const char* const end = value->text.data() + value->text.size();
  const auto [rest, error] = std::from_chars(value->text.data(), end, out);
  if (error != std::errc() || rest != end) return std::nullopt;
  return out;
}

std::optional<Kind> kind_of(ByteView function) {
  if (function == ":get") return Kind::get;
  if (function == ":put") return Kind::put;
  if (function == ":append") return Kind::append;
  return std::nullopt;
}

Status take_event(EventLog& log, const Value& map) {
  const auto process = number<std::uint32_t>(map.find(":process"));
  if (!process) return fail(ErrorCode::usage, ":process is not the number of a process");
  Bytes members[4];
  constexpr ByteView names[] = {":type", ":f", ":key", ":value"};
  for (std::size_t i = 0; i < std::size(names); ++i) {
    auto member = text_field(map, names[i]);
    if (!member) return std::unexpected(member.error());
    members[i] = std::move(*member);
  }
  const auto& [type_name, function, key, value] = members;
  const auto type = event_type(type_name);
  if (!type) return std::unexpected(type.error());
  const auto kind = kind_of(function);
  if (!kind) {
    return fail(ErrorCode::usage, "expected :get, :put or :append, found " + show_bytes(function));
  }
  History& history = log.history();
  const Text held = value.empty() ? absent : history.intern(value);
  const std::int64_t time_ns = number<std::int64_t>(map.find(":time")).value_or(0);
  const std::string name = function + " of " + show_bytes(key);
  if (type == EventType::invoke) {
    Call call{.process = *process, .key = history.intern(key), .kind = *kind};
    if (kind == Kind::put) call.value = held;
    if (kind == Kind::append) call.value = history.intern(value);
    return log.invoke(call, name, time_ns);
  }
  Reply reply;
  if (type == EventType::ok) reply.outcome = Outcome::ok;
  if (type == EventType::fail) reply.outcome = Outcome::not_applied;
  if (type == EventType::ok && kind == Kind::get) reply.seen = Seen{held, 0};
  return log.complete(*process, name, reply, time_ns);
}

}  // namespace

Result<History> read_edn_kv(ByteView text, const std::string& name) {
  EventLog log;
  Lines lines(text, name);
  while (lines.next()) {
    ByteView rest = lines.line();
    const auto map = edn::take(rest);
    if (!map) return lines.wrong(map.error().detail);
    if (map->kind != Value::Kind::map || !edn::is_over(rest)) return lines.wrong("not one map");
    const Status done = take_event(log, *map);
    if (!done) return lines.wrong(done.error().detail);
  }
  return std::move(log.history());
}

}  // namespace grey::lincheck
