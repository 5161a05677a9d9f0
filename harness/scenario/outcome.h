// Decides the outcome of a scenario's steps. Pure; any thread.

#pragma once

#include <map>
#include <string>

#include "checker/event.h"
#include "checker/verdict.h"
#include "harness/run/run_events.h"
#include "harness/scenario/condition.h"
#include "harness/scenario/scenario.h"
#include "nemesis/plan/members.h"

namespace ordeal::harness {

struct StepOutcome {
  StepResult result = StepResult::passed;
  checker::Verdict verdict = checker::Verdict::valid;  // for a failed step: what it says about the target
  std::string detail{};                                // what was seen, or why the step was skipped
  // For a failed step: it is wrong however far the requests before it had come.
  bool at_any_stage = false;
};

StepOutcome passed(std::string detail);
StepOutcome skipped(std::string why);
StepOutcome failed(checker::Verdict verdict, std::string why);

// Whether an operation that was refused, but should have been done, may be tried again: a node that has just been
// elected, or could not hand over, may refuse requests for a moment. What may have been done is tried again only if
// doing it twice changes nothing.
bool may_be_asked_again(const Expectation& expectation, const checker::Event& completion);
// The same after so many `attempts`. A second one is made even if the time is up: a request that a node passes on may
// be lost, as when a link has just healed, and waiting for it takes all of the time.
bool is_asked_again(const Expectation& expectation, const checker::Event& completion, int attempts, bool time_is_up);
// For an operation that returned. A wrong value, or an ok where none was allowed, is a violation; a missing ok is a
// lack of progress; any other unexpected failure proves nothing.
StepOutcome judge_return(const Expectation& expectation, const checker::Event& completion);
// For a condition that must be true now.
StepOutcome judge_assertion(const Judged& judged);
// For a condition that a step has waited for until its time was over.
StepOutcome judge_waiting(const Judged& judged, const Await& await);
// Whether the nodes agree, by the members that each of them lists. A list without its own node is passed over: of some
// systems only the leader knows the members, and a server that was removed is told nothing more.
Judged compare_members(const std::map<nemesis::Node, nemesis::Members>& lists);
// What a step says after a stage that was only seen on the wire (stage.h). The stage may not have come, so an answer
// that does not fit it proves nothing. What is really wrong shows in the history, which is judged in any case.
StepOutcome after_inferred_stage(StepOutcome outcome);

}  // namespace ordeal::harness
