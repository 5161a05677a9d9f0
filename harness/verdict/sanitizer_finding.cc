#include "harness/verdict/sanitizer_finding.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/case_conv.hpp>

#include "checker/pipeline/check_kind.h"

namespace ordeal::harness {
namespace {

// A bug has the same fingerprint under every fault.
std::string fingerprint_of_report(const SanitizerReport& report) {
  static const RE2 separator("[^a-z0-9]+");
  std::string name = boost::to_lower_copy(report.name());
  RE2::GlobalReplace(&name, separator, "-");
  if (name.ends_with('-')) name.pop_back();
  return fmt::format("{}/{}/any-fault", check_name(checker::CheckKind::sanitizers), name);
}

}  // namespace

void add_sanitizer_finding(const std::vector<SanitizerReport>& reports, const AlarmMatcher& alarms, Results& results) {
  if (reports.empty()) return;
  const bool has_failed = !results.fingerprint.empty();
  checker::Finding finding{check_name(checker::CheckKind::sanitizers), checker::Verdict::invalid};
  for (const SanitizerReport& report : reports) {
    const std::string sentence = fmt::format("{} reported: {} ({})", report.node, report.name(), report.place);
    if (finding.summary.empty()) {
      finding.summary = sentence;
      for (const std::string& line : report.lines) finding.details.push_back("  | " + line);
    } else {
      finding.details.push_back(sentence);
    }
    if (results.fingerprint.empty()) {
      results.fingerprint = fingerprint_of_report(report);
    } else if (!has_failed || (!report.ended_node && alarms.find(report.lines.front(), false) == std::string::npos)) {
      results.other_fingerprints[fingerprint_of_report(report)] = sentence;
    }
  }
  results.verdict = finding.verdict;
  results.findings.push_back(std::move(finding));
}

}  // namespace ordeal::harness
