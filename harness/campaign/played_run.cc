#include "harness/campaign/played_run.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>

#include "harness/children/last_words.h"
#include "harness/cluster/child_status.h"
#include "harness/report/exit_code.h"
#include "harness/report/results.h"
#include "harness/run/run_folder.h"

namespace ordeal::harness {

using checker::Verdict;

RunStatus counted_as(const Results& results) {
  switch (results.verdict) {
    case Verdict::invalid:
    case Verdict::unavailable:  // a target is not blamed for its machine
      return RunStatus::failed;
    case Verdict::unknown:
    case Verdict::not_exercised:
      return RunStatus::silent;
    case Verdict::valid:
      break;
  }
  const bool starved = 4 * results.overloaded >= results.load_ended - results.load_began;
  return results.overloaded.count() > 0 && starved ? RunStatus::silent : RunStatus::passed;
}

// The summary of the finding that determines the fingerprint; if there is none, of the first among the worst findings.
std::string why_not_passed(const Results& results) {
  if (results.verdict == Verdict::valid) {
    return counted_as(results) == RunStatus::silent ? "the machine was overloaded" : "";
  }
  const auto is_worst = [&](const checker::Finding& finding) {
    return finding.verdict == results.verdict && results.fingerprint.starts_with(finding.check);
  };
  auto worst = std::ranges::find_if(results.findings, is_worst);
  if (worst == results.findings.end()) {
    worst = std::ranges::find(results.findings, results.verdict, &checker::Finding::verdict);
  }
  return worst == results.findings.end() ? "" : fmt::format("{}: {}", worst->check, worst->summary);
}

PlayedRun read_played_run(const std::filesystem::path& path, int wait_status, const std::filesystem::path& output) {
  const RunFolder folder(path);
  const int code = WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : -1;
  const bool judged = code >= 0 && code <= static_cast<int>(ExitCode::inconclusive);
  if (!judged || !std::filesystem::exists(folder.results())) {
    return {.why = fmt::format("ordeal ended with {}: {}", describe_status(wait_status), last_words(output))};
  }
  PlayedRun run{.results = results_in(folder)};
  run.outcome = counted_as(*run.results);
  run.why = why_not_passed(*run.results);
  return run;
}

}  // namespace ordeal::harness
