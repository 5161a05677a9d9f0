#include "harness/campaign/summary/bug_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "harness/report/text/trait_words.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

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
  std::set<std::string> lines;
  for (const RunRow& run : group.runs) {
    lines.insert(fmt::format("- {{failure: {}/*{}}}\n", run.failures.front().without_fault(),
                             group.telltale.empty() ? "" : fmt::format(", log: \"{}\"", group.telltale)));
  }
  return fmt::to_string(fmt::join(lines, ""));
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
