#include "harness/study/shrink/candidate.h"

#include "harness/batch/import/test_importer.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/shrink/fault_script.h"

namespace ordeal::harness {

std::optional<Test> candidate_of_steps(const Test& original, const script::Script& changed) try {
  const Test test = with_script(original, changed);
  return test.unsupported.empty() ? std::optional(test) : std::nullopt;
} catch (const ConfigError&) {
  return std::nullopt;
}

std::optional<Test> candidate_of_faults(const Test& original, const script::Script& changed) try {
  Plan plan = parse_plan(to_yaml(to_plan(changed)), "the candidate", {});
  script::fit_plan(plan, original.target.target, "the candidate");
  return with_schedule(original, plan);
} catch (const ConfigError&) {
  return std::nullopt;
}

}  // namespace ordeal::harness
