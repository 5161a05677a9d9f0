#include "checker/linearizability/judge_object.h"

#include <algorithm>

#include "checker/linearizability/response_order.h"
#include "checker/linearizability/search/failing_prefix.h"
#include "checker/linearizability/search/quick_walk.h"
#include "checker/linearizability/search/search_workspace.h"
#include "checker/linearizability/zones/zones.h"

namespace ordeal::checker {
namespace {

using Answer = SearchResult::Answer;
using Position = std::optional<std::uint32_t>;

// An object whose preparation for the engines is put off until an engine asks for it. Most objects are judged before
// that.
class Question {
 public:
  explicit Question(const ObjectToJudge& object) : object_(object) {}

  Problem problem() {
    if (!key_) key_.emplace(object_.prepared());
    return key_->problem();
  }
  OrderQuestion order() const {
    return {.key = object_.operations,
            .model = object_.model,
            .initial = object_.initial,
            .vocabulary = object_.vocabulary};
  }
  const ObjectToJudge& object() const { return object_; }
  std::size_t bytes_to_prepare() const {
    constexpr std::size_t bytes_a_state = 12;  // in case each operation makes a state of its own
    return key_ ? 0 : object_.operations.operations.size() * (sizeof(PreparedOperation) + bytes_a_state);
  }
  SearchWorkspace& workspace() {
    if (!workspace_) workspace_.emplace();
    return *workspace_;
  }

 private:
  const ObjectToJudge& object_;
  std::optional<KeyProblem> key_;
  std::optional<SearchWorkspace> workspace_;
};

// An engine that cannot decide returns `unknown`.
struct Engine {
  std::string_view name;
  ObjectVerdict (*judge)(Question& question, Budget& budget);
  Position (*first_failure)(Question& question, const ObjectVerdict& verdict, Budget& budget, std::uint32_t below);
  // The memory that it allocates before it looks at its budget, without the prepared problem.
  std::size_t bytes_an_operation;
  bool asks_problem;
};

// The model's fast path, if it has one.
ObjectVerdict by_order(Question& question, Budget&) {
  using Result = OrderResult::Answer;
  const Result answer = judge_by_order(question.order()).answer;
  return {.answer = answer == Result::linearizable       ? Answer::linearizable
                    : answer == Result::not_linearizable ? Answer::not_linearizable
                                                         : Answer::unknown};
}

ObjectVerdict by_quick_walk(Question& question, Budget& budget) {
  const QuickWalkResult result = walk_quickly(question.object().operations, question.object().initial, budget);
  return {.answer = result.answer,
          .exceeded = result.exceeded,
          .reached = result.reached,
          .reached_is_first_failure = result.answer == Answer::not_linearizable,
          .configurations = result.configurations};
}

ObjectVerdict by_zones(Question& question, Budget& budget) {
  using Zones = ZonesResult::Answer;
  const ZonesResult result = judge_by_zones(question.problem(), budget);
  return {.answer = result.answer == Zones::linearizable       ? Answer::linearizable
                    : result.answer == Zones::not_linearizable ? Answer::not_linearizable
                                                               : Answer::unknown,
          .exceeded = result.exceeded,
          .bytes = result.bytes};
}

ObjectVerdict by_search(Question& question, Budget& budget) {
  const SearchResult result =
      search(question.problem(), budget, {.first_failure = true, .workspace = &question.workspace()});
  return {.answer = result.answer,
          .exceeded = result.exceeded,
          .reached = result.reached,
          .reached_is_first_failure = result.reached_is_first_failure,
          .configurations = result.configurations,
          .bytes = result.bytes};
}

Position failure_by_search(Question& question, const ObjectVerdict& verdict, Budget& budget, std::uint32_t below) {
  if (verdict.reached_is_first_failure) return verdict.reached < below ? Position(verdict.reached) : std::nullopt;
  return first_failing_return(question.problem(), budget, question.workspace(), verdict.reached, below);
}

// If the order cannot decide some prefix, a search may find the first failure. But it gets few steps, as the verdict
// itself cost so little. If they run out, the result is the shortest failing prefix found so far.
Position failure_by_order(Question& question, const ObjectVerdict& verdict, Budget& budget, std::uint32_t below) {
  constexpr std::uint64_t steps_for_the_shortest = 5'000;
  // A budget looks at its clock only every 256 calls, hence the loop. With few operations no single answer takes long.
  const int looks = question.object().operations.operations.size() > 10'000 ? 256 : 0;
  const auto is_over = [&budget, looks] {
    for (int i = 0; i < looks; ++i) {
      if (budget.spend(0) != Budget::Exceeded::nothing) return true;
    }
    return false;
  };
  if (const Position position = first_failure_by_order(question.order(), is_over)) {
    return *position < below ? position : std::nullopt;
  }
  const std::uint64_t left = budget.steps_left();
  budget.limit_steps(std::min(left, steps_for_the_shortest));
  const Position position = failure_by_search(question, verdict, budget, below);
  budget.limit_steps(left);
  return position;
}

Position failure_by_zones(Question& question, const ObjectVerdict& verdict, Budget& budget, std::uint32_t below) {
  const FirstFailing first = first_failing_by_zones(question.problem(), budget, below);
  if (first.answer == ZonesResult::Answer::not_applicable) return failure_by_search(question, verdict, budget, below);
  return first.answer == ZonesResult::Answer::not_linearizable ? Position(first.position) : std::nullopt;
}

constexpr Engine engines[] = {
    {"order of answers", by_order, failure_by_order, 60, false},
    {"quick walk", by_quick_walk, failure_by_search, 0, false},
    {"zones", by_zones, failure_by_zones, 20, true},
    {"search", by_search, failure_by_search, sizeof(Outline::Step), true},
};

}  // namespace

ObjectVerdict judge_object(const ObjectToJudge& object, Budget& budget) {
  ObjectVerdict verdict;
  const std::size_t prepared = object.operations.operations.size() * sizeof(PreparedOperation);
  if (const Budget::Exceeded exceeded = budget.spend(prepared); exceeded != Budget::Exceeded::nothing) {
    verdict.exceeded = exceeded;
    return verdict;
  }
  Question question(object);
  for (const Engine& engine : engines) {
    const std::size_t bytes = object.operations.operations.size() * engine.bytes_an_operation;
    const bool has_room = budget.has_room(bytes + (engine.asks_problem ? question.bytes_to_prepare() : 0));
    verdict = has_room ? engine.judge(question, budget) : ObjectVerdict{.exceeded = Budget::Exceeded::memory};
    verdict.engine = engine.name;
    if (verdict.answer != Answer::unknown) break;
  }
  return verdict;
}

Position failing_position(const ObjectToJudge& object, const ObjectVerdict& verdict, Budget& budget,
                          std::uint32_t below) {
  Question question(object);
  for (const Engine& engine : engines) {
    if (engine.name == verdict.engine) return engine.first_failure(question, verdict, budget, below);
  }
  return std::nullopt;
}

std::vector<std::uint32_t> contradicting_calls(const ObjectToJudge& object, std::uint32_t position) {
  OrderQuestion question = Question(object).order();
  question.cut = position + 1;
  question.explains = true;
  std::vector<std::uint32_t> calls = judge_by_order(question).contradiction;
  if (calls.empty()) return {};
  for (const KeyOperation& operation : object.operations.operations) {
    if (operation.returned == position) calls.push_back(operation.called);
  }
  std::sort(calls.begin(), calls.end());
  calls.erase(std::unique(calls.begin(), calls.end()), calls.end());
  return calls;
}

}  // namespace ordeal::checker
