#include "checker/models/initial_value.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <stdexcept>

#include "checker/formats/history_reader.h"
#include "checker/models/reported_initial.h"
#include "checker/testing/histories.h"
#include "checker/testing/model_histories.h"

namespace ordeal::checker {
namespace {

struct Case {
  ModelName model;
  std::string history;
  std::string initial;  // empty: the model's usual one
  std::uint64_t event = 0;
};

TEST(InitialValue, IsWhatWasReadAndNobodyCanHaveWritten) {
  const std::vector<Case> cases = {
      {ModelName::cas_register, "", ""},
      {ModelName::cas_register, "0 invoke read; 0 ok read 0; 0 invoke write 1; 0 ok write 1", "0", 1},
      {ModelName::cas_register, "0 invoke read; 0 ok read nil; 0 invoke write 1; 0 ok write 1", ""},
      // A write was pending when the value was read.
      {ModelName::cas_register, "0 invoke write 5; 0 info write 5; 1 invoke read; 1 ok read 0", "0", 3},
      {ModelName::register_, "0 invoke write 5; 1 invoke read; 1 ok read 0; 0 ok write 5", "0", 2},
      {ModelName::kv, "0 invoke put 5; 0 info put 5; 1 invoke get; 1 ok get 0", "0", 3},
      {ModelName::cas_register, "0 invoke cas [0 1]; 0 ok cas [0 1]", "0", 1},
      // The value may have come from a write, even a failed one, or the initial value had been replaced already.
      {ModelName::cas_register, "0 invoke write 0; 0 info write 0; 1 invoke read; 1 ok read 0", ""},
      {ModelName::cas_register, "1 invoke read; 0 invoke write 9; 0 fail write 9; 1 ok read 9", ""},
      {ModelName::cas_register, "0 invoke write 5; 0 ok write 5; 1 invoke read; 1 ok read 9", ""},
      {ModelName::cas_register, "1 invoke read; 0 invoke write 5; 0 ok write 5; 0 invoke write 9; 1 ok read 9", ""},
      {ModelName::cas_register, "0 invoke write 5; 1 invoke read; 1 ok read 5; 1 invoke read; 1 ok read 9", ""},
      {ModelName::cas_register, "0 invoke delete; 0 info delete; 1 invoke read; 1 ok read nil", ""},
      // After one initial value was seen, another one cannot have been there as well.
      {ModelName::cas_register, "0 invoke read; 0 ok read nil; 0 invoke write 1; 1 invoke read; 1 ok read 9", ""},
      {ModelName::cas_register, "0 invoke read; 0 ok read 3; 0 invoke write 1; 1 invoke read; 1 ok read 9", "3", 1},
      {ModelName::mutex, "0 invoke release; 0 ok release", ""},
      {ModelName::kv_append, "0 invoke get; 0 ok get ab; 0 invoke append c; 0 ok append c", "\"ab\"", 1},
      {ModelName::kv_append, "0 invoke append c; 0 info append c; 1 invoke get; 1 ok get ab", "\"ab\"", 3},
      {ModelName::kv_append, "0 invoke append b; 0 info append b; 1 invoke get; 1 ok get ab", ""},
      {ModelName::list_append, "0 invoke append 3; 0 ok append 3; 1 invoke read; 1 ok read [1 2 3]", "[1, 2]", 3},
      {ModelName::list_append, "0 invoke append 3; 0 ok append 3; 1 invoke read; 1 ok read [3]", ""},
      {ModelName::multi_register, "0 invoke txn [[r x nil]]; 0 ok txn [[r x 0]]", "0", 1},
      {ModelName::multi_register, "0 invoke txn [[w x 5]]; 1 invoke txn [[r x nil]]; 1 ok txn [[r x 0]]", "0", 2},
      {ModelName::multi_register,
       "0 invoke txn [[w x 5]]; 0 ok txn [[w x 5]]; 1 invoke txn [[r x nil]]; 1 ok txn [[r x 0]]", ""},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(to_string(c.model) + ": " + c.history);
    const History history = history_of(c.history);
    HistorySource source(history);
    const std::optional<InitialValue> seen = initial_value(source, model_of(c.model));
    EXPECT_EQ(seen ? to_string(seen->value) : "", c.initial);
    EXPECT_EQ(seen ? seen->event : 0, c.event);
  }
}

TEST(InitialValue, IsTheOneThatMostKeysShow) {
  History history = history_of(
      "0 invoke read; 0 ok read 7; 0 invoke read; 0 ok read 0; 0 invoke read; 0 ok read 0; 0 invoke read; 0 ok read "
      "nil");
  for (std::size_t i = 0; i < history.size(); ++i) history[i].key = std::to_string(i / 2);
  HistorySource source(history);
  const std::optional<InitialValue> seen = initial_value(source, model_of(ModelName::cas_register));
  ASSERT_TRUE(seen);
  EXPECT_EQ(seen->value, Value(0));
  EXPECT_EQ(seen->event, 3U);
  EXPECT_TRUE(seen->agreed);
}

TEST(InitialValue, IsTheSameWithAndWithoutAKey) {
  std::mt19937_64 random(42);
  for (const ModelName model : {ModelName::cas_register, ModelName::kv, ModelName::kv_append, ModelName::list_append}) {
    for (int round = 0; round < 1'000; ++round) {
      History history = model_history(random, {.model = model, .most_operations = 8, .wrong_percent = 100});
      const auto seen_with = [&](const std::optional<std::string>& key) {
        for (Event& event : history) event.key = key;
        HistorySource source(history);
        const InitialValue seen = initial_value(source, model_of(model)).value_or(InitialValue());
        return std::pair(to_string(seen.value), seen.event);
      };
      ASSERT_EQ(seen_with("x"), seen_with(std::nullopt)) << "round " << round;
    }
  }
}

TEST(InitialValue, IsNotHiddenByACasThatFailsAfterTheLastEarlyRead) {
  History history =
      history_of("0 invoke read; 1 invoke write 1; 1 ok write 1; 1 invoke cas [5 7]; 0 ok read 7; 1 fail cas [5 7]");
  for (Event& event : history) event.key = "x";
  HistorySource source(history);
  EXPECT_EQ(initial_value(source, model_of(ModelName::cas_register)).value_or(InitialValue()).value, Value(7));
}

TEST(InitialValue, IsNotAgreedWhenEachKeyShowsAnotherOne) {
  const auto agreed = [](const std::string& text) {
    History history = history_of(text);
    for (std::size_t i = 0; i < history.size(); ++i) history[i].key = std::to_string(i / 2);
    HistorySource source(history);
    return initial_value(source, model_of(ModelName::cas_register)).value().agreed;
  };
  EXPECT_TRUE(agreed("0 invoke read; 0 ok read 7"));
  EXPECT_FALSE(agreed("0 invoke read; 0 ok read 7; 0 invoke read; 0 ok read 8"));
  EXPECT_TRUE(agreed("0 invoke read; 0 ok read 7; 0 invoke read; 0 ok read 8; 0 invoke read; 0 ok read 8"));
  EXPECT_TRUE(agreed("0 invoke read; 0 ok read 7; 0 invoke read; 0 ok read nil"));
}

TEST(InitialValue, OfAStoreThatHadChangedBeforeIsItsRevision) {
  const auto first = [](const std::string& text, std::vector<std::int64_t> revisions) {
    History history = history_of(text);
    std::size_t next = 0;
    for (Event& event : history) {
      if (event.type == EventType::ok) event.value = Map{{"revision", revisions.at(next++)}, {"value", Nil()}};
    }
    HistorySource source(history);
    const auto seen = initial_value(source, model_of(ModelName::kv_revisions));
    return seen ? to_string(seen->value) : "";
  };
  EXPECT_EQ(first("0 invoke put 1; 0 ok put", {2}), "");
  EXPECT_EQ(first("0 invoke put 1; 0 ok put", {1058}), "1057");
  EXPECT_EQ(first("0 invoke get; 0 ok get; 0 invoke put 1; 0 ok put", {1057, 1058}), "1057");
  // Each of the two puts took effect.
  EXPECT_EQ(first("1 invoke put 7; 1 info put 7; 0 invoke put 1; 0 ok put", {3}), "");
}

// The reference implementation looks for the read itself, and asks the checker whether the usual value would have done.
TEST(InitialValue, IsOnlyTakenWhenTheUsualOneCannotExplainWhatWasRead) {
  std::mt19937_64 random(41);
  std::size_t taken = 0;
  for (const ModelName model :
       {ModelName::cas_register, ModelName::kv, ModelName::register_, ModelName::kv_append, ModelName::list_append}) {
    for (int round = 0; round < 3'000; ++round) {
      const History history = model_history(random, {.model = model, .most_operations = 8, .wrong_percent = 100});
      HistorySource source(history);
      const auto seen = initial_value(source, model_of(model));
      if (!seen) continue;
      ++taken;
      const std::vector<Operation> operations = pair_operations(history);
      const auto read = std::find_if(operations.begin(), operations.end(), [&](const Operation& operation) {
        return operation.completion != nullptr && operation.completion->index == seen->event;
      });
      ASSERT_TRUE(read != operations.end() && read->outcome == EventType::ok);
      for (const Operation& other : operations) {
        const bool before = other.called < read->returned && &other != &*read;
        ASSERT_FALSE(before && (other.call->f == "write" || other.call->f == "put") &&
                     other.call->value == seen->value);
      }
      LinearizableOptions usual;
      usual.model = model;
      ASSERT_EQ(check_linearizable(history, usual).finding.verdict, Verdict::invalid);
    }
  }
  EXPECT_GT(taken, 100U);
}

TEST(ReportedInitial, IsUnderstoodAsTheHistoryMeansItOrRefused) {
  struct ReportedCase {
    ModelName model;
    std::string history, reported, initial;  // no `initial`: the value is refused
  };
  const std::vector<ReportedCase> cases = {
      {ModelName::cas_register, "0 invoke write 1; 0 ok write 1", "0", "0"},
      {ModelName::cas_register, "0 invoke write a; 0 ok write a", "0", "\"0\""},
      {ModelName::cas_register, "0 invoke write 1; 0 ok write 1", "{x 0, y 0}", "0"},
      {ModelName::cas_register, "0 invoke write 1; 0 ok write 1", "{x 0, y 5}", ""},
      {ModelName::cas_register, "0 invoke write 1; 0 ok write 1", "[0 0]", ""},
      {ModelName::cas_register, "0 invoke write [1]; 0 ok write [1]", "[0 0]", "[0, 0]"},
      {ModelName::multi_register, "0 invoke txn [[w x 1]]; 0 ok txn [[w x 1]]", "{x 0, y 5}", "{\"x\": 0, \"y\": 5}"},
      {ModelName::list_append, "0 invoke append 1; 0 ok append 1", "7", ""},
      {ModelName::mutex, "0 invoke acquire; 0 ok acquire", "7", ""},
  };
  for (const ReportedCase& c : cases) {
    SCOPED_TRACE(c.reported + " for " + c.history);
    const History history = history_of(c.history);
    HistorySource source(history);
    std::string initial;
    try {
      initial = to_string(reported_initial(source, model_of(c.model), parse_value(c.reported)));
    } catch (const std::invalid_argument&) {
    }
    EXPECT_EQ(initial, c.initial);
  }
}

}  // namespace
}  // namespace ordeal::checker
