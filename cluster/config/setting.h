// One row of the table of settings: its names, what it may be, and how its text becomes a value and
// back. A setting has one text wherever it is given (file, environment, flag), so that every source
// is checked alike and the effective value can be shown with the source that gave it.
#pragma once
#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/error.h"
#include "cluster/config/node_config.h"

namespace grey::cluster {

/// How a kind of value is written. `parse` fails with config_bad_value; its detail says what was
/// expected.
struct ValueKind {
  std::function<Status(NodeConfig&, const std::string& text)> parse;
  std::function<std::string(const NodeConfig&)> show;
};

struct Setting {
  std::string path;              // in the file: "memory.budget_bytes"
  std::string flag = {};         // of greyd: "--node"; empty: none
  std::string environment = {};  // "GREY_NODE"; empty: none
  std::string help;              // one line, without a full stop
  ValueKind value;
};

/// The table, in the order in which it is explained.
const std::vector<Setting>& settings();

// ---- kinds of values --------------------------------------------------------------------------
// `field` takes a NodeConfig& or const NodeConfig& and returns the member.

/// Any text.
template <typename Field>
ValueKind text(Field field) {
  return {[field](NodeConfig& config, const std::string& given) -> Status {
            field(config) = given;
            return {};
          },
          [field](const NodeConfig& config) { return field(config); }};
}

/// One of `choices`.
template <typename Field>
ValueKind choice(Field field, std::vector<std::string> choices) {
  return {[field, choices = std::move(choices)](NodeConfig& config,
                                                const std::string& given) -> Status {
            std::string known;
            for (const std::string& one : choices) {
              if (given == one) {
                field(config) = given;
                return {};
              }
              known += (known.empty() ? "" : &one == &choices.back() ? " or " : ", ") + one;
            }
            return fail(ErrorCode::config_bad_value, "'" + given + "'; choose " + known);
          },
          [field](const NodeConfig& config) { return field(config); }};
}

/// true or false.
template <typename Field>
ValueKind boolean(Field field) {
  return {[field](NodeConfig& config, const std::string& given) -> Status {
            if (given != "true" && given != "false") {
              return fail(ErrorCode::config_bad_value, "'" + given + "'; choose true or false");
            }
            field(config) = given == "true";
            return {};
          },
          [field](const NodeConfig& config) -> std::string {
            return field(config) ? "true" : "false";
          }};
}

/// A whole number in decimal digits, or config_bad_value.
Result<std::uint64_t> parse_whole_number(std::string_view given, std::uint64_t low,
                                         std::uint64_t high);
/// As parse_whole_number, in bytes; also "64KiB", "512MiB", "2GiB".
Result<std::uint64_t> parse_byte_size(std::string_view given, std::uint64_t low,
                                      std::uint64_t high);
/// "250ms", "10s", "2m", "1h", or config_bad_value.
Result<Duration> parse_duration(std::string_view given, Duration low, Duration high);
std::string show_duration(Duration duration);

template <typename Field>
ValueKind number(Field field, std::uint64_t low, std::uint64_t high) {
  return {[field, low, high](NodeConfig& config, const std::string& given) -> Status {
            const auto value = parse_whole_number(given, low, high);
            if (!value) return std::unexpected(value.error());
            auto& out = field(config);
            out = static_cast<std::remove_reference_t<decltype(out)>>(*value);
            return {};
          },
          [field](const NodeConfig& config) { return std::to_string(field(config)); }};
}

template <typename Field>
ValueKind byte_size(Field field, std::uint64_t low, std::uint64_t high) {
  return {[field, low, high](NodeConfig& config, const std::string& given) -> Status {
            const auto value = parse_byte_size(given, low, high);
            if (!value) return std::unexpected(value.error());
            auto& out = field(config);
            out = static_cast<std::remove_reference_t<decltype(out)>>(*value);
            return {};
          },
          [field](const NodeConfig& config) { return std::to_string(field(config)); }};
}

template <typename Field>
ValueKind duration(Field field, Duration low, Duration high) {
  return {[field, low, high](NodeConfig& config, const std::string& given) -> Status {
            const auto value = parse_duration(given, low, high);
            if (!value) return std::unexpected(value.error());
            field(config) = *value;
            return {};
          },
          [field](const NodeConfig& config) { return show_duration(field(config)); }};
}

}  // namespace grey::cluster
