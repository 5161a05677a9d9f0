#include "harness/report/html/report_html.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "harness/report/html/moment_table.h"
#include "harness/report/html/operation_explorer.h"
#include "harness/report/html/report_style.h"
#include "harness/report/html/report_tables.h"
#include "harness/report/html/run_chart.h"
#include "harness/report/html/witness_cycle.h"
#include "harness/report/html/witness_timeline.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/model/fault_spans.h"
#include "harness/report/text/coverage_words.h"
#include "harness/report/text/escape.h"
#include "harness/report/text/promise_words.h"
#include "harness/report/text/quantities.h"
#include "harness/report/text/verdict_words.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;

constexpr std::size_t most_details = 50, most_before_witness = 4, longest_text = 6'000, longest_plan = 200'000;

std::string section(const std::string& title, const std::string& body) {
  return body.empty() ? "" : fmt::format("<section>\n<h2>{}</h2>\n{}</section>\n", title, body);
}

// Empty if there are no texts.
std::string bullet_list(const std::vector<std::string>& texts) {
  std::string items;
  for (const std::string& text : texts) items += "<li>" + shown(text, longest_text) + "</li>\n";
  return items.empty() ? "" : "<ul>\n" + items + "</ul>\n";
}

// What was promised, and what was seen instead.
std::string broken_promise(const Results& results) {
  const auto worst = std::ranges::max_element(results.findings, {}, &Finding::verdict);
  const bool broken = worst != results.findings.end() && worst->verdict >= Verdict::unavailable;
  if (!broken) return "";
  const std::string promise = promise_words(worst->check);
  const std::string promised = promise.empty() ? "" : "<dt>Expected</dt><dd>" + shown(promise) + "</dd>";
  return fmt::format("<dl class=\"promise\">{}<dt>Observed</dt><dd>{}. <a href=\"#finding-0\">Details</a></dd></dl>\n",
                     promised, shown(worst->summary, 400));
}

std::string banner(const Results& results) {
  std::string run;
  if (!results.plan.empty()) {
    run = fmt::format("<p class=\"run\">{} on {} · seed {} · {} · {} of load</p>\n", shown(results.plan),
                      shown(results.target), results.seed, shown(results.started),
                      duration_text(results.load_ended - results.load_began));
    if (!results.build.sha256.empty()) run += "<p class=\"run\">" + shown(build_text(results.build)) + "</p>\n";
  }
  return fmt::format("<header class=\"{}\">\n<h1>{}</h1>\n<p>{} Exit code {}.</p>\n{}{}</header>\n",
                     checker::to_string(results.verdict), verdict_word(results.verdict),
                     verdict_meaning(results.verdict), static_cast<int>(exit_code_of(results.verdict)),
                     broken_promise(results), run);
}

std::string figure(const char* name, const std::string& value, const std::string& note) {
  return fmt::format("<div><dt>{}</dt><dd>{}<span class=\"note\">{}</span></dd></div>\n", name, value, note);
}

std::string figures(const Results& results) {
  const OutcomeCounts all = all_operations(results);
  FaultCounts faults;
  for (const auto& [fault, counts] : results.faults) {
    faults.injected += counts.injected;
    faults.with_effect += counts.with_effect;
  }
  return "<dl class=\"figures\">\n" +
         figure("operations", grouped(all.total()),
                fmt::format("ok {}, fail {}, info {}", grouped(all.ok), grouped(all.fail), grouped(all.info))) +
         (results.latencies.max.count() == 0
              ? figure("latency", "–", all.ok == 0 ? "no operation succeeded" : "the history has no timestamps")
              : figure("latency p50", duration_text(results.latencies.p50),
                       fmt::format("p99 {}, max {}", duration_text(results.latencies.p99),
                                   duration_text(results.latencies.max)))) +
         figure("max stall", results.longest_stall.count() == 0 ? "–" : duration_text(results.longest_stall),
                "without a successful operation") +
         figure("faults with effect", grouped(faults.with_effect), "of " + grouped(faults.injected) + " injected") +
         figure("unexpected node exits", grouped(unexpected_exits(results).size()),
                "of " + counted(results.exits.size(), "exit") + " in total") +
         "</dl>\n";
}

std::string witness_part(const checker::Witness& witness, const std::string& id) {
  const std::string key = witness.key.has_value() ? ", key <code>" + shown(*witness.key, 100) + "</code>" : "";
  std::string states = bullet_list(witness.last_states);
  if (!states.empty())
    states = "<h3>Possible states just before this operation, and why each is ruled out</h3>\n" + states;
  return fmt::format(
      "<div class=\"witness\">\n<p class=\"explanation\">{}</p>\n{}<h3>Relevant operations{}</h3>\n{}{}</div>\n",
      shown(witness.explanation, longest_text), witness_cycle(witness, id + "-cycle"), key,
      witness_timeline(witness, id), states);
}

