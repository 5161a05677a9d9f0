// Fits the plans of a campaign to a build before the first run. Call it while the process has a single thread.

#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "harness/batch/import/test_importer.h"
#include "harness/campaign/campaign.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

// Calibrates the build, and sets its `files` and the plans' `timeout` and `fits`. An empty `binary` is the target's
// own. Throws ConfigError if a plan cannot run on the build. The importer must outlive the runs.
void fit_campaign(Campaign& campaign, std::size_t build, const std::filesystem::path& binary, TestImporter& importer);

struct SimulationTrial {
  bool can_simulate = true;  // also if the run showed a failure of the target
  std::string problem{};     // empty: the run passed, or was not needed
  RunOutcome outcome{};      // it is a failure only if the simulator is not to blame
};

// After fit_campaign(), sets the plans' `can_simulate` from a short run. That run replaces `directory`, and is kept
// unless it passes.
SimulationTrial try_simulation(Campaign& campaign, std::size_t build, const std::filesystem::path& directory);

TestRequest request_of(const Campaign& campaign, const CampaignPlan& plan, const BuildRecipe& build);

// Removes the scenarios that none of the campaign's builds supports, and the plans that all of them exclude. Prints
// what it has removed, and which addition to a target file would enable the most. Throws ConfigError if nothing is
// left.
void leave_out_unsupported(Campaign& campaign, const std::function<void(const std::string&)>& print);

}  // namespace ordeal::harness
