#include "harness/report/html/report_html.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/events/operations.h"
#include "harness/record/results/exit_code.h"
#include "harness/report/html/broken_rule_html.h"
#include "harness/report/html/causality_plot.h"
#include "harness/report/html/evidence_html.h"
#include "harness/report/html/group_table.h"
#include "harness/report/html/log_tables.h"
#include "harness/report/html/operation_explorer.h"
#include "harness/report/html/outage_section.h"
#include "harness/report/html/run_chart.h"
#include "harness/report/html/sequence_diagram.h"
#include "harness/report/html/witness_cycle.h"
#include "harness/report/html/witness_timeline.h"
#include "harness/report/table.h"
#include "harness/report/text/consistency_words.h"
#include "harness/report/text/coverage_words.h"
#include "harness/report/text/headlines.h"
#include "harness/report/text/trait_words.h"
#include "harness/report/text/verdict_words.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/transport/url.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;

constexpr std::size_t most_details = 50, most_before_witness = 4, most_unfolded = 20, longest_text = 6'000,
                      longest_plan = 200'000;

// Shows `quoted` parts as code. C's assert() quotes `like this', which stays as it is.
Markup prose(const std::string& text) {
  static const RE2 quoted(R"((?s)(.*?)`([^`\s](?:[^`\n]*[^`\s])?)`)", RE2::Latin1);
  Markup result;
  re2::StringPiece rest(text);
  for (std::string before, code; RE2::Consume(&rest, quoted, &before, &code);)
    result += before + render("report.html#code", {{"text", code}});
  return result + std::string(rest);
}

// Texts that quote a node's output form one block. Empty if there are no texts.
Markup bullet_list(const std::vector<std::string>& texts) {
  constexpr std::string_view quote = "  | ";
  TemplateList items;
  for (auto text = texts.begin(); text != texts.end();) {
    Markup item = text->starts_with(quote) ? "Output:" : prose(elided(*text++, longest_text));
    std::string output;
    for (; text != texts.end() && text->starts_with(quote); ++text)
      output += elided(text->substr(quote.size()), 400) + "\n";
    if (!output.empty()) item += render("report.html#output", {{"text", output}});
    items.push_back({{"text", item}});
  }
  return items.empty() ? Markup() : render("page.html#list", {{"items", items}});
}

Markup unusual_table(const RunFailure& failure, bool has_logs) {
  ReportTable table{.caption = "What this run did before the failure, and passed runs did not",
                    .columns = {{"time", "number"}, {"where", "short"}, {"what"}, {"how often", "soft"}}};
  for (const Trait& trait : failure.unusual) {
    const bool is_line = !trait.file.empty();
    const std::string place = is_line ? fmt::format("{}/{}:{}", trait.node, trait.file, trait.line) : trait.node;
    table.add({window_time_text(trait.time),
               is_line && has_logs ? hyperlink(log_line_url(trait.node, trait.file, trait.line), place) : place,
               is_line ? render("report.html#code", {{"text", trait.example}}) : trait_words(trait.text),
               trait_rarity(trait, failure)});
  }
  return table.html();
}

Markup cause_list(const std::vector<std::string>& suspects, const Markup& unusual, const std::string& run) {
  TemplateList items;
  for (const std::string& line : suspects) {
    std::string label;
    for (const std::string known : {"Experiment", "Observed", "Guess"}) {
      if (line.starts_with(known + ": ")) label = known;
    }
    items.push_back(
        {{"label", label}, {"text", prose(elided(line.substr(label.empty() ? 0 : label.size() + 2), longest_text))}});
  }
  if (items.empty() && unusual.empty()) return {};
  return render("report.html#causes", {{"unusual", unusual}, {"items", items}, {"run", run}});
}

Markup yes_or_no(bool yes) {
  return yes ? "yes" : render("page.html#strong", {{"text", "no"}});
}

