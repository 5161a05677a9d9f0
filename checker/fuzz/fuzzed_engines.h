// The table of engines that are compared with the reference (small_twin.h). To add one, write a function and a line in
// fuzzed_engines.cc. One thread at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "checker/fuzz/small_history.h"
#include "checker/linearizability/problem/compact_problem.h"
#include "checker/linearizability/search/search_workspace.h"

namespace ordeal::checker {

// A history of one object in every form that an engine may need. It is made once and then filled again and again.
class FuzzedHistory {
 public:
  void fill(const SmallHistory& history);
  // The events must be numbered from 0 and have no key; their atoms must be integers or nil.
  void fill(std::span<const CompactEvent> events, const LinearizableOptions& options);

  const Model& model() const { return *model_; }
  const LinearizableOptions& options() const { return options_; }
  std::span<const CompactEvent> events() const { return events_; }
  Vocabulary& words() { return words_; }
  const KeyOperations& operations() const { return operations_; }
  Atom initial() const { return initial_; }
  KeyProblem& problem() { return *problem_; }
  SearchWorkspace& workspace() { return workspace_; }

 private:
  void collect();

  const Model* model_ = nullptr;
  LinearizableOptions options_;
  Vocabulary words_;
  std::vector<CompactEvent> events_;
  KeyOperations operations_;
  Atom initial_;
  std::optional<KeyProblem> problem_;
  SearchWorkspace workspace_;
};

struct FuzzedAnswer {
  // Silent: the engine cannot tell, or does not judge such histories.
  enum class Answer : std::uint8_t { valid, invalid, silent };

  Answer answer = Answer::silent;
  std::optional<std::uint64_t> failing = {};  // if invalid and the engine says it: the position of the failing event
};

struct FuzzedEngine {
  std::string_view name;
  bool may_be_silent = false;
  std::uint32_t one_in = 1;  // a slow engine judges only one in so many histories
  std::function<FuzzedAnswer(FuzzedHistory& history)> judge = {};
};

std::span<const FuzzedEngine> fuzzed_engines();

}  // namespace ordeal::checker
