// Selects the checks of a run that need only its history. The online check and the final check share them. Pure.

#pragma once

#include <string>
#include <vector>

#include "checker/audit/audit_check.h"
#include "checker/pipeline/check.h"
#include "harness/spec/plan/consistency_section.h"

namespace ordeal::harness {

// In the order of their findings. `names` are a plan's `checks`; the check of replies is always included.
// If they check any operations, the keys of a script's steps are checked as well (spec/script/reserved_keys.h).
std::vector<checker::CheckSpec> history_checks(const std::vector<std::string>& names, const Promised& promised,
                                               const checker::AuditOptions& audit);

checker::AuditOptions audit_options(const Plan& plan, const Target& target);

}  // namespace ordeal::harness
