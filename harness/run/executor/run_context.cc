#include "harness/run/executor/run_context.h"

#include <algorithm>

namespace ordeal::harness {

using namespace std::chrono_literals;

Observation RunContext::poll(Duration within, const std::function<Observation()>& observe) const {
  for (const Time began = now();; back_off(began)) {
    Observation observed = observe();
    if (observed.holds == true || !observed.lacking.empty() || must_end() || now() - began > within) return observed;
  }
}

// Polling is most of what a script costs. A state that does not come at once usually waits for a timeout of the target,
// so the pauses grow. A directed test must react quickly; a search gains more from leaving the CPU to other runs.
void RunContext::back_off(Time began) const {
  const Duration waited = now() - began;
  environment.scheduler.sleep(script.is_search() ? std::clamp<Duration>(waited / 3, 5ms, 40ms)
                                                 : std::clamp<Duration>(waited / 10, 5ms, 15ms));
}

bool RunContext::has_active_fault() const {
  return std::ranges::any_of(faults.active(),
                             [](const FaultState& fault) { return !is_request_to_target(fault.step.fault); });
}

}  // namespace ordeal::harness
