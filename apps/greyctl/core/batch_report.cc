#include "apps/greyctl/core/batch_report.h"

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/text.h"

namespace grey::ctl {

namespace {

constexpr const char* json_begin = R"({"schema": "grey/batch/1", "outcomes": )";

std::string outcome_name(ErrorCode code) {
  return code == ErrorCode::ok ? "ok" : std::string(error_name(code));
}

bool has_value(const BatchEntry& entry) {
  return entry.kind == Operation::Kind::get && entry.code == ErrorCode::ok;
}

bool has_token(const BatchEntry& entry) {
  return entry.code == ErrorCode::outcome_unknown && entry.outcome.token;
}

void add_to(Json& out, const BatchEntry& entry) {
  const OperationOutcome& outcome = entry.outcome;
  out["line"] = entry.line;
  put_bytes(out, "key", entry.key);
  out["outcome"] = outcome_name(entry.code);
  if (has_value(entry)) put_bytes(out, "value", outcome.value);
  if (outcome.version) out["version"] = outcome.version.to_string();
  if (has_token(entry)) out["token"] = outcome.token.to_string();
  if (!outcome.detail.empty()) out["detail"] = show_bytes_as_text(outcome.detail, true);
}

// "3: ok  cart/17  3 apples"
std::string entry_text(const BatchEntry& entry) {
  std::string out = std::to_string(entry.line) + ": " + outcome_name(entry.code) + "  " +
                    show_bytes_as_text(entry.key, true);
  if (has_value(entry)) out += "  " + show_bytes_as_text(entry.outcome.value, true);
  if (has_token(entry)) out += "  " + entry.outcome.token.to_string();
  if (!entry.outcome.detail.empty()) {
    out += "  (" + show_bytes_as_text(entry.outcome.detail, true) + ")";
  }
  return out + "\n";
}

}  // namespace

std::string BatchPrinter::one(const BatchEntry& entry) {
  const bool first = count_++ == 0;
  if (format_ == OutputFormat::raw) return outcome_name(entry.code) + "\n";
  if (format_ == OutputFormat::table) return entry_text(entry);
  Json object = Json::object();
  if (format_ == OutputFormat::ndjson) object["schema"] = "grey/outcome/1";
  add_to(object, entry);
  std::string line = dump(object, OutputFormat::ndjson);
  if (format_ == OutputFormat::ndjson) return line;
  line.pop_back();
  return (first ? std::string(json_begin) + "[\n  " : ",\n  ") + line;
}

std::string BatchPrinter::finish(bool complete) const {
  if (format_ != OutputFormat::json) return {};
  return (count_ == 0 ? std::string(json_begin) + "[]" : "\n]") +
         ",\n \"count\": " + std::to_string(count_) +
         ", \"complete\": " + (complete ? "true" : "false") + "}\n";
}

}  // namespace grey::ctl
