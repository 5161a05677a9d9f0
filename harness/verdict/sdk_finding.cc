#include "harness/verdict/sdk_finding.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/spec/target/target_variables.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

namespace {

std::string sentence_of(const FailedSdkAssertion& failure) {
  return fmt::format("{} {} \"{}\"{}", failure.node == commands_directory ? "a test command" : failure.node,
                     failure.is_unreachable ? "reached the unreachable code" : "failed the assertion", failure.message,
                     failure.source.empty() ? "" : " at " + failure.source);
}

}  // namespace

std::vector<Violation> failed_sdk_assertions(const SdkAssertions& assertions, const nemesis::Nodes& damaged) {
  std::vector<Violation> violations;
  for (const FailedSdkAssertion& failure : assertions.failures) {
    if (damaged.contains(failure.node)) continue;
    violations.push_back(
        violation_in({check_name(checker::CheckKind::assertions), checker::Verdict::invalid, sentence_of(failure)},
                     failure.message));
  }
  return violations;
}

std::optional<checker::CheckResult> check_sdk_assertions(const SdkAssertions& assertions,
                                                         const nemesis::Nodes& damaged) {
  if (!assertions.is_used && assertions.unread.empty()) return std::nullopt;
  checker::CheckResult result{{checker::Finding{.check = check_name(checker::CheckKind::assertions)}}};
  checker::Finding& finding = result.finding;
  const auto reached = std::ranges::count_if(assertions.goals, [](const auto& goal) { return goal.second > 0; });
  finding.summary = fmt::format("no Antithesis SDK assertion failed{}; {} of {} reached",
                                assertions.failures.empty() ? "" : " at an undamaged node", reached,
                                counted(assertions.goals.size(), "coverage point"));
  if (!assertions.unread.empty()) {
    finding.verdict = checker::Verdict::unknown;
    finding.summary =
        assertions.unread.front() + " was not read to its end: the limits are 1 GiB per run and 16 MiB per line";
  }
  if (!assertions.buffered.empty()) {
    finding.verdict = checker::Verdict::unknown;
    finding.summary = assertions.buffered +
                      " may lack failed assertions, because its process ended without writing its buffer; flush each "
                      "line, as the C++ SDK does from version 0.5.0 on";
  }
  if (!assertions.unreadable_failure.empty()) {
    finding.verdict = checker::Verdict::unknown;
    finding.summary = assertions.unreadable_failure +
                      " is a malformed assertion, which may have failed; write one JSON object per line, with "
                      "`assert_type`, `hit` and a `condition` that is true or false";
  }
  for (const FailedSdkAssertion& failure : assertions.failures) {
    const std::string sentence = sentence_of(failure);
    const bool is_excused = damaged.contains(failure.node);
    finding.details.push_back(fmt::format("{}: {}{}{}", failure.place,
                                          is_excused ? "ignored because a file was corrupted: " : "", sentence,
                                          failure.details.empty() ? "" : " with " + failure.details));
    if (is_excused || finding.verdict == checker::Verdict::invalid) continue;
    finding.verdict = checker::Verdict::invalid;
    finding.summary = sentence;
    result.anomaly = failure.message;
  }
  if (assertions.malformed_lines > 0)
    finding.details.push_back("ignored " + counted(assertions.malformed_lines, "malformed line"));
  return result;
}

void add_sdk_coverage(const SdkAssertions& assertions, RunCoverage& coverage) {
  for (const auto& [message, times] : assertions.goals) {
    const std::string name = std::string(sdk_point_prefix) + message;
    coverage.situations.push_back({.name = name,
                                   .meaning = name,
                                   .times = times,
                                   .why_never = times > 0 ? "" : "declared by the target, but never satisfied"});
  }
}

}  // namespace ordeal::harness
