#include "harness/campaign/summary/outcome.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "harness/campaign/numbered_run.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// Returns one problem per cause, the most frequent first. Messages that differ only in numbers have the same cause.
std::vector<Problem> problems_by_cause(const std::vector<RunRow>& runs, ProblemKind kind) {
  std::map<std::string, std::vector<const RunRow*>> by_cause;
  for (const RunRow& run : runs) {
    std::string cause = run.why;
    std::erase_if(cause, [](char c) { return c >= '0' && c <= '9'; });
    by_cause[cause].push_back(&run);
  }
  std::vector<std::vector<const RunRow*>> groups;
  for (auto& [cause, group] : by_cause) groups.push_back(std::move(group));
  std::ranges::stable_sort(groups, [](const auto& a, const auto& b) { return a.size() > b.size(); });
  std::vector<Problem> problems;
  for (const std::vector<const RunRow*>& group : groups) {
    const RunRow& first = *group.front();
    const std::string others = group.size() > 1 ? " and " + counted(group.size() - 1, "other") : "";
    problems.push_back({.kind = kind,
                        .subject = fmt::format("run {}", run_label(first.number)),
                        .text = fmt::format("run {}{}: {}", run_label(first.number), others, first.why)});
  }
  return problems;
}

ExitCode exit_code_for(const std::vector<Problem>& problems, int new_failures) {
  const auto has = [&](ProblemKind kind) { return std::ranges::count(problems, kind, &Problem::kind) > 0; };
  if (has(ProblemKind::rejected)) return ExitCode::usage;
  if (has(ProblemKind::aborted)) return ExitCode::harness_failure;
  if (new_failures > 0) return ExitCode::violated;  // a crash in another run does not put a finding in doubt
  if (has(ProblemKind::harness_failure)) return ExitCode::harness_failure;
  return problems.empty() ? ExitCode::valid : ExitCode::inconclusive;
}

}  // namespace

CampaignOutcome outcome_of(const CampaignSummary& night) {
  std::vector<Problem> problems = night.recorded_problems;
  const bool end_is_explained = std::ranges::any_of(problems, [](const Problem& problem) {
    return problem.kind <= ProblemKind::aborted || problem.kind == ProblemKind::stopped_early;
  });
  if (night.campaign.ended.empty() && !end_is_explained) {
    problems.push_back(
        {.kind = ProblemKind::stopped_early, .text = "the campaign was interrupted or is still running"});
  }
  for (Problem& problem : problems_by_cause(night.harness_failures, ProblemKind::harness_failure))
    problems.push_back(std::move(problem));
  if (night.passed + night.failed > 0) {
    for (const std::string& build : night.inconclusive_builds) {
      problems.push_back({.kind = ProblemKind::inconclusive,
                          .subject = build,
                          .text = fmt::format("no run of build {} was conclusive", build)});
    }
    for (const UntestedPart& part : night.untested) {
      if (std::ranges::count(night.inconclusive_builds, part.build) > 0) continue;
      const bool is_implied = !part.name.empty() && std::ranges::any_of(night.untested, [&](const UntestedPart& other) {
        return other.name.empty() && other.build == part.build;
      });
      if (is_implied) continue;
      const std::string subject = (part.name.empty() ? "runs" : "runs " + part.name) +
                                  (night.builds.size() > 1 ? " on build " + part.build : "");
      problems.push_back({.kind = ProblemKind::inconclusive,
                          .subject = subject,
                          .text = fmt::format("none of the {} {} was conclusive: {}", part.runs, subject, part.why)});
    }
  } else if (problems.empty() || night.silent > 0) {
    problems.push_back({.kind = ProblemKind::inconclusive, .text = "no run was conclusive"});
    if (const auto causes = problems_by_cause(night.silent_runs, ProblemKind::inconclusive); !causes.empty())
      problems.back().text += "; " + causes.front().text;
  }
  if (night.new_failures() == 0) {
    for (const std::string& kind : broken_operations(night))
      problems.push_back({.kind = ProblemKind::inconclusive, .subject = kind, .text = kind + " never worked"});
    if (problems.empty() && needs_more_time(night))
      problems.push_back(
          {.kind = ProblemKind::too_short,
           .text = is_too_short(night) ? "too short to mean much" : "the budget ended before all tests had run"});
  }
  std::ranges::stable_sort(problems, {}, &Problem::kind);
  const ExitCode code = exit_code_for(problems, night.new_failures());
  return {.code = code, .problems = std::move(problems)};
}

std::string_view outcome_name(ExitCode code) {
  switch (code) {
    case ExitCode::valid:
      return "passed";
    case ExitCode::violated:
      return "failed";
    case ExitCode::inconclusive:
      return "incomplete";
    case ExitCode::usage:
      return "rejected";
    case ExitCode::harness_failure:
      break;
  }
  return "harness-failure";
}

std::string_view problem_name(ProblemKind kind) {
  constexpr std::array names{"rejected",       "aborted",       "harness-failure", "build-failed",
                             "missing-shards", "stopped-early", "inconclusive",    "too-short"};
  return names.at(static_cast<std::size_t>(kind));
}

}  // namespace ordeal::harness
