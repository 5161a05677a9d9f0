#include "harness/study/bundle/issue_text.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/record/results/witness_text.h"
#include "harness/report/text/consistency_words.h"
#include "harness/report/text/trait_words.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

std::string markdown_text(const std::string& raw) {
  static const re2::RE2 markup(R"([\\`*\[<&~$|]|\b_|_\b|^[#>+=-])");
  std::string text = elided(for_terminal(raw), 2000);
  re2::RE2::GlobalReplace(&text, markup, R"(\\\0)");
  return text;
}

// No content can end an indented code block.
std::string markdown_excerpt(const IssueExcerpt& excerpt) {
  constexpr std::size_t most_lines = 40;
  if (excerpt.lines.empty()) return "";
  std::string text = markdown_text(excerpt.caption) + ":\n\n";
  for (std::size_t at = 0; at < std::min(excerpt.lines.size(), most_lines); ++at)
    text += "    " + elided(for_terminal(excerpt.lines[at]), 600) + "\n";
  if (excerpt.lines.size() > most_lines)
    text += fmt::format("    ({} more lines)\n", excerpt.lines.size() - most_lines);
  return text + "\n";
}

std::string markdown_list(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += "- " + markdown_text(item) + "\n";
  return text + "\n";
}

std::string observed_section(const Issue& issue) {
  const checker::Finding& finding = *decisive_finding(issue.results);
  const bool is_explained = finding.witness && !finding.witness->explanation.empty();
  std::string text = "## Observed\n\n";
  if (const std::string& title = issue.results.title; !title.empty() && title != finding.summary)
    text += markdown_text(title) + "\n\n";
  text += markdown_text(is_explained ? finding.witness->explanation : finding.summary) + "\n\n";
  text +=
      markdown_excerpt(finding.witness ? witness_excerpt(*finding.witness) : IssueExcerpt{"Evidence", finding.details});
  for (const IssueExcerpt& excerpt : issue.evidence) text += markdown_excerpt(excerpt);
  std::vector<std::string> others;
  others.reserve(issue.headlines.size());
  for (const Headline& headline : issue.headlines) others.push_back(headline.label + ": " + headline.text);
  for (const checker::Finding& other : issue.results.findings) {
    if (&other != &finding && other.verdict >= checker::Verdict::unavailable && other.check != "steps")
      others.push_back(other.summary);
  }
  return others.empty() ? text : text + "Also in this run:\n\n" + markdown_list(others);
}

std::string steps_section(const Issue& issue) {
  constexpr std::size_t first = 20, last = 40;
  std::string text = "## Steps\n\n";
  text += issue.shrunk.empty() ? "These are the steps of the recorded run. They were not minimized.\n\n"
                               : fmt::format(
                                     "These are the reduced steps in `{}`. The evidence above is from the original "
                                     "run, so its nodes, values and times may differ.\n\n",
                                     issue.shrunk);
  const std::size_t count = issue.steps.size();
  for (std::size_t at = 0; at < count; ++at) {
    if (at == first && count > first + last) {
      text += fmt::format("\n({} omitted; the archive has all of them.)\n\n", counted(count - first - last, "step"));
      at = count - last;
    }
    text += fmt::format("{}. {}\n", at + 1, markdown_text(issue.steps[at]));
  }
  return text + "\n";
}

std::string versions_section(const Issue& issue) {
  const Build& build = issue.results.build;
  std::vector<std::string> items{
      fmt::format("{}: {}", issue.results.target, build.version.empty() ? "version not recorded" : build.version)};
  if (!build.sha256.empty()) items.push_back("SHA-256 of the tested code: " + build.sha256);
  items.insert(items.end(), issue.versions.begin(), issue.versions.end());
  std::string text = "## Versions and configuration\n\n" + markdown_list(items);
  for (const IssueExcerpt& excerpt : issue.configuration) text += markdown_excerpt(excerpt);
  return text;
}

