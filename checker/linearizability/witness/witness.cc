#include "checker/linearizability/witness/witness.h"

#include <algorithm>

#include "checker/linearizability/revisions/partial_store.h"
#include "checker/linearizability/witness/brute_force.h"
#include "checker/linearizability/witness/linearization.h"
#include "checker/linearizability/witness/second_opinion.h"

namespace ordeal::checker {
namespace {

// A witness may cost about as much as the verdict: some steps for each operation that led to it, plus the steps of the
// verdict. (Steps and not time, so that the same history gets the same witness on every machine.) If operations append,
// a step copies and compares a whole state, and counts for as much as that takes.
constexpr std::uint64_t steps_at_first = 4'000, steps_an_operation = 8;
constexpr std::uint64_t bytes_a_step = 256;
constexpr std::uint64_t steps_for_an_order = 2'000;
constexpr std::uint64_t steps_to_confirm = 20'000;
constexpr std::size_t most_states = 5;
constexpr std::size_t most_operations_shown = 20;
constexpr std::size_t most_operations_for_brute_force = 12;
constexpr std::size_t most_operations_for_second_opinion = 24;

History events_of(const std::vector<Operation>& operations) {
  History events;
  for (const Operation& operation : operations) {
    events.push_back(*operation.call);
    if (operation.completion != nullptr) events.push_back(*operation.completion);
  }
  std::sort(events.begin(), events.end(), [](const Event& a, const Event& b) { return a.index < b.index; });
  return events;
}

class WitnessMaker {
 public:
  WitnessMaker(KeyHistory& key, std::uint32_t position, const LinearizableOptions& options, const WitnessScope& scope)
      : key_(key),
        position_(position),
        options_(options),
        refused_(key.operations[key.prepared[returning_at(key, position)].source]),
        budget_(options.elapsed, options.time_limit, options.memory_limit),
        step_cost_(1 + key.known_states.bytes() / std::max<std::size_t>(1, key.known_states.size()) / bytes_a_step),
        steps_((steps_at_first + steps_an_operation * key.prepared.size() + scope.verdict_steps) / step_cost_) {
    budget_.cancel_when(options.cancelled);
    budget_.measure_memory(options.memory_in_use, options.memory_limit);
    if (scope.in_part && key.model->name == ModelName::kv_revisions) store_.emplace(key);
  }

  Witness make() {
    find_core();
    Witness witness{.key = refused_.call->key, .call = *refused_.call, .completion = *refused_.completion};
    budget_.limit_steps(steps_ / 4);
    if (!store_) witness.states = last_states(key_, position_, most_states, budget_);
    for (const LastState& state : witness.states) witness.last_states.push_back(sentence(state));
    std::vector<Operation> operations;
    for (const std::uint32_t i : core_.operations) operations.push_back(key_.operations[key_.prepared[i].source]);
    witness.operations_in_all = operations.size();
    // Of a large core only the end is shown, where the contradiction lies; explain() says how many there are.
    const std::size_t hidden = operations.size() - std::min(operations.size(), most_operations_shown);
    witness.operations =
        events_of(std::vector<Operation>(operations.begin() + static_cast<std::ptrdiff_t>(hidden), operations.end()));
    witness.order = order_before();
    witness.begins = where_it_begins(key_, core_);
    witness.blocks = contradicting_blocks(key_, position_, core_);
    witness.confirmed = confirmed(operations);
    Account account = explain(key_, position_, core_, witness);
    witness.anomaly = account.anomaly;
    witness.account = std::move(account.text);
    witness.explanation = explanation_of(witness);
    return witness;
  }

 private:
  // In a store with revisions all operations depend on each other, so hardly any can be left out. There the operations
  // that the engine named are the core.
  void find_core() {
    budget_.limit_steps(steps_);
    if (!store_) {
      core_ = shrink(key_, position_, budget_);
      return;
    }
    core_.initial = key_.initial;
    for (std::uint32_t i = 0; i < key_.prepared.size() && key_.prepared[i].called < position_; ++i) {
      core_.operations.push_back(i);
      core_.optional.push_back(key_.prepared[i].returned > position_);
    }
  }

  // The operations of the core as they are in the history up to the position, that is, without being relaxed.
  std::vector<PreparedOperation> unrelaxed() const {
    std::vector<PreparedOperation> out;
    for (const std::uint32_t i : core_.operations) {
      out.push_back(key_.prepared[i]);
      if (out.back().returned > position_) out.back().returned = PreparedOperation::forever;
    }
    return out;
  }

  Problem problem_of(std::vector<PreparedOperation>& operations) {
    if (store_) return store_->problem(operations);
    Problem problem = key_.problem(operations);
    problem.initial = core_.initial;
    return problem;
  }

  // Whether the brute force and the second opinion also find a contradiction. nullopt: there are too many operations,
  // or too many orders of them, for either.
  std::optional<bool> confirmed(const std::vector<Operation>& operations) {
    std::optional<bool> agrees;
    const bool begins_nowhere = key_.begins_in_the_middle && core_.anchor == Core::nobody;
    if (begins_nowhere) return std::nullopt;
    if (core_.operations.size() <= most_operations_for_second_opinion) {
      std::vector<PreparedOperation> all = unrelaxed();
      const auto linearizable = second_opinion(problem_of(all), steps_to_confirm / step_cost_);
      if (linearizable) agrees = !*linearizable;
    }
    // For a store that is known only in part, an order proves nothing: missing operations may contradict it.
    if (store_) return agrees == true ? agrees : std::nullopt;
    // The brute force starts from the model's initial state, so it can only confirm cores that do the same.
    if (core_.operations.size() <= most_operations_for_brute_force && core_.initial == key_.initial &&
        !key_.begins_in_the_middle) {
      const auto linearizable =
          linearizable_by_brute_force(operations, options_, refused_.returned + 1, steps_to_confirm / step_cost_);
      if (linearizable) agrees = agrees.value_or(true) && !*linearizable;
    }
    return agrees;
  }

  // The calls of the core's operations except the impossible one, in the order of a linearization that was verified.
  std::vector<std::uint64_t> order_before() {
    std::vector<PreparedOperation> others = unrelaxed();
    std::erase_if(others, [&](const PreparedOperation& operation) { return operation.returned == position_; });
    const Problem problem = problem_of(others);
    budget_.limit_steps(steps_for_an_order / step_cost_);
    const auto order = linearization(problem, budget_);
    if (!order || replay(problem, *order)) return {};
    std::vector<std::uint64_t> calls;
    for (const std::uint32_t i : *order) calls.push_back(key_.operations[others[i].source].call->index);
    return calls;
  }

  KeyHistory& key_;
  const std::uint32_t position_;
  const LinearizableOptions& options_;
  const Operation& refused_;
  Budget budget_;
  const std::uint64_t step_cost_;
  const std::uint64_t steps_;
  Core core_;
  // The part of a store that the core is about; nullopt: the core is about a whole object.
  std::optional<PartialStore> store_;
};

}  // namespace

Witness make_witness(KeyHistory& key, std::uint32_t position, const LinearizableOptions& options,
                     const WitnessScope& scope) {
  return WitnessMaker(key, position, options, scope).make();
}

}  // namespace ordeal::checker
