// The fast path of some models: derives an order from the responses instead of searching for one. It accepts any prefix
// of a key's history, and may be unable to decide. Pure; any thread.

#pragma once

#include <functional>
#include <optional>

#include "checker/linearizability/problem/order_result.h"

namespace ordeal::checker {

// Answers not_applicable for models without a fast path.
OrderResult judge_by_order(const OrderQuestion& question);

// For a key whose history is not linearizable: the position of the return with which it became so. nullopt: some prefix
// could not be decided, or `stop` returned true; it is asked between prefixes and may be empty. Ignores `question.cut`.
std::optional<std::uint32_t> first_failure_by_order(const OrderQuestion& question,
                                                    const std::function<bool()>& stop = {});

}  // namespace ordeal::checker
