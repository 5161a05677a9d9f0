// Decides which waits use the target's status, and which are inferred from packets (harness/run/executor/progress.h).
// Pure; any thread.
//
// Packets show nearly the same as log indexes: an entry contains the key that a client writes, and a node that has
// received it responds. A wrong inference makes a later step miss its state, which does not blame the target.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness::script {

struct PacketPattern {
  enum class Kind : std::uint8_t {
    received,  // the nodes have received an entry
    quiet,     // no more entries arrive at the nodes
    in_sync    // quiet, and the nodes exchange messages with the others, so they know what is committed
  };
  Kind kind = Kind::in_sync;
  std::set<std::string> nodes;  // as the script names them
  std::string variable{};       // packets count from the step that sets it; empty: from the start of the wait
  bool operator==(const PacketPattern&) const = default;
};

// Whether all these fields grow with the log, so that packets can stand in for them.
bool is_inferable(const Mentioned& mentioned);

// The pattern for a condition such as `F.last_log_index > base`; nullopt: there is none, or the status suffices.
std::optional<PacketPattern> packet_pattern(const Condition& condition, const Target& target);

// Whether the step waits for a packet with an entry, although the target encrypts these packets.
bool awaits_encrypted_entry(const Step& step, const Target& target);

// The status field that shows this kind of progress; empty: only packets do.
std::string index_field(Progress::Kind kind, const Target& target);

// Whether the target has no leader probe, although what some step does or checks depends on who leads. The script's
// invariants then prove nothing.
bool relies_on_inferred_leader(const Script& script, const Target& target);

}  // namespace ordeal::harness::script
