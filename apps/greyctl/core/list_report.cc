#include "apps/greyctl/core/list_report.h"

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/text.h"

namespace grey::ctl {

namespace {

// A document that is never whole in memory.
constexpr const char* list_json_begin = "{\"schema\": \"grey/list/1\", \"keys\": ";

std::string count_of(std::size_t keys) {
  return std::to_string(keys) + (keys == 1 ? " key" : " keys");
}

}  // namespace

std::string ListPrinter::page(const ListPage& page, std::size_t limit) {
  std::string out;
  for (const ListedKey& key : page.keys) {
    if (limit-- == 0) break;
    out += one(key);
    ++keys_;
  }
  return out;
}

std::string ListPrinter::one(const ListedKey& key) {
  if (format_ == OutputFormat::raw) return key.key + end_;
  if (!is_json(format_)) {
    std::string line = show_bytes_as_text(key.key, true);
    if (with_values_) line += "\t" + show_bytes_as_text(key.value, true);
    return line + "\n";
  }
  Json object = Json::object();
  if (format_ == OutputFormat::ndjson) object["schema"] = "grey/key/1";
  put_bytes(object, "key", key.key);
  object["version"] = key.version.to_string();
  if (with_values_) put_bytes(object, "value", key.value);
  std::string line = dump(object, OutputFormat::ndjson);
  if (format_ == OutputFormat::ndjson) return line;
  line.pop_back();
  return (keys_ == 0 ? std::string(list_json_begin) + "[\n  " : ",\n  ") + line;
}

Printed ListPrinter::finish(const std::optional<std::string>& next, bool complete) {
  if (format_ == OutputFormat::json) {
    Json rest = Json::object();
    rest["count"] = keys_;
    rest["complete"] = complete;
    if (next && !next->empty()) put_bytes(rest, "next", *next);
    // The members that follow the list that is open already.
    std::string members = dump(rest, OutputFormat::ndjson);
    members.front() = ' ';
    return {.out = (keys_ == 0 ? std::string(list_json_begin) + "[],\n" : "\n],\n") + members};
  }
  if (format_ != OutputFormat::table) return {};
  Printed printed;
  printed.err = count_of(keys_);
  if (next && !next->empty() && complete) {
    printed.err += "; there may be more: --after " + shell_quote(*next);
  }
  printed.err += "\n";
  return printed;
}

}  // namespace grey::ctl
