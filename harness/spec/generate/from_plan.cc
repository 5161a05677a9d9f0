#include "harness/spec/generate/from_plan.h"

#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness {

nemesis::Schedule schedule_of(const Plan& plan) {
  // A random stream of its own, so that a change to the workload does not change the schedule of a seed.
  constexpr std::uint64_t stream = 0x5c4ed01e;
  const nemesis::NemesisSpec faults = nemesis::feasible(plan.nemesis, node_names(plan.nodes));
  return nemesis::draw_schedule(faults, plan.duration, *plan.seed ^ stream);
}

script::Script from_plan(const Plan& plan, const nemesis::Schedule& schedule) {
  script::Script compiled{.settings = plan, .has_load = true, .exploratory = true};
  for (const nemesis::ScheduledFault& fault : schedule) {
    compiled.steps.push_back({script::Inject{.fault = fault.fault,
                                             .aim = fault.aim,
                                             .seed = fault.draw,
                                             .at = fault.at,
                                             .when = fault.when,
                                             .duration = fault.lasting}});
  }
  compiled.steps.push_back({script::Await{script::Elapsed{plan.duration}}});
  return compiled;
}

nemesis::Schedule schedule_in(const script::Script& script) {
  nemesis::Schedule schedule;
  for (const script::Step& step : script.steps) {
    const auto* one = std::get_if<script::Inject>(&step.action);
    if (one == nullptr || !one->at || !one->duration) continue;
    schedule.push_back({schedule.size() + 1, *one->at, *one->duration, one->fault, one->seed, one->when, one->aim});
  }
  return schedule;
}

}  // namespace ordeal::harness
