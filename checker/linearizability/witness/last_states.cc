#include <fmt/format.h>

#include <algorithm>

#include "checker/linearizability/problem/useless_optional.h"
#include "checker/linearizability/witness/crop.h"
#include "checker/linearizability/witness/linearization.h"
#include "checker/linearizability/witness/unseen_appends.h"
#include "checker/linearizability/witness/witness.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_in_full = 20'000;         // operations; beyond that a history is not searched from its start
constexpr std::uint32_t most_from_the_middle = 256;  // instead, this many of its last operations are
constexpr std::size_t most_places_to_cut = 8;        // where the history may be cut off
// For more operations than this, finds one linearization and tries other orders only for the last operations in it.
constexpr std::size_t many = 256;
constexpr std::size_t most_put_in_other_orders = 48;
constexpr std::uint64_t steps_for_other_orders = 10'000;
// If operations append, each step creates a new state, which costs a hundred times as much.
constexpr std::size_t many_that_step = 16;
constexpr std::uint64_t steps_that_step = 256;

// The part of the history that is searched, and what must be said about that choice.
struct Scope {
  std::vector<PreparedOperation> operations;
  StateId initial = 0;
  std::uint32_t cut = 0;  // everything before this position was cut off
  std::string caveat = {};
  std::vector<std::uint32_t> gone = {};  // optional operations that took effect before `initial`, as sources
  bool one_of_many = false;              // `initial` results from one of many possible orders
};

// The last operations that fix the state and overlap no other required operation, the latest first.
std::vector<std::uint32_t> alone(const std::vector<PreparedOperation>& operations) {
  std::vector<std::uint32_t> found;
  std::uint32_t last_return = 0;  // of the required ones so far
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    const PreparedOperation& operation = operations[i];
    if (operation.optional()) continue;
    const bool nobody_after = i + 1 == operations.size() || operations[i + 1].called > operation.returned;
    if (nobody_after && last_return <= operation.called) found.push_back(i);
    last_return = std::max(last_return, operation.returned);
  }
  std::reverse(found.begin(), found.end());
  if (found.size() > most_places_to_cut) found.resize(most_places_to_cut);
  return found;
}

// Keeps only the end of one linearization. Operations that were taken out have already taken effect. Any linearization
// of the rest completes the first part, so every state that is found is possible; but there may be more.
std::optional<Scope> end_of_one_order(KeyHistory& key, const std::vector<PreparedOperation>& operations,
                                      Budget& budget) {
  const Problem problem = key.problem(operations);
  const std::optional<std::vector<std::uint32_t>> order = linearization(problem, budget);
  if (!order || order->size() <= most_put_in_other_orders) return std::nullopt;
  Scope scope{.operations = {}, .initial = problem.initial, .one_of_many = true};
  std::vector<bool> gone(operations.size(), false);
  for (std::size_t at = 0; at < order->size() - most_put_in_other_orders; ++at) {
    const PreparedOperation& operation = operations[(*order)[at]];
    gone[(*order)[at]] = true;
    if (operation.optional()) scope.gone.push_back(operation.source);
    if (operation.transforms) {
      scope.initial = problem.steps->step(scope.initial, operation.source);
    } else if (operation.makes != no_state) {
      scope.initial = operation.makes;
    }
  }
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (!gone[i]) scope.operations.push_back(operations[i]);
  }
  return scope;
}

// Starts at one of the last operations that fixes the state; nullopt: none does.
std::optional<Scope> from_the_middle(const KeyHistory& key, const std::vector<PreparedOperation>& operations,
                                     std::uint32_t most) {
  const auto end = static_cast<std::uint32_t>(operations.size());
  const auto chosen = best_to_crop(operations, end - std::min(end, most), end - most / 2, PreparedOperation::forever);
  if (!chosen) return std::nullopt;
  std::optional<Crop> cropped = crop(operations, key.initial, key.known_states.size(), *chosen);
  leave_out_unseen_appends(key, cropped->initial, cropped->operations, cropped->given);
  return Scope{.operations = std::move(cropped->operations),
               .initial = cropped->initial,
               .cut = operations[*chosen].called,
               .caveat = fmt::format(", based on the last {} operations", end - *chosen)};
}