Markup banner(const Results& results, const HistoryDigest& history, const ReportLinks& links) {
  TemplateList headlines;
  for (const auto& [label, text] : headlines_of(results, history))
    headlines.push_back({{"label", label}, {"text", elided(text, 600)}});
  const Finding* worst = decisive_finding(results);
  const bool violated = worst != nullptr && worst->verdict >= Verdict::unavailable;
  return render(
      "report.html#banner",
      {{"verdict", checker::to_string(results.verdict)},
       {"headline", verdict_word(results.verdict)},
       {"meaning", verdict_meaning(results.verdict, results.findings)},
       {"exit_code", static_cast<int>(exit_code_of(results.verdict))},
       {"expected", prose(violated ? violated_guarantee(results) : "")},
       {"observed", prose(violated ? elided(results.title.empty() ? worst->summary : results.title, 400) : "")},
       {"headlines", headlines},
       {"missing", elided(fmt::to_string(fmt::join(results.missing, ", ")), 400)},
       {"run", violated && !links.directory.empty() ? shell_word(links.directory) : ""},
       {"in_campaign", RE2::PartialMatch(links.directory, R"(/campaigns/[^/]+/[^/]+/[^/]+$)")},
       {"has_logs", links.has_logs_page},
       {"plan", results.plan},
       {"target", results.target},
       {"seed", results.seed},
       {"started", results.started},
       {"load", duration_text(results.load_ended - results.load_began)},
       {"firewall", elided(results.firewall, 40)},
       {"inferred_from", elided(fmt::to_string(fmt::join(results.leader_inferred_from, ", ")), 100)},
       {"build", results.build.sha256.empty() ? "" : elided(build_text(results.build), 400)}});
}

Markup figures(const Results& results) {
  const OutcomeCounts all = all_operations(results);
  FaultCounts faults;
  for (const auto& [fault, counts] : results.faults) {
    faults.injected += counts.injected;
    faults.with_effect += counts.with_effect;
  }
  TemplateList list;
  const auto add = [&](const char* name, const std::string& value, const std::string& note) {
    list.push_back({{"name", name}, {"value", value}, {"note", note}});
  };
  add("operations", grouped(all.total()),
      fmt::format("ok {}, fail {}, info {}", grouped(all.ok), grouped(all.fail), grouped(all.info)));
  if (const auto [p50, p99, max] = results.latencies; max.count() == 0) {
    add("latency", "–",
        all.total() == 0 && commands_finding(results) != nullptr ? "the test commands wrote no history"
        : all.ok == 0                                            ? "no operation succeeded"
                                                                 : "the history has no timestamps");
  } else {
    add("latency p50", duration_text(p50), fmt::format("p99 {}, max {}", duration_text(p99), duration_text(max)));
  }
  add("max stall", results.longest_stall.count() == 0 ? "–" : duration_text(results.longest_stall),
      "without a successful operation");
  if (!is_calibration(results))
    add("faults with effect", grouped(faults.with_effect), "of " + grouped(faults.injected) + " injected");
  add("unexpected node exits", grouped(unexpected_exits(results).size()),
      "of " + counted(results.exits.size(), "exit") + " in total");
  return render("report.html#figures", {{"figures", list}});
}

Markup witness_part(const checker::Witness& witness, const std::string& id, bool has_logs) {
  return render("report.html#witness", {{"logs", has_logs ? log_time_url(witness.completion.time) : ""},
                                        {"explanation", prose(elided(witness.explanation, longest_text))},
                                        {"cycle", witness_cycle(witness, id + "-cycle")},
                                        {"key", elided(witness.key.value_or(""), 100)},
                                        {"timeline", witness_timeline(witness, id, has_logs)},
                                        {"states", bullet_list(witness.last_states)}});
}

Markup finding_part(const Finding& finding, std::size_t number, bool has_logs) {
  std::vector<std::string> details = finding.details;
  if (details.size() > most_details) {
    details.resize(most_details);
    details.push_back(fmt::format("and {} more in results.json", finding.details.size() - most_details));
  }
  // If there are many details, they go below the witness, which is what the reader looks for.
  const bool folded = details.size() > (finding.verdict == Verdict::valid ? 0
                                        : finding.witness                 ? most_before_witness
                                                                          : most_unfolded);
  return render("report.html#finding",
                {{"number", number},
                 {"verdict", finding_label(finding)},
                 {"holds", finding.verdict == Verdict::valid && !finding.witness},
                 {"check", finding.check},
                 {"summary", prose(elided(finding.summary, longest_text))},
                 {"not_checked", bullet_list(finding.not_checked)},
                 {"details", bullet_list(details)},
                 {"folded", folded ? counted(finding.details.size(), "more detail") : ""},
                 {"witness",
                  finding.witness ? witness_part(*finding.witness, fmt::format("witness-{}", number), has_logs) : ""}});
}