std::string finding_part(const Finding& finding, std::size_t number) {
  std::vector<std::string> sentences = finding.details;
  if (sentences.size() > most_details) {
    sentences.resize(most_details);
    sentences.push_back(fmt::format("and {} more in results.json", finding.details.size() - most_details));
  }
  std::string details = bullet_list(sentences);
  std::string witness;
  if (finding.witness) witness = witness_part(*finding.witness, fmt::format("witness-{}", number));
  // If there are many details, they go below the witness, which is what the reader looks for.
  if (finding.witness && finding.details.size() > most_before_witness) {
    witness += fmt::format("<details><summary>{} from this check</summary>\n{}</details>\n",
                           counted(finding.details.size(), "more detail"), std::exchange(details, ""));
  }
  const std::string verdict = checker::to_string(finding.verdict);
  const bool holds = finding.verdict == Verdict::valid && details.empty() && !finding.witness;
  return fmt::format(
      "<div class=\"finding{6}\" id=\"finding-{5}\">\n<h3><span class=\"badge {0}\">{0}</span> "
      "{1}</h3>\n<p>{2}</p>\n{3}{4}</div>\n",
      verdict, shown(finding.check), shown(finding.summary, longest_text), details, witness, number,
      holds ? " holds" : "");
}

std::string findings(const Results& results) {
  const std::vector<Finding> sorted = worst_first(results.findings);
  std::string parts;
  for (std::size_t at = 0; at < sorted.size(); ++at) parts += finding_part(sorted[at], at);
  return parts.empty() ? "<p>No checks were enabled.</p>\n" : parts;
}

std::string coverage_part(const Results& results) {
  const std::string words = coverage_words(results);
  return words.empty() ? "" : "<p>" + shown(words) + ".</p>\n" + coverage_table(results.coverage);
}

std::string link(const std::string& path, const char* what) {
  return path.empty() ? "" : fmt::format("<li><a href=\"{0}\">{0}</a>: {1}</li>\n", escape_markup(path), what);
}

std::string repeat_part(const Results& results, const ReportLinks& links) {
  std::string body;
  if (!results.repeat_command.empty()) {
    body += fmt::format("<p>Click the command to select it.</p>\n<pre class=\"copy\">{}</pre>\n",
                        escape_markup(results.repeat_command));
  }
  if (!links.plan_yaml.empty()) {
    body += fmt::format("<details><summary>Full plan</summary>\n<pre>{}</pre></details>\n",
                        shown(links.plan_yaml, longest_plan));
  }
  const std::string files = link(links.results, "machine-readable results") +
                            link(links.history, "every invocation and completion, one JSON object per line") +
                            link(links.schedule, "the generated fault schedule") + link(links.plan, "the plan") +
                            link(links.log, "the harness log");
  return files.empty() ? body : body + "<h3>Run directory</h3>\n<ul>\n" + files + "</ul>\n";
}

}  // namespace

std::string to_html(const Results& results, const HistoryDigest& history, const ReportLinks& links) {
  const std::string title = verdict_word(results.verdict) + (results.plan.empty() ? "" : ": " + results.plan);
  const std::vector<FaultSpan>& spans = history.faults();
  const std::string tables =
      "<div class=\"columns\"><div>" + operation_table(results) + "</div><div>" + error_table(results) +
      fault_count_table(results) + "</div></div>\n" +
      (spans.empty() ? "" : "<details open=\"\"><summary>All faults</summary>\n" + fault_table(spans) + "</details>\n");
  const std::string found = section("Findings", findings(results));
  const bool of_an_operation =
      !results.suspects.empty() &&
      std::ranges::any_of(results.findings, [](const Finding& one) { return one.witness.has_value(); });
  const bool failed = results.verdict >= Verdict::unavailable;  // then the findings come before all figures
  // The page loads nothing and runs no script but ours; the policy makes the browser enforce that.
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; "
         "script-src " +
         explorer_script_hash() + "\">\n<title>" + shown(title) + " · ordeal</title>\n<style>" +
         std::string(report_style) + "</style>\n</head>\n<body>\n<main>\n" + banner(results) +
         (failed ? found + figures(results) : figures(results) + found) +
         section(of_an_operation ? "Events near the impossible operation" : "Events near the failure",
                 bullet_list(results.suspects) + moment_table(results, history, links.log_lines, links.nodes)) +
         section("Failing keys", failing_keys_table(results)) +
         section("Operation explorer", operation_explorer(results, links.operations)) +
         section("Run timeline", run_chart(results, history)) + section("Coverage", coverage_part(results)) +
         section("Operations and faults", tables) +
         section("Nodes",
                 frozen_table(results, links) + exit_table(results, links) + node_links(results, history, links)) +
         section("Repeat this run", repeat_part(results, links)) + "</main>\n</body>\n</html>\n";
}

}  // namespace ordeal::harness
