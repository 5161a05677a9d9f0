#include "harness/report/text/coverage_words.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/report/text/verdict_words.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

std::string coverage_words(const Results& results) {
  const RunCoverage& coverage = results.coverage;
  if (coverage.situations.empty() || is_calibration(results)) return "";
  const auto came = std::ranges::count_if(coverage.situations, [](const auto& one) { return one.times > 0; });
  const auto hidden = std::ranges::count_if(coverage.situations, [](const auto& one) { return !one.visible; });
  std::string text = fmt::format("{} of {} coverage points reached, {} per minute", came, coverage.situations.size(),
                                 counted(coverage.a_minute, "hit"));
  if (hidden > 0) text += fmt::format("; {} of the others not observable", hidden);
  const CoveragePoint& first = coverage.situations.front();
  // A violation is one, however short the run, and a scenario proves what its steps say.
  const bool proves =
      results.verdict == checker::Verdict::invalid ||
      std::ranges::count(results.findings, check_name(checker::CheckKind::steps), &checker::Finding::check) > 0;
  if (first.times == 0 && first.visible && !proves) return "weak coverage: no leader was elected under load; " + text;
  return text;
}

std::string fault_count_words(const std::map<std::string, std::uint64_t>& times_by_fault) {
  std::string text;
  for (const auto& [kind, times] : most_frequent_first(times_by_fault)) {
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", kind, grouped(times));
  }
  return text;
}

}  // namespace ordeal::harness
