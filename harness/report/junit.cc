#include "harness/report/junit.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "harness/report/model/exit_code.h"
#include "harness/report/text/escape.h"
#include "harness/report/text/verdict_words.h"
#include "harness/report/text/witness_text.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;

constexpr std::size_t most_in_a_case = 40;  // operations of a witness

// The findings, and an additional one if none of them has the verdict of the run.
std::vector<Finding> test_cases(const Results& results) {
  std::vector<Finding> cases = results.findings;
  if (std::ranges::find(cases, results.verdict, &Finding::verdict) == cases.end()) {
    cases.push_back({.check = "verdict", .verdict = results.verdict, .summary = verdict_meaning(results.verdict)});
  }
  return cases;
}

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

std::string test_case(const Finding& finding, const Results& results, const std::string& suite, double took) {
  std::string body;
  if (finding.verdict == Verdict::valid) {
    body = fmt::format("    <system-out>{}</system-out>\n", escape_markup(finding.summary));
  } else {
    const char* element = exit_code_of(finding.verdict) == ExitCode::violated ? "failure" : "error";
    body =
        fmt::format("    <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n", element, checker::to_string(finding.verdict),
                    escape_markup(finding.summary), escape_markup(explanation(finding, results)));
  }
  return fmt::format("  <testcase classname=\"{}\" name=\"{}\" time=\"{:.3f}\">\n{}  </testcase>\n",
                     escape_markup(suite), escape_markup(finding.check), took, body);
}

}  // namespace

std::string to_junit(const Results& results) {
  const std::vector<Finding> cases = test_cases(results);
  const auto number_of = [&](ExitCode code) {
    return std::ranges::count_if(cases, [&](const Finding& finding) { return exit_code_of(finding.verdict) == code; });
  };
  const std::string suite = "ordeal." + results.plan;
  const double took = std::chrono::duration<double>(results.ended).count();
  // CI servers add up the cases' times: the run's own goes to the first of them, since no check is timed by itself.
  std::string body;
  for (const Finding& finding : cases) body += test_case(finding, results, suite, body.empty() ? took : 0);
  // The attribute allows no time zone, neither an offset nor a Z.
  const std::string timestamp = results.started.substr(0, results.started.find_first_of(".Z+"));
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"0\" time=\"{:.3f}\" "
      "timestamp=\"{}\">\n"
      "  <properties>\n"
      "    <property name=\"target\" value=\"{}\"/>\n"
      "    <property name=\"seed\" value=\"{}\"/>\n"
      "    <property name=\"verdict\" value=\"{}\"/>\n"
      "    <property name=\"repeat\" value=\"{}\"/>\n"
      "  </properties>\n{}</testsuite>\n",
      escape_markup(suite), cases.size(), number_of(ExitCode::violated), number_of(ExitCode::inconclusive), took,
      escape_markup(timestamp), escape_markup(results.target), results.seed, checker::to_string(results.verdict),
      escape_markup(results.repeat_command), body);
}

}  // namespace ordeal::harness
