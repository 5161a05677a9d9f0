#include "checker/linearizability/revisions/revision_order.h"

#include <algorithm>

#include "checker/linearizability/revisions/gap_plan.h"
#include "checker/linearizability/revisions/revision_facts.h"
#include "checker/linearizability/revisions/revision_play.h"

namespace ordeal::checker {
namespace {

// How many other makers are tried if the plan was wrong: so many, plus some for each operation.
constexpr std::uint64_t steps_at_first = 20'000, steps_an_operation = 64;

}  // namespace

OrderResult revision_order(const OrderQuestion& question) {
  RevisionFacts facts(question);
  if (facts.result.answer != OrderResult::Answer::linearizable) return std::move(facts.result);
  const bool any_gaps = std::count(facts.makers.begin() + 1, facts.makers.end(), RevisionFacts::nobody) > 0;
  GapPlan plan = any_gaps ? plan_gaps(facts) : GapPlan();
  if (!plan.impossible) {
    const std::uint64_t steps = steps_at_first + steps_an_operation * question.key.operations.size();
    const OrderResult::Answer answer = play_revisions(facts, plan, steps);
    if (answer == OrderResult::Answer::linearizable) return {.answer = answer};
    if (answer == OrderResult::Answer::not_applicable)
      return {.why = "too many operations could have created a revision"};
    // Makes the plan even so, as it can tell which operations contradict each other.
    if (question.explains && !any_gaps) plan = plan_gaps(facts);
  }
  return {.answer = OrderResult::Answer::not_linearizable, .contradiction = std::move(plan.contradiction)};
}

}  // namespace ordeal::checker
