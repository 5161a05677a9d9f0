#include "checker/linearizability/search/timeline.h"

#include <algorithm>
#include <tuple>

#include "checker/linearizability/problem/useless_optional.h"

namespace ordeal::checker {
namespace {

using Operations = std::vector<PreparedOperation>;

// If no operation needs or forbids a state, nothing can tell it from others like it. So all of these are replaced by
// the first one. Most values that a history writes are unique and never read.
void merge_states(Timeline& timeline, std::size_t state_count) {
  std::vector<bool> asked(state_count, false);
  for (const PreparedOperation& operation : timeline.operations) {
    if (operation.needs != no_state) asked[operation.needs] = true;
    if (operation.forbids != no_state) asked[operation.forbids] = true;
  }
  StateId nobody_asks = no_state;
  const auto merged = [&](StateId state) {
    if (state == no_state || asked[state]) return state;
    if (nobody_asks == no_state) nobody_asks = state;
    return nobody_asks;
  };
  timeline.initial = merged(timeline.initial);
  for (PreparedOperation& operation : timeline.operations) operation.makes = merged(operation.makes);
}

void number_optional(Timeline& timeline) {
  Operations& operations = timeline.operations;
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (operations[i].optional()) timeline.optional.push_back(i);
  }
  const auto kind = [&](std::uint32_t i) {  // each append is a class of its own
    return std::tuple(operations[i].needs, operations[i].makes, operations[i].transforms ? i + 1 : 0);
  };
  std::stable_sort(timeline.optional.begin(), timeline.optional.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return kind(a) < kind(b); });
  for (std::uint32_t bit = 0; bit < timeline.optional.size(); ++bit) {
    if (bit == 0 || kind(timeline.optional[bit - 1]) != kind(timeline.optional[bit])) {
      timeline.class_begin.push_back(bit);
    }
  }
  timeline.class_begin.push_back(static_cast<std::uint32_t>(timeline.optional.size()));
}

// Follows calls and returns in their order; a slot is free again after its return. If thousands of operations are open
// at once, `open` would grow with the product of two large numbers, hence its bound.
void give_slots(Timeline& timeline, std::size_t most_open) {
  const Operations& operations = timeline.operations;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> by_return;
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (!operations[i].optional()) by_return.emplace_back(operations[i].returned, i);
  }
  std::sort(by_return.begin(), by_return.end());
  timeline.slots.assign(operations.size(), 0);
  std::vector<std::uint32_t> occupants;  // for each slot: its operation + 1; 0: free
  std::uint32_t next_call = 0;
  for (const auto& [returned, operation] : by_return) {
    for (; next_call < operations.size() && operations[next_call].called < returned; ++next_call) {
      if (operations[next_call].optional()) continue;
      const auto free = std::find(occupants.begin(), occupants.end(), 0U);
      timeline.slots[next_call] = static_cast<std::uint32_t>(free - occupants.begin());
      if (free == occupants.end()) {
        occupants.push_back(next_call + 1);
      } else {
        *free = next_call + 1;
      }
    }
    if (timeline.open.size() + occupants.size() > most_open) {
      timeline.too_large = true;
      return;
    }
    const auto begin = static_cast<std::uint32_t>(timeline.open.size());
    for (const std::uint32_t occupant : occupants) {
      if (occupant != 0) timeline.open.push_back(occupant - 1);
    }
    timeline.returns.push_back({.position = returned,
                                .operation = operation,
                                .open_begin = begin,
                                .open_end = static_cast<std::uint32_t>(timeline.open.size())});
    occupants[timeline.slots[operation]] = 0;
  }
  timeline.slot_count = static_cast<std::uint32_t>(occupants.size());
}

void collect_facts(Timeline& timeline, std::size_t state_count) {
  if (!timeline.transforms) timeline.facts.resize(state_count);
  for (const PreparedOperation& operation : timeline.operations) {
    if (operation.optional()) continue;
    if (operation.forbids != no_state) {
      timeline.last_forbidding_return = std::max(timeline.last_forbidding_return, operation.returned);
    }
    if (timeline.transforms) continue;
    if (operation.needs != no_state) timeline.facts[operation.needs].last_needed_call = operation.called;
    if (operation.makes != no_state) timeline.facts[operation.makes].last_made_call = operation.called;
  }
  for (std::uint32_t bit = 0; bit < timeline.optional.size() && !timeline.transforms; ++bit) {
    const PreparedOperation& operation = timeline.operations[timeline.optional[bit]];
    if (operation.makes != no_state) timeline.facts[operation.makes].optional_makers.push_back(bit);
    if (operation.needs != no_state) timeline.facts[operation.needs].optional_needers.push_back(bit);
  }
}

}  // namespace

std::size_t Timeline::bytes() const {
  return operations.capacity() * sizeof(PreparedOperation) + returns.capacity() * sizeof(Return) +
         facts.capacity() * sizeof(StateFacts) +
         4 * (given.capacity() + slots.capacity() + 3 * optional.capacity() + class_begin.capacity() + open.capacity());
}

Timeline lay_out(const Problem& problem, const LayoutOptions& options) {
  const std::span<const PreparedOperation> operations = problem.operations;
  const std::size_t state_count = problem.state_count;
  Timeline timeline;
  timeline.initial = problem.initial;
  const auto transforms = [](const PreparedOperation& operation) {
    return operation.transforms && !(operation.optional() && operation.observes());
  };
  timeline.transforms = std::any_of(operations.begin(), operations.end(), transforms);
  const std::vector<bool> left_out = useless_optional(operations, state_count);
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (left_out[i]) continue;
    timeline.operations.push_back(operations[i]);
    timeline.given.push_back(i);
  }
  if (options.merge_states && !timeline.transforms) merge_states(timeline, state_count);
  number_optional(timeline);
  give_slots(timeline, options.memory_limit / sizeof(std::uint32_t));
  collect_facts(timeline, state_count);
  return timeline;
}

}  // namespace ordeal::checker
