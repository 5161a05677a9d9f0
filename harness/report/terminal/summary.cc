#include "harness/report/terminal/summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <utility>
#include <vector>

#include "harness/record/events/crash_report.h"
#include "harness/record/events/operations.h"
#include "harness/record/results/exit_code.h"
#include "harness/record/results/witness_text.h"
#include "harness/report/table.h"
#include "harness/report/text/coverage_words.h"
#include "harness/report/text/trait_words.h"
#include "harness/report/text/verdict_words.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;
using checker::Witness;

constexpr std::size_t width = 96;
constexpr std::size_t label_width = 13;
constexpr std::size_t widest_check = 24;
constexpr std::size_t most_in_summary = 12;  // operations of a witness; the report has more
constexpr std::size_t most_lines = 4;        // of details, errors, exits and last lines, so that all fits on a screen

class Page {
 public:
  explicit Page(bool colour) : colour_(colour) {}

  void line(const std::string& text) { text_ += text + "\n"; }
  void gap() {  // never two blank lines
    if (!text_.ends_with("\n\n")) text_ += "\n";
  }

  // Wrapped to the page, every line behind `indent`, the first behind `lead` (as wide as `indent`).
  void paragraph(const std::string& lead, std::size_t indent, const std::string& text) {
    std::string margin = left_aligned(lead, indent);
    for (const std::string& words : wrapped(for_terminal(text), width - indent)) {
      line(margin + words);
      margin = std::string(indent, ' ');
    }
  }

  std::string painted(Verdict verdict, const std::string& text) const {
    if (verdict == Verdict::valid) return painted("32", text);
    return exit_code_of(verdict) == ExitCode::violated ? warning(text) : painted("33", text);
  }
  std::string warning(const std::string& text) const { return painted("31", text); }
  std::string text() && { return std::move(text_); }

 private:
  std::string painted(const char* colour, const std::string& text) const {
    return colour_ ? fmt::format("\x1b[1;{}m{}\x1b[0m", colour, text) : text;
  }

  bool colour_;
  std::string text_;
};

std::string label(const std::string& name) {
  return left_aligned(name, label_width);
}

// The operations around the one that cannot be linearized; all of them when they are few.
void write_operations(Page& page, const Witness& witness) {
  checker::History events = evidence(witness);
  const std::size_t left_out = keep_nearest(events, witness, most_in_summary);
  if (left_out > 0) page.line(fmt::format("      ({} more in the report)", left_out));
  for (const PairedOperation& operation : paired_operations(events)) {
    const std::string row = operation_line(operation, has_times(events));
    const bool impossible = is_impossible(operation, witness);
    const std::string mark = impossible ? "  ← impossible" : "";
    std::string text = (impossible ? "    ✗ " : "      ") + row;
    // A long operation goes below its times, so that its result is not cut off.
    if (const std::size_t split = text.find("  process"); columns_of(text + mark) > width && split != text.npos) {
      page.line(text.substr(0, split));
      text = std::string(10, ' ') + text.substr(split);
    }
    text = elided(text, width - columns_of(mark)) + mark;
    page.line(impossible ? page.warning(text) : text);
  }
}

void write_witness(Page& page, const Witness& witness) {
  page.gap();
  page.paragraph("", 4, witness.explanation);
  if (!evidence(witness).empty()) {
    const std::string key = witness.key.has_value() ? " on key " + elided(for_terminal(*witness.key), 40) : "";
    page.gap();
    page.line(fmt::format("    Relevant operations{}:", key));
    write_operations(page, witness);
    if (!witness.begins.empty() && witness.explanation.find(witness.begins) == std::string::npos) {
      page.paragraph("", 6, "(The list starts with " + witness.begins + ".)");
    }
  }
  if (!witness.last_states.empty()) {
    page.gap();
    page.line("    Possible states just before this operation, and why each is ruled out:");
    for (const std::string& state : witness.last_states) page.paragraph("      -", 8, state);
  }
  page.gap();
}

struct Columns {
  std::size_t verdict = 0, check = 0;
};

