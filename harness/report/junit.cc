#include "harness/report/junit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "harness/record/results/exit_code.h"
#include "harness/record/results/witness_text.h"
#include "harness/report/html/markup.h"
#include "harness/report/text/verdict_words.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;

constexpr std::size_t most_in_a_case = 40;  // operations of a witness

std::string explanation(const Finding& finding, const Results& results) {
  std::string text = finding.summary + "\n";
  for (const std::string& detail : finding.details) text += detail + "\n";
  if (finding.witness.has_value()) {
    text += "\n" + finding.witness->explanation + "\n\n";
    checker::History events = evidence(*finding.witness);
    keep_nearest(events, *finding.witness, most_in_a_case);
    for (const PairedOperation& operation : paired_operations(events)) {
      text += (is_impossible(operation, *finding.witness) ? "✗ " : "  ") +
              operation_line(operation, has_times(events)) + "\n";
    }
    for (const std::string& state : finding.witness->last_states) text += "- " + state + "\n";
  }
  if (!results.repeat_command.empty()) text += "\nrepeat: " + results.repeat_command + "\n";
  return text;
}

JunitCase test_case(const Finding& finding, const Results& results) {
  if (finding.skipped) return {.name = finding.check, .element = "skipped", .message = finding.summary};
  if (finding.verdict == Verdict::valid) return {.name = finding.check, .text = finding.summary};
  return {.name = finding.check,
          .element = exit_code_of(finding.verdict) == ExitCode::violated ? "failure" : "error",
          .type = checker::to_string(finding.verdict),
          .message = finding.summary,
          .text = explanation(finding, results)};
}

}  // namespace

std::string to_junit(const Results& results) {
  const Verdict verdict = results.verdict;
  std::vector<JunitCase> cases;
  for (const Finding& finding : results.findings) {
    cases.push_back(test_case(finding, results));
    if (finding.not_checked.empty()) continue;
    cases.push_back({.name = finding.check + " (not checked)",
                     .element = "skipped",
                     .message = fmt::to_string(fmt::join(finding.not_checked, "; "))});
  }
  if (std::ranges::count(results.findings, verdict, &Finding::verdict) == 0) {
    cases.push_back(test_case({.check = "verdict", .verdict = verdict, .summary = verdict_meaning(verdict)}, results));
  }
  // CI servers add up the cases' times. No check is timed by itself, so the first case gets the time of the run.
  cases.front().time_s = std::chrono::duration<double>(results.ended).count();
  return junit_suite(results.plan, results.started, cases,
                     {{"target", results.target},
                      {"seed", std::to_string(results.seed)},
                      {"verdict", checker::to_string(verdict)},
                      {"repeat", results.repeat_command}});
}

std::string junit_suite(const std::string& name, const std::string& started, const std::vector<JunitCase>& cases,
                        const std::vector<std::pair<const char*, std::string>>& properties) {
  TemplateList case_list, property_list;
  double time_s = 0;
  for (const auto& [key, value] : properties) property_list.push_back({{"name", key}, {"value", value}});
  for (const JunitCase& one : cases) {
    time_s += one.time_s;
    case_list.push_back({{"name", one.name},
                         {"time", fmt::format("{:.3f}", one.time_s)},
                         {"element", one.element},
                         {"type", one.type},
                         {"message", one.message},
                         {"text", one.text}});
  }
  const auto count = [&](const char* element) { return std::ranges::count(cases, element, &JunitCase::element); };
  const std::string timestamp = started.substr(0, started.find_first_of(".Z+"));  // the format allows no time zone
  const TemplateFields fields{{"suite", name},
                              {"tests", cases.size()},
                              {"failures", count("failure")},
                              {"errors", count("error")},
                              {"skipped", count("skipped")},
                              {"time", fmt::format("{:.3f}", time_s)},
                              {"timestamp", timestamp},
                              {"properties", property_list},
                              {"cases", case_list}};
  return render("junit.xml#suite", fields).str() + "\n";
}

}  // namespace ordeal::harness
