#include "harness/report/text/verdict_words.h"

#include <algorithm>

#include "checker/pipeline/check_kind.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

struct Words {
  const char* word = "";
  const char* meaning = "";
};

Words wording(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid:
      return {"VALID", "All checks passed."};
    case Verdict::not_exercised:
      return {"NOT EXERCISED", "Inconclusive: the run did not exercise the target enough."};
    case Verdict::unknown:
      return {"UNKNOWN", "Inconclusive: at least one check could not reach a verdict."};
    case Verdict::unavailable:
      return {"UNAVAILABLE", "The target crashed, stalled or leaked resources. No safety violation was found."};
    case Verdict::invalid:
      return {"INVALID", "The target violated a safety property."};
  }
  return {};
}

}  // namespace

std::string verdict_word(Verdict verdict) {
  return wording(verdict).word;
}

std::string verdict_meaning(Verdict verdict) {
  return wording(verdict).meaning;
}

std::string verdict_meaning(Verdict verdict, const std::vector<checker::Finding>& findings) {
  const auto is_decisive = [&](const checker::Finding& finding) { return finding.verdict == verdict; };
  if (verdict >= Verdict::unavailable && std::ranges::count_if(findings, is_decisive) == 1 &&
      checker::check_kind(std::ranges::find_if(findings, is_decisive)->check) == checker::CheckKind::commands) {
    return verdict == Verdict::invalid
               ? "A test command reported a failure."
               : "A test command could not complete. The cause may be in the command or in the target.";
  }
  const auto is_alarm = [](const checker::Finding& one) { return one.check == "log-alarms"; };
  const auto is_crash = [](const checker::Finding& one) {
    return one.check == "exits" && one.verdict > Verdict::unknown;
  };
  const auto is_other = [&](const checker::Finding& one) { return is_decisive(one) && !is_alarm(one); };
  if (verdict == Verdict::invalid && std::ranges::any_of(findings, is_decisive) &&
      std::ranges::none_of(findings, is_other))
    return std::ranges::any_of(findings, is_crash)
               ? "A node crashed, and a log line is an alarm. No other check found a safety violation."
               : "A node logged an alarm. No other check found a safety violation.";
  std::string incomplete;
  for (const checker::Finding& finding : findings) {
    if (finding.skipped || !finding.not_checked.empty()) incomplete += (incomplete.empty() ? "" : ", ") + finding.check;
  }
  if (verdict != Verdict::valid || incomplete.empty()) return verdict_meaning(verdict);
  return "No check failed. Skipped or partial: " + incomplete + ".";
}

bool is_calibration(const Results& results) {
  return results.plan == "calibration" && results.load_began.count() == 0 && results.faults.empty();
}

std::string finding_label(const checker::Finding& finding) {
  if (finding.verdict != Verdict::valid) return checker::to_string(finding.verdict);
  return finding.skipped ? "skipped" : finding.not_checked.empty() ? "valid" : "partial";
}

}  // namespace ordeal::harness
