#include "harness/verdict/sanitizer_finding.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/case_conv.hpp>

#include "checker/pipeline/check_kind.h"

namespace ordeal::harness {
namespace {

std::string anomaly_of_report(const SanitizerReport& report) {
  static const RE2 separator("[^a-z0-9]+");
  std::string name = boost::to_lower_copy(report.name());
  RE2::GlobalReplace(&name, separator, "-");
  if (name.ends_with('-')) name.pop_back();
  return name;
}

}  // namespace

std::vector<Violation> sanitizer_violations(const std::vector<SanitizerReport>& reports) {
  std::vector<Violation> violations;
  for (const SanitizerReport& report : reports) {
    const std::string sentence = fmt::format("{} reported: {} ({})", report.node, report.name(), report.place);
    checker::Finding evidence{
        check_name(checker::CheckKind::sanitizers), checker::Verdict::invalid, sentence, {sentence}};
    for (const std::string& line : report.lines) {
      if (violations.empty()) evidence.details.push_back("  | " + line);
    }
    // Only a report that has ended its node explains an exit of that node.
    violations.push_back({.check = evidence.check,
                          .anomaly = anomaly_of_report(report),
                          .node = report.ended_node ? report.node : "",
                          .lines = report.lines,
                          .evidence = evidence});
  }
  return violations;
}

}  // namespace ordeal::harness
