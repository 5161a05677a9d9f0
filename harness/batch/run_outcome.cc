#include "harness/batch/run_outcome.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/children/last_words.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"
#include "os/process.h"

namespace ordeal::harness {

using checker::Verdict;

namespace {

// The signal that ended a run; 0: none did. A sandbox reports the signal of its harness as exit code 128 + signal.
int signal_of_run(int wait_status) {
  if (WIFSIGNALED(wait_status)) return WTERMSIG(wait_status);
  const int signal = WEXITSTATUS(wait_status) - 128;
  return signal > 0 && signal < NSIG ? signal : 0;
}

// The error by which a run reports that the harness in its sandbox crashed; empty: there is none.
std::string reported_crash(const std::filesystem::path& output) {
  constexpr std::string_view error = "ordeal: error: ";
  std::ifstream in(output);
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with(std::string(error) + "ordeal crashed: ")) return line.substr(error.size());
  }
  return "";
}

// What the C or C++ runtime printed before it aborted ordeal; empty: nothing. Quoted output of nodes is indented, so
// their assertions do not match.
std::string abort_message(const std::filesystem::path& output) {
  std::ifstream in(output);
  for (std::string line; std::getline(in, line);) {
    // "ordeal: /src/run/recorder.cc:77: void check(const Event&): Assertion `x' failed."
    const std::size_t assertion = line.find(": Assertion `");
    if (line.starts_with("ordeal: ") && !line.starts_with("ordeal: error: ") && assertion != std::string::npos) {
      const std::size_t begin = std::strlen("ordeal: ");
      const std::filesystem::path place = line.substr(begin, line.find(": ", begin) - begin);
      return place.filename().string() + line.substr(assertion);
    }
    if (line.starts_with("terminate called")) {
      std::string what;
      return std::getline(in, what) && what.starts_with("  what():") ? line + what.substr(1) : line;
    }
  }
  return "";
}

std::string why_no_verdict(int wait_status, const std::filesystem::path& output) {
  const int signal = signal_of_run(wait_status);
  const char* name = signal == 0 ? nullptr : ::sigabbrev_np(signal);
  const std::string end = name != nullptr ? fmt::format("SIG{}", name) : os::describe_status(wait_status);
  // After a signal the last line is only progress output. Otherwise it is the error.
  const std::string reason = signal != 0 ? abort_message(output) : last_words(output);
  return fmt::format("ordeal ended with {}{}{}", end, reason.empty() ? "" : ": ", reason);
}

}  // namespace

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
  if (worst == results.findings.end()) return "";
  if (worst->summary.find("not " + worst->check) != std::string::npos)
    return worst->summary;  // it names the check already
  return fmt::format("{}: {}", worst->check, worst->summary);
}

PlayedRun read_played_run(const std::filesystem::path& path, int wait_status, const std::filesystem::path& output) {
  // A crash counts even if the run went on to a verdict, as a scenario does that is repeated.
  if (std::string crash = reported_crash(output); !crash.empty()) {
    return {.outcome = RunStatus::harness_failure, .why = std::move(crash), .crashed = true};
  }
  const RunFolder folder(path);
  const int code = WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : -1;
  const bool judged = code >= 0 && code <= static_cast<int>(ExitCode::inconclusive);
  if (!judged || !std::filesystem::exists(folder.results())) {
    const int signal = signal_of_run(wait_status);
    const bool was_stopped = signal == SIGINT || signal == SIGTERM || signal == SIGHUP;
    const bool was_skipped = code == static_cast<int>(ExitCode::inconclusive);
    return {.outcome = was_stopped || was_skipped ? RunStatus::silent : RunStatus::harness_failure,
            .why = why_no_verdict(wait_status, output),
            .crashed = os::is_crash(W_EXITCODE(0, signal))};
  }
  PlayedRun run{.results = results_in(folder)};
  run.outcome = counted_as(*run.results);
  run.why = why_not_passed(*run.results);
  return run;
}

}  // namespace ordeal::harness
