// For tests: builds the evidence of a run, and has it decided.

#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "harness/record/logs/crash_signature.h"
#include "harness/verdict/describe_decision.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "harness/verdict/diagnosis/own_lines.h"

namespace ordeal::harness {

inline Violation alarm_with(const std::string& line) {
  return {.check = "log-alarms",
          .anomaly = line_signature(line),
          .node = "n1",
          .lines = {line},
          .evidence = {"log-alarms", checker::Verdict::invalid, line}};
}

struct DecisionContext {
  std::vector<Excuse> excuses{};
  std::vector<FaultSpan> faults{};
  std::vector<std::string> known{};
  Results results{};
};

inline Results decided(const std::vector<Violation>& violations, DecisionContext context = {}) {
  RunEvidence evidence{.violations = violations};
  for (const Violation& one : violations) {
    if (std::ranges::count(evidence.obligations, one.check, &checker::Finding::check) == 0)
      evidence.obligations.push_back({one.check});
  }
  std::vector<KnownPattern> known;
  for (const std::string& failure : context.known) known.push_back({failure});
  const auto match = [&](const Violation&, RunFailure& failure) { match_known(known, {}, failure); };
  describe_decision(decide(evidence.violations, context.excuses, evidence.obligations), evidence, context.faults, match,
                    context.results);
  return context.results;
}

}  // namespace ordeal::harness