// "  invalid  linearizable  Key 7: ...", the sentence wrapped behind its first word.
void write_finding(Page& page, const Finding& finding, const Columns& columns) {
  const std::string shown = finding_label(finding);
  std::string verdict = left_aligned(shown, columns.verdict);
  if (shown == checker::to_string(finding.verdict)) verdict = page.painted(finding.verdict, verdict);
  const std::string check = left_aligned(elided(for_terminal(finding.check), columns.check), columns.check);
  const std::size_t indent = 2 + columns.verdict + 2 + columns.check + 2;
  std::vector<std::string> sentence = wrapped(for_terminal(finding.summary), width - indent);
  if (sentence.empty()) sentence.emplace_back();
  page.line("  " + verdict + "  " + check + "  " + sentence.front());
  for (std::size_t at = 1; at < sentence.size(); ++at) page.line(std::string(indent, ' ') + sentence[at]);
  for (std::size_t at = 0; at < std::min(finding.not_checked.size(), most_lines); ++at)
    page.paragraph("", indent, "warning: " + finding.not_checked[at]);
  if (finding.not_checked.size() > most_lines)
    page.paragraph("", indent, fmt::format("({})", counted(finding.not_checked.size() - most_lines, "more warning")));
  if (finding.verdict == Verdict::valid || finding.check == "exits") return;  // write_exits() has the details
  for (std::size_t at = 0; at < std::min(finding.details.size(), most_lines); ++at) {
    page.paragraph("", indent, finding.details[at]);
  }
  if (finding.details.size() > most_lines) {
    page.paragraph("", indent, fmt::format("({} more)", finding.details.size() - most_lines));
  }
  if (finding.witness.has_value()) write_witness(page, *finding.witness);
}

void write_suspects(Page& page, const Results& results) {
  const std::vector<std::string> unusual = unusual_lines(first_failure(results));
  if (results.suspects.empty() && unusual.empty()) return;
  page.gap();
  page.line("    Causes:");
  for (const std::string& line : unusual) page.paragraph("      -", 8, "Unusual: " + line);
  for (const std::string& line : results.suspects) page.paragraph("      -", 8, line);
  page.gap();
}

void write_verdict(Page& page, const Results& results, const std::vector<Headline>& headlines) {
  page.gap();
  page.line(fmt::format("{}  {}", page.painted(results.verdict, verdict_word(results.verdict)),
                        for_terminal(verdict_meaning(results.verdict, results.findings))));
  page.gap();
  if (!results.title.empty()) page.paragraph("  Observed", label_width + 2, results.title);
  for (const Headline& headline : headlines) page.paragraph("  " + headline.label, label_width + 2, headline.text);
  if (!results.missing.empty()) {
    page.paragraph("  Missing", label_width + 2,
                   fmt::format("{}; see `ordeal doctor`", fmt::join(results.missing, ", ")));
  }
  page.gap();
  const std::vector<Finding> findings = worst_first(results.findings);
  Columns columns;
  for (const Finding& finding : findings) {
    columns.verdict = std::max(columns.verdict, columns_of(finding_label(finding)));
    columns.check = std::max(columns.check, std::min(columns_of(for_terminal(finding.check)), widest_check));
  }
  const auto witnessed = std::ranges::find_if(findings, [](const Finding& one) { return one.witness.has_value(); });
  const auto suspected = witnessed != findings.end() && !results.broken_rule ? witnessed : findings.begin();
  for (auto finding = findings.begin(); finding != findings.end(); ++finding) {
    write_finding(page, *finding, columns);
    if (finding == suspected) write_suspects(page, results);
  }
  if (!findings.empty()) page.gap();
}

void write_run(Page& page, const Results& results) {
  if (results.plan.empty()) return;  // a history that was judged by itself has no run
  const std::string load = duration_text(results.load_ended - results.load_began);
  page.paragraph("run", label_width,
                 fmt::format("{} on {}, {}, {} of load", results.plan, results.target, results.started, load));
  if (!results.build.sha256.empty()) page.paragraph("build", label_width, build_text(results.build));
  if (!results.firewall.empty()) page.paragraph("firewall", label_width, results.firewall);
  if (!results.leader_inferred_from.empty()) {
    page.paragraph("leader", label_width,
                   for_terminal(fmt::format("inferred from {}", fmt::join(results.leader_inferred_from, ", "))));
  }
  page.line(label("seed") + std::to_string(results.seed));
  page.gap();
}

void write_speed(Page& page, const Results& results) {
  const Latencies& latencies = results.latencies;
  std::string text = fmt::format("p50 {}   p99 {}   max {}", duration_text(latencies.p50), duration_text(latencies.p99),
                                 duration_text(latencies.max));
  if (latencies.max.count() == 0) {
    text = all_operations(results).ok == 0 ? "no operation succeeded" : "unknown: no timestamps in a known unit";
  }
  page.line(label("latency") + text);
  if (results.longest_stall.count() > 0) {
    page.line(label("max stall") + duration_text(results.longest_stall) + " without a successful operation");
  }
}

void write_errors(Page& page, const Results& results) {
  if (results.errors.empty()) return;
  const auto errors = most_frequent_first(results.errors);
  std::string text;
  for (std::size_t at = 0; at < std::min(errors.size(), 2 * most_lines); ++at) {
    text += (text.empty() ? "" : ", ") + elided(for_terminal(errors[at].first), 60) + " " + grouped(errors[at].second);
  }
  if (errors.size() > 2 * most_lines) text += fmt::format(", and {} more", errors.size() - 2 * most_lines);
  page.paragraph("errors", label_width, text);
}

