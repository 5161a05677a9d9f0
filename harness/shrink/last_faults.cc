#include "harness/shrink/last_faults.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "harness/config/nemesis_section.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;

nanoseconds load_of(const RecordedRun& run) {
  return run.results->load_ended - run.results->load_began;
}

// Only faults before the failure can have caused it.
std::vector<nemesis::ScheduledFault> before_the_failure(const RecordedRun& run) {
  std::vector<nemesis::ScheduledFault> faults = *run.schedule;
  std::erase_if(faults, [&](const nemesis::ScheduledFault& fault) { return fault.at >= load_of(run); });
  return faults;
}

// The mean time from one fault to the next.
nanoseconds apart(const std::vector<nemesis::FaultSpec>& faults) {
  constexpr milliseconds least(500), usual(1000), most(2000);
  if (faults.size() < 2) return usual;
  const nanoseconds gap = (*faults.back().at - *faults.front().at) / (faults.size() - 1);
  return std::clamp<nanoseconds>(std::chrono::floor<milliseconds>(gap), least, most);
}

// How many were active at the same time.
int together(const std::vector<nemesis::FaultSpec>& faults) {
  std::ptrdiff_t most = 1;
  for (const nemesis::FaultSpec& last : faults) {
    most = std::max(most, std::ranges::count_if(faults, [&](const nemesis::FaultSpec& one) {
                      return *one.at <= *last.at && *last.at < *one.at + one.lasting->most;
                    }));
  }
  return static_cast<int>(most);
}

}  // namespace

std::size_t faults_until_failure(const RecordedRun& run) {
  return before_the_failure(run).size();
}

Plan plan_of_last_faults(const RecordedRun& run, std::size_t most, Whom whom) {
  constexpr seconds before_the_first(1), to_be_seen(5);
  std::vector<nemesis::ScheduledFault> faults = before_the_failure(run);
  nanoseconds earlier(0);
  if (faults.size() > most) {
    faults.erase(faults.begin(), faults.end() - static_cast<std::ptrdiff_t>(most));
    if (!faults.empty()) earlier = std::max<nanoseconds>(nanoseconds(0), faults.front().at - before_the_first);
  }
  Plan plan = run.plan;
  plan.duration = std::min<nanoseconds>(plan.duration, std::chrono::ceil<seconds>(load_of(run) - earlier) + to_be_seen);
  plan.nemesis.faults.clear();
  for (nemesis::ScheduledFault& fault : faults) {
    fault.at = std::chrono::floor<milliseconds>(fault.at - earlier);  // rounded, since people will read it
    fault.lasting = std::chrono::ceil<milliseconds>(std::min(fault.lasting, plan.duration - fault.at));
    fault.lasting = std::max<nanoseconds>(fault.lasting, milliseconds(1));
    if (whom == Whom::as_drawn) fault.aim.reset();
    plan.nemesis.faults.push_back(nemesis::entry_of(fault, node_names(plan.nodes)));
  }
  return plan;
}

Plan again_and_again(Plan plan) {
  plan.duration = seconds(20);
  plan.nemesis.episodes.reset();
  plan.nemesis.interval = apart(plan.nemesis.faults);
  plan.nemesis.at_once = std::min(together(plan.nemesis.faults), plan.nodes);
  for (nemesis::FaultSpec& fault : plan.nemesis.faults) fault.at.reset();
  return plan;
}

}  // namespace ordeal::harness
