// Handles the adapter of a run, for targets whose clients need one.

#pragma once

#include <memory>
#include <string>

#include "harness/cluster/adapter/adapter.h"
#include "harness/record/directory/run_directory.h"
#include "harness/spec/target/target.h"
#include "workloads/workload.h"

namespace ordeal::harness {

// Whether the target's adapter starts, introduces itself, and can do what the workload needs. Tries that in a separate
// sandbox, before a run folder is made. Returns an exit code; if it is not 0, the reason was printed on standard error.
// Call it while the process has a single thread.
int try_adapter(const Target& target, const workloads::WorkloadSpec& workload);

// Asks the adapter in the same way what it can do, and adds the answer to the target. If it cannot be asked, the target
// stays unchanged; the run itself will report why.
void ask_adapter(Target& target);
// The same for whoever chooses what to play by the answer. Throws ConfigError if there is none, since an adapter would
// otherwise be asked for what it cannot do, and its target be blamed.
void require_abilities(Target& target);

// The command, with the TLS settings in its environment, and the log.
AdapterSpec adapter_spec_of(const Target& target, const RunDirectory& folder);

// Starts the adapter and returns a target that uses it. The adapter ends with the last copy of that target. Only inside
// the sandbox. Throws AdapterError.
Target with_running_adapter(Target target, const RunDirectory& folder);

}  // namespace ordeal::harness
