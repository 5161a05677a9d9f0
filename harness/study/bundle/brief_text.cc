#include "harness/study/bundle/brief_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "harness/report/text/trait_words.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

// At most `most` + 2 lines. Of a longer list, the end matters most, because it leads to the failure.
std::string brief_section(const std::string& caption, std::vector<std::string> lines, std::size_t most) {
  if (lines.empty()) return "";
  if (lines.size() > most) {
    const auto omitted = lines.begin() + static_cast<std::ptrdiff_t>(most / 3);
    *omitted = fmt::format("({} omitted)", counted(lines.size() - most + 1, "line"));
    lines.erase(omitted + 1, lines.end() - static_cast<std::ptrdiff_t>(most - most / 3 - 1));
  }
  std::string text = elided(for_terminal(caption), 400) + "\n";
  for (const std::string& line : lines) text += "  " + elided(for_terminal(line), 600) + "\n";
  return text + "\n";
}

}  // namespace

std::string brief_text(const Issue& issue, const BriefContext& context) {
  const Results& results = issue.results;
  const checker::Finding& finding = *decisive_finding(results);
  std::vector<std::string> violation{"Expected: " + expected_behavior(results)}, steps;
  if (!results.title.empty()) violation.push_back("Observed: " + results.title);
  violation.push_back(finding.witness ? finding.witness->explanation : finding.summary);
  for (const RunFailure& failure : results.failures)
    violation.push_back(failure.fingerprint + (&failure == &first_failure(results) ? "" : ": " + failure.summary));
  for (const std::string& step : issue.steps) steps.push_back(fmt::format("{}. {}", steps.size() + 1, step));
  const IssueExcerpt evidence =
      finding.witness ? witness_excerpt(*finding.witness) : IssueExcerpt{"Evidence", finding.details};
  // The request of the wrong operation, or the output before a crash.
  const IssueExcerpt last = issue.evidence.empty() ? IssueExcerpt() : issue.evidence.back();
  const std::string run = shell_word(context.run);
  const std::string text =
      brief_section(issue_title(results), context.heading, 9) + brief_section("Violation", violation, 6) +
      brief_section(evidence.caption, evidence.lines, 12) + brief_section(last.caption, last.lines, 6) +
      brief_section("What this run did that passed runs did not (paths are in " + context.run + ")",
                    unusual_lines(first_failure(results)), most_unusual_traits) +
      brief_section("Causes", results.suspects, 9) +
      brief_section(issue.shrunk.empty() ? "Steps of the recorded run" : "Steps of " + issue.shrunk, steps, 28) +
      brief_section("Commands",
                    {"Repeat it:  ordeal replay " + run, "Shrink it:  ordeal shrink " + run + " --regression",
                     "Test a fix: ordeal replay " + run + " --binary FIXED-BINARY --times 20"},
                    3);
  assert(std::ranges::count(text, '\n') <= 100);
  return text.substr(0, text.size() - 1);
}

}  // namespace ordeal::harness
