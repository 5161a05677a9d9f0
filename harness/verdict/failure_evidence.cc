#include "harness/verdict/failure_evidence.h"

#include <re2/re2.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"

namespace ordeal::harness {

LogTiming log_timing_of(const Results& results, const HistoryDigest& history, const RunDirectory& folder) {
  const std::filesystem::path samples = folder.path() / samples_file;
  return {.zero = results.zero_unix,
          .end = results.ended,
          .ready = results.load_began,
          .clock_faults = std::ranges::count(history.faults(), "clock", &FaultSpan::kind) > 0,
          .samples = std::filesystem::exists(samples) ? RunSamples::from_csv(read_file(samples)) : RunSamples()};
}

std::vector<FailureMoment> first_log_alarm(const Results& results, const RunDirectory& folder,
                                           const LogTiming& timing) {
  static const RE2 place(R"(^(nodes/\w+/\w+\.log):(\d+): )");
  std::vector<FailureMoment> moments;
  for (const checker::Finding& finding : results.findings) {
    if (checker::check_kind(finding.check) != checker::CheckKind::log_alarms) continue;
    if (finding.verdict != checker::Verdict::invalid || finding.details.empty()) continue;
    std::string file;
    std::uint64_t number = 0;
    if (!RE2::PartialMatch(finding.details.front(), place, &file, &number)) continue;
    read_timed_log(folder.path() / file, timing, [&](const LogLine& line) {
      const bool is_vague = line.time - line.earliest > std::chrono::milliseconds(100);
      if (line.number == number)
        moments.push_back({line.time, line.node + (is_vague ? " has logged by now: " : " logs: ") + line.text});
    });
  }
  return moments;
}

FailureWindow locate_failure(const Results& results, const HistoryDigest& history, const RunDirectory& folder) {
  return failure_window(results, history, first_log_alarm(results, folder, log_timing_of(results, history, folder)));
}

}  // namespace ordeal::harness
