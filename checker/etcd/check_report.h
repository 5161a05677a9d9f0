// Checks every response and watch event in a report of etcd's robustness tests. Pure; any thread.
//
// The verdict is `valid` only if one sequence of revisions explains them all, `invalid` only if no sequence does, and
// `unknown` if the search reaches a limit. Like etcd's own model, it assumes that leases do not expire.

#pragma once

#include "checker/etcd/report.h"
#include "checker/linearizable.h"
#include "checker/verdict.h"

namespace ordeal::checker::etcd {

// The store was empty at the revision `initial`.
Finding check_report(const Report& report, Revision initial, const LinearizableOptions& limits);

}  // namespace ordeal::checker::etcd
