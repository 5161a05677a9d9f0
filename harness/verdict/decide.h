// The one place that decides whether a run failed, and for which independent reasons. Pure; any thread.
//
// The idea: a violation stands unless an excuse covers it. A standing violation that follows from no other one is a
// failure, and explains all that follow from it. So a known failure excuses its consequences and nothing else.
//
//   violations                                       decision
//   exits         n1 panics at each restart          a failure, which explains the next two
//   log-alarms    "panic: nil map"
//   liveness      n1 serves no read after healing
//   log-alarms    "slow apply loop"                  a failure
//   assertions    at n2, after its file was damaged  excused
//
// In doubt, two violations are independent: that costs another line in a `known` file, but hides no bug.

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "harness/verdict/violation.h"

namespace ordeal::harness {

// It points into the arguments of decide().
struct Decision {
  struct Failure {
    const Violation* cause;
    std::vector<const Violation*> members;  // the cause, its repetitions and their consequences, in the given order
  };
  // The worst of the standing violations, of the excuses that cover a violation, and of the obligations.
  checker::Verdict verdict = checker::Verdict::valid;
  std::vector<Failure> failures{};       // one for each check and anomaly
  std::vector<const Excuse*> excuses{};  // for each violation; nullptr: it stands
};

const Excuse* find_excuse(const Violation& violation, std::span<const Excuse> excuses);  // the first; nullptr: none

Decision decide(std::span<const Violation> violations, std::span<const Excuse> excuses,
                std::span<const checker::Finding> obligations);

}  // namespace ordeal::harness
