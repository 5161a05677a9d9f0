// What happens to the test commands, as events of the history with f "command". Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/spec/target/test_spec.h"
#include "os/exit_status.h"

namespace ordeal::harness {

struct CommandEvent {
  enum class State : std::uint8_t {
    declared,  // once for each command, whether or not this run chooses it
    started,
    exited,
    stopped,  // by ordeal, which does not need its result
    timed_out,
    not_started
  };
  std::string name{};
  CommandKind kind = CommandKind::first;
  State state = State::declared;
  std::int64_t number = 0;                  // of the invocation, from 1
  os::ExitStatus status{};                  // or why it did not start
  std::vector<std::string> last_lines{};    // printable and redacted; none after a success
  std::chrono::nanoseconds monotonic{0};    // CLOCK_MONOTONIC at the event
  std::vector<std::string> failed_tests{};  // as a test runner has reported them

  bool has_succeeded() const { return state == State::exited && status.code() == 0 && failed_tests.empty(); }
};

checker::Event to_event(const CommandEvent& command);
std::optional<CommandEvent> command_of(const checker::Event& event);

// The note of a fault that was skipped because of ANTITHESIS_STOP_FAULTS.
inline constexpr const char* faults_suspended_note = "a test command has suspended the faults";

}  // namespace ordeal::harness
