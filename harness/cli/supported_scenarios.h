// Which scenarios of configs/scenarios a target can play, and what it lacks for the others: the content of `ordeal list
// scenarios --target NAME`. Asks the target's adapter, if it has one; call it while the process has a single thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/campaign/campaign.h"
#include "harness/cli/fault_list.h"

namespace ordeal::harness {

// A row for each scenario, with the text `supported` or the first reason why the target cannot run it.
std::vector<ListRow> supported_scenarios(const std::string& target, const std::string& supported);

// A Markdown table with a row for each thing that a target lacks.
std::string table_of_supported_scenarios(const std::vector<std::string>& targets);

// Removes the scenarios that none of the campaign's builds supports, and the plans that all of them exclude. Prints
// what it has removed, and which addition to a target file would enable the most. Throws ConfigError if nothing is
// left.
void leave_out_unsupported(Campaign& campaign, const std::function<void(const std::string&)>& print);

}  // namespace ordeal::harness
