// Mistakes of an operator with a data folder: starting a server with the wrong folder, and restoring an old copy.

#include <fmt/core.h>

#include <algorithm>

#include "target-raftd/raft/simulation/faults.h"

namespace raftd::simulation {

// The others recognise a server only if they have met it; all that took part have, except in the first moments. Only
// one server at a time gets the wrong folder, since a majority with empty ones could not be outvoted; and never the
// only server of a cluster, since nobody could tell it.
void Faults::mistype_folder() {
  Machine& machine = victim();
  const bool known = std::ranges::all_of(machines_.all(), [&](const Machine& other) {
    return other.id() == machine.id() || (!other.mistyped() && (other.lost() || other.knows(machine)));
  });
  if (!known || machine.lost() || machine.mistyped() || world_.options.servers == 1) {
    return;
  }
  ++world_.statistics.mistyped;
  note(fmt::format("{} is started with an empty data directory", machine.id()));
  machine.mistype_folder();
  world_.timeline.after(some_election_timeouts(), [this, &machine] {
    if (machine.mistyped()) {
      note(fmt::format("{} is started with its own data directory", machine.id()));
      machine.correct_folder();
    }
  });
}

// The copy may lack only entries that are on the disks of a majority without this server. This must hold for every
// configuration that any server, even one that is down, would go by. Otherwise entries could be lost, and that would be
// the operator's fault, not raftd's.
void Faults::restore_copy() {
  Machine& machine = victim();
  if (machine.lost() || machine.mistyped() || machine.leads()) {
    return;
  }
  crash(machine);
  const raft::LogPosition last = machine.disk().last();
  const raft::Index up_to = world_.dice.below(last.index + 1);
  auto in_play = machines_.configurations_in_play();
  in_play.push_back(machine.disk().configuration_at(up_to));
  for (const Machine& other : machines_.all()) {
    if (!other.lost() && !other.mistyped()) {
      in_play.push_back(other.disk().configuration());
    }
  }
  const bool held = std::ranges::all_of(in_play, [&](const raft::Configuration& configuration) {
    const auto holders = std::ranges::count_if(machines_.all(), [&](const Machine& other) {
      return other.id() != machine.id() && configuration.is_voter(other.id()) && !other.lost() && !other.mistyped() &&
             other.disk().holds(last);
    });
    return 2 * static_cast<std::size_t>(holders) > configuration.voters();
  });
  if (held && machine.restore_copy(up_to)) {
    ++world_.statistics.old_copies;
    note(fmt::format("the log of {} is restored from a backup", machine.id()));
  }
}

}  // namespace raftd::simulation
