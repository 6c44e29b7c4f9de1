#include "sim/reduction.h"

#include <algorithm>

namespace grey::sim {

namespace {

struct Part {
  std::string_view name;
  void (*leave_out)(Profile&);
};

constexpr Part parts[] = {
    {"crash", [](Profile& p) { p.crash_weight = p.crash_loop_weight = 0; }},
    {"sync-crash", [](Profile& p) { p.sync_crash_weight = 0; }},
    {"pause", [](Profile& p) { p.pause_weight = 0; }},
    {"partition", [](Profile& p) { p.partition_weight = p.one_way_weight = 0; }},
    {"disk",
     [](Profile& p) {
       p.disk_fault_share = p.disk_error_chance = p.mistrust_share = 0;
       p.is_stranded = false;
       p.rot_interval_max = p.passing_damage_interval_max = {};
     }},
    {"stall", [](Profile& p) { p.sync_stall_chance = 0; }},
    {"loss", [](Profile& p) { p.messages.loss_chance = 0; }},
    {"duplicate", [](Profile& p) { p.messages.duplicate_chance = 0; }},
    {"delay", [](Profile& p) { p.messages.slow_chance = 0; }},
    {"clock", [](Profile& p) { p.clock_skew_max = {}, p.clock_drift_max = 0; }},
    {"ttl", [](Profile& p) { p.ttl_share = 0; }},
    {"async", [](Profile& p) { p.async_share = 0; }},
    {"level", [](Profile& p) { p.level_share = 0; }},
    {"repair", [](Profile& p) { p.repair_interval_max = {}; }},
    {"purge", [](Profile& p) { p.tombstone_age = {}; }},
    {"home", [](Profile& p) { p.use_home = false; }},
};

}  // namespace

std::vector<std::string_view> reducible() {
  std::vector<std::string_view> names;
  for (const Part& part : parts) names.push_back(part.name);
  return names;
}

void Reduction::apply(Profile& profile) const {
  for (const Part& part : parts) {
    if (std::ranges::find(without, part.name) != without.end()) part.leave_out(profile);
  }
  if (operations_max != 0) profile.operations = std::min(profile.operations, operations_max);
  if (clients_max != 0) profile.clients = std::min(profile.clients, clients_max);
}

std::string Reduction::flags() const {
  std::string out;
  for (const std::string& name : without) {
    out += (&name == &without.front() ? " --without " : ",") + name;
  }
  if (operations_max != 0) out += " --operations " + std::to_string(operations_max);
  if (clients_max != 0) out += " --clients " + std::to_string(clients_max);
  return out;
}

Reduction shrink(const Profile& profile, const std::function<bool(const Reduction&)>& fails) {
  Reduction best;
  const auto keep_if_it_fails = [&](const Reduction& smaller) {
    if (!fails(smaller)) return false;
    best = smaller;
    return true;
  };
  for (const Part& part : parts) {
    Reduction smaller = best;
    smaller.without.emplace_back(part.name);
    keep_if_it_fails(smaller);
  }
  for (std::size_t clients = 1; clients < profile.clients; ++clients) {
    Reduction smaller = best;
    smaller.clients_max = clients;
    if (keep_if_it_fails(smaller)) break;
  }
  // Not monotonic, but nearly: what goes wrong early does so in shorter runs, too.
  std::size_t enough = profile.operations;
  std::size_t too_few = 0;
  while (enough - too_few > 1) {
    Reduction smaller = best;
    smaller.operations_max = (enough + too_few) / 2;
    (keep_if_it_fails(smaller) ? enough : too_few) = smaller.operations_max;
  }
  return best;
}

}  // namespace grey::sim
