#include "sim/profile.h"

namespace grey::sim {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

static Profile base_profile(Random& random) {
  Profile p;
  p.messages.latency_min = microseconds(50);
  p.messages.latency_max = random.between(Duration(microseconds(100)), Duration(milliseconds(5)));
  p.sync_min = microseconds(50);
  p.sync_max = random.between(Duration(microseconds(100)), Duration(milliseconds(10)));
  p.keys = random.between(1, 5);
  p.home_affinity = random.chance(0.3) ? 1.0 : random.unit();
  p.use_home = random.chance(0.85);
  p.is_patient = random.chance(0.5);
  p.think_max = random.between(Duration(microseconds(10)), Duration(milliseconds(20)));
  p.operation_timeout = random.between(Duration(milliseconds(300)), Duration(seconds(4)));
  return p;
}

static void add_bad_messages(Profile& p, Random& random) {
  p.messages.slow_chance = random.chance(0.6) ? random.unit() * 0.2 : 0;
  p.messages.latency_slow_max = random.between(Duration(milliseconds(10)), Duration(seconds(2)));
  p.messages.loss_chance = random.chance(0.6) ? random.unit() * 0.15 : 0;
  p.messages.duplicate_chance = random.chance(0.6) ? random.unit() * 0.2 : 0;
}

static void add_faults(Profile& p, Random& random) {
  p.fault_interval_max = random.between(Duration(milliseconds(20)), Duration(seconds(1)));
  p.fault_duration_max = random.between(Duration(milliseconds(50)), Duration(seconds(2)));
  p.crash_weight = random.unit();
  p.sync_crash_weight = random.unit();
  p.pause_weight = random.unit();
  p.partition_weight = random.unit();
  p.one_way_weight = random.unit();
  p.sync_stall_chance = random.chance(0.3) ? random.unit() * 0.05 : 0;
  p.cache_bytes_max = random.chance(0.3) ? 600 : 64u << 20;
  p.disk_fault_share = random.chance(0.5) ? 0.5 * random.unit() : 0;
}

void Profile::draw_options(Random& random) {
  ttl_share = random.chance(0.6) ? random.unit() * 0.5 : 0;
  clock_skew_max = std::chrono::hours(1);
  clock_jump_interval_max = random.between(Duration(milliseconds(20)), Duration(seconds(2)));
  async_share = random.chance(0.3) ? random.unit() * 0.3 : 0;
  level_share = random.chance(0.3) ? random.unit() * 0.2 : 0;
  exists_share = random.chance(0.3) ? random.unit() * 0.5 : 0;
  if (random.chance(0.5)) {
    repair_interval_max = random.between(Duration(milliseconds(1)), Duration(milliseconds(100)));
  }
  if (random.chance(0.5)) {
    tombstone_age = random.between(Duration(milliseconds(20)), Duration(milliseconds(500)));
  }
}

std::optional<Profile> Profile::draw(std::string_view kind, Random& random) {
  const auto one_of = [&](std::initializer_list<std::string_view> others) {
    auto other = draw(std::data(others)[random.below(others.size())], random);
    other->kind = kind;
    return other;
  };
  if (kind == "busy") {
    // Without a cache, and with few tombstones: those keep a range from it.
    auto p = one_of({"hostile", "contention", "purge", "memory", "home"});
    p->is_soon_busy = true;
    p->cache_bytes_max = 600;
    p->remove_share *= 0.1 * random.unit();
    return p;
  }
  if (kind == "evicting") {
    // Room for the states of two to six keys, half of them without values.
    auto p = one_of({"hostile", "purge", "memory", "home", "wide"});
    p->is_evicting = true;
    p->cache_bytes_max = random.between(1100, 3000);
    p->keys = random.between(4, 10);
    return p;
  }
  if (kind == "rotting") {
    auto p = one_of({"hostile", "purge", "memory", "home", "wide", "busy", "evicting"});
    p->disk_fault_share = 0;
    p->rot_interval_max = random.between(Duration(milliseconds(2)), Duration(milliseconds(200)));
    return p;
  }
  if (kind == "twofold") {
    auto p = one_of({"hostile", "purge", "memory", "home", "wide", "busy", "evicting"});
    p->disk_fault_share = 0.3 + 0.7 * random.unit();
    p->passing_damage_interval_max =
        random.between(Duration(milliseconds(20)), Duration(milliseconds(500)));
    return p;
  }
  if (kind == "mistrusted" || kind == "stranded") {
    auto p = one_of({"hostile", "purge", "memory", "home", "wide", "busy", "evicting"});
    // With an operator at hand, two bad reads would be a loss that the history does not know of.
    p->disk_error_chance = 0;
    p->is_stranded = kind == "stranded";
    p->disk_fault_share = p->is_stranded ? 0 : 0.3 + 0.7 * random.unit();
    if (!p->is_stranded) p->mistrust_share = 0.2 + 0.8 * random.unit();
    return p;
  }
  if (kind == "leaves") {
    auto p = one_of({"hostile", "purge", "memory", "wide", "busy"});
    p->leaf_rest_period = random.between(Duration(milliseconds(1)), Duration(milliseconds(100)));
    if (random.chance(0.7)) return p;
    // More in a range than one leaf takes.
    p->virtual_nodes = 1;
    p->keys = random.between(150, 400);
    p->operations = 4 * p->keys;
    return p;
  }
  // These need several keys: the writes of one take turns.
  const auto with = [](bool Profile::* scarcity, std::optional<Profile> p) {
    (*p).*scarcity = true;
    ++p->keys;
    return p;
  };
  if (kind == "cramped") {
    auto p = with(&Profile::is_cramped, one_of({"hostile", "wide", "home"}));
    if (random.chance(0.7)) p->cache_bytes_max = 600;  // so that keys are cold again and again
    return p;
  }
  if (kind == "swamped") {
    return with(&Profile::is_swamped, one_of({"home", "home", "hostile", "purge", "memory"}));
  }
  if (kind == "forgetful") {
    // Other deadlines leave time to prepare, and then the replicas guard a key, not its mark.
    auto p = with(&Profile::is_forgetful, one_of({"swamped", "swamped", "home", "contention"}));
    const Duration round = 2 * p->messages.latency_max + p->sync_max;
    p->operation_timeout = random.between(round / 2, 4 * round);
    p->resolve_chance = random.unit();
    p->guess_chance = random.unit();
    if (random.chance(0.5)) p->home_affinity = 1;
    return p;
  }
  Profile p = base_profile(random);
  p.kind = kind;
  p.draw_options(random);
  if (kind == "calm") return p;
  if (kind == "hostile") {
    add_bad_messages(p, random);
    add_faults(p, random);
    return p;
  }
  if (kind == "repair") {
    // Repairs of one key all the time, while others compare and swap it through any node.
    if (random.chance(0.5)) {
      add_bad_messages(p, random);
    } else {
      // Some messages take as long as a whole repair, and no loss makes the writers give up.
      p.messages.latency_max =
          random.between(Duration(milliseconds(5)), Duration(milliseconds(20)));
    }
    p.keys = 1;
    p.operations = 400;
    p.ttl_share = 0;
    p.async_share = 0;
    p.put_share = 0.1 + 0.1 * random.unit();
    p.cas_share = 0.3 + 0.2 * random.unit();
    p.remove_share = 0.05;
    p.think_max = milliseconds(2);
    p.home_affinity = 0;
    p.use_home = false;
    p.step_timeout = random.between(Duration(milliseconds(5)), Duration(milliseconds(60)));
    p.repair_interval_max = random.between(Duration(milliseconds(1)), Duration(milliseconds(5)));
    return p;
  }
  if (kind == "purge") {
    add_bad_messages(p, random);
    add_faults(p, random);
    p.fault_interval_max = random.between(Duration(milliseconds(200)), Duration(seconds(3)));
    p.keys = random.between(1, 2);
    p.operations = 400;
    p.ttl_share = 0;
    p.async_share = 0;
    p.put_share = 0.2 + 0.2 * random.unit();
    p.cas_share = 0.2 * random.unit();
    p.remove_share = 0.2 + 0.2 * random.unit();
    p.think_max = random.between(Duration(milliseconds(2)), Duration(milliseconds(50)));
    p.step_timeout = random.between(Duration(milliseconds(5)), Duration(milliseconds(60)));
    p.tombstone_age = random.between(Duration(milliseconds(10)), Duration(milliseconds(100)));
    return p;
  }
  if (kind == "contention") {
    // Five writers on one key through any node, with little patience: operations overtake one
    // another all the time. Some runs have few faults, so that attempts of one operation pile up,
    // others many crashes. Nothing here is aimed at a particular bug.
    add_bad_messages(p, random);
    add_faults(p, random);
    p.keys = 1;
    p.operations = 500;
    // With both of these every write of the one key leaves several states behind, and the checker
    // cannot decide so long a history. Profile `expiry` has short ones.
    p.ttl_share = 0;
    p.async_share = 0;
    p.put_share = 0.2 + 0.3 * random.unit();
    p.cas_share = 0.1 + 0.3 * random.unit();
    p.remove_share = 0.1 * random.unit();
    p.think_max = milliseconds(2);
    p.home_affinity = random.unit() * 0.7;
    p.step_timeout = random.between(Duration(milliseconds(5)), Duration(milliseconds(60)));
    if (random.chance(0.6)) {
      p.fault_interval_max = random.between(Duration(milliseconds(200)), Duration(seconds(3)));
    } else {
      p.crash_weight += 2;
      p.sync_crash_weight += 2;
    }
    return p;
  }
  if (kind == "memory") {
    // Every other crash costs a node what it knew, while writers of one key contend: what is in
    // flight then was promised by somebody who has forgotten it.
    add_bad_messages(p, random);
    add_faults(p, random);
    p.messages.slow_chance = 0.05 + 0.2 * random.unit();
    p.keys = random.between(1, 2);
    p.operations = 500;
    p.ttl_share = 0;
    p.async_share = 0;
    p.put_share = 0.2 + 0.2 * random.unit();
    p.cas_share = 0.2 + 0.3 * random.unit();
    p.remove_share = 0.1 * random.unit();
    p.think_max = milliseconds(5);
    p.use_home = random.chance(0.5);
    p.step_timeout = random.between(Duration(milliseconds(10)), Duration(milliseconds(200)));
    p.fault_interval_max = random.between(Duration(milliseconds(50)), Duration(milliseconds(500)));
    p.fault_duration_max = random.between(Duration(milliseconds(20)), Duration(milliseconds(300)));
    p.crash_weight = 3;
    p.disk_fault_share = 0.7;
    return p;
  }
  if (kind == "home") {
    // Compare-and-swap through homes that lose their promises, and doubt what they have sent.
    add_bad_messages(p, random);
    add_faults(p, random);
    p.messages.loss_chance = 0.02 + 0.1 * random.unit();
    p.keys = random.between(1, 2);
    p.operations = 500;
    p.ttl_share = 0;
    p.async_share = 0;
    p.put_share = 0.1 + 0.2 * random.unit();
    p.cas_share = 0.4 + 0.2 * random.unit();
    p.remove_share = 0;
    p.think_max = milliseconds(2);
    p.home_affinity = 0.6 + 0.4 * random.unit();
    p.use_home = true;
    p.step_timeout = random.between(Duration(milliseconds(5)), Duration(milliseconds(40)));
    p.fault_interval_max = random.between(Duration(milliseconds(50)), Duration(seconds(1)));
    p.fault_duration_max = random.between(Duration(milliseconds(20)), Duration(milliseconds(300)));
    p.partition_weight += 1;
    p.one_way_weight += 1;
    return p;
  }
  if (kind == "wide") {
    add_bad_messages(p, random);
    add_faults(p, random);
    p.nodes = random.between(5, 9);
    p.keys = random.between(3, 8);
    p.operations = 350;
    p.fault_interval_max = random.between(Duration(milliseconds(50)), Duration(seconds(2)));
    p.crash_loop_weight = 0.5 * random.unit();
    p.disk_fault_share = 0.3 * random.unit();
    p.disk_error_chance = random.chance(0.7) ? 0.002 * random.unit() : 0;
    p.clock_drift_max = 0.1;
    return p;
  }
  if (kind == "expiry") {
    // Nearly every value has a time to live, and every node its own opinion of what time it is.
    add_bad_messages(p, random);
    add_faults(p, random);
    p.keys = random.between(1, 2);
    p.ttl_share = 0.6 + 0.4 * random.unit();
    p.cas_share = 0.1 + 0.3 * random.unit();
    p.remove_share = 0;  // what is gone has expired
    // Each write leaves several states behind: the checker decides a short history only.
    if (p.async_share > 0) p.operations = 150 * p.keys;
    return p;
  }
  return std::nullopt;
}

}  // namespace grey::sim
