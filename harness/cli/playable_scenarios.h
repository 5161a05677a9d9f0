// Which scenarios of configs/scenarios a target can play, and what it lacks for the others: the content of `ordeal list
// scenarios --target NAME`. Asks the target's adapter, if it has one; call it while the process has a single thread.

#pragma once

#include <string>
#include <vector>

#include "harness/campaign/campaign.h"
#include "harness/cli/fault_list.h"

namespace ordeal::harness {

// A row for each scenario, with the text `supported` or the first reason why the target cannot run it.
std::vector<ListRow> playable_scenarios(const std::string& target, const std::string& supported);

// A Markdown table with a row for each thing that a target lacks.
std::string table_of_playable_scenarios(const std::vector<std::string>& targets);

// Takes the scenarios out that none of the campaign's builds can play, and returns how many. Throws ConfigError if
// nothing would be left.
std::size_t leave_out_unplayable(Campaign& campaign);

}  // namespace ordeal::harness
