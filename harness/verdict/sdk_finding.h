// Turns the assertions of the Antithesis SDK into a finding and coverage points. Pure; any thread.

#pragma once

#include <optional>
#include <string_view>

#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/results/results.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

inline constexpr std::string_view sdk_point_prefix = "assertion: ";  // of the names of these coverage points

// Apart from the failed assertions. nullopt: no node reported an assertion.
std::optional<checker::Finding> check_sdk_assertions(const SdkAssertions& assertions);
std::vector<Violation> failed_sdk_assertions(const SdkAssertions& assertions);

void add_sdk_coverage(const SdkAssertions& assertions, RunCoverage& coverage);

}  // namespace ordeal::harness
