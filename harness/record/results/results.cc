#include "harness/record/results/results.h"

#include <algorithm>
#include <functional>

#include "checker/pipeline/check_kind.h"
#include "harness/record/logs/crash_signature.h"

namespace ordeal::harness {

void complete_stored(Results& results) {
  if (!results.failures.empty() || results.fingerprint.empty()) return;
  results.failures = {{results.fingerprint, "", results.verdict}};
  for (const auto& [fingerprint, summary] : results.other_fingerprints)
    results.failures.push_back({fingerprint, "", results.verdict, summary});
  for (RunFailure& failure : results.failures) complete_stored(failure);
  RunFailure& first = results.failures.front();
  const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected);
  const bool may_be_crash = first.kind == FailureKind::outage || first.kind == FailureKind::crash ||
                            first.is_of(checker::CheckKind::log_alarms);
  if (crash == results.exits.end() || !may_be_crash) return;
  first.kind = FailureKind::crash;
  first.symptom =
      named_failure(check_name(checker::CheckKind::exits), crash_signature(*crash), "", first.verdict).symptom;
}

const RunFailure& first_failure(const Results& results) {
  static const RunFailure none;
  return results.failures.empty() ? none : results.failures.front();
}

bool is_same_failure(const Results& repetition, const Results& original) {
  if (original.failures.empty()) return repetition.failures.empty();
  const RunFailure& wanted = original.failures.front();
  const auto both_fail = [](const checker::Finding& a, const checker::Finding& b) {
    const checker::CheckKind kind = checker::check_kind(a.check);
    return a.check == b.check && a.verdict == checker::Verdict::invalid && b.verdict == a.verdict &&
           kind != checker::CheckKind::log_alarms && kind != checker::CheckKind::sanitizers;
  };
  const bool share_check =
      std::ranges::find_first_of(repetition.findings, original.findings, both_fail) != repetition.findings.end();
  return std::ranges::any_of(repetition.failures, [&](const RunFailure& failure) {
    if (failure.is_known && !wanted.is_known && failure.symptom != wanted.symptom) return false;
    return failure.family() == wanted.family() && (wanted.kind != FailureKind::inconsistency || share_check);
  });
}

const checker::Finding* commands_finding(const Results& results) {
  const auto found =
      std::ranges::find(results.findings, check_name(checker::CheckKind::commands), &checker::Finding::check);
  return found == results.findings.end() ? nullptr : &*found;
}

const checker::Finding* decisive_finding(const Results& results) {
  const auto found = std::ranges::max_element(results.findings, {}, [&](const checker::Finding& finding) {
    return std::pair(finding.check == first_failure(results).check, finding.verdict);
  });
  return found == results.findings.end() ? nullptr : &*found;
}

OutcomeCounts all_operations(const Results& results) {
  OutcomeCounts all;
  for (const auto& [f, counts] : results.operations) all = all + counts;
  return all;
}

std::vector<NodeExit> unexpected_exits(const Results& results) {
  std::vector<NodeExit> exits = results.exits;
  std::erase_if(exits, [](const NodeExit& exit) { return exit.expected; });
  return exits;
}

std::vector<checker::Finding> worst_first(std::vector<checker::Finding> findings) {
  std::ranges::stable_sort(findings, std::greater(), &checker::Finding::verdict);
  return findings;
}

std::vector<std::pair<std::string, std::uint64_t>> most_frequent_first(
    const std::map<std::string, std::uint64_t>& counts) {
  std::vector<std::pair<std::string, std::uint64_t>> sorted(counts.begin(), counts.end());
  std::ranges::stable_sort(sorted, [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

std::string build_text(const Build& build) {
  return (build.version.empty() ? "" : "version " + build.version + ", ") + "sha256 " + build.sha256;
}

}  // namespace ordeal::harness
