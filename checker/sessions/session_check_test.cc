#include "checker/sessions/session_check.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "checker/testing/histories.h"
#include "checker/testing/judged.h"

namespace ordeal::checker {
namespace {

using testing::Contains;
using testing::HasSubstr;

// Operations on the key x, each of which returned before the next one was called. `completions` names only their
// returns: "0 ok write 1; 1 ok read 1".
History in_turn(const std::string& completions) {
  History history;
  for (Event completion : history_of(completions)) {
    history.push_back({.index = history.size(), .process = completion.process, .f = completion.f, .key = "x"});
    if (completion.f != "read") history.back().value = completion.value;
    completion.index = history.size();
    completion.key = "x";
    history.push_back(completion);
  }
  return history;
}

// `promises`: their names, with blanks between them.
Finding judged(const History& history, const std::string& promises, const Value* initial = nullptr) {
  PromisedTogether promised;
  std::istringstream names(promises);
  for (std::string name; names >> name;) promised.push_back(session_promise_named(name));
  const std::unique_ptr<ObjectCheck> check = session_judge(promised);
  if (initial != nullptr) check->begin_with(*initial);
  return judged(*check, history);
}

struct SessionCase {
  std::string about, operations, promises;
  Verdict verdict;
  std::string words;  // a part of the summary, or of the explanation
};

TEST(SessionCheck, JudgesWhatWasPromised) {
  const std::string late = "0 ok write 1; 0 ok write 2; 1 ok read 1; 1 ok read 2";
  const std::string back = "0 ok write 1; 0 ok write 2; 1 ok read 2; 1 ok read 1";
  const std::string own = "0 ok write 1; 0 ok write 2; 0 ok read 1";
  const std::string swapped = "0 ok write 1; 1 ok write 2; 2 ok read 2; 2 ok read 1";
  const std::vector<SessionCase> cases{
      {"reads that are late but in order", late, "ordered-sequential", Verdict::valid, "ordered-sequential"},
      {"a read that goes back", back, "sequential", Verdict::invalid,
       "1 must precede 2, because process 0 wrote 1 (events 0 to 1) and then wrote 2 (events 2 to 3). 2 must precede "
       "1, because process 1 read 2 (events 4 to 5) and then read 1 (events 6 to 7)."},
      {"which of two guarantees it broke depends on the order of the writes", back, "monotonic-reads", Verdict::unknown,
       "also declare linearizable-writes"},
      {"and that is known where writes are linearizable", back, "linearizable-writes monotonic-reads", Verdict::invalid,
       "1 must precede 2, because process 0 wrote 1 (events 0 to 1) before process 0 wrote 2 (events 2 to 3)."},
      {"of several promises the one is named that was broken", "0 ok write 1; 1 ok read 1; 1 ok read nil",
       "linearizable-writes monotonic-reads", Verdict::invalid, "not monotonic-reads: key x"},
      {"a guarantee that the same history keeps", back, "linearizable-writes read-your-writes", Verdict::valid, ""},
      {"a process that does not see its own write", own, "linearizable-writes read-your-writes", Verdict::invalid,
       "and then read 1 (events 4 to 5)"},
      {"writes that take effect in another order than they returned are sequential", swapped, "sequential",
       Verdict::valid, "sequential holds: 4 operations on 1 key"},
      {"but not in time", swapped, "ordered-sequential", Verdict::invalid, "before process 1 wrote 2"},
      {"an unanswered write may come at any later time", "0 info write 1; 1 ok write 2; 1 ok read 2; 1 ok read 1",
       "ordered-sequential", Verdict::valid, ""},
      {"and never goes away again", "0 info write 1; 1 ok write 2; 1 ok read 1; 1 ok read 2", "sequential",
       Verdict::invalid, "process 1 read 1"},
      {"what follows an unanswered operation is another session",
       "0 ok write 1; 0 ok write 2; 0 info write 3; 5 ok read 1", "ordered-sequential", Verdict::valid, ""},
      {"a write that had failed is never seen, whatever was promised", "0 fail write 1; 1 ok read 1", "monotonic-reads",
       Verdict::invalid, "Process 1 read 1 (events 2 to 3), but process 0's write of 1 (events 0 to 1) failed"},
      {"values that nobody wrote: one of them may have been there from the begin", "1 ok read 2; 1 ok read 1",
       "monotonic-reads", Verdict::unknown, "reads returned two values that no client wrote"},
      {"nil is no value where another one was there from the begin", "1 ok read 7; 1 ok read nil; 1 ok read 7",
       "sequential", Verdict::valid, ""},
      {"two that replaced the same value", "0 ok write 1; 1 ok cas [1 2]; 2 ok cas [1 3]", "sequential",
       Verdict::invalid, "only one cas can replace a given value"},
      {"which only who promises no more may do", "0 ok write 1; 1 ok cas [1 2]; 2 ok cas [1 3]", "monotonic-writes",
       Verdict::valid, ""},
      {"a value that was written twice and seen", "0 ok write 1; 1 ok write 1; 1 ok read 1", "sequential",
       Verdict::valid, ""},
      {"of which no write explains all reads",
       "0 ok write 1; 0 ok write 2; 0 ok write 1; 1 ok read 2; 1 ok read 1; 1 ok read 2", "sequential",
       Verdict::invalid, "Whichever of those writes each read observed"},
      {"a value that was written twice and never seen", "0 ok write 1; 1 ok write 1; 1 ok write 2; 1 ok read 2",
       "sequential", Verdict::valid, ""},
  };
  for (const SessionCase& one : cases) {
    const Finding finding = judged(in_turn(one.operations), one.promises);
    EXPECT_EQ(finding.verdict, one.verdict) << one.about << ": " << finding.summary;
    EXPECT_THAT(finding.summary + (finding.witness ? finding.witness->explanation : ""), HasSubstr(one.words))
        << one.about;
  }
}

TEST(SessionCheck, JudgesKeysByThemselvesAndNotWhatTwoOfThemSayTogether) {
  History history = in_turn("0 ok write 1; 0 ok write 1; 1 ok read 1; 1 ok read nil");
  for (std::size_t i = 2; i < 6; ++i) history[i].key = "y";  // the second write and the first read
  expect_finding(judged(history, "sequential"), Verdict::valid, "on 2 keys");
}

TEST(SessionCheck, SaysWhatElseHoldsAndWhatDoesNot) {
  const History history = in_turn("0 ok write 1; 0 ok write 2; 1 ok read 2; 1 ok read 1");
  const Finding finding = judged(history, "sequential");
  EXPECT_THAT(finding.details,
              Contains("Satisfied: linearizable-writes, read-your-writes, monotonic-writes, writes-follow-reads."));
  EXPECT_THAT(finding.details, Contains("Violated if writes are linearizable: monotonic-reads."));
  EXPECT_THAT(finding.details, Contains("Violated: ordered-sequential, sequential."));
}

TEST(SessionCheck, FindsTheFirstEventThatShowsIt) {
  std::string operations;
  for (int value = 1; value <= 500; ++value) {
    operations += fmt::format("0 ok write {}; 1 ok read {};", value, value == 300 || value == 400 ? value - 2 : value);
  }
  const Finding finding = judged(in_turn(operations), "sequential");
  ASSERT_TRUE(finding.witness);
  EXPECT_EQ(finding.witness->completion.index, 4 * 299 + 3);
  EXPECT_EQ(finding.witness->completion.value, Value(298));
}

TEST(SessionCheck, TakesWhatARunBeganWithForTold) {
  const History history = in_turn("0 ok read 9");
  const Value nothing;
  EXPECT_EQ(judged(history, "sequential").verdict, Verdict::valid);  // it may have begun with that
  EXPECT_EQ(judged(history, "sequential", &nothing).verdict, Verdict::invalid);
}

TEST(SessionCheck, GivesUpWhereTooManyReadsMayHaveSeenTheSameWrites) {
  std::string operations;
  for (int i = 0; i < 200; ++i) operations += "0 ok write 1; 1 ok read 1;";
  const Finding finding = judged(in_turn(operations), "sequential");
  EXPECT_EQ(finding.verdict, Verdict::unknown);
  EXPECT_THAT(finding.summary, HasSubstr("the register held 1 more than once"));
}

}  // namespace
}  // namespace ordeal::checker
