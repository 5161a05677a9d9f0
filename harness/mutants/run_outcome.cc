#include "harness/mutants/run_outcome.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <stdexcept>

#include "harness/campaign/campaign_index.h"
#include "harness/children/last_words.h"
#include "harness/config/config_error.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/record/run_events.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// By its exit code. Throws ConfigError if it refused its plan.
bool gave_a_verdict(const EndedRun& run) {
  const int code = WIFEXITED(run.wait_status) ? WEXITSTATUS(run.wait_status) : -1;
  if (code == static_cast<int>(ExitCode::usage)) throw ConfigError(last_words(run.output));
  return code >= 0 && code <= static_cast<int>(ExitCode::inconclusive);
}

bool under_load(const fs::path& history) {
  return read_file(history).find(fmt::format("\"{}\"", stage::load_began)) != std::string::npos;
}

RunOutcome outcome_without_results(const EndedRun& run, const fs::path& history) {
  const std::string words = last_words(run.output);
  RunOutcome outcome;
  if (!WIFEXITED(run.wait_status) || under_load(history)) {
    outcome.end = RunEnd::failed;
    outcome.detail = fmt::format("ordeal itself ended with {}: {}", os::describe_status(run.wait_status), words);
  } else {
    outcome.end = RunEnd::broken;
    outcome.verdict = checker::Verdict::unavailable;
    outcome.detail = "the cluster did not start: " + words;
  }
  return outcome;
}

}  // namespace

RunOutcome outcome_of(const EndedRun& run) {
  const RunFolder folder(run.store / "latest");
  const bool judged = gave_a_verdict(run);
  if (!fs::exists(folder.history())) throw std::runtime_error(last_words(run.output));
  if (!judged || !fs::exists(folder.results())) return outcome_without_results(run, folder.history());
  return outcome_of(results_in(folder));
}

RunOutcome outcome_of_search(const EndedRun& campaign, Seconds length) {
  if (!gave_a_verdict(campaign)) throw std::runtime_error(last_words(campaign.output));
  CampaignIndex index(campaign.store);
  RunOutcome found;
  found.load = found.length = length;
  for (const CampaignRow& night : index.nights("", 1)) {
    for (const RunRow& run : index.runs(night.id)) {
      const RunFolder folder(campaign.store / run.folder);
      if (run.outcome != RunStatus::failed || !fs::exists(folder.results())) continue;
      const RunOutcome one = outcome_of(results_in(folder));
      // If several runs had failed when the search ended, one that proves a bug is worth more than a crash.
      if (found.end == RunEnd::killed || one.end == RunEnd::undecided) continue;
      found.end = one.end;
      found.verdict = one.verdict;
      found.by = one.by;
      found.detail = one.detail;
    }
  }
  return found;
}

}  // namespace ordeal::harness
