// Judges one object by asking several engines in turn.  Pure; any thread.
//
// Each engine answers yes, no, or that it cannot tell; the first one that can tell decides. The cheapest is asked
// first. To add an engine, add a line to the table in judge_object.cc.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "checker/linearizability/problem/compact_problem.h"
#include "checker/linearizability/search/search.h"

namespace ordeal::checker {

struct ObjectToJudge {
  const KeyOperations& operations;
  const Model& model;
  Atom initial;
  const Vocabulary& vocabulary;

  KeyProblem prepared() const { return prepare_compact(operations, model, initial, vocabulary); }
};

struct ObjectVerdict {
  SearchResult::Answer answer = SearchResult::Answer::unknown;
  std::string_view engine = {};                           // the one that decided, or the last one that gave up
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;  // for an unknown verdict
  // For not_linearizable: some prefix passes every return before this position. For unknown: how far the engine came.
  std::uint32_t reached = 0;
  bool reached_is_first_failure = false;  // for not_linearizable: no prefix passes the return at `reached`
  std::size_t configurations = 0;
  std::size_t bytes = 0;
};

ObjectVerdict judge_object(const ObjectToJudge& object, Budget& budget);

// For an object whose verdict is not_linearizable: the position of the return at which it became so. nullopt: that is
// not before `below`, or the budget ended before one was found.
std::optional<std::uint32_t> failing_position(const ObjectToJudge& object, const ObjectVerdict& verdict, Budget& budget,
                                              std::uint32_t below = PreparedOperation::forever);

// When the operations were called that contradict each other in the prefix that ends with that return, ascending.
// Empty: no engine can name them cheaply.
std::vector<std::uint32_t> contradicting_calls(const ObjectToJudge& object, std::uint32_t position);

}  // namespace ordeal::checker
