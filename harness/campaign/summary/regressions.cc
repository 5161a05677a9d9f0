#include "harness/campaign/summary/regressions.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/schema/shell_word.h"

namespace ordeal::harness {
namespace {

const GitBuild* last_good_build(const RunRow& run, const GitBuild& bad, const std::vector<TestedCommit>& tested) {
  std::set<std::string> failing{bad.commit};
  for (const TestedCommit& one : tested) {
    if (one.failures.contains(run.failures.front().without_fault())) failing.insert(one.build.commit);
  }
  const GitBuild* other_build = nullptr;
  for (const TestedCommit& one : tested) {
    if (one.build.repository != bad.repository || failing.contains(one.build.commit)) continue;
    if (!one.passed_plans.contains(run.plan)) continue;
    if (one.build.name == bad.name) return &one.build;
    if (other_build == nullptr) other_build = &one.build;
  }
  return other_build;
}

}  // namespace

TestedCommit tested_commit(const GitBuild& build, const std::vector<RunTally>& tallies,
                           const std::vector<RunRow>& failed) {
  TestedCommit tested{.build = build};
  for (const RunTally& tally : tallies) {
    if (tally.build == build.name && tally.outcome == RunStatus::passed) tested.passed_plans.insert(tally.plan);
  }
  for (const RunRow& run : failed) {
    if (run.build != build.name) continue;
    for (const RunFailure& failure : run.failures) tested.failures.insert(failure.without_fault());
  }
  return tested;
}

std::string suggest_bisect(const std::vector<RunRow>& failed, const std::vector<GitBuild>& builds,
                           const std::vector<TestedCommit>& tested, const std::filesystem::path& store) {
  for (const RunRow& run : failed) {
    const auto bad = std::ranges::find(builds, run.build, &GitBuild::name);
    if (bad == builds.end() || run.kept == Kept::nothing || run.is_further_failure) continue;
    if (const GitBuild* good = last_good_build(run, *bad, tested)) {
      return fmt::format("ordeal bisect {} --good {:.12} --bad {:.12}", shell_word((store / run.folder).string()),
                         good->commit, bad->commit);
    }
  }
  return "";
}

}  // namespace ordeal::harness
