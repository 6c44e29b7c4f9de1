#include "sim/nemesis.h"

#include "sim/lot.h"
#include "sim/message_runner.h"

namespace grey::sim {

void Nemesis::start() {
  if (profile_.has_operator()) schedule_operator();
  if (profile_.fault_interval_max == Duration(0)) return;
  active_ = true;
  schedule_next();
  if (profile_.clock_jump_interval_max > Duration(0)) schedule_clock_jump();
  if (profile_.rot_interval_max > Duration(0)) schedule_rot();
  if (profile_.passing_damage_interval_max > Duration(0)) schedule_passing_damage();
}

void Nemesis::crash_again_and_again(SimulatedNode& node, std::uint64_t times) {
  constexpr Duration life_max = std::chrono::milliseconds(20);
  world_.schedule_at(world_.now() + random_.between(Duration(1), life_max), [this, &node, times] {
    if (!active_) return;
    if (node.running()) {
      node.crash();
    } else {
      node.boot();
    }
    if (times > 0) return crash_again_and_again(node, times - 1);
    if (!node.running()) restart_later(node);
  });
}

void Nemesis::schedule_clock_jump() {
  world_.schedule_at(world_.now() + random_.between(Duration(1), profile_.clock_jump_interval_max),
                     [this] {
                       if (!active_) return;
                       SimulatedNode& node = *nodes_[random_.below(nodes_.size())];
                       if (node.running()) {
                         ++counters_.clock_jumps;
                         node.jump_clock();
                       }
                       schedule_clock_jump();
                     });
}

void Nemesis::schedule_rot() {
  world_.schedule_at(
      world_.now() + random_.between(Duration(1), profile_.rot_interval_max), [this] {
        if (!active_) return;
        const auto key = key_name(static_cast<std::uint32_t>(random_.below(profile_.keys)));
        counters_.records_rotten += nodes_.front()->damage().rot(key, random_) ? 1 : 0;
        schedule_rot();
      });
}

void Nemesis::schedule_passing_damage() {
  const Duration delay = random_.between(Duration(1), profile_.passing_damage_interval_max);
  world_.schedule_at(world_.now() + delay, [this] {
    if (!active_) return;
    PassingDamage& damage = nodes_[random_.below(nodes_.size())]->passing_damage();
    if (random_.chance(0.3)) damage.end();
    const auto key = key_name(static_cast<std::uint32_t>(random_.below(profile_.keys)));
    if (random_.chance(0.5)) counters_.records_rotten += damage.begin(key, random_) ? 1 : 0;
    schedule_passing_damage();
  });
}

void Nemesis::schedule_operator() {
  constexpr Duration delay_max = std::chrono::milliseconds(100);
  world_.schedule_at(world_.now() + random_.between(Duration(1), delay_max), [this] {
    nodes_[random_.below(nodes_.size())]->accept_loss();
    schedule_operator();
  });
}

void Nemesis::schedule_next() {
  world_.schedule_at(world_.now() + random_.between(Duration(1), profile_.fault_interval_max),
                     [this] {
                       if (!active_) return;
                       strike();
                       schedule_next();
                     });
}

void Nemesis::strike() {
  SimulatedNode& node = *nodes_[random_.below(nodes_.size())];
  const NodeId other = nodes_[random_.below(nodes_.size())]->id();
  const double total = profile_.crash_weight + profile_.sync_crash_weight + profile_.pause_weight +
                       profile_.partition_weight + profile_.one_way_weight +
                       profile_.crash_loop_weight;
  if (total == 0) return;  // a reduced run
  Lot lot(random_, total);
  if (lot.falls_on(profile_.crash_weight)) {
    if (!node.running()) return;
    ++counters_.crashes;
    node.resume();
    node.crash();
    if (random_.chance(profile_.disk_fault_share)) damage_disk(node);
    if (profile_.mistrust_share > 0 && random_.chance(profile_.mistrust_share))
      node.mistrust_disk();
    restart_later(node);
  } else if (lot.falls_on(profile_.sync_crash_weight)) {
    if (!node.running()) return;
    node.crash_at_sync_point(static_cast<std::uint32_t>(random_.between(1, 6)), [this, &node] {
      ++counters_.sync_point_crashes;
      restart_later(node);
    });
  } else if (lot.falls_on(profile_.pause_weight)) {
    if (!node.running()) return;
    ++counters_.pauses;
    node.pause();
    world_.schedule_at(world_.now() + some_time(), [&node] {
      if (node.running()) node.resume();
    });
  } else if (lot.falls_on(profile_.crash_loop_weight)) {
    if (!node.running()) return;
    ++counters_.crash_loops;
    node.resume();
    crash_again_and_again(node, random_.between(3, 9));
  } else if (lot.falls_on(profile_.partition_weight)) {
    ++counters_.partitions;
    for (const auto& peer : nodes_) {
      if (peer->id() == node.id()) continue;
      world_.block(node.id(), peer->id());
      world_.block(peer->id(), node.id());
    }
    world_.schedule_at(world_.now() + some_time(), [this] { world_.heal(); });
  } else if (other != node.id()) {
    ++counters_.one_way_partitions;
    world_.block(node.id(), other);
    world_.schedule_at(world_.now() + some_time(),
                       [this, from = node.id(), other] { world_.unblock(from, other); });
  }
}

void Nemesis::damage_disk(SimulatedNode& node) {
  for (const auto& other : nodes_) {
    if (other->id() != node.id() && !other->has_whole_memory()) return;
  }
  const auto key = key_name(static_cast<std::uint32_t>(random_.below(profile_.keys)));
  const auto other_key = key_name(static_cast<std::uint32_t>(random_.below(profile_.keys)));
  switch (random_.below(profile_.mistrust_share > 0 ? 2 : 4)) {
    case 0:
      ++counters_.disks_lost;
      node.lose_disk();
      break;
    case 1:
      counters_.disks_rolled_back += node.roll_back_disk() ? 1 : 0;
      break;
    case 2:
      counters_.writes_misdirected += node.damage().misdirect(key, other_key) ? 1 : 0;
      break;
    default:
      counters_.records_rotten += node.damage().rot(key, random_) ? 1 : 0;
  }
}

void Nemesis::restart_later(SimulatedNode& node) {
  world_.schedule_at(world_.now() + some_time(), [&node] {
    if (!node.running()) node.boot();
  });
}

void Nemesis::stop_and_heal() {
  active_ = false;
  world_.heal();
  for (const auto& node : nodes_) {
    node->end_faults();
    node->crash_at_sync_point(0, nullptr);
    if (node->running()) {
      node->resume();
    } else {
      node->boot();
    }
  }
}

}  // namespace grey::sim
