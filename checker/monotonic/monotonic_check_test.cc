#include "checker/monotonic/monotonic_check.h"

#include <gmock/gmock.h>

#include <array>
#include <random>

#include "checker/formats/history_reader.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

Finding monotonic_finding(const History& history) {
  return judged(MonotonicCheck(), history);
}

struct MonotonicCase {
  std::string about, history;
  Verdict verdict;
  std::string says;
};

void expect(const MonotonicCase& one, const History& history) {
  SCOPED_TRACE(one.about);
  expect_finding(monotonic_finding(history), one.verdict, one.says);
}

TEST(Monotonic, NumbersNeverFallForWhoAsksAgain) {
  const MonotonicCase cases[] = {
      {"nothing", "0 invoke read; 0 info read", Verdict::not_exercised, "no operation returned a value"},
      {"rising", "0 invoke inc; 0 ok inc 1; 0 invoke read; 0 ok read 1; 1 invoke inc; 1 ok inc 2", Verdict::valid,
       "3 responses on 1 sequence"},
      {"falling", "0 invoke read; 0 ok read 5; 0 invoke read; 0 ok read 4", Verdict::invalid,
       "process 0 observed 5 and then 4"},
      {"old, but not for this process", "0 invoke read; 0 ok read 5; 1 invoke read; 1 ok read 4", Verdict::valid, ""},
      {"given twice", "0 invoke inc; 1 invoke inc; 0 ok inc 3; 1 ok inc 3", Verdict::invalid,
       "two increments returned 3"},
      {"falling by the clock", "0 invoke inc; 0 ok inc [7 1]; 1 invoke inc; 1 ok inc [5 2]", Verdict::invalid,
       "the value was 2 at timestamp 5, but 1 at the later timestamp 7"},
      {"the clock fell", "0 invoke read; 0 ok read [7 1]; 0 invoke read; 0 ok read [5 2]", Verdict::invalid,
       "non-monotonic timestamp: process 0 observed 7 and then 5"},
      {"the past", "0 invoke inc; 0 ok inc [7 1]; 0 invoke inc; 0 ok inc [9 2]; 0 invoke read-at; 0 ok read-at [8 1]",
       Verdict::valid, ""},
      {"another past",
       "0 invoke inc; 0 ok inc [7 1]; 0 invoke inc; 0 ok inc [9 2]; 0 invoke read-at; 0 ok read-at [8 0]",
       Verdict::invalid, "the value was 1 at timestamp 7, but 0 at the later timestamp 8"},
  };
  for (const MonotonicCase& one : cases) expect(one, history_of(one.history));
}

// Reads the rows of a table, as Jepsen's test of CockroachDB does at the end.
TEST(Monotonic, TablesHoldEachNumberOnceAndInOrder) {
  const std::string row_1 = "{:val 1 :sts 100 :proc 0}", row_2 = "{:val 2 :sts 2000000000000000000001N :proc 1}";
  const MonotonicCase cases[] = {
      {"in order", "[" + row_1 + row_2 + "]", Verdict::valid, ""},
      {"lost", "[" + row_2 + "]", Verdict::invalid, "1 was acknowledged, but is missing"},
      {"twice", "[" + row_1 + row_1 + "]", Verdict::invalid, "a read returned 1 twice"},
      {"not sorted", "[" + row_2 + row_1 + "]", Verdict::invalid, "out of timestamp order"},
      {"against the clock", "[" + row_1 + "{:val 0 :sts 101 :proc 0}]", Verdict::invalid, "1 precedes 0"},
      {"against the clock of others", "[" + row_1 + "{:val 0 :sts 101 :proc 1}]", Verdict::valid, ""},
  };
  for (const MonotonicCase& one : cases) {
    History history = history_of("0 invoke add; 0 ok add; 1 invoke read; 1 ok read");
    history[1].value = parse_value(row_1);
    history[3].value = parse_value(one.history);
    expect(one, history);
  }
}

TEST(Monotonic, TimesWithAndWithoutFractionsAreCompared) {
  History history = history_of("0 invoke inc; 0 ok inc; 1 invoke inc; 1 ok inc");
  history[1].value = List{"2018-12-05T22:15:09Z", 1};
  history[3].value = List{"2018-12-05T22:15:09.143Z", 2};
  EXPECT_EQ(monotonic_finding(history).verdict, Verdict::valid);
  std::swap(history[1].value, history[3].value);
  EXPECT_EQ(monotonic_finding(history).verdict, Verdict::valid);  // the same times and numbers, told in another order
  history[1].value = List{"2018-12-05T22:15:09.143Z", 0};
  EXPECT_EQ(monotonic_finding(history).verdict, Verdict::invalid);
}

struct Answer {
  Process process;
  std::string f;
  std::int64_t time, number;
};

// The slow twin: looks at every pair of answers.
bool some_pair_contradicts(const std::vector<Answer>& answers) {
  for (auto one = answers.begin(); one != answers.end(); ++one) {
    for (auto later = one + 1; later != answers.end(); ++later) {
      const auto neither_is = [&](const char* f) { return one->f != f && later->f != f; };
      const std::int64_t rise = later->number - one->number, passed = later->time - one->time;
      if (one->f == "inc" && later->f == "inc" && rise == 0) return true;
      if (neither_is("read") && rise * passed < 0) return true;
      if (neither_is("read-at") && one->process == later->process && (rise < 0 || passed < 0)) return true;
    }
  }
  return false;
}

TEST(Monotonic, IsBrokenExactlyWhereTwoAnswersContradictEachOther) {
  std::mt19937_64 random(9);
  const auto below = [&](std::uint64_t end) { return static_cast<std::int64_t>(draw(random, end)); };
  const int rounds = small_histories(20'000);
  int broken = 0;
  for (int round = 0; round < rounds; ++round) {
    std::vector<Answer> answers;
    History history;
    for (std::int64_t step = 0; step < 7; ++step) {
      const Answer& answer = answers.emplace_back(Answer{.process = below(3),
                                                         .f = std::array{"inc", "read", "read-at"}[draw(random, 3)],
                                                         .time = 6 + step + below(3),
                                                         .number = step + below(3)});
      history.push_back({.index = history.size(), .process = answer.process, .f = answer.f});
      history.push_back({.index = history.size(),
                         .process = answer.process,
                         .type = EventType::ok,
                         .f = answer.f,
                         .value = List{answer.time, answer.number}});
    }
    const bool is_broken = some_pair_contradicts(answers);
    broken += is_broken ? 1 : 0;
    ASSERT_EQ(monotonic_finding(history).verdict == Verdict::invalid, is_broken) << "round " << round;
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
