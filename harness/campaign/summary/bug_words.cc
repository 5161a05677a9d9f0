#include "harness/campaign/summary/bug_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/report/text/trait_words.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// One for each fingerprint, with an unusual line if one is near the failure in every run.
std::vector<KnownFailure> narrowest_entries(const FailureGroup& group) {
  std::string log;
  for (const std::string& line : group.lines) {
    const auto is_near = [&](const RunRow& run) { return std::ranges::count(run.failures.front().nearby, line) > 0; };
    if (std::ranges::all_of(group.runs, is_near) && (log.empty() || log != group.telltale)) log = line;
  }
  std::set<std::string> fingerprints;
  for (const RunRow& run : group.runs) fingerprints.insert(run.failures.front().fingerprint);
  std::vector<KnownFailure> entries;
  for (const std::string& one : fingerprints)
    entries.push_back({.failure = one, .log = log, .target = group.runs.front().target});
  return entries;
}

}  // namespace

std::string rate_words(const FailureGroup& group, const CampaignSummary& campaign) {
  const auto all = static_cast<std::uint64_t>(campaign.passed) + static_cast<std::uint64_t>(campaign.failed);
  return fmt::format("{} of {} ({:.3g}%)", grouped(group.run_count()), counted(all, "conclusive run"),
                     100.0 * static_cast<double>(group.run_count()) / static_cast<double>(all));
}

std::string size_words(const RunRow& run) {
  return fmt::format("{} and {}", counted(run.ok_operations, "successful operation"),
                     run.faults.empty() ? "no fault" : fmt::format("faults: {}", fmt::join(run.faults, ", ")));
}

std::vector<std::string> evidence_words(const FailureGroup& group) {
  std::vector<std::string> sentences;
  for (const SharedTrait& trait : group.shared) {
    sentences.push_back(fmt::format("{} (in {} of {}, and in {} of {})", trait_words(trait.text), grouped(trait.runs),
                                    counted(group.run_count(), "failed run"), grouped(trait.passed_runs),
                                    counted(group.compared_with, "passed run")));
  }
  if (group.compared_with < fewest_passed_runs) {
    sentences.emplace_back("Too few runs have passed to tell what is unusual.");
  } else if (sentences.empty() && group.run_count() > 1) {
    sentences.emplace_back(
        "These runs share only the kind of failure. No log line or event sets most of them apart from the passed "
        "runs.");
  }
  sentences.insert(sentences.end(), group.reasons.begin(), group.reasons.end());
  return sentences;
}

// A template has no quotation marks or backslashes.
std::string known_entry_text(const FailureGroup& group) {
  std::string text;
  for (const KnownFailure& entry : narrowest_entries(group)) {
    text += fmt::format("- {{failure: {}, target: {}{}}}\n", entry.failure, yaml_scalar(entry.target),
                        entry.log.empty() ? "" : fmt::format(", log: \"{}\"", entry.log));
  }
  return text;
}

std::string also_excused_words(const FailureGroup& group, const std::vector<FailureGroup>& all) {
  const std::vector<KnownFailure> entries = narrowest_entries(group);
  std::string text = fmt::format("It would also excuse any other bug of {} with {}{}.", entries.front().target,
                                 entries.size() == 1 ? "this fingerprint" : "one of these fingerprints",
                                 entries.front().log.empty() ? "" : " and this line near the failure");
  for (const FailureGroup& other : all) {
    const auto runs = std::ranges::count_if(
        other.runs, [&](const RunRow& run) { return are_known(entries, run.failures, run.target, ""); });
    if (other.id != group.id && runs > 0)
      text += fmt::format(" It covers {} of bug {}.", counted(static_cast<std::uint64_t>(runs), "run"), other.id);
  }
  return text;
}

std::vector<std::string> broad_entry_words(const std::vector<FailureGroup>& groups) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> covered;
  for (const FailureGroup& group : groups) {
    if (group.is_known) covered[{group.entry.failure, group.entry.log}].push_back(group.id);
  }
  std::vector<std::string> sentences;
  for (const auto& [entry, ids] : covered) {
    if (ids.size() < 2) continue;
    sentences.push_back(
        fmt::format("The known entry {} covers runs that look like {} different bugs ({}); narrow it with `log`.",
                    entry.first, ids.size(), fmt::join(ids, ", ")));
  }
  return sentences;
}

std::string brief_name(const FailureGroup& group) {
  return fmt::format("bug-{}.txt", group.id);
}

}  // namespace ordeal::harness
