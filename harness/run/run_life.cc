#include "harness/run/run_life.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>

#include "harness/record/directory/compact_directory.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/results/exit_code.h"
#include "harness/record/results/results_json.h"
#include "harness/report/terminal/summary.h"
#include "harness/report/write_reports.h"
#include "harness/run/evidence/behaviors.h"
#include "harness/run/process/guarded_sandbox.h"
#include "harness/run/process/interruption.h"
#include "harness/verdict/diagnosis/traits.h"
#include "os/log.h"

namespace ordeal::harness {

int run_in_sandbox_with_log(const RunDirectory& folder, const std::function<int()>& story, SandboxNetwork network) {
  remember_interruptions();
  const auto inside = [&] {
    os::open_log_file(folder.log());
    return story();
  };
  return run_in_guarded_sandbox(inside, network, folder.log());
}

int check_and_report(const RunCheckInput& input, const Reporting& reporting) {
  const CheckedRun judged = check_run(input);
  const checker::Verdict verdict = judged.results.verdict;
  if (const auto& run = input.folder.path(); coverage_request() != nullptr)
    save_behaviors(run, traits_of(run, input.plan, judged.history), judged.history.faults());
  try {
    if (reporting.save_evidence) reporting.save_evidence(judged);
  } catch (const std::system_error& error) {  // the verdict matters more
    os::log_warning("some evidence was not saved: {}", error.what());
  }
  if (reporting.compact) compact_run(input.folder, verdict);
  write_reports(judged.results, judged.history, input.folder);
  if (reporting.tell) reporting.tell(judged);
  require_agreement(judged, input.folder);
  os::log_to_file(os::LogLevel::info, fmt::format("verdict: {}", checker::to_string(verdict)));
  return static_cast<int>(exit_code_of(verdict));
}

void print_results(const CheckedRun& judged, const std::string& report, bool json) {
  const Results& results = judged.results;
  if (json) {
    fmt::print("{}\n", to_json(results));
  } else {
    fmt::print("{}", to_summary(results, report, colour_on_standard_output(), headlines_of(results, judged.history)));
  }
  std::fflush(stdout);
}

}  // namespace ordeal::harness
