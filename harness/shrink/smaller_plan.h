// Looks for the smallest plan that still fails. Pure, except for the question that it asks; one thread.
//
//   begins with  12 faults, 5 nodes, 10 clients, 60 s    fails
//   faults       without the second half of them?        fails     6 are left
//                without the first half of those?        passes
//                ...
//   then         on one node? half as long? 3 nodes? half of the clients? one key?
//
// Every question takes a few runs, since a run that fails once may pass the next time (is_failing()).

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/rate.h"
#include "harness/config/plan.h"
#include "harness/config/target.h"

namespace ordeal::harness {

// Whether the plan still fails often enough; nullopt: the time is up, and the smallest plan so far is the result.
using StillFails = std::function<std::optional<bool>(const Plan& smaller, const std::string& what)>;

// `plan` must be known to fail.
Plan shrunk(Plan plan, const StillFails& still_fails);

// The same faults, each waiting for a stage from its time on: one plan for each stage that the target shows. Where a
// bug needs a fault at a certain moment, such a plan fails more often.
std::vector<Plan> tied_to_events(const Plan& plan, const Target& target);

// A sequential test (Wald's) whether a plan fails in most of its runs, or in hardly any; nullopt: still undecided. It
// distinguishes 3 of 5 from 1 of 5, and one answer in ten may be wrong. Two failures in a row mean yes, four passes in
// a row mean no.
std::optional<bool> is_failing(const Rate& rate);

}  // namespace ordeal::harness
