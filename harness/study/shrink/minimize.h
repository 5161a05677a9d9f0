// Searches for the smallest script that still fails, by delta debugging. Pure except for the test that it calls; one
// thread.
//
//   start       12 faults, 5 nodes, 10 clients        fails
//   rounds      without the first half?               fails: 6 are left
//               without the other half?               passes
//   kinds       without all kills? all reads?
//   steps       without a quarter? ... one step?
//   parameters  on one node? half as long? without its trigger?
//   settings    3 nodes? half of the clients? one key?
//
// A round begins where the script names the leader and its followers anew.
// Every candidate is well formed: a step stays as long as a later step uses a name that it binds.

#pragma once

#include <functional>
#include <limits>
#include <optional>
#include <set>
#include <string>

#include "harness/spec/script/script.h"

namespace ordeal::harness {

// `change` describes the candidate for the user: "3 nodes". nullopt ends the search with the smallest script so far.
using StillFails = std::function<std::optional<bool>(const script::Script& candidate, const std::string& change)>;

// Ends when no single step can be removed.
script::Script minimize(script::Script failing, const StillFails& still_fails);

script::Script numbered(script::Script script);  // gives each step its position, from 1, as its line

// What the failed run suggests. The lines are those of its numbered() script.
struct Leads {
  static constexpr int no_line = std::numeric_limits<int>::max();
  int last_ended = 0;
  int failed_line = no_line;                      // the step that found the failure, or during which a node crashed
  int first_line = no_line, last_line = no_line;  // the steps during which the evidence arose
  std::set<std::string> unneeded_faults{};        // kinds, by experiment
  script::Duration delay{0};                      // how long after its cause the failure may have come
};

// These lower the cost of every later candidate. The first tries only the rounds of the evidence, and then ever more
// rounds before them; if there is a delay, it also tries the first steps followed by a wait. The second tries an
// earlier end, only the last scheduled faults, moved to the start, and a lower rate.
script::Script follow_leads(script::Script failing, const Leads& leads, const StillFails& still_fails);
script::Script make_cheaper(script::Script failing, const StillFails& still_fails);

script::Script up_to_line(script::Script script, std::uint64_t last_ended);  // and the step that was running then
script::Script up_to_time(script::Script of_plan, script::Duration end);
// Removes the faults of all other kinds. A step that waited for such a fault to end still waits as long.
script::Script with_only_faults(script::Script script, const std::set<std::string>& kinds);

}  // namespace ordeal::harness
