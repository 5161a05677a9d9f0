// The fast path of a model: derives an order from the answers instead of searching for one.  Pure; any thread.
//
// Model::order names the function. It may be asked about any prefix of a key's history, and may be unable to decide.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "checker/linearizability/problem/compact_problem.h"

namespace ordeal::checker {

struct OrderResult {
  enum class Answer : std::uint8_t { linearizable, not_linearizable, not_applicable };

  Answer answer = Answer::not_applicable;
  std::string_view why = {};  // for not_applicable
  // For not_linearizable, if known: when the operations were called that contradict each other.
  std::vector<std::uint32_t> contradiction = {};
};

struct OrderQuestion {
  const KeyOperations& key;
  const Model& model;
  Atom initial;
  const Vocabulary& vocabulary;
  std::uint32_t cut = PreparedOperation::forever;  // judges only the prefix before this position
  bool explains = false;  // whether it is worth some time to fill in OrderResult::contradiction
};

// Answers not_applicable for models without a fast path.
OrderResult judge_by_order(const OrderQuestion& question);

// For a key whose history is not linearizable: the position of the return with which it became so. nullopt: some prefix
// could not be decided, or `stop` returned true; it is asked between prefixes and may be empty. Ignores `question.cut`.
std::optional<std::uint32_t> first_failure_by_order(const OrderQuestion& question,
                                                    const std::function<bool()>& stop = {});

}  // namespace ordeal::checker
