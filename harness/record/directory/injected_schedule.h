// The schedule of a run as the faults really struck, so that it can be replayed. Pure; one thread.
//
//   drawn     at 4.0 s   kill the leader
//   history   injected: began 4.35 s after the load did, since nobody led before; node n2
//   replayed  at 4.35 s  kill n2
//
// A fault that was healed late, as on a slow machine, lasts as long again.
//
// Faults that struck nobody are left out. A fault that waited for an event waits for it again, and a change of the
// members is chosen again with the same random draw, since both depend on what the target does. Faults that were still
// to come when the load ended early are kept as they were drawn.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>

#include "checker/event.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

class InjectedSchedule {
 public:
  explicit InjectedSchedule(nemesis::Schedule drawn) : drawn_(std::move(drawn)) {}

  void observe(const checker::Event& event);  // the events of the run's history, in order
  nemesis::Schedule schedule() const;

 private:
  struct Strike {
    std::chrono::nanoseconds at{0};      // since the start of the load
    nemesis::Aim aim{};                  // empty: it struck nobody
    std::chrono::nanoseconds healed{0};  // since the start of the load; 0: it was not
  };

  nemesis::Schedule drawn_;
  std::chrono::nanoseconds load_began_{0};
  std::map<std::uint64_t, Strike> strikes_;  // by the fault's id
};

}  // namespace ordeal::harness
