// Turns the assertions of the Antithesis SDK into a finding and coverage points. Pure; any thread.

#pragma once

#include <optional>
#include <string_view>

#include "checker/pipeline/check.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/results/results.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

inline constexpr std::string_view sdk_point_prefix = "assertion: ";  // of the names of these coverage points

// nullopt: no node reported an assertion. A node whose files were `damaged` may detect that with an assertion, so its
// failures are only listed.
std::optional<checker::CheckResult> check_sdk_assertions(const SdkAssertions& assertions,
                                                         const nemesis::Nodes& damaged);

void add_sdk_coverage(const SdkAssertions& assertions, RunCoverage& coverage);

std::vector<Violation> failed_sdk_assertions(const SdkAssertions& assertions, const nemesis::Nodes& damaged);

}  // namespace ordeal::harness
