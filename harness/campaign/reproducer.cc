#include "harness/campaign/reproducer.h"

namespace ordeal::harness {

Reproducer reproducer_of(const RunFolder& folder, bool use_shrunk) {
  RecordedRun run = read_recorded_run(folder);
  const bool is_plan = std::filesystem::exists(folder.shrunk_plan());
  const std::filesystem::path file = is_plan ? folder.shrunk_plan() : folder.shrunk_scenario();
  if (!use_shrunk || !std::filesystem::exists(file)) return {run};
  if (read_file(file).starts_with(exactly_shrunk_mark)) return {run};
  run.schedule.reset();
  run.scenario.reset();
  if (is_plan) {
    const auto seed = run.plan.seed;
    run.plan = load_plan(file, {});
    run.plan.seed = seed;
  } else {
    run.plan.name = file.stem();
    run.scenario = read_file(file);
  }
  if (is_bundle(folder)) run_locally(run);
  return {run, file.filename()};
}

void retarget(RecordedRun& run) {
  if (!run.schedule) return;
  for (nemesis::ScheduledFault& fault : *run.schedule) fault.aim.reset();
}

}  // namespace ordeal::harness
