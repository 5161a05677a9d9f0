#include "harness/record/results/results.h"

#include <algorithm>
#include <functional>

#include "checker/pipeline/check_kind.h"

namespace ordeal::harness {

bool fingerprint_matches(std::string_view pattern, std::string_view fingerprint) {
  return pattern.ends_with('*') ? fingerprint.starts_with(pattern.substr(0, pattern.size() - 1))
                                : fingerprint == pattern;
}

bool is_listed_as(std::string_view pattern, const RunFailure& failure) {
  return fingerprint_matches(pattern, failure.fingerprint) ||
         std::ranges::any_of(failure.former_fingerprints, std::bind_front(fingerprint_matches, pattern));
}

const checker::Finding* commands_finding(const Results& results) {
  const auto found =
      std::ranges::find(results.findings, check_name(checker::CheckKind::commands), &checker::Finding::check);
  return found == results.findings.end() ? nullptr : &*found;
}

const checker::Finding* decisive_finding(const Results& results) {
  const auto found = std::ranges::max_element(results.findings, {}, [&](const checker::Finding& finding) {
    return std::pair(results.fingerprint.starts_with(finding.check + "/"), finding.verdict);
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
