// Stages of a request, for targets that do not tell how far their logs are. A scenario waits for conditions such as
//
//   F.last_log_index > base               F has the entry that was written after `base` was noted
//   F.commit_index == L.commit_index      F knows everything that L knows
//
// Where the target tells no such number, the packets between the nodes show nearly the same: an entry contains the key
// that a client writes, and who has received it answers. Nearly, since the node's log is not visible. A stage that
// was inferred wrongly makes a later step miss its state, which does not blame the target (outcome.h).
//
// Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/config/condition.h"
#include "harness/config/target.h"
#include "harness/execute/progress.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

// All keys of a scenario begin with this text if its stages are seen on the wire, so that packets with entries can be
// told from heartbeats.
inline constexpr std::string_view marked_keys = "scenario-";

struct Stage {
  enum class Kind : std::uint8_t {
    written,  // the node has received an entry since a note was taken
    settled,  // no more entries come to the nodes
    level     // the same, and they exchange messages with the others, so that they know what is committed
  };
  Kind kind = Kind::level;
  std::set<std::string> nodes;  // names of the scenario
  std::string since{};          // for `written`: the name of the note
  bool operator==(const Stage&) const = default;
};

// Whether a scenario can ask for this field of a node's status. Whoever says who leads, tells `role`.
bool scenarios_may_ask(const Target& target, const std::string& field);

// Whether the wire shows nearly the same as all these fields: they grow with every entry.
bool shown_by_wire(const Mentioned& mentioned);

// The stage that stands for a condition on fields that the target does not tell; nullopt: none does, or it tells all.
std::optional<Stage> stage_for(const Condition& condition, const Target& target);

using WireTime = std::chrono::steady_clock::time_point;

// A stage with the nodes that its names stand for, and the times from which packets count.
struct AwaitedStage {
  Stage::Kind kind = Stage::Kind::level;
  nemesis::Nodes nodes;
  WireTime since{};  // when the note was taken; or else since when it is awaited
};
// Decides whether the stage has come. `seen` says what is still missing.
Observation decide(const AwaitedStage& stage, const Traffic& traffic, WireTime now);

}  // namespace ordeal::harness
