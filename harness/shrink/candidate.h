// Turns a changed script into a run that replay() can execute. Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/batch/import/recorded_run.h"
#include "harness/config/target.h"
#include "harness/script/script.h"

namespace ordeal::harness {

enum class ScriptForm : std::uint8_t { plan, scenario };  // a plan's script is that of fault_script.h

std::string file_text(const script::Script& script, ScriptForm form);

// nullopt: the change broke a rule of the settings. For example, a fault names a node that is gone.
std::optional<RecordedRun> candidate_run(const script::Script& script, ScriptForm form, const RecordedRun& original,
                                         const Target& target);

// A step's expectation holds only after all earlier steps. So a shrunk scenario is not strict.
script::Script as_shrunk_scenario(script::Script script);

}  // namespace ordeal::harness