void write_faults(Page& page, const Results& results) {
  if (results.faults.empty() && results.plan.empty()) return;
  page.gap();
  const char* none = is_calibration(results) ? "not recorded; a calibration may pause and kill nodes" : "none injected";
  page.line(results.faults.empty() ? label("faults") + none : fault_count_table(results).text(2));
}

void write_coverage(Page& page, const Results& results) {
  const std::string words = coverage_words(results);
  if (words.empty()) return;
  page.gap();
  page.paragraph("coverage", label_width, words);
}

void write_exits(Page& page, const Results& results) {
  const std::vector<NodeExit> unexpected = unexpected_exits(results);
  if (unexpected.empty()) return;
  page.gap();
  page.line(page.warning(counted(unexpected.size(), "unexpected node exit")));
  for (std::size_t at = 0; at < std::min(unexpected.size(), most_lines); ++at) {
    const NodeExit& exit = unexpected[at];
    page.paragraph("", 2, fmt::format("{} after {}: {}", exit.node, duration_text(exit.time), exit.status));
    const std::size_t lines = exit.last_lines.size();
    const std::string cause = crash_report(exit).cause;
    std::size_t first = 0;
    while (first + most_lines < lines && (cause.empty() || exit.last_lines[first] != cause)) ++first;
    for (std::size_t line = first; line < std::min(lines, first + most_lines); ++line) {
      page.line("    | " + elided(for_terminal(exit.last_lines[line]), width - 6));
    }
  }
  if (unexpected.size() > most_lines) page.line(fmt::format("  and {} more", unexpected.size() - most_lines));
}

void write_frozen(Page& page, const Results& results) {
  if (!results.seen_online) return;
  page.gap();
  page.paragraph("detected", label_width,
                 fmt::format("at {} by the online {} check; {}", duration_text(results.seen_online->time),
                             results.seen_online->check,
                             results.seen_online->ended_load ? "the load was stopped early" : "the run continued"));
  std::uint64_t bytes = 0;
  std::vector<std::string> skipped;
  std::string folders;
  for (const FrozenNode& node : results.frozen) {
    bytes += node.bytes;
    folders += (folders.empty() ? "" : ", ") + node.folder;
    for (const std::string& one : node.skipped) skipped.push_back(node.node + ": " + one);
  }
  if (results.frozen.empty()) return;
  page.paragraph(
      "frozen", label_width,
      fmt::format("data, logs and status of all nodes at that time ({}) are in {}", bytes_text(bytes), folders));
  for (std::size_t at = 0; at < std::min(skipped.size(), most_lines); ++at) {
    page.paragraph("", label_width, "not copied: " + skipped[at]);
  }
  if (skipped.size() > most_lines) {
    page.line(label("") + fmt::format("({} more not copied; see the report)", skipped.size() - most_lines));
  }
}

}  // namespace

std::string to_summary(const Results& results, const std::string& report_path, bool colour,
                       const std::vector<Headline>& headlines) {
  Page page(colour);
  write_verdict(page, results, headlines);
  write_run(page, results);
  // A bare history is not counted if its verdict is unknown.
  if (!results.operations.empty() || (!results.plan.empty() && commands_finding(results) == nullptr)) {
    page.line(operation_table(results).text(2));
    write_speed(page, results);
  }
  write_errors(page, results);
  write_faults(page, results);
  write_coverage(page, results);
  write_exits(page, results);
  write_frozen(page, results);
  page.gap();
  for (const RunFailure& failure : results.failures) {
    const std::string explains = fmt::format("  (explains {})", fmt::join(failure.explains, ", "));
    page.line(label(failure.fingerprint == results.fingerprint ? "fingerprint" : "") +
              for_terminal(failure.fingerprint) + (failure.is_known ? "  (known)" : "") +
              (failure.explains.empty() ? "" : for_terminal(explains)));
  }
  // Files of known failures depend on the name `no-fault`, although most such runs had faults.
  const auto lacks_fault = [](const RunFailure& one) { return one.fingerprint.ends_with("/no-fault"); };
  const auto took_effect = [](const auto& fault) { return fault.second.with_effect > 0; };
  if (std::ranges::any_of(results.failures, lacks_fault) && std::ranges::any_of(results.faults, took_effect))
    page.line(label("") + "(faults took effect; no-fault means that none was active at the detection)");
  if (!report_path.empty()) page.line(label("report") + for_terminal(report_path));
  if (!results.repeat_command.empty()) page.line(label("repeat") + for_terminal(results.repeat_command));
  page.line(label("exit code") + std::to_string(static_cast<int>(exit_code_of(results.verdict))));
  return std::move(page).text();
}

bool colour_on_standard_output() {
  const char* refused = std::getenv("NO_COLOR");
  return ::isatty(STDOUT_FILENO) != 0 && (refused == nullptr || *refused == '\0');
}

}  // namespace ordeal::harness
