#include "harness/spec/plan/timeouts.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using std::chrono::nanoseconds;

constexpr nanoseconds least = 2s, most = 10s;  // a client that waits longer would do too little
constexpr nanoseconds margin = 500ms;          // time for the answer itself

nanoseconds longest_pause(const nemesis::NemesisSpec& nemesis) {
  nanoseconds longest = 0ns;
  for (const nemesis::FaultSpec& fault : nemesis.faults) {
    if (!std::holds_alternative<nemesis::PauseSpec>(fault.what)) continue;
    // A pause that no client can outlast tests the failover, which needs clients that try again.
    const nemesis::DurationRange lasting = fault.lasting.value_or(nemesis.lasting);
    if (lasting.least <= most) longest = std::max(longest, lasting.most);
  }
  return longest;
}

}  // namespace

nanoseconds usual_timeout(const nemesis::NemesisSpec& nemesis) {
  return std::clamp(longest_pause(nemesis) + margin, least, most);
}

std::optional<std::string> impatience(const Plan& plan) {
  const nanoseconds pause = longest_pause(plan.nemesis);
  if (plan.timeout.most > pause) return std::nullopt;
  return fmt::format(
      "timeout: {} is not longer than the pauses of this plan, up to {}, so clients may miss stale responses from a "
      "resumed leader; set timeout: {}, or shorten the pauses",
      plan_duration(plan.timeout.most), plan_duration(pause), plan_duration(pause + margin));
}

}  // namespace ordeal::harness
