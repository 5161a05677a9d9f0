// Recognizes a failure that one commit shows and another does not. Pure; any thread.

#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

// What one campaign saw of one build from Git.
struct TestedCommit {
  GitBuild build{};
  std::set<std::string> passed_plans{};
  std::set<std::string> failures{};  // without their faults
};

TestedCommit tested_commit(const GitBuild& build, const std::vector<RunTally>& tallies,
                           const std::vector<RunRow>& failed);

// The `ordeal bisect` command for the first suitable run of a failure; empty: there is none. The good commit has passed
// the run's plan and has never shown the failure. Earlier commits of the same build take precedence over other builds.
// `builds` belong to the campaign of the runs. `tested` has the newest campaign first.
std::string suggest_bisect(const std::vector<RunRow>& failed, const std::vector<GitBuild>& builds,
                           const std::vector<TestedCommit>& tested, const std::filesystem::path& store);

}  // namespace ordeal::harness