std::string reproduce_section(const Issue& issue) {
  std::vector<std::string> rates;
  for (const RepeatRate& one : issue.rates)
    rates.push_back(fmt::format("{}: failed {}", one.what, to_string(one.rate)));
  return fmt::format(
      "## Repeat rate\n\n{}## How to reproduce\n\n"
      "ordeal, a Jepsen-style test harness, found this failure. It runs the cluster on one Linux machine, without "
      "root. "
      "With ordeal and the system installed, this command repeats the steps ten times. Add `--binary PATH` to test "
      "another build.\n\n"
      "    ordeal replay {}\n\n"
      "A replay executes the commands in the archive's `target.yaml` and `files/`, so read them first. Without ordeal, "
      "unpack the archive and open `report.html`.\n\n{}",
      rates.empty() ? "Not measured.\n\n" : markdown_list(rates), for_terminal(shell_word(issue.bundle)),
      markdown_list(issue.notes));
}

}  // namespace

std::string issue_title(const Results& results) {
  const checker::Finding& finding = *decisive_finding(results);
  std::string title = finding.summary;
  if (const auto& witness = finding.witness;
      witness && witness->transactions.empty() && witness->completion.f == "read")
    title = title.substr(0, title.find(": key "));
  re2::RE2::GlobalReplace(&title, R"( \((event \d+|and \d+ more[^)]*|nodes/[^)]*)\))", "");
  if (results.outage) title = results.title;
  const std::string& version = results.build.version;
  return elided(fmt::format("{}{}: {}", results.target, version.empty() ? "" : " " + version, title), 160);
}

// The status check has many invariants, of which the reader needs the violated one.
std::string expected_behavior(const Results& results) {
  constexpr std::pair<const char*, const char*> invariants[] = {
      {"two-leaders", "Each term has at most one leader."},
      {"states-differ", "Nodes that have applied the same entries have the same state."},
      {"stale-entries", "A follower discards the entries that conflict with its leader's log."},
      {"term-fell", "A node's term never decreases."},
      {"term-forgotten", "A node's term survives a restart."},
      {"commit-index-fell", "The commit index of a running node never decreases."},
      {"applied-index-fell", "The applied index of a running node never decreases."},
      {"match-index-fell", "A leader's match index for a peer never decreases within a term."},
      {"next-index-too-low", "A leader's next index for a peer stays above the match index."},
      {"committed-entries-missing", "A node keeps every entry that it has committed."},
      {"commit-terms-differ", "All nodes commit the same entry at each index."},
      {"older-term-committed",
       "A leader advances its commit index only to an entry of its own term, because another leader can still "
       "overwrite an older entry that is on a majority."},
  };
  for (const auto& [anomaly, sentence] : invariants) {
    if (first_failure(results).is_of(checker::CheckKind::status) && first_failure(results).anomaly == anomaly)
      return sentence;
  }
  const std::string promise = violated_guarantee(results);
  return promise.empty() ? fmt::format("The check \"{}\" passes.", decisive_finding(results)->check) : promise;
}

IssueExcerpt witness_excerpt(const checker::Witness& witness) {
  checker::History events = evidence(witness);
  const std::size_t omitted = keep_nearest(events, witness, 12);
  IssueExcerpt excerpt{
      fmt::format("The {}relevant operations{}, from request to response (a process is a client; nil means no value)",
                  omitted > 0 ? "last " : "", witness.key ? " on key " + *witness.key : ""),
      {}};
  for (const PairedOperation& operation : paired_operations(events)) {
    excerpt.lines.push_back(
        fmt::format("{:>11} to {:>11}  {} at {}: {} → {}{}", moment_text(operation.first().time),
                    operation.completion != nullptr ? moment_text(operation.completion->time) : "never",
                    process_text(operation.first().process), operation.node(), call_text(operation),
                    answer_text(operation, witness), is_impossible(operation, witness) ? "   <-- wrong" : ""));
  }
  return excerpt;
}

std::string issue_text(const Issue& issue) {
  const Results& results = issue.results;
  const std::string found =
      markdown_excerpt({"What this run did that passed runs did not", unusual_lines(first_failure(results))}) +
      (results.suspects.empty() ? "" : markdown_list(results.suspects));
  const std::string causes = found.empty() ? "" : "## Possible causes\n\n" + found;
  const std::string text = fmt::format("# {}\n\n## Expected\n\n{}\n\n", markdown_text(issue_title(results)),
                                       markdown_text(expected_behavior(results))) +
                           observed_section(issue) + steps_section(issue) + causes + versions_section(issue) +
                           reproduce_section(issue);
  return text.substr(0, text.find_last_not_of('\n') + 2);
}

}  // namespace ordeal::harness
