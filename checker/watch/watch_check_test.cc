#include "checker/watch/watch_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <vector>

#include "checker/history.h"
#include "checker/testing/judged.h"
#include "checker/testing/object_events.h"

namespace ordeal::checker {
namespace {

using testing::HasSubstr;

Finding watch_finding(const History& history, const Value& initial = {}) {
  WatchCheck check;
  check.begin_with(initial);
  return judged(check, history);
}

Value from(std::int64_t revision) {
  return Map{{"from", revision}};
}

Value reported(std::int64_t revision, const char* key, const Value& value, const Value& previous) {
  return List{revision, key, value, previous};
}

// Process 0 sets a to 1 in revision 3, and then a to 2 and b to 2 in revision 5.
std::vector<Line> two_changes() {
  return {{0, call, "change", Map{{"a", 1}}},
          {0, ok, "change", 3},
          {0, call, "change", Map{{"a", 2}, {"b", 2}}},
          {0, ok, "change", 5}};
}

const Value first = reported(3, "a", 1, {}), second = reported(5, "a", 2, 1), with_it = reported(5, "b", 2, {});

TEST(Watch, IsToldEverythingOnceInOrder) {
  struct Case {
    std::string about;
    List reported;
    Verdict verdict;
    std::string says;
  };
  const Case cases[] = {
      {"all of it", {first, second, with_it}, Verdict::valid, "exactly once and in order: 3 changes in 2 revisions"},
      {"a forgotten previous value", {first, List{5, "a", 2}, with_it}, Verdict::valid, "3 changes in 2 revisions"},
      {"true progress", {first, List{Value(4)}, second, with_it, List{Value(5)}}, Verdict::valid, "3 changes"},
      {"progress ahead of a change",
       {first, List{Value(5)}, second, with_it},
       Verdict::invalid,
       "was notified of revision 5 before it received revision 5"},
      {"progress behind a change",
       {first, List{Value(2)}},
       Verdict::invalid,
       "had reached revision 3, and was then notified of revision 2"},
      {"up to some revision", {first}, Verdict::valid, "1 change in 1 revision"},
      {"nothing yet", {}, Verdict::not_exercised, "no watcher received a change"},
      {"one is missing",
       {second, with_it},
       Verdict::invalid,
       "process 1 never received revision 3, at which process 0's change was acknowledged"},
      {"back in time", {second, with_it, first}, Verdict::invalid, "received revision 3 after revision 5"},
      {"twice", {first, first}, Verdict::invalid, "received revision 3 of key a twice"},
      {"half a revision", {first, second}, Verdict::invalid, "received for revision 5 differ from those"},
      {"a wrong previous value",
       {first, reported(5, "a", 2, 7), with_it},
       Verdict::invalid,
       "key a was set to 2 at revision 5 with the previous value 7, but the key had held 1"},
      {"a value that nobody wrote",
       {reported(3, "a", 8, {})},
       Verdict::invalid,
       "key a was set to 8 at revision 3 before any client had requested that change"},
      {"another revision than that of the answer",
       {reported(4, "a", 1, {})},
       Verdict::invalid,
       "never received revision 3"},
      {"deleted though it was not there",
       {reported(3, "c", {}, {})},
       Verdict::invalid,
       "key c was deleted at revision 3"},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.about);
    std::vector<Line> lines = two_changes();
    lines.push_back({1, call, "watch", from(0)});
    lines.push_back({1, ok, "watch", one.reported});
    expect_finding(watch_finding(history_of(lines)), one.verdict, one.says);
  }
}

TEST(Watch, MayBeToldOfAChangeThatNobodyAnsweredButOfNoneThatFailed) {
  for (const auto& [type, verdict] : {std::pair(info, Verdict::valid), std::pair(fail, Verdict::invalid)}) {
    const std::vector<Line> returned_first{{0, call, "change", Map{{"a", 1}}},
                                           {0, type, "change", Map{{"a", 1}}},
                                           {1, call, "watch", from(0)},
                                           {1, ok, "watch", List{first}}};
    const std::vector<Line> reported_first{returned_first[0], returned_first[2], returned_first[3], returned_first[1]};
    EXPECT_EQ(watch_finding(history_of(returned_first)).verdict, verdict);
    EXPECT_EQ(watch_finding(history_of(reported_first)).verdict, verdict);
  }
}

TEST(Watch, IsComparedWithTheOthers) {
  std::vector<Line> lines = two_changes();
  lines.insert(lines.end(), {{2, call, "change", Map{{"c", 4}}},  // no answer
                             {1, call, "watch", from(3)},
                             {1, ok, "watch", List{second, with_it, reported(8, "c", 4, {})}},
                             {3, call, "watch", from(0)},
                             {3, ok, "watch", List{first, second, with_it}}});
  EXPECT_EQ(watch_finding(history_of(lines)).verdict, Verdict::valid) << "they stopped at different revisions";
  lines.push_back({2, info, "change", Map{{"c", 4}}});
  lines.push_back({4, call, "change", Map{{"c", 5}}});
  lines.push_back({4, ok, "change", 9});
  lines.push_back({3, call, "watch", from(5)});
  lines.push_back({3, ok, "watch", List{reported(9, "c", 5, 4)}});
  const Finding finding = watch_finding(history_of(lines));
  EXPECT_EQ(finding.verdict, Verdict::invalid);
  EXPECT_EQ(finding.summary, "lost watch event: process 3 never received revision 8, but process 1 did");
  ASSERT_TRUE(finding.witness);
  EXPECT_EQ(finding.witness->operations.size(), 4U);
  EXPECT_THAT(finding.witness->explanation,
              HasSubstr("Compare process 3's watch (events 12 to 13) with process 1's watch (events 5 to 6)"));
}

TEST(Watch, ThatDisagreesWithAnotherSaysWhetherOnlyThePreviousValuesDiffer) {
  const std::pair<Value, std::string> cases[] = {{reported(5, "a", 2, {}), "previous values"},
                                                 {reported(5, "a", 1, 1), "changes"}};
  for (const auto& [told, different] : cases) {
    std::vector<Line> lines = two_changes();
    lines.insert(lines.end(), {{1, call, "watch", from(0)},
                               {1, ok, "watch", List{first, second, with_it}},
                               {2, call, "watch", from(3)},
                               {2, ok, "watch", List{told, with_it}}});
    EXPECT_EQ(watch_finding(history_of(lines)).summary,
              "watchers disagree: processes 1 and 2 received different " + different + " for revision 5");
  }
}

TEST(Watch, ThatBeginsFurtherOnWaitsForTheOthersAndIsJudgedWithoutThemAtTheEnd) {
  const std::vector<Line> changes = two_changes();
  const std::vector<Line> later{{1, call, "watch", from(3)}, {1, ok, "watch", List{second, with_it}}};
  const std::vector<Line> half{{1, call, "watch", from(3)}, {1, ok, "watch", List{second}}};
  const std::vector<Line> wrong{{2, call, "watch", from(0)}, {2, ok, "watch", List{reported(3, "a", 1, 9)}}};
  const auto verdict = [&](std::vector<std::vector<Line>> parts) {
    std::vector<Line> all = changes;
    for (const auto& part : parts) all.insert(all.end(), part.begin(), part.end());
    return watch_finding(history_of(all)).verdict;
  };
  EXPECT_EQ(verdict({later}), Verdict::valid);
  EXPECT_EQ(verdict({half}), Verdict::invalid);
  EXPECT_EQ(verdict({later, wrong}), Verdict::invalid);
}

TEST(Watch, KnowsWhatTheKeysHeldAtTheBegin) {
  const std::vector<Line> lines{{0, call, "change", Map{{"a", 1}}},
                                {0, ok, "change", 3},
                                {1, call, "watch", from(0)},
                                {1, ok, "watch", List{reported(3, "a", 1, 7)}}};
  EXPECT_EQ(watch_finding(history_of(lines)).verdict, Verdict::invalid);
  EXPECT_EQ(watch_finding(history_of(lines), Map{{"a", 7}}).verdict, Verdict::valid);
  EXPECT_THROW(watch_finding({}, 7), std::invalid_argument);
}

TEST(Watch, ThatWaitsForARevisionInVainMissesProgressUntilAnotherOneIsToldOfIt) {
  std::vector<Line> lines = two_changes();
  const Value until_five = Map{{"from", 3}, {"until", 5}};
  lines.push_back({1, call, "watch", from(0)});
  lines.push_back({1, ok, "watch", List{first}});
  lines.push_back({1, call, "watch", until_five});
  History history = history_of(lines);
  history.push_back({.index = history.size(),
                     .process = 1,
                     .type = fail,
                     .f = "watch",
                     .value = until_five,
                     .error = std::string(not_reported)});
  const Finding finding = watch_finding(history);
  EXPECT_EQ(finding.verdict, Verdict::unavailable);
  EXPECT_EQ(finding.summary, "stalled watch: no watcher that waited for revision 5 received it (see events 6 to 7)");
  history.push_back({.index = 8, .process = 2, .f = "watch", .value = until_five});
  history.push_back({.index = 9, .process = 2, .type = ok, .f = "watch", .value = List{second, with_it}});
  EXPECT_EQ(watch_finding(history).verdict, Verdict::valid);
}

TEST(Watch, RefusesValuesThatAreNothingLikeIts) {
  const std::vector<std::vector<Line>> cases{
      {{0, call, "change", 7}},
      {{0, call, "change", Map{{"a", 7}}}, {0, ok, "change", Map{{"a", 7}}}},
      {{0, call, "watch", 7}},
      {{0, call, "watch", from(0)}, {0, ok, "watch", 7}},
      {{0, call, "watch", from(0)}, {0, ok, "watch", List{Value(List{3, "a"})}}},
  };
  for (const std::vector<Line>& lines : cases) EXPECT_THROW(watch_finding(history_of(lines)), MalformedHistory);
}

}  // namespace
}  // namespace ordeal::checker
