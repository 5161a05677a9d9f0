#include "checker/counter/counter_judge.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include "checker/counter/adds_and_reads.h"
#include "checker/history.h"
#include "checker/testing/counter_twin.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

using testing::HasSubstr;

Finding counter_result(const std::string& text, CounterPromise promise = CounterPromise::linearizable) {
  return judged(*counter_judge(promise), history_of(text));
}

struct CounterJudgeCase {
  std::string history;
  Verdict verdict, eventual;
  std::string said;  // a part of the summary or of the witness
};

TEST(CounterJudge, HoldsTheAnswersOfIncrementsAgainstTheInitialValueThatItWasTold) {
  const std::tuple<int, int, Verdict> cases[] = {
      {0, 7, Verdict::invalid}, {6, 7, Verdict::valid}, {9, 7, Verdict::invalid}, {-5, -4, Verdict::valid}};
  for (const auto& [initial, answer, verdict] : cases) {
    const auto judge = counter_judge(CounterPromise::linearizable);
    judge->begin_with(initial);
    const History history = history_of("0 invoke increment 1; 0 ok increment " + std::to_string(answer));
    EXPECT_EQ(judged(*judge, history).verdict, verdict) << initial;
    EXPECT_EQ(judge->initially(), std::to_string(initial));
  }
}

TEST(CounterJudge, HoldsReadsAgainstTheAddsThatSayNothing) {
  const std::vector<CounterJudgeCase> cases = {
      {"", Verdict::not_exercised, Verdict::not_exercised, "no add was acknowledged"},
      {"0 invoke add 1; 0 ok add 1", Verdict::not_exercised, Verdict::not_exercised, "the counter was never read"},
      {"0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 1", Verdict::valid, Verdict::valid,
       "1 read matched 1 acknowledged add"},
      {"0 invoke add 1; 0 ok add 1; 0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 1", Verdict::invalid,
       Verdict::invalid,
       "A read of the counter returned 1, but process 0's read (events 4 to 5) began when acknowledged adds had "
       "already raised the counter to at least 2, most recently process 0's add (events 2 to 3)."},
      {"0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 0; 0 invoke read; 0 ok read 1", Verdict::invalid,
       Verdict::valid, "a read of the counter returned 0 when its value was at least 1"},
      {"0 invoke add 1; 1 invoke read; 1 ok read 1; 1 invoke read; 1 ok read 0; 0 ok add 1", Verdict::invalid,
       Verdict::not_exercised, "began when the counter was at least 1, as shown by process 1's read (events 1 to 2)."},
      {"0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 2", Verdict::invalid, Verdict::invalid,
       "a read of the counter returned 2 when its value was at most 1"},
      {"0 invoke add 1; 0 fail add 1; 1 invoke add 1; 1 ok add 1; 0 invoke read; 0 ok read 2", Verdict::invalid,
       Verdict::invalid, "was at most 1"},
      {"0 invoke add 1; 0 info add 1; 1 invoke add 1; 1 ok add 1; 1 invoke read; 1 ok read 2", Verdict::valid,
       Verdict::valid, "matched"},
      {"0 invoke add 5; 0 info add 5; 1 invoke add 2; 1 ok add 2; 1 invoke read; 1 ok read 4", Verdict::invalid,
       Verdict::invalid, "no subset of the adds"},
      {"0 invoke add 5; 0 info add 5; 1 invoke add 2; 1 ok add 2; 1 invoke read; 1 ok read 7", Verdict::valid,
       Verdict::valid, "the adds differ in size"},
      {"0 invoke dec 5; 0 ok dec 5; 1 invoke inc; 1 ok inc; 1 invoke read; 1 ok read [4]", Verdict::unknown,
       Verdict::unknown, "an integer"},
      {"1 invoke increment 1; 1 ok increment 1; 1 invoke increment 1; 1 ok increment 1; 1 invoke read; 1 ok read 2",
       Verdict::valid, Verdict::valid, "matched"},  // they repeat their own number
      {"1 invoke increment; 1 ok increment 1; 1 invoke increment; 1 ok increment 1", Verdict::invalid, Verdict::invalid,
       "an increment returned 1, but the counter had already reached 1 before"},
      // "inc" is another word for increment, and a counter may have begun anywhere.
      {"0 invoke inc; 0 ok inc 1; 1 invoke read; 1 ok read 1", Verdict::valid, Verdict::valid, "applied exactly once"},
      {"0 invoke inc; 0 ok inc 41; 1 invoke read; 1 ok read 41; 1 invoke inc; 1 ok inc 42", Verdict::valid,
       Verdict::valid, "applied exactly once"},
      {"0 invoke inc; 0 ok inc 41; 1 invoke read; 1 ok read 40", Verdict::invalid, Verdict::invalid,
       "a read returned 40, but the counter had already reached 41 before"},
      {"0 invoke inc; 0 ok inc 41; 1 invoke inc; 1 ok inc 43", Verdict::invalid, Verdict::invalid, "applied twice"},
      {"0 invoke inc; 0 ok inc 1; 1 invoke dec; 1 ok dec 0; 1 invoke read; 1 ok read 0", Verdict::valid, Verdict::valid,
       "matched"},
      {"0 invoke read; 0 ok read 100; 0 invoke add 1; 0 ok add 1; 0 invoke read; 0 ok read 101", Verdict::valid,
       Verdict::valid, "matched"},  // it began with 100
  };
  for (const CounterJudgeCase& c : cases) {
    SCOPED_TRACE(c.history);
    if (c.verdict == Verdict::unknown) {
      EXPECT_THROW(counter_result(c.history), MalformedHistory);
      continue;
    }
    const Finding finding = counter_result(c.history);
    EXPECT_EQ(finding.verdict, c.verdict) << finding.summary;
    EXPECT_THAT(finding.summary + (finding.witness ? finding.witness->explanation : ""), HasSubstr(c.said));
    EXPECT_EQ(counter_result(c.history, CounterPromise::eventual).verdict, c.eventual);
  }
}

