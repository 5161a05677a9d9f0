// Injects faults, observes their effect, and heals them. One thread at a time (that of the nemesis).
//
// Evidence is what was *observed*, never what was intended. A partition that dropped no packet, or a kill that found no
// process, had no effect, and the evidence says so.
//
// make_injector() handles all kinds of faults. Behind it, each mechanism has an injector of its own (injectors.h).

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/inject/cluster.h"
#include "nemesis/plan/aim.h"
#include "nemesis/plan/corruptible_files.h"
#include "nemesis/plan/fault.h"
#include "nemesis/plan/loss.h"
#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

struct Evidence {
  bool effect = false;
  std::vector<std::pair<std::string, std::int64_t>> counts{};  // "dropped_packets": 112, "processes_stopped": 1
  std::string note{};                                          // why there was no effect, or what else was seen
  std::vector<Loss> losses{};                                  // of a power failure; of each node the oldest ones
  std::optional<Nodes> voters{};  // for a change of the members: who votes now; empty: unknown, since it is not done
};

class Control;

class Injector {
 public:
  virtual ~Injector() = default;

  // Chooses what the fault strikes if it is injected now.
  virtual Aim aim(const ScheduledFault& fault, const ClusterView& view) {
    return fault.aim ? *fault.aim : aim_of(fault.fault, view, fault.draw);
  }
  // Throws std::runtime_error, naming the node, the mechanism and the cure, if the machine refuses.
  virtual Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) = 0;
  // Ends the fault, and verifies that. Returns the evidence of the whole time. Asserts that `id` is active.
  virtual Evidence heal(std::uint64_t id) = 0;
  // Does the pending actions of active faults, such as the next kill of a crash loop. Returns when the next one is due.
  virtual std::chrono::steady_clock::time_point act() { return std::chrono::steady_clock::time_point::max(); }
  // Call it when everything is healed. Finishes what heal() had to leave undone, and returns what is still not as
  // before; nullopt: nothing.
  virtual std::optional<std::string> settle(std::chrono::milliseconds /*within*/) { return std::nullopt; }
};

// `control` is needed for transfers and changes of the members. `corruptible`: the files that corrupt-file may damage.
// The cluster and `control` must outlive the injector.
std::unique_ptr<Injector> make_injector(Cluster& cluster, Control* control = nullptr,
                                        std::vector<CorruptibleFiles> corruptible = {});

// The id of the pause by which the harness itself stops all nodes for a moment. Faults are numbered from 1, and their
// evidence does not mention it.
constexpr std::uint64_t freeze_id = 0;

// A fault may consist of others, such as the kills of a crash loop. Each of them is injected and healed separately,
// with a number that no fault of a schedule has.
constexpr std::uint64_t part_of(std::uint64_t id, std::uint64_t part) {
  return (part + 1) << 40 | id;
}
constexpr std::uint64_t whole_of(std::uint64_t id) {  // the number that users know
  return id & ((std::uint64_t{1} << 40) - 1);
}

}  // namespace ordeal::nemesis
