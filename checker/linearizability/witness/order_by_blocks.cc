// Example. W1 and R1 are the block of value 1; W2, the cas from 2 to 3, and R3 are the block of values 2 and 3.
//
//   ---W1---            f(1) = return of W1, s(1) = call of R1
//          ---R1---
//       ---W2---                 f(2,3) = return of W2, s(2,3) = call of R3
//             ---C23---
//                    ---R3---
//
// In any linearization a block stands together, since no other value is written between a write and its reads. Block A
// must precede block B if something in A returned before something in B was called: f(A) < s(B). Sorting by min(f, s)
// satisfies this if any order does. For assume f(A) < s(B), but B comes first. Then min(f(B), s(B)) <= min(f(A), s(A))
// <= f(A) < s(B), so f(B) <= f(A) and f(B) <= s(A). All positions differ, so f(B) < s(A) or B = A. The first means that
// the two blocks contradict each other.
//
// A failed cas that only says that the value was not u belongs to no block. It gets the first place between its call
// and its return at which the register holds another value.

#include <algorithm>
#include <tuple>

#include "checker/linearizability/problem/useless_optional.h"
#include "checker/linearizability/witness/linearization.h"

namespace ordeal::checker {
namespace {

constexpr std::uint32_t no_writer = PreparedOperation::forever;

struct OfOneValue {  // everything that concerns one value
  std::uint32_t writer = no_writer;
  std::uint32_t next = no_writer;  // the value that a cas turns this one into
  bool follows = false;            // a cas made this value
  std::uint32_t first_return = PreparedOperation::forever, last_call = 0;
};

void note(OfOneValue& stage, const PreparedOperation& operation) {
  stage.first_return = std::min(stage.first_return, operation.returned);
  stage.last_call = std::max(stage.last_call, operation.called);
}

using Order = std::vector<std::uint32_t>;

// Inserts the operations that forbid a state into an order of all others.
Order with_forbidding(const Problem& problem, const Order& order) {
  // For each place of `order`: the first return among the operations from there on.
  std::vector<std::uint32_t> first_return_from(order.size() + 1, PreparedOperation::forever);
  std::vector<StateId> state_before(order.size() + 1, problem.initial);
  for (std::size_t i = order.size(); i-- > 0;) {
    first_return_from[i] = std::min(first_return_from[i + 1], problem.operations[order[i]].returned);
  }
  for (std::size_t i = 0; i < order.size(); ++i) {
    const StateId made = problem.operations[order[i]].makes;
    state_before[i + 1] = made == no_state ? state_before[i] : made;
  }
  std::vector<std::pair<std::size_t, std::uint32_t>> places;  // before which place of `order`, and which operation
  for (std::uint32_t i = 0; i < problem.operations.size(); ++i) {
    const PreparedOperation& operation = problem.operations[i];
    if (!operation.observes() || operation.needs != no_state || operation.optional()) continue;
    const auto after_its_call = std::upper_bound(first_return_from.begin(), first_return_from.end(), operation.called);
    auto place = static_cast<std::size_t>(after_its_call - first_return_from.begin());
    while (place < order.size() && state_before[place] == operation.forbids) ++place;
    places.emplace_back(place, i);
  }
  std::sort(places.begin(), places.end());
  Order all;
  all.reserve(order.size() + places.size());
  auto next = places.begin();
  for (std::size_t i = 0; i <= order.size(); ++i) {
    for (; next != places.end() && next->first == i; ++next) all.push_back(next->second);
    if (i < order.size()) all.push_back(order[i]);
  }
  return all;
}

}  // namespace

std::vector<std::uint32_t> order_by_blocks(const Problem& problem) {
  std::vector<OfOneValue> stages(problem.state_count);
  const std::vector<bool> useless = useless_optional(problem.operations, problem.state_count, false);
  std::vector<std::pair<StateId, std::uint32_t>> reads;
  for (std::uint32_t i = 0; i < problem.operations.size(); ++i) {
    const PreparedOperation& operation = problem.operations[i];
    if (useless[i] || operation.transforms || (operation.observes() && operation.needs == no_state)) continue;
    const StateId state = operation.observes() ? operation.needs : operation.makes;
    note(stages[state], operation);
    if (operation.observes()) {
      reads.emplace_back(state, i);
      continue;
    }
    stages[state].writer = i;
    if (operation.needs != no_state) {
      stages[operation.needs].next = state;
      stages[state].follows = true;
    }
  }
  std::stable_sort(reads.begin(), reads.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  // min(f, s), then f, and the first value of the block.
  std::vector<std::tuple<std::uint32_t, std::uint32_t, StateId>> blocks;
  for (StateId state = 0; state < stages.size(); ++state) {
    const bool there = stages[state].writer != no_writer || stages[state].last_call != 0 || state == problem.initial;
    if (stages[state].follows || !there) continue;
    std::uint32_t first_return = PreparedOperation::forever, last_call = 0;
    std::size_t length = 0;
    for (StateId at = state; at != no_writer && length <= stages.size(); at = stages[at].next, ++length) {
      first_return = std::min(first_return, stages[at].first_return);
      last_call = std::max(last_call, stages[at].last_call);
    }
    const bool first = state == problem.initial;
    blocks.emplace_back(first ? 0 : std::min(first_return, last_call), first ? 0 : first_return, state);
  }
  std::sort(blocks.begin(), blocks.end());
  Order order;
  for (const auto& block : blocks) {
    std::size_t length = 0;
    for (StateId at = std::get<2>(block); at != no_writer && length <= stages.size(); at = stages[at].next, ++length) {
      if (stages[at].writer != no_writer) order.push_back(stages[at].writer);
      auto read = std::lower_bound(reads.begin(), reads.end(), std::pair<StateId, std::uint32_t>(at, 0));
      for (; read != reads.end() && read->first == at; ++read) order.push_back(read->second);
    }
  }
  return with_forbidding(problem, order);
}

}  // namespace ordeal::checker
