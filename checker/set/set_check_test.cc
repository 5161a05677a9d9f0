#include "checker/set/set_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/object_events.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

using testing::ElementsAre;

// As history_of(), of the set s; "1 invoke read [1 6]" asks for the elements from 1 to 6.
History set_history(const std::string& text) {
  History history = history_of(text);
  for (Event& event : history) {
    event.key = "s";
    const List* range = event.value.get_if<List>();
    if (event.type == call && range != nullptr) event.value = Map{{"from", range->at(0)}, {"to", range->at(1)}};
  }
  return history;
}

struct Case {
  std::string about, history;
  Verdict verdict;
  std::string summary;  // a part of the summary
};

TEST(SetCheck, JudgesEachElementByTheMomentWhenItWasKnown) {
  const std::vector<Case> cases{
      {"nothing happened", "", Verdict::not_exercised, "no add was acknowledged"},
      {"an acknowledged element is read", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read [1]", Verdict::valid,
       "1 acknowledged element present"},
      {"an acknowledged element was never read", "0 invoke add 1; 0 ok add 1", Verdict::unknown,
       "1 of 1 acknowledged element could not be verified"},
      {"a read that began before the add returned says nothing about it",
       "0 invoke add 1; 1 invoke read; 0 ok add 1; 1 ok read []", Verdict::unknown, "could not be verified"},
      {"an acknowledged element is missing", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read []",
       Verdict::invalid, "lost write: element 1 was added to set s and is missing"},
      {"a failed read says nothing", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 fail read", Verdict::unknown,
       "could not be verified"},
      {"a read that did not ask for it does not miss it",
       "0 invoke add 7; 0 ok add 7; 1 invoke read [1 6]; 1 ok read []", Verdict::unknown, "could not be verified"},
      {"a read that asked for a range misses what is in it",
       "0 invoke add 7; 0 ok add 7; 1 invoke read [7 7]; 1 ok read []", Verdict::invalid,
       "lost write: element 7 was added to set s and is missing"},
      {"a range that is wider than the set",
       "0 invoke add 7; 0 ok add 7; 1 invoke read [1 1000000000000]; 1 ok read []", Verdict::invalid,
       "lost write: element 7 was added to set s and is missing"},
      {"missing once and seen later is stale",
       "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read []; 1 invoke read; 1 ok read [1]", Verdict::invalid,
       "stale read: element 1 of set s is missing from a read"},
      {"an uncertain add may be seen or not",
       "0 invoke add 1; 0 info add 1; 1 invoke add 2; 1 ok add 2; 2 invoke read; 2 ok read [2]", Verdict::valid,
       "1 acknowledged element present"},
      {"but once it was seen it stays",
       "0 invoke add 1; 0 info add 1; 1 invoke read; 1 ok read [1]; 1 invoke read; 1 ok read []", Verdict::invalid,
       "lost write: element 1 was added to set s and is missing"},
      {"an element of which nobody has heard", "0 invoke read; 0 ok read [9]", Verdict::invalid,
       "phantom element: a read of set s returned 9, which had not been added"},
      {"an element that is added only later", "0 invoke read; 0 ok read [9]; 0 invoke add 9; 0 ok add 9",
       Verdict::invalid, "a read of set s returned 9"},
      {"an element whose add had failed", "0 invoke add 1; 0 fail add 1; 1 invoke read; 1 ok read [1]",
       Verdict::invalid, "a read of set s returned 1"},
      {"an element whose add fails after it was seen", "0 invoke add 1; 1 invoke read; 1 ok read [1]; 0 fail add 1",
       Verdict::invalid, "a read of set s returned 1"},
      {"an element that is there twice", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read [1 1]", Verdict::invalid,
       "a read of set s returned 1 twice"},
      {"something that is no set", "1 invoke read; 1 ok read surprise", Verdict::invalid,
       "a read of set s returned \"surprise\""},
      {"an absent set holds nothing", "0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read", Verdict::invalid, "lost"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    expect_finding(judged(*set_check(), set_history(c.history)), c.verdict, c.summary);
  }
}

TEST(SetCheck, KnowsAViolationAsSoonAsTheReadHasReturned) {
  const History history = set_history("0 invoke add 1; 0 ok add 1; 1 invoke read; 1 ok read []");
  const auto check = set_check();
  for (std::size_t at = 0; at < 3; ++at) check->observe(history[at]);
  EXPECT_FALSE(check->violation());
  check->observe(history[3]);
  EXPECT_EQ(check->violation(), "lost write: element 1 was added to set s and is missing");
}

TEST(SetCheck, TheWitnessHoldsTheAddAndTheReadAndNothingElse) {
  const Finding finding =
      judged(*set_check(),
             set_history("0 invoke add 1; 5 invoke add 2; 0 ok add 1; 5 ok add 2; 1 invoke read; 1 ok read [2]"));
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(indexes_in(*finding.witness), ElementsAre(0, 2, 4, 5));
  EXPECT_EQ(finding.witness->completion.index, 5U);
  EXPECT_EQ(finding.witness->key, "s");
}

TEST(SetCheck, CountsWhatIsWrongByKind) {
  const Finding finding =
      judged(*set_check(), set_history("0 invoke add 1; 0 ok add 1; 0 invoke add 2; 0 ok add 2; "
                                       "1 invoke read; 1 ok read [8 8]; 1 invoke read; 1 ok read [2]"));
  EXPECT_EQ(
      finding.summary,
      "lost write: element 1 was added to set s and is missing; in total 1 lost, 1 stale, 1 phantom, 1 duplicate");
}

// --- The reference implementation: the definitions of the header, word for word, applied to all pairs of operations.

bool holds(const Operation& read, std::int64_t element) {
  const List& list = *read.completion->value.get_if<List>();
  return std::find(list.begin(), list.end(), Value(element)) != list.end();
}

bool violates(const std::vector<Operation>& operations, const Operation& read, std::int64_t element) {
  bool known = false;
  bool possible = false;
  for (const Operation& other : operations) {
    const bool adds = other.call->f == "add" && other.call->value == Value(element);
    const bool saw = other.call->f == "read" && other.outcome == ok && holds(other, element);
    if (((adds && other.outcome == ok) || saw) && other.returned < read.called) known = true;
    if (adds && other.outcome != fail && other.called < read.returned) possible = true;
  }
  return holds(read, element) ? !possible : known;
}

bool is_broken(const History& history) {
  const std::vector<Operation> operations = pair_operations(history);
  for (const Operation& read : operations) {
    if (read.call->f != "read" || read.outcome != ok) continue;
    for (const std::int64_t element : {1, 2, 3}) {
      if (violates(operations, read, element)) return true;
    }
  }
  return false;
}

// A few processes that add 1 to 3 and read anything; now and then an answer is impossible.
History random_set_history(std::mt19937_64& engine) {
  std::vector<Line> lines;
  std::vector<std::optional<Line>> open(3);
  std::int64_t next_element = 1;
  for (int step = 0; step < 12; ++step) {
    const auto process = engine() % open.size();
    const auto name = static_cast<Process>(process);
    std::optional<Line>& line = open[process];
    if (!line) {
      const bool adds = engine() % 2 == 0 && next_element <= 3;
      line = adds ? Line{name, call, "add", next_element++} : Line{name, call, "read", Nil{}};
      lines.push_back(*line);
      continue;
    }
    line->type = engine() % 4 == 0 ? fail : ok;
    if (std::string(line->f) == "read") {
      List seen;
      for (std::int64_t element = 1; element < std::max<std::int64_t>(next_element, 2); ++element) {
        if (engine() % 3 != 0) seen.emplace_back(element);
      }
      line->value = seen;
    }
    lines.push_back(*line);
    line.reset();
  }
  return history_of("s", lines);
}

TEST(SetCheck, AgreesWithItsSlowTwinOnRandomHistories) {
  std::mt19937_64 engine(3);
  int broken = 0;
  const int rounds = small_histories(20'000);
  for (int round = 0; round < rounds; ++round) {
    const History history = random_set_history(engine);
    const bool expected = is_broken(history);
    broken += expected ? 1 : 0;
    ASSERT_EQ(judged(*set_check(), history).verdict == Verdict::invalid, expected) << "round " << round;
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
