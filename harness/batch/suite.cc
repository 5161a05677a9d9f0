#include "harness/batch/suite.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <map>
#include <set>

#include "harness/batch/run_batch.h"
#include "harness/record/results/results_json.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

bool is_single_test(const Suite& suite) {
  return suite.rows.size() == 1 && !suite.is_matrix;
}

bool is_known(const RunOutcome& outcome) {
  return outcome.results && first_failure(*outcome.results).is_known;  // new failures come first
}

class SuiteTable {
 public:
  explicit SuiteTable(const Suite& suite) : suite_(suite) {}

  void add(const std::string& title, const RunOutcome& outcome, const std::filesystem::path& directory = {}) {
    ++(outcome.end == RunEnd::skipped ? skipped_ : counts_[outcome.status]);
    const std::chrono::duration<double> length = outcome.results ? outcome.results->ended : std::chrono::seconds(0);
    fmt::print(stderr, "{}", outcome.log);
    fmt::print(to_, "{:<36} {:<13} {:6.1f} s  {}\n", title, label(outcome), length.count(), outcome.reason);
    const bool is_expected =
        is_known(outcome) || outcome.status == (suite_.is_matrix ? RunStatus::failed : RunStatus::passed);
    if (!is_expected && std::filesystem::exists(directory)) fmt::print(to_, "{:<36} {}\n", "", as_typed(directory));
    if (outcome.results && !suite_.is_matrix) print_gaps(*outcome.results);
    std::fflush(stdout);
    if (suite_.json && outcome.results) results_.push_back(to_json(*outcome.results));
    if (is_expected || (outcome.end == RunEnd::skipped && suite_.may_skip)) return;
    if (outcome.results && (to_read_.empty() || outcome.status == RunStatus::failed)) to_read_ = directory;
    code_ = worse(code_, worse(ExitCode::inconclusive, exit_code_of(outcome.status)));
  }

  // `runs` excludes the skipped ones. Returns the exit code.
  int finish(std::size_t runs) {
    const std::size_t passed = counts_[RunStatus::passed], failed = counts_[RunStatus::failed],
                      inconclusive = counts_[RunStatus::inconclusive], errors = counts_[RunStatus::harness_failure];
    const std::size_t missing = runs - passed - failed - inconclusive - errors;
    if (missing > 0) fmt::print(to_, "interrupted; {} of {} were not run\n", missing, runs);
    fmt::print(to_, "{}, {} skipped{}{}\n",
               suite_.is_matrix ? fmt::format("mutants: {} killed, {} survived", failed, passed)
                                : fmt::format("{} passed, {} failed", passed, failed),
               skipped_, inconclusive > 0 ? fmt::format(", {} inconclusive", inconclusive) : "",
               errors > 0 ? ", " + counted(errors, "harness failure") : "");
    if (suite_.json) fmt::print(fmt::runtime(is_single_test(suite_) ? "{}\n" : "[{}]\n"), fmt::join(results_, ",\n"));
    if (!suite_.json && !to_read_.empty()) print_next({"report", as_typed(to_read_)});
    const bool is_incomplete = missing > 0 || (runs == 0 && !suite_.is_matrix);
    return static_cast<int>(worse(code_, is_incomplete ? ExitCode::inconclusive : ExitCode::valid));
  }

 private:
  std::string label(const RunOutcome& outcome) const {
    if (outcome.end == RunEnd::skipped) return "skipped";
    if (outcome.status == RunStatus::harness_failure) return "ERROR";
    if (is_known(outcome)) return "known failure";
    if (outcome.status == RunStatus::passed) return suite_.is_matrix ? "SURVIVED" : "passed";
    return suite_.is_matrix && outcome.status == RunStatus::failed ? "killed" : checker::to_string(outcome.verdict());
  }

  // What the target or the machine never supports is mentioned for the first test only.
  void print_gaps(const Results& results) {
    const std::string missing = fmt::format("missing on this machine: {}", fmt::join(results.missing, ", "));
    if (!results.missing.empty() && mentioned_.insert(missing).second)
      fmt::print(to_, "  note: {}; see `ordeal doctor`\n", for_terminal(missing));
    for (const checker::Finding& finding : results.findings) {
      const std::string skipped = fmt::format("{} was skipped: {}", finding.check, finding.summary);
      if (finding.skipped && results.verdict == checker::Verdict::valid && mentioned_.insert(skipped).second)
        fmt::print(to_, "  note: {}\n", for_terminal(skipped));
      for (const std::string& gap : finding.not_checked) fmt::print(to_, "  warning: {}\n", for_terminal(gap));
    }
  }

  const Suite& suite_;
  std::FILE* const to_ = suite_.json ? stderr : stdout;
  std::vector<std::string> results_;  // as JSON
  std::map<RunStatus, std::size_t> counts_;
  std::set<std::string> mentioned_;
  std::filesystem::path to_read_;  // a run with an unexpected result
  std::size_t skipped_ = 0;
  ExitCode code_ = ExitCode::valid;
};

}  // namespace

int run_suite(const Suite& suite, const RunOptions& options) {
  remember_interruptions();
  outlive_readers();
  SuiteTable table(suite);
  std::vector<RunSpec> runs;
  std::vector<std::string> titles;
  for (const auto& [title, test] : suite.rows) {
    if (!test.unsupported.empty()) {
      table.add(title, {.status = RunStatus::inconclusive, .end = RunEnd::skipped, .reason = test.unsupported});
      continue;
    }
    titles.push_back(title);
    runs.push_back({.test = test,
                    .print_steps = options.output == RunOptions::Output::log,
                    .series = options.store / test.settings().name});
  }
  if (!is_single_test(suite)) {
    const auto print = [&](const RunSpec& run, const RunOutcome& outcome) {
      table.add(titles[run.id], outcome, run.directory);
    };
    run_in_order(runs, print, {.jobs = suite.jobs});
  } else if (!runs.empty()) {
    const EndedRun run = run_test(runs.front().test, options);
    RunOutcome outcome = run.outcome();
    // As with `ordeal run`, the exit code of a single run is its verdict. The row still mentions the overload.
    if (outcome.end == RunEnd::overloaded) outcome.status = RunStatus::passed;
    table.add(titles.front(), outcome, run.directory);
  }
  return table.finish(runs.size());
}

}  // namespace ordeal::harness
