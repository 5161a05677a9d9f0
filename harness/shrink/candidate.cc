#include "harness/shrink/candidate.h"

#include "harness/config/config_error.h"
#include "harness/script/scenario.h"
#include "harness/shrink/fault_script.h"

namespace ordeal::harness {

script::Script as_shrunk_scenario(script::Script script) {
  script.settings.name = "shrunk-scenario";
  script.description = "The steps that reproduce a recorded failure";
  script.strict = false;
  return script;
}

std::string file_text(const script::Script& script, ScriptForm form) {
  return form == ScriptForm::plan ? to_yaml(to_plan(script)) : to_yaml(script);
}

std::optional<RecordedRun> candidate_run(const script::Script& script, ScriptForm form, const RecordedRun& original,
                                         const Target& target) {
  RecordedRun run{.plan = form == ScriptForm::plan ? to_plan(script) : script.settings,
                  .target_yaml = original.target_yaml,
                  .build = original.build};
  run.plan.seed = original.plan.seed;
  try {
    if (form == ScriptForm::plan) {
      parse_plan(file_text(script, form), "the candidate", {});
    } else {
      run.scenario = file_text(script, form);
      script::parse_scenario(*run.scenario, script.settings.name + ".yaml", target.name);
    }
  } catch (const ConfigError&) {
    return std::nullopt;
  }
  return run;
}

}  // namespace ordeal::harness
