// The kinds of bugs that a report can guess. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::harness {

enum class Cause : std::uint8_t {
  follower_read,
  deposed_leader,
  early_read,
  early_commit,
  incomplete_leader,
  missing_sync,
  recovery,
  disk_error,
  snapshot,
  membership,
  transfer,
  clock,
  duplicate,
  watch,
  state_machine,
  stuck_election,
  stuck_leader,
  leak,
};

// A cause, and the fact that points to it.
struct Guess {
  Cause cause = Cause::state_machine;
  std::string observation{};  // a sentence that is true even if the guess is wrong; empty: the report has it already
};

std::string cause_text(Cause cause);  // its name, then what goes wrong

}  // namespace ordeal::harness
