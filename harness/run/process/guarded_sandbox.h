// Runs a command's work in a sandbox, and turns every failure of that process into a message and an exit code: an
// exception as failure.h describes, and a crash into exit code 255 and a line that names the signal and, if there is
// one, the failed assertion or the uncaught exception:
//
//   ordeal: error: ordeal crashed: signal 6 (SIGABRT): recorder.cc:79: void f(): Assertion `a == b' failed. This is ...
//
// The process still dies of its signal, so the system can write a core dump. Needs a process with a single thread.

#pragma once

#include <filesystem>
#include <functional>

#include "harness/cluster/sandbox/sandbox.h"

namespace ordeal::harness {

// Like run_in_sandbox(). SIGINT, SIGTERM and SIGHUP are requests to end and still give 128 + n. A crash is also
// appended to the file `log`, unless that is empty.
int run_in_guarded_sandbox(const std::function<int()>& inside, SandboxNetwork network = SandboxNetwork::own,
                           const std::filesystem::path& log = {});

}  // namespace ordeal::harness
