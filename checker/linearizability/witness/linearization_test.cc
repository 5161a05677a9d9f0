// Every order is replayed; and there must be one exactly when the brute force finds one.

#include "checker/linearizability/witness/linearization.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "checker/linearizability/orders.h"
#include "checker/linearizability/witness/second_opinion.h"
#include "checker/testing/histories.h"
#include "checker/testing/model_histories.h"
#include "checker/testing/prepared_key.h"

namespace ordeal::checker {
namespace {

TEST(Linearization, ExistsExactlyWhenTheBruteForceFindsOneAndIsProvedByReplay) {
  std::mt19937_64 random(41);
  for (const ModelName model : {ModelName::cas_register, ModelName::mutex, ModelName::kv_append}) {
    const LinearizableOptions options{.model = model};
    for (int round = 0; round < 40'000; ++round) {
      PreparedKey p(random_history(random, {.model = model, .most_operations = 7, .unique_values = round % 3 == 0}),
                    options);
      const Problem problem = p.problem();
      Budget budget = ample_budget(1'000'000);
      const auto order = linearization(problem, budget);
      const bool expected = p.by_brute_force(p.history.size(), 1'000'000);
      ASSERT_EQ(order.has_value(), expected) << json_lines_of(p.history);
      ASSERT_EQ(second_opinion(problem, 1'000'000), expected) << json_lines_of(p.history);
      if (order) {
        const auto error = replay(problem, *order);
        ASSERT_FALSE(error.has_value()) << error->why << ": " << json_lines_of(p.history);
      }
    }
  }
}

TEST(Linearization, OfACorrectRunIsFoundHoweverLongItIs) {
  struct Case {
    std::uint64_t operations, processes, info_percent, values;
  };
  const std::vector<Case> cases = {
      {10'000, 10, 0, 0}, {10'000, 10, 10, 0}, {10'000, 10, 0, 5},  {10'000, 10, 1, 5},
      {10'000, 5, 10, 5}, {10'000, 20, 0, 5},  {100'000, 10, 1, 0}, {100'000, 5, 0, 5},
  };
  std::mt19937_64 random(7);
  for (const Case& c : cases) {
    SCOPED_TRACE(testing::Message() << c.operations << " operations, " << c.processes << " processes, "
                                    << c.info_percent << " % info, " << c.values << " values");
    PreparedKey p(simulated_history(
        random,
        {.operations = c.operations, .processes = c.processes, .info_percent = c.info_percent, .values = c.values}));
    const Problem problem = p.problem();
    Budget budget = ample_budget(20'000'000);
    const auto order = linearization(problem, budget);
    ASSERT_TRUE(order.has_value()) << budget.steps_left() << " steps left";
    EXPECT_EQ(replay(problem, *order), std::nullopt);
  }
}

TEST(Replay, RefusesWhatIsNoLinearizationAndSaysWhy) {
  PreparedKey p(history_of(
      "0 invoke write 1; 1 invoke write 2; 0 ok write; 2 invoke read; 2 ok read 1; 1 ok write; 3 invoke write 3; 3 "
      "info write"));
  const Problem problem = p.problem();
  struct Case {
    std::vector<std::uint32_t> order;
    std::optional<ReplayError> error;
  };
  const std::vector<Case> cases = {
      {{0, 2, 1}, std::nullopt},
      {{1, 0, 2}, std::nullopt},
      {{0, 2, 1, 3}, std::nullopt},
      {{0, 1, 2}, ReplayError{2, "the model rejects the operation at this position"}},
      {{2, 0, 1}, ReplayError{0, "the model rejects the operation at this position"}},
      {{1, 2, 0}, ReplayError{1, "the model rejects the operation at this position"}},
      {{0, 2}, ReplayError{2, "operation 1 completed but is missing from the order"}},
      {{0, 2, 2, 1}, ReplayError{2, "the operation occurs twice in the order"}},
      {{0, 2, 7}, ReplayError{2, "there is no such operation"}},
      {{3, 0, 2, 1}, ReplayError{1, "the operation is ordered after one that began after it completed"}},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(testing::PrintToString(c.order));
    EXPECT_EQ(replay(problem, c.order), c.error);
  }
}

TEST(OrderByBlocks, OrdersUniqueValuesWithCasChainsAndFailedCas) {
  std::mt19937_64 random(9);
  int right = 0;
  for (int round = 0; round < 200; ++round) {
    PreparedKey p(simulated_history(random, {.operations = 200, .processes = 8, .info_percent = 10}));
    const Problem problem = p.problem();
    right += replay(problem, order_by_blocks(problem)) ? 0 : 1;
  }
  EXPECT_GT(right, 150);  // it fails only for failed cas, because they have no block
}

// orders_of() replays each order; this test checks that there is one whenever the history is valid.
TEST(Orders, AreFoundForWhateverIsValid) {
  std::mt19937_64 random(37);
  for (const ModelName model : {ModelName::register_, ModelName::cas_register, ModelName::kv, ModelName::mutex,
                                ModelName::owned_mutex, ModelName::kv_append, ModelName::list_append}) {
    SCOPED_TRACE(to_string(model));
    const LinearizableOptions options{.model = model};
    std::size_t valid = 0;
    for (int round = 0; round < 3'000; ++round) {
      const History history = model_history(random, {.model = model, .most_operations = 12, .wrong_percent = 30});
      const bool holds = check_linearizable(history, options).finding.verdict == Verdict::valid;
      const std::vector<ObjectOrder> orders = orders_of(history, options);
      const bool all =
          std::all_of(orders.begin(), orders.end(), [](const ObjectOrder& order) { return order.verified; });
      ASSERT_EQ(all, holds);
      valid += holds ? 1 : 0;
    }
    EXPECT_GT(valid, 300U);
  }
}

}  // namespace
}  // namespace ordeal::checker
