#include "target-raftd/raft/simulation/faults.h"

#include <fmt/core.h>

#include <algorithm>

namespace raftd::simulation {

using raft::NodeId;

void Faults::note(const std::string& line) const {
  if (world_.trace) {
    world_.trace(line);
  }
}

void Faults::start() {
  for (Machine& machine : machines_.all()) {
    if (!world_.dice.chance(world_.options.late_starts)) {
      machine.start();
      continue;
    }
    ++world_.statistics.late_starts;
    world_.timeline.after(world_.dice.below(world_.options.duration), [&machine] {
      if (!machine.up() && !machine.lost()) {
        machine.start();
      }
    });
  }
  world_.every(world_.options.crash_every, stopped_, [this] { crash_some(); });
  world_.every(world_.options.partition_every, stopped_, [this] { partition(); });
  world_.every(world_.options.pause_every, stopped_, [this] { pause_one(); });
  world_.every(world_.options.usurp_every, stopped_, [this] { usurp(); });
  world_.every(world_.options.disk_fault_every, stopped_, [this] { fail_disk(); });
  world_.every(world_.options.disk_loss_every, stopped_, [this] { lose_disk(); });
  world_.every(world_.options.mistype_every, stopped_, [this] { mistype_folder(); });
  world_.every(world_.options.old_copy_every, stopped_, [this] { restore_copy(); });
}

void Faults::stop() {
  note("everything heals");
  stopped_ = true;
  ++partitions_;  // cancels the healing that was planned for the last partition
  network_.heal();
  network_.forget_kept();
  Options& options = world_.options;
  options.lost = options.late = options.repeated = options.kept = options.answers_lost = 0;
  options.patience_doublings = 1;
  for (Time* time : {&options.delay, &options.disk, &options.apply, &options.snapshot_time}) {
    *time = std::min<Time>(*time, tick_length / 4);
  }
  for (Machine& machine : machines_.all()) {
    machine.pause(0);
    machine.fail_disk({});
    if (machine.mistyped()) {
      machine.correct_folder();
    } else if (!machine.up() && !machine.lost()) {
      machine.start();
    }
  }
}

Machine& Faults::victim() {
  const std::vector<Machine*> leaders = machines_.leaders();
  if (!leaders.empty() && world_.dice.chance(world_.options.aim_at_leader)) {
    return *world_.dice.one_of(leaders);
  }
  return machines_.at(world_.dice.between(1, machines_.all().size()));
}

// From nearly nothing to five election timeouts: long enough for a new leader to be elected and to commit something.
Time Faults::some_election_timeouts() {
  const std::uint64_t at_most = world_.dice.chance(300) ? 1 : 10;  // halves
  return world_.dice.between(1, at_most * world_.options.election_timeout() / 2);
}

void Faults::crash_some() {
  if (world_.dice.chance(100)) {
    for (Machine& machine : machines_.all()) {
      crash(machine);
    }
  } else {
    crash(victim());
  }
}

void Faults::crash(Machine& machine) {
  crash(machine, some_election_timeouts());
}

void Faults::crash(Machine& machine, Time down) {
  if (!machine.up()) {
    return;
  }
  ++world_.statistics.crashes;
  note(fmt::format("{} crashes", machine.id()));
  machine.crash();
  world_.timeline.after(down, [this, &machine] {
    if (!machine.up() && !machine.lost()) {
      note(fmt::format("{} starts", machine.id()));
      machine.start();
    }
  });
}

void Faults::cut(const Links& links) {
  std::string text;
  for (const auto& [from, to] : links) {
    network_.cut(from, to);
    text += fmt::format(" {}->{}", from, to);
  }
  note("cut:" + text);
}

void Faults::partition() {
  ++world_.statistics.partitions;
  network_.heal();
  cut(random_links());
  heal_after(some_election_timeouts());
}

// Heals the partition after `delay`, unless another one comes before.
void Faults::heal_after(Time delay) {
  world_.timeline.after(delay, [this, which = ++partitions_] {
    if (which == partitions_) {
      note("partition heals");
      network_.heal();
    }
  });
}

// Draws a partition: one server or a random half is cut off, in both directions or in one; or the two halves share only
// one server (a bridge); or every server hears only its neighbours (a ring); or random links are cut one way.
Faults::Links Faults::random_links() {
  const std::size_t count = machines_.all().size();
  enum class Kind { one, half, bridge, ring, links };
  const auto kind = static_cast<Kind>(world_.dice.below(6) % 5);  // one server more often than others
  std::vector<bool> inside(count);
  const NodeId center = victim().id();
  for (std::size_t i = 0; i < count; ++i) {
    inside[i] = kind == Kind::one ? i + 1 == center : world_.dice.chance(500);
  }
  const std::uint64_t direction = world_.dice.below(4);  // both, both, out, in
  Links links;
  for (NodeId from = 1; from <= count; ++from) {
    for (NodeId to = 1; to <= count; ++to) {
      bool cut = inside[from - 1] != inside[to - 1] && (direction < 2 || inside[from - 1] == (direction == 2));
      if (kind == Kind::bridge) {
        cut = inside[from - 1] != inside[to - 1] && from != center && to != center;
      } else if (kind == Kind::ring) {
        cut = (from + 1 - to + count) % count > 2;
      } else if (kind == Kind::links) {
        cut = world_.dice.chance(400);
      }
      if (cut && from != to) {
        links.emplace_back(from, to);
      }
    }
  }
  return links;
}

// Often the machine is cut off as well: when it wakes, it handles what came before its pause, and nothing sent since.
void Faults::pause_one() {
  Machine& machine = victim();
  ++world_.statistics.pauses;
  note(fmt::format("{} pauses", machine.id()));
  const Time duration = some_election_timeouts();
  machine.pause(duration);
  if (world_.dice.chance(400)) {
    isolate(machine, true);
    heal_after(duration + some_election_timeouts());
  }
}

void Faults::isolate(const Machine& machine, bool inbound_only) {
  Links links;
  for (const Machine& other : machines_.all()) {
    if (other.id() != machine.id()) {
      links.emplace_back(other.id(), machine.id());
      if (!inbound_only) {
        links.emplace_back(machine.id(), other.id());
      }
    }
  }
  cut(links);
}

// The case that endangers leases: a leader does not hear that it has a successor. Either the successor stops hearing
// from the leader a while before the others do, and some of those restart (and forget whom they heard) or get old
// messages again; or the successor is asked to take over, and then the leader hears nothing more.
void Faults::usurp() {
  const std::vector<Machine*> leaders = machines_.leaders();
  if (leaders.empty()) {
    return;
  }
  Machine& leader = *world_.dice.one_of(leaders);
  const Machine& successor = machines_.at(world_.dice.between(1, machines_.all().size()));
  const Time timeout = world_.options.election_timeout();
  ++world_.statistics.usurpations;
  network_.heal();
  const bool by_transfer = world_.dice.chance(500);
  Time until_cut = 0;
  if (by_transfer) {
    note(fmt::format("{} is asked to transfer leadership to {}", leader.id(), successor.id()));
    leader.after(0, [&leader, to = successor.id()] { leader.transfer(to); });
    until_cut = world_.dice.between(1, 3 * tick_length);
  } else {
    cut({{leader.id(), successor.id()}, {successor.id(), leader.id()}});
    until_cut = world_.dice.between(timeout / 2, 2 * timeout);
  }
  heal_after(until_cut + world_.dice.between(timeout / 2, 2 * timeout));
  world_.timeline.after(until_cut, [this, &leader, by_transfer, which = partitions_] {
    if (which != partitions_) {
      return;
    }
    isolate(leader, by_transfer);
    for (Machine& machine : machines_.all()) {
      if (by_transfer || machine.id() == leader.id()) {
        continue;
      }
      network_.remind(machine.id());
      if (machine.up() && world_.dice.chance(300)) {
        crash(machine, world_.dice.between(1, tick_length));
      }
    }
  });
}

void Faults::fail_disk() {
  Machine& machine = victim();
  if (machine.up()) {
    note(fmt::format("the disk of {} will fail", machine.id()));
    machine.fail_disk([this, &machine] {
      ++world_.statistics.disk_faults;
      crash(machine);
    });
  }
}

void Faults::lose_disk() {
  Machine& machine = victim();
  const auto in_play = machines_.configurations_in_play();
  const bool survives = std::ranges::all_of(
      in_play, [&](const auto& configuration) { return machines_.survives(configuration, machine.id()); });
  if (survives && !machine.lost()) {
    ++world_.statistics.lost_disks;
    note(fmt::format("{} loses its disk", machine.id()));
    machine.lose_disk();
  }
}

}  // namespace raftd::simulation
