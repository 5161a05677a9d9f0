// Decides how a step of a scenario ended, and what that proves about the target. Pure; any thread.
//
// A step describes a state that the scenario aims for. A correct Raft need not reach that state: it may elect another
// node, batch differently, or reject a request. So a step that misses its state only makes the run inconclusive. The
// target is blamed in three ways, none of which depends on how it is implemented:
//
//   invalid       a checker finds that the history violates the declared consistency model
//   invalid       an invariant is false (`assert`), and every step before it reached its state
//   unavailable   a step timed out, and then a connected majority did not serve within the declared bound

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "checker/event.h"
#include "harness/record/events/run_events.h"
#include "harness/spec/script/condition.h"
#include "harness/spec/script/script.h"
#include "nemesis/plan/fault.h"
#include "nemesis/plan/members.h"

namespace ordeal::harness {

enum class StepEnd : std::uint8_t {
  passed,
  skipped,
  finished,  // passed, and the remaining steps are unnecessary
  // A response or a state differs from what the step expects. That may be the first sign of a bug, so the remaining
  // steps still run and give the checkers their evidence.
  unexpected,
  missed,       // a state on which later steps build was not reached
  timed_out,    // the same after a wait; the caller finds out whether the cluster is unavailable
  violated,     // an invariant is false
  unavailable,  // service was missing beyond the declared bound
};

struct StepOutcome {
  StepEnd end = StepEnd::passed;
  std::string detail{};  // what was seen, or why the step was skipped; for a failure, it completes "expected ..., but"
  std::string outage{};  // this and the rest are as in ExecutedStep
  nemesis::Node lagging{};
  std::optional<StepFailure> failure{};
  std::string subject{};

  bool failed() const { return end != StepEnd::passed && end != StepEnd::skipped && end != StepEnd::finished; }
  bool ends_script() const { return failed() && end != StepEnd::unexpected; }
};

StepOutcome passed(std::string detail);
StepOutcome blamed(StepFailure failure, std::string detail);  // violated or unavailable

// The step as the history records it, with the verdict that its outcome supports.
ExecutedStep as_recorded(const script::Step& step, const StepOutcome& outcome, std::string expected = "");

// Whether an operation that should have succeeded may be retried: a node that has just been elected, or whose
// leadership transfer failed, may reject requests for a moment. An indeterminate operation is retried only if applying
// it twice changes nothing.
bool is_retryable(const script::Expectation& expectation, const checker::Event& completion);
// The same after so many `attempts`. A second one is made even if the time is up: a request that a node passes on may
// be lost, as when a link has just healed, and waiting for it takes all of the time.
bool should_retry(const script::Expectation& expectation, const checker::Event& completion, int attempts,
                  bool time_is_up);

// For the response to an operation. `retried`: it was retried until its time was over.
StepOutcome outcome_of_response(const script::Expectation& expectation, const checker::Event& completion,
                                bool retried = false);
// For conditions that should be true now.
StepOutcome outcome_of_assertion(const Observation& observed, const script::Assert& assertion);
// For a state that a step has waited for, at most `within`.
StepOutcome outcome_of_wait(const Observation& observed, const script::Await& await, std::chrono::nanoseconds within);

// Whether the nodes agree, by the members that each of them lists. A list without its own node is ignored: in some
// systems only the leader knows the members, and a server that was removed receives no more updates.
Observation compare_members(const std::map<nemesis::Node, nemesis::Members>& lists);

// A majority of the `voters` that excludes the `failed` nodes, and whose nodes all reach each other and the clients in
// both directions. Empty: there is none, so the cluster owes no service.
nemesis::Nodes connected_majority(const nemesis::Nodes& voters, const nemesis::Nodes& failed,
                                  const nemesis::Grudge& dropped);

}  // namespace ordeal::harness
