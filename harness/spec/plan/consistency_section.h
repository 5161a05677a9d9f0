// The `promises` of plans and targets, by which registers and transactions are judged. Any thread.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/spec/schema/reader.h"

namespace ordeal::harness {

struct Plan;
struct Target;

// The consistency models of a target: either for all reads, with the key "", or by the read mode that a plan may
// choose: {local: sequential}.
using PromisesByRead = std::map<std::string, std::vector<std::string>>;

// Why this promise says nothing about the plan's workload, with the cure; empty: it does.
std::string why_meaningless(const std::string& promise, const Plan& plan);

// What is promised of the plan's workload, if that is weaker than the strongest model.
struct Promised {
  std::vector<std::string> registers{};       // empty: linearizable, or the workload has none
  std::string transactions{};                 // empty: strict-serializable, or the workload has none
  std::vector<std::string> step_registers{};  // for the registers of a script's steps, if the workload has none
};

// The promises by which a run is judged: those of the plan, or else those of the target for the plan's read mode.
Promised promised_in(const Plan& plan, const Target& target);

// Whether the target's consistency model lets a read in this mode return stale values.
bool allows_stale_reads(const Target& target, const std::string& read_mode);

}  // namespace ordeal::harness
