#include "apps/greyctl/core/config_report.h"

#include <optional>

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/table.h"
#include "apps/greyctl/core/text.h"

namespace grey::ctl {

namespace {

struct Row {
  std::string name;
  const char* variable;
  std::optional<std::string> value;  // none: not set
  std::string source;                // flag, environment, file or default
  std::string where;                 // "--tenant", "GREY_TENANT", "greyctl.yaml:3", "default"
};

std::string source_of(const SettingName& name, const std::string& where) {
  if (where == name.flag) return "flag";
  if (where == name.environment) return "environment";
  return where == default_place ? "default" : "file";
}

// What it means that a setting has no value.
const char* meaning_of_none(const std::string& name) {
  if (name == "cluster_id") return "(any)";
  if (name == "output") return "(the command's own)";
  return "(none)";
}

std::vector<Row> rows_of(const Settings& settings, bool secret_in_environment) {
  std::vector<Row> rows;
  for (const SettingName& name : setting_names()) {
    Row row{name.key, name.environment, {}, "default", default_place};
    if (const auto given = settings.given.find(name.setting); given != settings.given.end()) {
      row.value = given->second.text;
      row.where = given->second.where;
      row.source = source_of(name, row.where);
    }
    rows.push_back(std::move(row));
  }
  // A file that is named comes before the variable that holds the secret itself.
  if (secret_in_environment && settings.secret_file.empty()) {
    rows.push_back({"secret", nullptr, "(set, not shown)", "environment", "GREY_CLIENT_SECRET"});
  }
  return rows;
}

std::string settings_text(const Settings& settings, const std::vector<Row>& rows) {
  Table table({{"SETTING"}, {"VALUE"}, {"GIVEN BY"}, {""}});
  for (const Row& row : rows) {
    table.add({row.name, show_bytes_as_text(row.value.value_or(meaning_of_none(row.name)), true),
               row.source, row.source == "default" ? "" : show_bytes_as_text(row.where, true)});
  }
  const ConfigFile& file = settings.file;
  std::string out = table.to_string() + "\nfile: ";
  out += file.path.empty() ? "none" : show_bytes_as_text(file.path, true);
  if (!file.path.empty() && !file.exists) out += " (not there)";
  return out + "\nOf a node's settings, `greyd check --explain` tells the same.\n";
}

}  // namespace

std::string print_settings(const Settings& settings, bool secret_in_environment,
                           OutputFormat format) {
  const std::vector<Row> rows = rows_of(settings, secret_in_environment);
  if (format == OutputFormat::table) return settings_text(settings, rows);
  if (format == OutputFormat::raw) {
    std::string out;
    for (const Row& row : rows) {
      if (row.value && row.variable != nullptr) {
        out += std::string(row.variable) + "=" + shell_quote(*row.value) + "\n";
      }
    }
    return out;
  }
  Json list = Json::array();
  for (const Row& row : rows) {
    list.push_back({{"name", row.name},
                    {"value", row.value ? Json(*row.value) : Json(nullptr)},
                    {"source", row.source},
                    {"where", row.where}});
  }
  const ConfigFile& file = settings.file;
  return dump({{"schema", "grey/config/1"},
               {"file", {{"path", file.path}, {"exists", file.exists}}},
               {"settings", list}},
              format);
}

}  // namespace grey::ctl
