// Searches for the smallest script that still fails, by delta debugging. Pure except for the test that it calls; one
// thread.
//
//   start       12 faults, 5 nodes, 10 clients        fails
//   steps       without the first half?               fails: 6 are left
//               without the other half?               passes
//               without a quarter? ... one step?
//   parameters  on one node? half as long? without its trigger?
//   settings    3 nodes? half of the clients? one key?
//
// Every candidate is well formed: a step stays as long as a later step uses a name that it binds.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "harness/record/results/rate.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {

// `change` describes the candidate for the user: "3 nodes". nullopt ends the search with the smallest script so far.
using StillFails = std::function<std::optional<bool>(const script::Script& candidate, const std::string& change)>;

script::Script minimize(script::Script failing, const StillFails& still_fails);

// For exact tests. The first lowers the cost of every later candidate: it tries an earlier end, only the last scheduled
// faults, moved to the start, and a lower rate. The second ends when no single step can be removed.
script::Script make_cheaper(script::Script failing, const StillFails& still_fails);
script::Script remove_single_steps(script::Script failing, const StillFails& still_fails);

script::Script up_to_line(script::Script script, std::uint64_t last_ended);  // and the step that was running then
script::Script up_to_time(script::Script of_plan, script::Duration end);
// Removes the faults of all other kinds. A step that waited for such a fault to end still waits as long.
script::Script with_only_faults(script::Script script, const std::set<std::string>& kinds);

// A script that fails once may pass the next time. This sequential test (Wald's) decides whether it fails in most runs
// or in hardly any; nullopt: it needs more runs. It distinguishes 3 of 5 from 1 of 5, and may be wrong once in ten
// times. Two failures in a row mean yes, and four passes in a row mean no.
std::optional<bool> is_failing(const Rate& rate);

}  // namespace ordeal::harness
