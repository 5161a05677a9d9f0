// The evidence that a run records for its obligations (verdict/obligations.h), as events of the history like those of
// run_events.h. Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

// f "intent": what the run sets out to do. A history without it has none of the events below.
struct RunIntent {
  std::vector<std::string> fault_kinds{};
  bool has_load = true;
  bool is_directed = false;  // as opposed to a search: every step matters
};

// f "read-back": the final reads. A key is what one operation reads, such as a register, a set, or all accounts.
struct ReadBack {
  std::uint64_t keys = 0;  // with an acknowledged write
  std::uint64_t read = 0, read_at_every_node = 0;
  std::uint64_t failed = 0;  // the remaining keys were not tried
  // The first failure that lasted for the whole recovery bound; empty: none did.
  std::string failure{};
  bool is_loss = false;              // that read succeeded, but lacked an acknowledged write
  std::uint64_t streams_behind = 0;  // watches that could not be resumed
};

// f "convergence": whether one member caught up after healing.
struct MemberProgress {
  enum class State : std::uint8_t {
    converged,
    behind,
    unresponsive,
    unobservable  // the target offers no way to find out, or the node need not catch up
  };
  std::string node{};
  State state = State::unobservable;
  std::string detail{};  // what was compared, or the reason for another state
};

checker::Event to_event(const RunIntent& intent);
checker::Event to_event(const ReadBack& reads);
checker::Event to_event(const MemberProgress& member);

std::optional<RunIntent> intent_of(const checker::Event& event);
std::optional<ReadBack> read_back_of(const checker::Event& event);
std::optional<MemberProgress> member_progress_of(const checker::Event& event);

}  // namespace ordeal::harness
