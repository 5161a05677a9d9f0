// The fields of everything that results.json contains, for its writer and its reader. The structs of the harness
// describe themselves (results.h). Those of the checker, which does not know this file format, are described here.
// Plain values; any thread.

#pragma once

#include <type_traits>

#include "harness/report/model/results.h"

namespace ordeal::harness {

// Calls field("name", &T::member) for each field, in the order of the file.
template <typename T>
void for_each_field(auto&& field) {
  using checker::Contradiction, checker::Finding, checker::LastState, checker::Witness;
  if constexpr (std::is_same_v<T, LastState>) {
    field("state", &LastState::state);
    field("pending", &LastState::pending);
    field("why_not", &LastState::why_not);
  } else if constexpr (std::is_same_v<T, Contradiction>) {
    field("one", &Contradiction::one);
    field("other", &Contradiction::other);
    field("operations", &Contradiction::operations);
    field("sentence", &Contradiction::sentence);
  } else if constexpr (std::is_same_v<T, Witness>) {
    field("key", &Witness::key);
    field("explanation", &Witness::explanation);
    field("call", &Witness::call);
    field("completion", &Witness::completion);
    field("last_states", &Witness::last_states);
    field("operations", &Witness::operations);
    field("states", &Witness::states);
    field("prefix_operations", &Witness::prefix_operations);
    field("operations_in_all", &Witness::operations_in_all);
    field("begins", &Witness::begins);
    field("order", &Witness::order);
    field("blocks", &Witness::blocks);
    field("transactions", &Witness::transactions);
    field("cycle", &Witness::cycle);
    field("confirmed", &Witness::confirmed);
  } else if constexpr (std::is_same_v<T, Finding>) {
    field("check", &Finding::check);
    field("verdict", &Finding::verdict);
    field("summary", &Finding::summary);
    field("details", &Finding::details);
    field("witness", &Finding::witness);
  } else {
    T::describe(field);
  }
}

}  // namespace ordeal::harness
