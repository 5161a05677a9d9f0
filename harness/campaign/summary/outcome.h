// The outcome of a campaign. The page, the summary, JSON, JUnit, the notification and the exit code all present this
// value, and none of them decides anything itself. Pure; any thread.

#pragma once

#include <string_view>
#include <vector>

#include "harness/campaign/index/problem.h"
#include "harness/campaign/summary/campaign_summary.h"
#include "harness/record/results/exit_code.h"

namespace ordeal::harness {

struct CampaignOutcome {
  ExitCode code = ExitCode::valid;  // valid only if there is neither a new failure nor a problem
  std::vector<Problem> problems{};  // the most serious first
};

CampaignOutcome outcome_of(const CampaignSummary& night);

// The names in campaign.json. Scripts rely on them.
std::string_view outcome_name(ExitCode code);     // "passed", "failed", "incomplete", ...
std::string_view problem_name(ProblemKind kind);  // "build-failed", ...

}  // namespace ordeal::harness
