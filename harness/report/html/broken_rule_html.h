// Shows the first broken Raft rule: the nodes' logs as rows of entries, and the requests of that moment. Pure; any
// thread.

#pragma once

#include "harness/record/results/results.h"
#include "harness/report/html/markup.h"

namespace ordeal::harness {

// `requests` are client operations around the time of the rule.
Markup broken_rule_section(const BrokenRule& broken, const checker::History& requests);

}  // namespace ordeal::harness
