// The input and output of the engines that derive an order from the responses (response_order.h). Plain values.

#pragma once

#include <cstdint>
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

}  // namespace ordeal::checker
