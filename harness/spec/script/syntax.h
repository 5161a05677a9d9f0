// The syntax of single steps (see spec/schema/keys.h). The readers throw ConfigError, and leave names to names.h. Pure;
// any thread.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/spec/schema/keys.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness::script {

// One key for each kind of action. Returns the action that was read. `script` has the file's top-level settings.
std::optional<Action> describe_action(Keys& keys, const Script& script);

// `kind` is the step's key, which fault_step_kind() chooses for printing.
void describe_fault(Keys& keys, Inject& inject, std::string_view kind, const Plan& plan);
std::string fault_step_kind(const Inject& inject);

const ValueType<Names>& a_name_list();  // or a single name
ValueType<bool> a_yes_or_no();

// The fault of a `delay` step.
nemesis::Packets constant_delay(Duration by, bool reorder);

}  // namespace ordeal::harness::script
