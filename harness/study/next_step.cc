#include "harness/study/next_step.h"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "harness/record/directory/test_files.h"
#include "harness/record/results/results.h"
#include "harness/study/shrink/shrink_rules.h"

namespace ordeal::harness {

namespace {

// A fix may have changed the user's target file, which the copy in a run directory does not show.
std::string current_target(const std::string& target) {
  const std::string original = original_target(target);
  return original != target && original.starts_with('/') && original.ends_with(".yaml") ? as_typed(original) : original;
}

CommandArguments with_binary(CommandArguments arguments, const std::string& binary) {
  if (!binary.empty()) arguments.insert(arguments.end(), {"--binary", binary});
  return arguments;
}

}  // namespace

CommandArguments search_command(const std::string& target, const std::string& binary) {
  return with_binary({"campaign", "general", "--target", current_target(target), "--stop-on-failure"}, binary);
}

CommandArguments target_check_command(const std::string& target, const std::string& binary) {
  return with_binary({"targets", "check", current_target(target)}, binary);
}

CommandArguments step_after(const RunDirectory& run) try {
  const std::string path = as_typed(std::filesystem::weakly_canonical(run.path()));  // store/latest moves
  const Results results = results_in(run);
  if (results.verdict == checker::Verdict::valid) return search_command(as_typed(run.target()), results.build.program);
  if (results.fingerprint.empty()) {
    if (all_operations(results).ok == 0 && commands_finding(results) == nullptr)
      return target_check_command(as_typed(run.target()), "");
    return {"replay", path, "--real-time", "--times", "3", "--jobs", "1"};
  }
  const bool is_shrunk = exists(run.regression()) || exists(run.shrunk_scenario()) || exists(run.shrunk_plan());
  if (is_shrunk || exists(run.not_shrunk()) || results.plan == regression_name || needs_control(results))
    return {"report", path, "--bundle"};
  constexpr int runs_to_shrink = 30;
  const auto budget = std::chrono::ceil<std::chrono::minutes>(runs_to_shrink * results.ended);
  return {"shrink", path, "--regression", "--budget",
          std::to_string(std::clamp<std::int64_t>(budget.count(), 2, 30)) + "m"};
} catch (const std::runtime_error&) {  // the results are missing or damaged
  return {"check", as_typed(run.path())};
}

}  // namespace ordeal::harness
