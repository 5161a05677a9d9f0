#include "checker/counter/counter_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <utility>
#include <vector>

#include "checker/testing/counter_twin.h"
#include "checker/testing/judged.h"
#include "checker/testing/object_events.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

constexpr const char* inc = "increment";

Value answered(std::int64_t value, std::int64_t index) {
  return Map{{"value", value}, {"index", index}};
}

Value answered_twice(Value first, Value second) {
  Map map = *first.get_if<Map>();
  map.emplace_back("again", std::move(second));
  return map;
}

struct CounterCase {
  std::string about;
  std::vector<Line> lines;
  Verdict verdict;
  std::string summary;      // a part of it
  bool at_the_end = false;  // it takes the whole history to see it
};

TEST(CounterCheck, EveryIncrementCountsExactlyOnce) {
  const std::vector<CounterCase> cases{
      {"nothing happened", {}, Verdict::not_exercised, "no increment was acknowledged"},
      {"an absent counter is 0", {{0, call, "read", {}}, {0, ok, "read", {}}}, Verdict::not_exercised, "no increment"},
      {"one, two, and a read of two",
       {{0, call, inc, 1},
        {0, ok, inc, 1},
        {0, call, inc, 1},
        {0, ok, inc, answered(2, 9)},
        {1, call, "read", {}},
        {1, ok, "read", 2}},
       Verdict::valid,
       "applied exactly once: 2 increments and 1 read on 1 counter"},
      {"concurrent increments in either order",
       {{0, call, inc, 1}, {1, call, inc, 1}, {0, ok, inc, 2}, {1, ok, inc, 1}},
       Verdict::valid,
       "exactly once: 2 increments"},
      {"a lost increment",
       {{0, call, inc, 1}, {0, ok, inc, 1}, {1, call, "read", {}}, {1, ok, "read", Nil{}}},
       Verdict::invalid,
       "counter c: stale value or lost increment: a read returned 0, but the counter had already reached 1 before that "
       "operation began"},
      {"concurrent increments of which one is lost",
       {{0, call, inc, 1},
        {1, call, inc, 1},
        {0, ok, inc, 1},
        {1, ok, inc, 1},
        {2, call, "read", {}},
        {2, ok, "read", 1}},
       Verdict::invalid,
       "two increments returned 1 and 1"},
      {"the sum of what was acknowledged counts, not only the largest value seen",
       {{0, call, inc, Map{{"delta", 5}}},
        {1, call, inc, Map{{"delta", 3}}},
        {0, ok, inc, 5},
        {1, ok, inc, 3},
        {2, call, "read", {}},
        {2, ok, "read", 5}},
       Verdict::invalid,
       "two increments returned 5 and 3"},
      {"applied twice, and nobody else increments",
       {{0, call, inc, 1}, {0, ok, inc, 2}},
       Verdict::invalid,
       "increment applied twice: an increment returned 2, but all increments invoked by then sum to only 1"},
      {"a failed increment does not count",
       {{0, call, inc, 1}, {0, fail, inc, 1}, {0, call, inc, 1}, {0, ok, inc, 2}},
       Verdict::invalid,
       "applied twice"},
      {"an uncertain one may count",
       {{0, call, inc, 1}, {0, info, inc, 1}, {1, call, inc, 1}, {1, ok, inc, 2}},
       Verdict::valid,
       "exactly once: 1 increment"},
      {"or not",
       {{0, call, inc, 1}, {0, info, inc, 1}, {1, call, inc, 1}, {1, ok, inc, 1}},
       Verdict::valid,
       "exactly once: 1 increment"},
      {"but not twice",
       {{0, call, inc, 1}, {0, info, inc, 1}, {1, call, inc, 1}, {1, ok, inc, 3}},
       Verdict::invalid,
       "an increment returned 3"},
      {"nor before it was called",
       {{1, call, inc, 1}, {1, ok, inc, 2}, {0, call, inc, 1}, {0, info, inc, 1}},
       Verdict::invalid,
       "an increment returned 2"},
      {"a double application that hides behind a concurrent increment, until that one returns",
       {{0, call, inc, 1}, {1, call, inc, 1}, {0, ok, inc, 2}, {1, ok, inc, 3}},
       Verdict::invalid,
       "applied twice"},
      {"a double application that hides behind an increment that fails later",
       {{0, call, inc, 1}, {1, call, inc, 1}, {0, ok, inc, 2}, {1, fail, inc, 1}},
       Verdict::invalid,
       "counter c: increment applied twice: the counter reached 2, but the acknowledged increments up to that value "
       "sum to 1",
       true},
      {"a retry that gets the first answer",
       {{0, call, inc, 1}, {0, ok, inc, answered_twice(answered(1, 7), answered(1, 7))}},
       Verdict::valid,
       "exactly once: 1 increment"},
      {"a retry that counts again",
       {{0, call, inc, 1}, {0, ok, inc, answered_twice(answered(1, 7), answered(2, 8))}},
       Verdict::invalid,
       "an increment returned the value 1, but its retry returned 2"},
      {"a retry that is applied at another index",
       {{0, call, inc, 1}, {0, ok, inc, answered_twice(answered(1, 7), answered(1, 8))}},
       Verdict::invalid,
       "returned the index 7, but its retry returned 8"},
      {"something that is no number",
       {{0, call, "read", {}}, {0, ok, "read", "surprise"}},
       Verdict::invalid,
       "a read returned \"surprise\", which is not an integer"},
      {"a stale read",
       {{0, call, inc, 1},
        {0, ok, inc, 1},
        {0, call, inc, 1},
        {0, ok, inc, 2},
        {1, call, "read", {}},
        {1, ok, "read", 1}},
       Verdict::invalid,
       "a read returned 1, but the counter had already reached 2"},
      {"two reads that go back in time",
       {{0, call, inc, 1},
        {1, call, "read", {}},
        {1, ok, "read", 1},
        {1, call, "read", {}},
        {1, ok, "read", Nil{}},
        {0, ok, inc, 1}},
       Verdict::invalid,
       "a read returned 0, but the counter had already reached 1"},
  };
  for (const CounterCase& c : cases) {
    SCOPED_TRACE(c.about);
    const auto check = counter_check();
    expect_finding(judged(*check, history_of("c", c.lines)), c.verdict, c.summary);
    EXPECT_EQ(check->violation().has_value(), c.verdict == Verdict::invalid && !c.at_the_end);
  }
}

