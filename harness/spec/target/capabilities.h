// What faults, triggers and conditions need from a target file, for plans and scenarios. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/script/condition.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Whether the target's status has a value for this field of raftd's status.
bool reports(const Target& target, const std::string& field);

// The key without which a condition cannot be evaluated, such as "status.term"; empty: the target file has all.
std::string missing_for(const Mentioned& mentioned, const Target& target);

// What the target file lacks, with a hint; empty: nothing. A fault's trigger is included.
std::string why_unsupported(const nemesis::FaultSpec& fault, const Target& target);
std::string why_unsupported(const nemesis::Trigger& trigger, const Target& target);

// The largest size to which a generated write may pad its value; 0: values cannot be padded.
std::uint64_t max_value_bytes(const Target& target);
// The largest Plan::value_bytes of a generated load, whose requests may carry many values.
std::uint64_t max_load_value_bytes(const Target& target);
// Whether the client can send a write of nil, which deletes the key. False for an adapter that was not asked.
bool can_delete(const Target& target);

// Why the machine cannot inject the fault or see the trigger; empty: it can.
std::string why_unavailable(const nemesis::FaultSpec& fault, const MachineGaps& gaps);
// The faults and guarantees that a run lacks there, as reports name them.
std::vector<std::string> missing_features(const MachineGaps& gaps);
// The part of the target file that works only with namespaces; empty: none.
std::string_view need_for_namespaces(const Target& target);

// Which declaration of the target, or which of its `gaps`, rules this out; empty: none does.
std::string why_excluded(const nemesis::FaultSpec& fault, const Target& target);
std::string why_unsupported_size(int nodes, int spares, const Target& target);

}  // namespace ordeal::harness