std::vector<ReportTable::Cell> failing_key_row(const Finding& finding) {
  if (!finding.witness) return {finding.summary};
  const checker::Witness& witness = *finding.witness;
  const PairedOperation operation{.call = &witness.call, .completion = &witness.completion};
  Markup what = elided(call_text(operation), 60) + " → " + elided(outcome_text(operation), 60);
  if (!witness.operations.empty()) {  // if very many keys fail, the results explain only the first ones
    what = render("page.html#details", {{"summary", what}, {"content", elided(witness.explanation, 2'000)}});
  }
  return {elided(witness.key.value_or(""), 60),
          hyperlink(fmt::format("#event-{}", witness.completion.index), moment_text(witness.completion.time)),
          elided(operation.node(), 40), process_text(witness.call.process), what};
}

// If several keys fail, a node or a time may be what they have in common.
Markup failing_keys_table(const Results& results) {
  if (results.other_keys.empty()) return {};
  ReportTable table{.caption = "Keys are checked independently and listed in order of failure",
                    .columns = {{"key"}, {"failed at", "number"}, {"node"}, {"process"}, {"impossible operation"}},
                    .rest_in = "results.json"};
  for (const Finding& finding : results.findings) {
    const bool has_key = finding.witness && finding.witness->key;
    if (has_key && finding.check == results.other_keys.front().check) table.add(failing_key_row(finding));
  }
  for (const Finding& finding : results.other_keys) table.add(failing_key_row(finding));
  return table.html();
}

Markup error_table(const Results& results) {
  ReportTable table{
      .caption = "Errors (fail and info)", .columns = {{"error"}, {"count", "number"}}, .rest_in = "results.json"};
  for (const auto& [error, count] : most_frequent_first(results.errors)) table.add({error, grouped(count)});
  return table.html();
}

Markup fault_table(const std::vector<FaultSpan>& spans) {
  ReportTable table{.caption = "In order of injection", .rest_in = "history.jsonl"};
  table.columns = {{"id", "number"},
                   {"fault"},
                   {"nodes (| partitioned from, ⊘ cannot receive from)"},
                   {"injected", "number"},
                   {"duration", "number"},
                   {"effect"},
                   {"observed"}};
  for (const FaultSpan& span : spans) {
    table.add({std::to_string(span.id), span.fault, span.struck, duration_text(span.injected),
               span.healed ? duration_text(*span.healed - span.injected) : "never healed", yes_or_no(span.effect),
               span.evidence + (span.evidence.empty() || span.note.empty() ? "" : "; ") + span.note},
              span.effect ? "" : "weak");
  }
  return table.html();
}

Markup coverage_table(const std::vector<CoveragePoint>& points) {
  ReportTable table{.caption = "A hit counts for every fault that was active or had healed less than a second earlier",
                    .columns = {{"coverage point"}, {"hits", "number"}, {"active faults, or why it was not reached"}}};
  for (const CoveragePoint& point : points) {
    if (point.times > 0) table.add({point.meaning, grouped(point.times), fault_count_words(point.under)});
  }
  for (const CoveragePoint& point : points) {
    if (point.times == 0) table.add({point.meaning, "never", prose(elided(point.why_never, 400))}, "weak");
  }
  return table.html();
}

Markup node_logs(const std::string& node, const ReportLinks& links, const std::vector<std::string>& last_lines = {}) {
  constexpr std::size_t most_lines = 20;
  std::string text;
  for (const std::string& line : std::span(last_lines).last(std::min(last_lines.size(), most_lines))) {
    text += elided(line, 400) + "\n";
  }
  const std::string directory = links.nodes.empty() ? "" : links.nodes + "/" + url_segment(node);
  return render("report.html#logs", {{"directory", directory}, {"last_lines", text}});
}

Markup exit_table(std::vector<NodeExit> exits, const ReportLinks& links) {
  ReportTable table{.caption = "Node exits (unexpected exits first)", .rest_in = "results.json"};
  table.columns = {{"node"}, {"time", "number"}, {"status"}, {"expected"}, {"logs and last lines"}};
  std::ranges::stable_sort(exits, {}, &NodeExit::expected);
  for (const NodeExit& exit : exits) {
    const Markup time = duration_text(exit.time);
    table.add({exit.node, links.has_logs_page ? hyperlink(log_time_url(exit.time), time) : time, exit.status.text(),
               yes_or_no(exit.expected), node_logs(exit.node, links, exit.last_lines)},
              exit.expected ? "" : "bad");
  }
  return table.html();
}

Markup frozen_table(const Results& results, const ReportLinks& links) {
  if (links.nodes.empty()) return {};
  ReportTable table{.caption = "Data, logs and status, copied while all nodes were paused after the violation"};
  table.columns = {{"node"}, {"copies"}, {"files", "number"}, {"size", "number"}, {"status"}, {"not copied"}};
  for (const FrozenNode& node : results.frozen) {
    const std::string path = links.nodes + "/" + url_segment(node.node) + "/frozen";
    table.add({node.node, hyperlink(path + "/", path) + " " + hyperlink(path + "/status.json", "status.json"),
               grouped(node.files), bytes_text(node.bytes), node.status,
               node.skipped.empty() ? "nothing" : bullet_list(node.skipped)});
  }
  return table.html();
}

TemplateList node_list(const Results& results, const HistoryDigest& history, const ReportLinks& links) {
  if (links.nodes.empty()) return {};
  std::set<std::string> nodes = history.nodes();
  for (const NodeExit& exit : results.exits) nodes.insert(exit.node);
  TemplateList list;
  for (const std::string& node : nodes) list.push_back({{"node", elided(node, 400)}, {"logs", node_logs(node, links)}});
  return list;
}

}  // namespace

std::string to_html(const Results& results, const HistoryDigest& history, const ReportLinks& links) {
  Markup findings;
  std::size_t number = 0;
  for (const Finding& finding : worst_first(results.findings))
    findings += finding_part(finding, number++, links.has_logs_page);
  const Sequence sequence =
      sequence_of(results, history, failure_window(results, history, links.alarms), links.samples);
  const std::string run = shell_word(links.directory.empty() ? "." : links.directory);
  const TemplateFields fields{
      {"banner", banner(results, history, links)},
      {"run", run},
      {"failed", results.verdict >= Verdict::unavailable},
      {"figures", figures(results)},
      {"findings", findings},
      {"broken_rule",
       results.broken_rule ? broken_rule_section(*results.broken_rule, links.requests_at_broken_rule) : ""},
      {"outage", results.outage ? outage_section(*results.outage, history) : ""},
      {"causes", cause_list(results.suspects, unusual_table(first_failure(results), links.has_logs_page), run)},
      {"causality", causality_section(links.causality, history)},
      {"sequence", sequence_diagram(sequence, history)},
      {"pcap", links.pcap},
      {"log_legend", links.log_legend},
      {"log_lines", log_tables(links.log_lines, links.has_logs_page)},
      {"failing_keys", failing_keys_table(results)},
      {"explorer", operation_explorer(results, links.operations)},
      {"groups", topology_table(history.groups()).html()},
      {"chart", run_chart(results, history)},
      {"coverage", coverage_words(results)},
      {"coverage_points", coverage_table(results.coverage.situations)},
      {"operations", operation_table(results).html()},
      {"errors", error_table(results)},
      {"fault_counts", fault_count_table(results).html()},
      {"faults", fault_table(history.faults())},
      {"frozen", frozen_table(results, links)},
      {"exits", exit_table(results.exits, links)},
      {"nodes", node_list(results, history, links)},
      {"exchanges", exchanges_section(links.exchanges, results)},
      {"configuration", configuration_section(links.starts)},
      {"command", results.repeat_command},
      {"plan_yaml", elided(links.plan_yaml, longest_plan)},
      {"results", links.results},
      {"history", links.history},
      {"schedule", links.schedule},
      {"plan", links.plan},
      {"log", links.log}};
  const std::string title = verdict_word(results.verdict) + (results.plan.empty() ? "" : ": " + results.plan);
  return html_page(title, render("report.html#report", fields), {.script = "explorer.js"});
}

}  // namespace ordeal::harness
