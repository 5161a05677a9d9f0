// A core must really be a contradiction, and a small one must be minimal.

#include "checker/linearizability/witness/shrink.h"

#include <gtest/gtest.h>

#include "checker/linearizability/search/failing_prefix.h"
#include "checker/linearizability/search/search.h"
#include "checker/linearizability/search/search_workspace.h"
#include "checker/linearizability/witness/crop.h"
#include "checker/linearizability/witness/second_opinion.h"
#include "checker/testing/histories.h"
#include "checker/testing/prepared_key.h"

namespace ordeal::checker {
namespace {

constexpr std::uint64_t plenty = 50'000'000;

struct Prepared : PreparedKey {
  using PreparedKey::PreparedKey;

  std::optional<std::uint32_t> failing_return() {
    Budget budget = ample_budget(plenty);
    const SearchResult result = search(problem(), budget);
    if (result.answer != SearchResult::Answer::not_linearizable) return std::nullopt;
    SearchWorkspace workspace;
    return first_failing_return(problem(), budget, workspace, result.reached);
  }
  Problem problem_of(const std::vector<PreparedOperation>& of, StateId initial) {
    Problem out = key.problem(of);
    out.initial = initial;
    return out;
  }
  std::vector<PreparedOperation> of(const Core& core, std::uint32_t position) {
    std::vector<PreparedOperation> out;
    const std::vector<PreparedOperation> all = prefix(key.prepared, position + 1);
    for (std::size_t i = 0; i < core.operations.size(); ++i) {
      out.push_back(all[core.operations[i]]);
      if (core.optional[i]) out.back().returned = PreparedOperation::forever;
    }
    return out;
  }
};

std::string describe_all(const Prepared& p, const Core& core) {
  std::string text = " of";
  for (std::size_t i = 0; i < core.operations.size(); ++i) {
    const PreparedOperation& operation = p.key.prepared[core.operations[i]];
    text += "\n" + std::to_string(operation.called) + " to " + std::to_string(operation.returned) + " " +
            describe(p.key.operations[operation.source]) + (core.optional[i] ? " (optional)" : "");
  }
  return text;
}

void expect_contradictory_and_minimal(Prepared& p, const Core& core, std::uint32_t position) {
  const std::vector<PreparedOperation> operations = p.of(core, position);
  ASSERT_EQ(second_opinion(p.problem_of(operations, core.initial), plenty), false);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (operations[i].optional() || core.operations[i] == core.anchor) continue;
    std::vector<PreparedOperation> weaker = operations;
    weaker[i].returned = PreparedOperation::forever;
    EXPECT_EQ(second_opinion(p.problem_of(weaker, core.initial), plenty), true)
        << "without operation " << i << describe_all(p, core);
  }
}

TEST(Shrink, OfAnyFewOperationsGivesAContradictionThatCannotBeWeakened) {
  std::mt19937_64 random(17);
  for (const ModelName model : {ModelName::cas_register, ModelName::mutex, ModelName::kv_append}) {
    const LinearizableOptions options{.model = model};
    int violations = 0;
    for (int round = 0; round < 20'000; ++round) {
      Prepared p(random_history(random, {.model = model, .most_operations = 14, .unique_values = round % 3 == 0}),
                 options);
      const auto position = p.failing_return();
      if (!position) continue;
      ++violations;
      Budget budget = ample_budget(plenty);
      expect_contradictory_and_minimal(p, shrink(p.key, *position, budget), *position);
      if (testing::Test::HasFailure()) return;
    }
    EXPECT_GT(violations, 1000);
  }
}

TEST(Crop, HasALinearizationWheneverTheWholeHasAndOnlyThenWhereItIsExact) {
  std::mt19937_64 random(23);
  std::size_t valid = 0, refused = 0, exact = 0;
  for (int round = 0; round < 30'000; ++round) {
    const LinearizableOptions options{.model = round % 4 == 0 ? ModelName::kv_append : ModelName::cas_register};
    Prepared p(random_history(random, {.model = options.model, .most_operations = 9}), options);
    const std::vector<PreparedOperation>& all = p.key.prepared;
    const bool linearizable = *second_opinion(p.key.problem(all), plenty);
    for (std::uint32_t chosen = 0; chosen < all.size(); ++chosen) {
      const auto cropped = crop(all, p.key.initial, p.key.known_states.size(), chosen);
      if (!cropped) continue;
      const bool still = *second_opinion(p.problem_of(cropped->operations, cropped->initial), plenty);
      if (linearizable) {
        ASSERT_TRUE(still);
        ++valid;
      }
      refused += still ? 0 : 1;
      if (!cropped->exact || linearizable || !still) continue;
      // Then an operation before this one is to blame.
      ASSERT_FALSE(*second_opinion(p.key.problem(prefix(all, all[chosen].returned + 1)), plenty));
      ++exact;
    }
  }
  EXPECT_GT(valid, 1000U);
  EXPECT_GT(refused, 1000U);
  EXPECT_GT(exact, 1000U);
}

History with_a_lie(History before, std::int64_t distance) {
  const auto add = [&](EventType type, const char* f, const Value& value) {
    before.push_back({.index = before.size(), .process = 1'000'000, .type = type, .f = f, .value = value});
  };
  std::vector<Value> written;
  for (const Event& event : before) {
    if (event.type == EventType::ok && event.f == "write") written.push_back(event.value);
  }
  const Value old = written[written.size() - static_cast<std::size_t>(distance)];
  add(EventType::invoke, "write", 77'777'777);
  add(EventType::ok, "write", 77'777'777);
  add(EventType::invoke, "read", {});
  add(EventType::ok, "read", old);
  return before;
}

// The length must not matter: a hundred thousand operations of one key, then a read of a value that was overwritten
// long before or just before.
TEST(Shrink, FindsTheFewOperationsOfALongHistory) {
  struct Case {
    std::uint64_t values, info_percent;
    std::int64_t distance;
  };
  for (const Case& c : {Case{0, 1, 3}, Case{0, 10, 30'000}, Case{5, 0, 3}, Case{5, 0, 30}, Case{100, 0, 10'000}}) {
    SCOPED_TRACE(testing::Message() << c.values << " values, " << c.info_percent << " % info, " << c.distance);
    std::mt19937_64 random(29);
    Prepared p(with_a_lie(
        simulated_history(random,
                          {.operations = 100'000, .processes = 5, .info_percent = c.info_percent, .values = c.values}),
        c.distance));
    Budget budget = ample_budget(4'000'000);
    const std::uint32_t position = sorted_returns(p.key.prepared).back();
    const Core core = shrink(p.key, position, budget);
    EXPECT_LE(core.operations.size(), 20U) << budget.steps_left() << " steps left";
    if (core.operations.size() <= 20) expect_contradictory_and_minimal(p, core, position);
  }
}

// Operations overlap all the time, and every value was written a thousand times.
TEST(Shrink, FindsTheFewOperationsAmongManyThatOverlap) {
  std::mt19937_64 random(37);
  const SimulationOptions busy{.operations = 20'000, .processes = 20, .info_percent = 0, .values = 5};
  const History reported = simulated_history(random, busy);
  std::vector<std::size_t> reads;
  for (std::size_t i = reported.size() / 2; i < reported.size(); ++i) {
    if (reported[i].type == EventType::ok && reported[i].f == "read") reads.push_back(i);
  }
  int refuted = 0;
  for (std::size_t i = 50; refuted < 5; ++i) {
    History history = reported;
    history[reads[i]].value = reported[reads[i - 50]].value;
    Prepared p(std::move(history));
    const auto position = p.failing_return();
    if (!position) continue;
    ++refuted;
    Budget budget = ample_budget(4'000'000);
    const Core core = shrink(p.key, *position, budget);
    EXPECT_LE(core.operations.size(), 24U) << budget.steps_left() << " steps left";
    EXPECT_GT(budget.steps_left(), 3'000'000U);
    if (core.operations.size() <= 24) expect_contradictory_and_minimal(p, core, *position);
  }
}

TEST(Shrink, CropsTheHistoryOfALock) {
  std::string text;
  for (int i = 0; i < 5'000; ++i) text += "1 invoke acquire; 1 ok acquire; 1 invoke release; 1 ok release;";
  text += "1 invoke acquire; 1 ok acquire; 2 invoke acquire; 2 ok acquire";
  const LinearizableOptions options{.model = ModelName::mutex};
  Prepared p(history_of(text), options);
  Budget budget = ample_budget(4'000'000);
  const Core core = shrink(p.key, sorted_returns(p.key.prepared).back(), budget);
  EXPECT_LE(core.operations.size(), 3U) << describe_all(p, core);
  expect_contradictory_and_minimal(p, core, sorted_returns(p.key.prepared).back());
}

}  // namespace
}  // namespace ordeal::checker
