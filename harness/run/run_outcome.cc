#include "harness/run/run_outcome.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/run_events.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

RunOutcome outcome_of_signal(int signal) {
  const char* name = ::sigabbrev_np(signal);
  const std::string reason =
      "ordeal ended with " + (name != nullptr ? fmt::format("SIG{}", name) : os::describe_status(signal));
  if (signal == SIGINT || signal == SIGTERM || signal == SIGHUP) {
    return {.status = RunStatus::inconclusive, .end = RunEnd::interrupted, .reason = reason};
  }
  return {.end = os::is_crash(W_EXITCODE(0, signal)) ? RunEnd::crashed : RunEnd::error, .reason = reason};
}

RunEnd stage_of_error(const RunDirectory& run) {
  if (std::filesystem::exists(run.results())) return RunEnd::error;
  std::ifstream history(run.history());  // read as text, because the error may have left a partial event
  if (!history) return RunEnd::not_started;
  for (std::string line; std::getline(history, line);) {
    if (line.find(fmt::format("\"{}\"", stage::load_began)) != std::string::npos) return RunEnd::error;
  }
  return RunEnd::no_cluster;
}

std::string reason_in(const Results& results) {
  const checker::Finding* worst = decisive_finding(results);
  if (worst == nullptr || !results.title.empty()) return results.title;
  const bool names_check = worst->summary.find("not " + worst->check) != std::string::npos;
  return names_check ? worst->summary : fmt::format("{}: {}", worst->check, worst->summary);
}

}  // namespace

const char* label_of(RunStatus status) {
  constexpr const char* labels[] = {"passed", "FAILED", "inconclusive", "HARNESS FAILURE"};
  return labels[static_cast<int>(status)];
}

ExitCode exit_code_of(RunStatus status) {
  constexpr ExitCode codes[] = {ExitCode::valid, ExitCode::violated, ExitCode::inconclusive, ExitCode::harness_failure};
  return codes[static_cast<int>(status)];
}

RunOutcome classify_run(Results results) {
  RunOutcome outcome{.status = RunStatus::passed, .end = RunEnd::checked};
  if (const ExitCode code = exit_code_of(results.verdict); code != ExitCode::valid) {
    outcome.status = code == ExitCode::violated ? RunStatus::failed : RunStatus::inconclusive;
    outcome.reason = reason_in(results);
  } else if (results.overloaded.count() > 0 && 4 * results.overloaded >= results.load_ended - results.load_began) {
    outcome = {.status = RunStatus::inconclusive, .end = RunEnd::overloaded, .reason = "the machine was overloaded"};
  }
  outcome.results = std::move(results);
  return outcome;
}

RunOutcome classify_run(const std::filesystem::path& directory, int wait_status, const Failure& failure) {
  const std::string error = failure.message.substr(0, failure.message.find('\n'));
  if (failure.is_crash) return {.end = RunEnd::crashed, .reason = error, .error = error};
  // A sandbox reports the signal that ended its harness as exit code 128 + signal.
  const int signal = WIFSIGNALED(wait_status) ? WTERMSIG(wait_status) : WEXITSTATUS(wait_status) - 128;
  if (signal > 0 && signal < NSIG) return outcome_of_signal(signal);
  const RunDirectory run(directory);
  const auto code = static_cast<ExitCode>(WEXITSTATUS(wait_status));
  if (code <= ExitCode::inconclusive && std::filesystem::exists(run.results())) return classify_run(results_in(run));
  if (code == ExitCode::inconclusive) {
    return {.status = RunStatus::inconclusive, .end = RunEnd::skipped, .reason = "not supported by the target"};
  }
  std::string reason = "ordeal ended with " + os::describe_status(wait_status);
  if (!error.empty()) reason += ": " + error;
  return {.end = code == ExitCode::usage ? RunEnd::rejected : stage_of_error(run), .reason = reason, .error = error};
}

}  // namespace ordeal::harness