// A read gets the value of some moment, or one close to it.
History random_adds_and_reads(std::mt19937_64& random, std::int64_t sizes) {
  History history;
  std::vector<std::optional<Event>> open(4);
  std::int64_t counter = 0;
  Process next_process = 0;
  const auto record = [&](Event event, EventType type) {
    event.type = type;
    event.index = history.size();
    history.push_back(event);
  };
  for (int step = 0; step < 14; ++step) {
    std::optional<Event>& one = open[draw(random, open.size())];
    if (!one) {
      const bool reads = !history.empty() && draw(random, 2) == 0;
      one = Event{.process = next_process++, .f = reads ? "read" : "add"};
      if (!reads) one->value = static_cast<std::int64_t>(1 + draw(random, static_cast<std::uint64_t>(sizes)));
      record(*one, EventType::invoke);
      continue;
    }
    const std::uint64_t dice = draw(random, 8);
    const EventType type = dice == 0 ? EventType::fail : dice == 1 ? EventType::info : EventType::ok;
    if (one->f == "read") {
      const std::int64_t seen = counter + static_cast<std::int64_t>(draw(random, 3)) - 1;
      one->value = draw(random, 3) == 0 ? std::max<std::int64_t>(seen, 0) : counter;
    } else if (type == EventType::ok || draw(random, 2) == 0) {
      counter += type == EventType::fail ? 0 : *one->value.get_if<std::int64_t>();
    }
    record(*one, type);
    one.reset();
  }
  return history;
}

TEST(AddsAndReads, OfOneSizePassExactlyWhatIsLinearizable) {
  std::mt19937_64 random(5);
  int broken = 0;
  const int rounds = small_histories(40'000);
  for (int round = 0; round < rounds; ++round) {
    const History history = random_adds_and_reads(random, 1);
    const bool holds = CounterTwin(history).explains();
    broken += holds ? 0 : 1;
    const auto judge = counter_judge(CounterPromise::linearizable);
    judge->begin_with(0);
    const Finding finding = judged(*judge, history);
    ASSERT_EQ(finding.verdict != Verdict::invalid, holds) << "round " << round << ": " << finding.summary;
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

TEST(AddsAndReads, OfManySizesNeverAccuseWhatIsLinearizable) {
  std::mt19937_64 random(6);
  int found = 0, missed = 0;
  for (int round = 0; round < small_histories(20'000); ++round) {
    const History history = random_adds_and_reads(random, 3);
    const bool holds = CounterTwin(history).explains();
    const auto judge = counter_judge(CounterPromise::linearizable);
    judge->begin_with(0);
    const bool accused = judged(*judge, history).verdict == Verdict::invalid;
    ASSERT_FALSE(accused && holds) << "round " << round;
    found += accused ? 1 : 0;
    missed += !accused && !holds ? 1 : 0;
  }
  EXPECT_GT(found, 10 * missed);
}

}  // namespace
}  // namespace ordeal::checker
