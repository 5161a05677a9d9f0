#include "harness/verdict/sdk_finding.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/spec/target/target_variables.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {

std::vector<Violation> failed_sdk_assertions(const SdkAssertions& assertions) {
  std::vector<Violation> violations;
  for (const FailedSdkAssertion& failure : assertions.failures) {
    const std::string sentence =
        fmt::format("{} {} \"{}\"{}", failure.node == commands_directory ? "a test command" : failure.node,
                    failure.is_unreachable ? "reached the unreachable code" : "failed the assertion", failure.message,
                    failure.source.empty() ? "" : " at " + failure.source);
    const std::string detail =
        fmt::format("{}: {}{}", failure.place, sentence, failure.details.empty() ? "" : " with " + failure.details);
    const checker::Finding evidence{
        check_name(checker::CheckKind::assertions), checker::Verdict::invalid, sentence, {detail}};
    violations.emplace_back(violation_in(evidence, failure.message)).node = failure.node;
  }
  return violations;
}

std::optional<checker::Finding> check_sdk_assertions(const SdkAssertions& assertions) {
  if (!assertions.is_used && assertions.unread.empty()) return std::nullopt;
  checker::Finding finding{.check = check_name(checker::CheckKind::assertions)};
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
  if (assertions.malformed_lines > 0)
    finding.details.push_back("ignored " + counted(assertions.malformed_lines, "malformed line"));
  return finding;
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