// nullopt: a search would be too expensive.
std::optional<Scope> scope_of(KeyHistory& key, std::vector<PreparedOperation> operations, Budget& budget) {
  const std::size_t states = key.known_states.size();
  for (const std::uint32_t i : alone(operations)) {
    std::optional<Crop> cropped = crop(operations, key.initial, states, i);
    if (cropped && cropped->exact) {
      return Scope{
          .operations = std::move(cropped->operations), .initial = cropped->initial, .cut = operations[i].called};
    }
  }
  if (key.begins_in_the_middle || (any_transforms(operations) && operations.size() > many_that_step)) {
    return from_the_middle(key, operations, many_that_step);
  }
  if (operations.size() > many && operations.size() <= most_in_full) {
    if (std::optional<Scope> scope = end_of_one_order(key, operations, budget)) return scope;
  }
  if (operations.size() > most_in_full) {
    if (std::optional<Scope> scope = from_the_middle(key, operations, most_from_the_middle)) return scope;
  }
  return Scope{.operations = std::move(operations), .initial = key.initial};
}

std::vector<SearchEnd> ends_in(KeyHistory& key, const Scope& scope, std::size_t limit, Budget& budget) {
  // If fewer than `limit` states are possible, the search uses all its steps, and each is slower than the last.
  budget.limit_steps(
      std::min<std::uint64_t>(budget.steps_left(), steps_for_other_orders + 4 * scope.operations.size()));
  if (scope.one_of_many) budget.limit_steps(std::min(budget.steps_left(), steps_for_other_orders));
  if (any_transforms(scope.operations)) budget.limit_steps(std::min(budget.steps_left(), steps_that_step));
  Problem problem = key.problem(scope.operations);
  problem.initial = scope.initial;
  return search(problem, budget, {.ends = limit, .exact_states = true}).ends;
}

// Operations that may still take effect, the latest first, as indices into key.operations. An operation that was called
// before the cut may already have taken effect before it; it is listed only if nobody saw it, so that it may as well
// not have.
std::vector<std::uint32_t> open_at_the_end(const std::vector<PreparedOperation>& operations, std::uint32_t cut,
                                           std::size_t state_count) {
  const std::vector<bool> unseen = useless_optional(operations, state_count);
  std::vector<std::uint32_t> open;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const PreparedOperation& operation = operations[i];
    if (!operation.optional() || operation.observes() || (operation.called < cut && !unseen[i])) continue;
    open.push_back(operation.source);
  }
  std::reverse(open.begin(), open.end());
  return open;
}

std::string still_to_come(const KeyHistory& key, const std::vector<std::uint32_t>& open) {
  if (open.empty()) return "";
  std::string names = describe(key.operations[open[0]]);
  if (open.size() > 1) names += (open.size() == 2 ? " and " : ", ") + describe(key.operations[open[1]]);
  if (open.size() > 2) names += fmt::format(" and {} more", open.size() - 2);
  return names + " may still take effect";
}

}  // namespace

std::vector<LastState> last_states(KeyHistory& key, std::uint32_t position, std::size_t limit, Budget& budget) {
  const std::uint32_t refused = key.prepared[returning_at(key, position)].source;
  std::vector<PreparedOperation> before = prefix(key.prepared, position);
  std::erase_if(before, [&](const PreparedOperation& operation) { return operation.source == refused; });
  const std::optional<Scope> found = scope_of(key, before, budget);
  if (!found) return {};
  const Scope& scope = *found;
  std::vector<std::uint32_t> open = open_at_the_end(before, scope.cut, key.known_states.size());
  for (const std::uint32_t source : scope.gone) std::erase(open, source);
  const std::vector<SearchEnd> ends = ends_in(key, scope, limit, budget);

  std::vector<StateId> known;
  std::vector<LastState> states;
  const auto add = [&](StateId state, std::string pending) {
    if (states.size() == limit || std::find(known.begin(), known.end(), state) != known.end()) return;
    known.push_back(state);
    const Value& value = key.known_states[state];
    states.push_back(
        {.state = fmt::format("the {} could be {}{}", key.model->noun, state_text(*key.model, value), scope.caveat),
         .pending = std::move(pending),
         .why_not = refusal(value, key.effects[refused], key.operations[refused])});
  };
  const auto left_at = [&](const SearchEnd& end) {
    std::vector<std::uint32_t> left = open;
    for (const std::uint32_t used : end.used) std::erase(left, scope.operations[used].source);
    return left;
  };
  for (const SearchEnd& end : ends) add(end.state, still_to_come(key, left_at(end)));
  // Optional operations may also take effect at the very end. The search does not try that, as nobody looks then.
  for (const SearchEnd& end : ends) {
    for (const std::uint32_t i : left_at(end)) {
      if (states.size() == limit) break;
      const StateId next = key.step(end.state, i);
      if (next != no_state) add(next, fmt::format("if {} took effect", describe(key.operations[i])));
    }
  }
  return states;
}

std::string sentence(const LastState& state) {
  const std::string pending = state.pending.empty() ? "" : " (" + state.pending + ")";
  return fmt::format("{}{}; {}", state.state, pending, state.why_not);
}

}  // namespace ordeal::checker
