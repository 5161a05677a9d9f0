// A key that is prepared compactly must get the same answers from the engines as one that is prepared in full.

#include "checker/linearizability/problem/compact_problem.h"

#include <gtest/gtest.h>

#include <unordered_map>

#include "checker/linearizability/search/search.h"
#include "checker/testing/compact_histories.h"
#include "checker/testing/histories.h"
#include "checker/testing/model_histories.h"
#include "checker/testing/prepared_key.h"
#include "checker/testing/sample_size.h"

namespace ordeal::checker {
namespace {

// An initial value that is not the model's usual one.
Value another_begin(ModelName model) {
  if (model == ModelName::mutex) return "held";
  if (model == ModelName::kv_append) return "a";
  if (model == ModelName::list_append) return List{1};
  if (model == ModelName::multi_register) return Map{{"x", 1}};
  return 1;
}

TEST(KeyOperation, IsSmall) {
  EXPECT_EQ(sizeof(KeyOperation), 24U);
}

class CompactAndFull : public testing::TestWithParam<ModelName> {};

// Three ways to the same answer that have only the model's effect in common: the compact one with the model's own state
// machine, the full one with states that are values, and the brute force.
TEST_P(CompactAndFull, GiveTheAnswerOfTheBruteForce) {
  std::mt19937_64 random(3);
  std::size_t linearizable = 0;
  const std::size_t histories = sample_size(100'000);
  for (std::size_t i = 0; i < histories; ++i) {
    SCOPED_TRACE(i);
    LinearizableOptions options{.model = GetParam()};
    options.failed_cas = static_cast<FailedCas>(draw(random, 3));
    if (draw(random, 2) == 0) options.initial = another_begin(options.model);
    PreparedKey full(model_history(random, {.model = options.model, .values = draw(random, 5)}), options);
    const bool twin = full.by_brute_force();
    linearizable += twin ? 1 : 0;
    CollectedKey compact(full.history, options);
    ASSERT_EQ(compact.key.prepared.size(), full.key.prepared.size());
    const auto expected = twin ? SearchResult::Answer::linearizable : SearchResult::Answer::not_linearizable;
    Budget budget = ample_budget();
    ASSERT_EQ(search(compact.key.problem(), budget).answer, expected) << json_lines_of(full.history);
    ASSERT_EQ(search(full.problem(), budget).answer, expected) << json_lines_of(full.history);
  }
  EXPECT_GT(10 * linearizable, histories);
  EXPECT_LT(10 * linearizable, 9 * histories);
}

INSTANTIATE_TEST_SUITE_P(Models, CompactAndFull,
                         testing::Values(ModelName::register_, ModelName::cas_register, ModelName::kv, ModelName::mutex,
                                         ModelName::owned_mutex, ModelName::kv_append, ModelName::list_append,
                                         ModelName::multi_register, ModelName::kv_revisions),
                         [](const auto& model) {
                           std::string name = to_string(model.param);
                           std::erase(name, '-');
                           return name;
                         });

TEST(AtomMachine, NumbersAtomsInTheOrderOfFirstSight) {
  AtomMachine machine;
  std::unordered_map<std::uint64_t, StateId> obvious;
  std::mt19937_64 random(5);
  for (int i = 0; i < 100'000; ++i) {
    const auto number = static_cast<std::int64_t>(draw(random, 5'000));
    const Atom atom = draw(random, 2) == 0 ? Atom::integer(-number) : Atom::named(static_cast<std::uint32_t>(number));
    const StateId expected = obvious.try_emplace(atom.bits(), static_cast<StateId>(obvious.size())).first->second;
    ASSERT_EQ(machine.id_of(atom), expected);
    ASSERT_EQ(machine[expected], atom);
  }
  EXPECT_EQ(machine.states(), obvious.size());
}

}  // namespace
}  // namespace ordeal::checker
