#include "apps/greyctl/core/explain_report.h"

#include <cstdio>

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/table.h"
#include "apps/greyctl/core/text.h"

namespace grey::ctl {

namespace {

const char* name_of(HeldState state) noexcept {
  switch (state) {
    case HeldState::absent:
      return "absent";
    case HeldState::removed:
      return "tombstone";
    case HeldState::value:
      return "value";
    case HeldState::expired:
      return "expired";
    case HeldState::faulty:
      return "faulty";
    case HeldState::silent:
      break;
  }
  return "no_answer";
}

const char* name_of(ReadOutlook outlook) noexcept {
  switch (outlook) {
    case ReadOutlook::value:
      return "value";
    case ReadOutlook::not_found:
      return "not_found";
    case ReadOutlook::ends_expired:
      return "ends_expired";
    case ReadOutlook::finishes_write:
      return "finishes_write";
    case ReadOutlook::no_quorum:
      break;
  }
  return "no_quorum";
}

// Tokens fill 64 bits, more than a number of JSON can hold everywhere.
std::string hex_of(std::uint64_t token) {
  char out[17];
  std::snprintf(out, sizeof out, "%016llx", static_cast<unsigned long long>(token));
  return out;
}

std::string or_unsaid(const std::string& text) { return text.empty() ? unsaid : text; }

std::string ballot_text(const Ballot& ballot) { return ballot ? ballot.to_string() : unsaid; }

bool holds_value(const ReplicaView& replica) noexcept {
  return replica.state == HeldState::value || replica.state == HeldState::expired;
}

std::string replica_table(const ExplainResult& told) {
  Table table({{"REPLICA", Align::right},
               {"STATE"},
               {"PROMISED"},
               {"ACCEPTED"},
               {"BYTES", Align::right},
               {"XXH3-128 OF THE VALUE"}});
  for (const ReplicaView& replica : told.replicas) {
    table.add({std::to_string(replica.node), name_of(replica.state), ballot_text(replica.promised),
               ballot_text(replica.accepted),
               holds_value(replica) ? std::to_string(replica.value_bytes) : unsaid,
               or_unsaid(replica.value_hash)});
  }
  return table.to_string();
}

// The first replica that is up takes the range's promise when a write reaches it.
std::string home_of(const ExplainResult& told) {
  if (told.home != 0) return "node " + std::to_string(told.home);
  for (const ReplicaView& replica : told.replicas) {
    if (replica.state != HeldState::silent) {
      return "none yet (node " + std::to_string(replica.node) + " with its next write)";
    }
  }
  return "not known";
}

std::string explain_text(const std::string& tenant, const std::string& key,
                         const ExplainResult& told) {
  std::string out = "key '" + show_bytes_as_text(key, true) + "' of tenant '" +
                    show_bytes_as_text(tenant, true) + "'\ntoken " + hex_of(told.token) +
                    ", range " + hex_of(told.range_begin) + " to " + hex_of(told.range_end) +
                    ", home " + home_of(told) + "\n\n" + replica_table(told) + "\n";
  for (const ReplicaView& replica : told.replicas) {
    if (replica.why.empty()) continue;
    out += "node " + std::to_string(replica.node) + ": " + show_bytes_as_text(replica.why, true) +
           "\n";
  }
  return out + show_bytes_as_text(told.sentence, true) + "\n";
}

Json replica_json(const ReplicaView& replica) {
  Json out = {{"node", replica.node}, {"state", name_of(replica.state)}};
  if (replica.promised) out["promised"] = replica.promised.to_string();
  if (replica.accepted) out["accepted"] = replica.accepted.to_string();
  if (replica.version) out["version"] = replica.version.to_string();
  if (holds_value(replica)) {
    out["value_bytes"] = replica.value_bytes;
    out["value_xxh3_128"] = replica.value_hash;
  }
  if (replica.expires_at_ms != 0) out["expires_at_ms"] = replica.expires_at_ms;
  if (!replica.why.empty()) out["why"] = replica.why;
  return out;
}

}  // namespace

ExitCode exit_code_of(const ExplainResult& told) noexcept {
  return told.outlook == ReadOutlook::no_quorum ? ExitCode::no_quorum : ExitCode::ok;
}

std::string print_explanation(const std::string& tenant, const std::string& key,
                              const ExplainResult& told, OutputFormat format) {
  if (format == OutputFormat::raw) return told.sentence + "\n";
  if (format == OutputFormat::table) return explain_text(tenant, key, told);
  Json replicas = Json::array();
  for (const ReplicaView& replica : told.replicas) replicas.push_back(replica_json(replica));
  Json document = {{"schema", "grey/explain/1"}};
  put_bytes(document, "key", key);
  put_bytes(document, "tenant", tenant);
  document["token"] = hex_of(told.token);
  document["range_begin"] = hex_of(told.range_begin);
  document["range_end"] = hex_of(told.range_end);
  document["home"] = told.home != 0 ? Json(told.home) : Json(nullptr);
  document["read"] = name_of(told.outlook);
  document["sentence"] = told.sentence;
  document["replicas"] = replicas;
  return dump(document, format);
}

}  // namespace grey::ctl
