// Preserves the evidence at the moment of a violation. Healing and recovery change what the nodes hold, so it is copied
// before that.

#pragma once

#include "harness/run/cluster_session.h"
#include "harness/run/executor/fault_driver.h"

namespace ordeal::harness {

// Stops all nodes, copies their data, logs and last status (frozen_copies.h) into `folder`, and resumes them. Records
// when that was and what was copied. Call it on the session's thread.
void freeze_cluster(ClusterSession& session, FaultDriver& faults, const RunDirectory& folder);

}  // namespace ordeal::harness
