// How a kind of fault describes itself. Everything that reads, writes, draws, lists or refuses faults uses this
// description. Pure; any thread.
//
// A kind consists of two structs in a header of faults/: the fault as it strikes, and the entry of a plan from which it
// is drawn. The entry lists its settings in describe(), which takes a visitor:
//
//   struct SlowDiskSpec {
//     using Fault = SlowDisk;
//     std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
//     DurationRange delay{20ms, 500ms};
//
//     static void describe(auto& settings) {
//       settings.choice(struck_nodes, &SlowDiskSpec::targets, &SlowDisk::selector);
//       settings.drawn({.name = "delay"}, &SlowDiskSpec::delay, &SlowDisk::delay);
//     }
//   };
//
//   a plan          slow-disk: {targets: [one, leader], delay: 20ms..500ms}
//   its schedule    "f":"slow-disk","target":"leader","delay":50000000
//
//   choice      the plan has a list, and each fault gets one of its elements. If the fault's value is optional and the
//               list is empty, it gets none
//   drawn       the plan has a range, and each fault gets an amount within it
//   same        each fault gets what the plan says
//   plan_only   only the plan has it: it controls how faults are drawn
//
// The fault itself has its `name`, a `description` for `ordeal list faults`, the `colour` of its bars in charts, its
// `effect`, the `area` by which fingerprints group similar faults, and what it `needs` of the machine.
//
// If a kind differs from the usual, it has one of these members. The entry may have:
//
//   choices()        all choices of a schedule, without amounts
//   draw_amounts()   draws the amounts for one of them
//   fit()            removes what makes no sense in such a cluster; false: nothing is left
//   mistake()        finds a mistake that no single setting shows
//   demands()        what the target's file must contain
//   widest()         everything that a swarm may draw from
//   vary()           makes it unusual for a swarm, and returns how long it then lasts
//   usual_lasting    replaces the duration of the plan's faults, where that makes no sense
//
// and the fault may have:
//
//   text()           its text: "partition halves peers"
//   mistake()        finds a mistake that no single field of a schedule shows
//   required()       the settings that a scenario's step must specify, each with a hint
//   aim()            chooses what it strikes, if that is not the nodes of its `selector`
//   hurts            says which nodes need not make progress
//   heals_last       true: at the end of a run it heals after all others
//   strikes_frozen   true: it can be injected while all nodes are stopped, and so at the same instant as others

#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::nemesis {

// One setting.
struct About {
  std::string_view name;                // in a plan: "targets"
  std::string_view in_schedule = name;  // in schedule.jsonl: "target"
  std::string_view noun = name;         // for messages: what one value is called, "kind of partition"
  std::string_view example = {};        // for messages about a list: "[halves, isolate-leader]"
  std::string_view help = {};           // one line, for `ordeal list faults`
  // Limits for numbers; for durations in nanoseconds. Messages show the reasons in parentheses.
  std::int64_t least = 1, most = std::numeric_limits<std::int64_t>::max();
  std::string_view why_least = {}, why_most = {};
  bool by_doublings = false;  // every doubling is equally likely, so 20 ms come as often as 2 s
  bool thinned_out = true;    // a swarm leaves out some of the choices
  bool often_unsaid = false;  // a schedule omits it if it has its default
  bool negative = false;      // a fault's amount may be negative
};

// A visitor that ignores all settings. Derive from it and define only the functions that are needed.
struct PassOver {
  void choice(const About&, auto, auto) {}
  void drawn(const About&, auto, auto) {}
  void same(const About&, auto, auto) {}
  void plan_only(const About&, auto) {}
};

// The size of the run that faults must fit into, as the plan says.
struct RunSize {
  std::chrono::nanoseconds duration{0};
  int nodes = 0;
  int spares = 0;
  std::vector<std::string> programs{};  // of which a node consists, if the target names several
};

struct Mistake {
  std::string_view setting = {};         // empty: the whole entry
  std::optional<std::size_t> item = {};  // an element of the setting, if that is a list
  std::string what;                      // "applies only to partitions of the kind graph; remove this field"
};

// What the machine must offer for a fault.
enum class Mechanism : std::uint8_t {
  none,
  disks,    // watching the nodes' system calls
  clocks,   // control of the nodes' clocks
  packets,  // a queue that can hold up packets
  reads,    // watching their reads in addition to `disks`, which also slows down every read of a socket
};

// What a fault does to the nodes or links that it targets, while it lasts.
enum class Effect : std::uint8_t {
  down,        // their processes have ended
  restarting,  // their processes end and start again
  frozen,
  cut_off,
  degraded,  // they run and communicate, but slowly or with errors
  request    // the target is only asked to do something
};

// Which nodes are excused for making no progress.
enum class Hurts : std::uint8_t {
  while_it_lasts,  // the struck nodes and links, while the fault lasts
  afterwards_too,  // also the nodes after it has healed, since they may refuse to run
  nobody,
};

// What a target's file must describe.
enum class Ability : std::uint8_t {
  transfer,
  members,
  promotion,
  other_version,
  peer_port,
  names,     // the nodes address each other by names
  programs,  // a node consists of several
  actions,
  noticed_bit_flip,
  noticed_truncation
};

struct Demand {
  Ability ability;
  std::string whose;  // who demands it, for messages: "membership: promote"
};

}  // namespace ordeal::nemesis
