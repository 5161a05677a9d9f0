// Turns exceptions into messages and exit codes. All of `ordeal`'s exceptions end here. Any thread.

#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace ordeal::harness {

// Why a run ended without a verdict. The exit code distinguishes wrong usage from other errors.
struct Failure {
  std::string message{};  // empty: there was no failure
  bool is_crash = false;  // of ordeal itself
};

// The last failure of this process, or of any process that it has forked. Call them from a process's main thread.
Failure last_failure();
void set_failure(std::string_view message, bool is_crash = false);  // allocates nothing

// Runs `body` and returns its exit code. An exception becomes one line on standard error, and in ordeal.log if there is
// one. ConfigError and unreadable input count as wrong usage (254), everything else as a failure of the harness or its
// environment (255). Used by main() and by every function that runs in a sandbox, since exceptions cannot cross the
// fork.
int report_failure(const std::function<int()>& body);

}  // namespace ordeal::harness
