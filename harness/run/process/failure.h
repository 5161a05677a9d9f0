// Turns exceptions into messages and exit codes. All of `ordeal`'s exceptions end here. Any thread.

#pragma once

#include <functional>

namespace ordeal::harness {

// Runs `body` and returns its exit code. An exception becomes one line on standard error, and in ordeal.log if there is
// one. ConfigError and unreadable input count as wrong usage (254), everything else as a failure of the harness or its
// environment (255). Used by main() and by every function that runs in a sandbox, since exceptions cannot cross the
// fork.
int report_failure(const std::function<int()>& body);

}  // namespace ordeal::harness
