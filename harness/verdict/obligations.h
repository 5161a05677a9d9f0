// What a run must show before it is valid. Plans and scenarios share this list. Pure; any thread.
//
// An obligation is met, violated by the target, inconclusive, or waived for a reason that the reports state. Evidence
// that a run should have recorded, and did not, is inconclusive.

#pragma once

#include <string>
#include <vector>

#include "checker/pipeline/check_kind.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

struct Obligation {
  checker::CheckKind kind;
  std::string name;      // of its finding
  std::string waiver{};  // why it is not checked; empty: it must be met
};

// In the order of their findings. Of two equally severe failures, the earlier one determines the fingerprint.
std::vector<Obligation> obligations_of(const Plan& plan, const Target& target, const RunStages& stages);

checker::Finding check_readiness(const Plan& plan, const RunStages& stages);  // liveness, for test commands
checker::Finding check_read_back(const Plan& plan, const Target& target, const RunStages& stages);
checker::Finding check_final_write(const Plan& plan, const Target& target, const RunStages& stages);
checker::Finding check_convergence(const Plan& plan, const RunStages& stages);

}  // namespace ordeal::harness