History random_counter_history(std::mt19937_64& engine) {
  std::vector<Line> lines;
  std::vector<std::optional<Line>> open(4);
  std::int64_t counter = 0;
  Process next_process = 0;
  for (int step = 0; step < 12; ++step) {
    std::optional<Line>& line = open[engine() % open.size()];
    if (!line) {
      line = Line{next_process++, call, engine() % 3 == 0 ? "read" : inc, 1};
      lines.push_back(*line);
      continue;
    }
    const auto dice = engine() % 8;
    line->type = dice == 0 ? fail : dice <= 2 ? info : ok;
    if (std::string(line->f) == inc && line->type == ok) ++counter;
    if (line->type == ok) line->value = counter + (engine() % 6 == 0 ? 1 : 0) - (engine() % 6 == 0 ? 1 : 0);
    lines.push_back(*line);
    line.reset();
  }
  return history_of("c", lines);
}

TEST(CounterCheck, PassesExactlyWhatIsLinearizable) {
  std::mt19937_64 engine(11);
  int broken = 0;
  const int rounds = small_histories(30'000);
  for (int round = 0; round < rounds; ++round) {
    const History history = random_counter_history(engine);
    const bool expected = !CounterTwin(history).explains();
    broken += expected ? 1 : 0;
    const Finding finding = judged(*counter_check(), history);
    ASSERT_EQ(finding.verdict == Verdict::invalid, expected) << "round " << round << ": " << finding.summary;
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
