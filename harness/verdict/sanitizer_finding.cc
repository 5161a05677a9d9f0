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

std::vector<Violation> add_sanitizer_finding(const std::vector<SanitizerReport>& reports, Results& results) {
  std::vector<Violation> violations;
  checker::Finding finding{check_name(checker::CheckKind::sanitizers), checker::Verdict::invalid};
  for (const SanitizerReport& report : reports) {
    const std::string sentence = fmt::format("{} reported: {} ({})", report.node, report.name(), report.place);
    if (finding.summary.empty()) {
      finding.summary = sentence;
      for (const std::string& line : report.lines) finding.details.push_back("  | " + line);
    } else {
      finding.details.push_back(sentence);
    }
    const std::string anomaly = anomaly_of_report(report);
    violations.push_back({{finding.check, finding.verdict, sentence},
                          anomaly,
                          anomaly,
                          {},
                          report.ended_node ? report.node : "",
                          report.lines});
  }
  if (!reports.empty()) results.findings.push_back(std::move(finding));
  return violations;
}

}  // namespace ordeal::harness
