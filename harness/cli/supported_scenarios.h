// Which scenarios of configs/scenarios a target can play, and what it lacks for the others: the content of `ordeal list
// scenarios --target NAME`. Asks the target's adapter, if it has one; call it while the process has a single thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/cli/fault_list.h"

namespace ordeal::harness {

// A row for each scenario, with the text `supported` or the first reason why the target cannot run it.
std::vector<ListRow> supported_scenarios(const std::string& target, const std::string& supported);

// A Markdown table with a row for each thing that a target lacks.
std::string table_of_supported_scenarios(const std::vector<std::string>& targets);

}  // namespace ordeal::harness
