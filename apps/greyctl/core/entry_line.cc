#include "apps/greyctl/core/entry_line.h"

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/text.h"

namespace grey::ctl {

namespace {

constexpr const char* expiry_name = "expires_at_ms";
constexpr std::uint64_t expires_at_ms_max = 253'402'300'799'999;  // the last of the year 9999

Status check_entry_names(const Json& object) {
  for (const auto& [name, member] : object.items()) {
    if (name == "key" || name == "key_base64" || name == "value" || name == "value_base64" ||
        name == expiry_name) {
      continue;
    }
    return fail(ErrorCode::usage, "there is no '" + show_bytes_as_text(name, true) + "'");
  }
  return {};
}

}  // namespace

std::string print_entry_line(const Entry& entry) {
  Json object = Json::object();
  put_bytes(object, "key", entry.key);
  put_bytes(object, "value", entry.value);
  if (entry.expires_at_ms != 0) object[expiry_name] = entry.expires_at_ms;
  return dump(object, OutputFormat::ndjson);
}

Result<Entry> parse_entry_line(std::string_view line) {
  const Json object = Json::parse(line, nullptr, false);
  if (!object.is_object()) return fail(ErrorCode::usage, "no JSON object");
  if (Status names = check_entry_names(object); !names) return std::unexpected(names.error());
  Entry entry;
  for (const auto& [name, bytes] : {std::pair{"key", &entry.key}, {"value", &entry.value}}) {
    auto given = bytes_of(object, name);
    if (!given) return std::unexpected(given.error());
    if (!*given) return fail(ErrorCode::usage, std::string("no ") + name);
    *bytes = **std::move(given);
  }
  if (const auto expiry = object.find(expiry_name); expiry != object.end()) {
    if (expiry->is_number_unsigned()) entry.expires_at_ms = expiry->get<std::uint64_t>();
    if (entry.expires_at_ms == 0 || entry.expires_at_ms > expires_at_ms_max) {
      return fail(ErrorCode::usage, std::string(expiry_name) + " is no time in Unix milliseconds");
    }
  }
  return entry;
}

}  // namespace grey::ctl
