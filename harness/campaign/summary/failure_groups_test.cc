#include "harness/campaign/summary/failure_groups.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "harness/campaign/summary/bug_identity.h"
#include "harness/campaign/summary/bug_words.h"

namespace ordeal::harness {
namespace {

struct FailedRun {
  std::vector<std::string> symptoms;
  std::vector<std::string> lines{};
  std::optional<Circumstance> circumstance{};
  std::set<std::string> faults{"kill"}, needed{};
};
using Partition = std::set<std::set<std::uint64_t>>;  // runs are numbered from 1

std::vector<RunRow> rows_of(const std::vector<FailedRun>& runs) {
  std::vector<RunRow> rows;
  for (const FailedRun& run : runs) {
    RunRow row{.number = rows.size() + 1, .outcome = RunStatus::failed, .faults = run.faults};
    row.target = "raftd";
    row.cause.needed_faults = run.needed;
    for (const std::string& symptom : run.symptoms) {
      row.failures.push_back({.fingerprint = symptom + "/" + *run.faults.begin(),
                              .circumstance = run.circumstance,
                              .uncommon = run.lines,
                              .nearby = run.lines});
      complete_stored(row.failures.back());
    }
    row.fingerprint = row.failures.front().fingerprint;
    rows.push_back(row);
  }
  return rows;
}

// 100 runs have passed, and 20 of them logged "routine".
std::vector<FailureGroup> bugs_in(const std::vector<RunRow>& rows, const std::vector<KnownFailure>& known = {},
                                  const std::vector<RecordedBug>& recorded = {}) {
  std::vector<FailureGroup> groups =
      group_failures(rows, {.find_known = [&](const RunFailure& one,
                                              const std::string& target) { return find_known(known, one, target, ""); },
                            .passed_runs = [](const std::string&) { return PassedRuns{100, {{"routine", {20, 1}}}}; }});
  identify_bugs(groups, recorded);
  return groups;
}

Partition partition_of(const std::vector<FailureGroup>& groups) {
  Partition partition;
  for (const FailureGroup& group : groups) {
    std::set<std::uint64_t> numbers;
    for (const RunRow& run : group.runs) numbers.insert(run.number);
    partition.insert(numbers);
  }
  return partition;
}

FailedRun exit_after(std::vector<std::string> lines) {
  return {{"exits/fatal"}, std::move(lines)};
}

TEST(FailureGroups, NameTheSmallestRunThatCanStillBeOpened) {
  std::vector<RunRow> rows = rows_of(std::vector(4, exit_after({})));
  const std::pair<Kept, std::uint64_t> sizes[] = {
      {Kept::all, 900}, {Kept::nothing, 5}, {Kept::all, 40}, {Kept::all, 70}};
  for (RunRow& row : rows) std::tie(row.kept, row.ok_operations) = sizes[row.number - 1];
  rows.front().cause.needs = "a kill";
  const FailureGroup bug = bugs_in(rows).at(0);
  EXPECT_EQ(bug.runs.front().number, 1U) << "the explained run is the one to start with";
  EXPECT_EQ(bug.smallest_run().number, 3U);
  EXPECT_EQ(size_words(bug.smallest_run()), "40 successful operations and faults: kill");
}

TEST(FailureGroups, HoldTheRunsOfOneBugInAnyOrder) {
  using enum Circumstance;
  const std::string stale = "linearizable/stale-read", diverged = "status/states-differ";
  const struct {
    const char* why;
    std::vector<FailedRun> runs;
    Partition expected;
  } cases[] = {
      {"the last fault is ignored", {{{"set/lost"}}, {{"set/lost"}, {}, {}, {"pause"}}, {{"liveness"}}}, {{1, 2}, {3}}},
      {"any check may notice a guarantee",
       {{{"set/lost"}}, {{"linearizable/lost-write"}}, {{"counter/applied-twice"}}, {{"queue/duplicate"}}},
       {{1, 2}, {3, 4}}},
      {"the inconsistencies of a run are one", {{{"set/lost", diverged}}, {{diverged}}}, {{1, 2}}},
      {"circumstances differ",
       {{{stale}, {}, follower}, {{stale}, {}, deposed_leader}, {{stale}, {}, follower}, {{stale}}},
       {{1, 3}, {2}, {4}}},
      {"a circumstance may go unobserved", {{{stale}, {}, follower}, {{stale}}}, {{1, 2}}},
      {"a failure is more frequent without the fault",
       {{{"set/lost"}}, {{"set/lost"}}, {{"set/lost"}, {}, unsynced_loss}, {{"set/lost"}, {}, disk_error}},
       {{1, 2, 3, 4}}},
      {"failures follow different faults",
       {{{"set/lost"}, {}, unsynced_loss}, {{"set/lost"}, {}, unsynced_loss}, {{"set/lost"}, {}, disk_error}},
       {{1, 2}, {3}}},
      {"symptoms come together", {{{diverged, stale}}, {{diverged, stale}}, {{stale}}}, {{1, 2, 3}}},
      {"symptoms came together only once", {{{diverged, stale}}, {{stale}}}, {{1}, {2}}},
      {"lines differ",
       {exit_after({"a", "b"}), exit_after({"a", "b"}), exit_after({"c"}), exit_after({"c"}), exit_after({"c", "x"})},
       {{1, 2}, {3, 4, 5}}},
      {"lines differ before a common end",
       {exit_after({"a", "end"}), exit_after({"a", "end"}), exit_after({"b", "end"})},
       {{1, 2}, {3}}},
      {"each run has only its own lines", {exit_after({"a"}), exit_after({"b"})}, {{1}, {2}}},
      {"lines came by chance", {exit_after({"a", "x"}), exit_after({"a", "y"}), exit_after({"a"})}, {{1, 2, 3}}},
      {"most lines are common",
       {exit_after({"a", "b", "x"}), exit_after({"a", "b", "x"}), exit_after({"a", "b", "y"})},
       {{1, 2, 3}}},
      {"passed runs have the line too",
       {exit_after({"routine"}), exit_after({"routine"}), exit_after({"a"})},
       {{1, 2, 3}}},
      {"different failures follow one line", {exit_after({"a"}), {{"liveness"}, {"a"}}}, {{1, 2}}},
      {"a run lacks the needed fault",
       {{{"set/lost"}, {}, {}, {"io-error"}, {"io-error"}}, {{"set/lost"}, {}, {}, {"io-error"}}, {{"set/lost"}}},
       {{1, 2}, {3}}},
      {"a pause can stand in for a kill",
       {{{"set/lost"}, {}, {}, {"kill"}, {"kill"}}, {{"set/lost"}, {}, {}, {"pause"}}},
       {{1, 2}}},
  };
  std::mt19937 random(1);
  for (const auto& one : cases) {
    std::vector<RunRow> rows = rows_of(one.runs);
    for (int round = 0; round < 5; ++round, std::ranges::shuffle(rows, random))
      EXPECT_EQ(partition_of(bugs_in(rows)), one.expected) << one.why;
  }
}

TEST(FailureGroups, ListACrashBesideAnInconsistencyOfTheSameRun) {
  EXPECT_EQ(bugs_in(rows_of({{{"set/lost", "status/states-differ", "exits/abort"}}})).size(), 2U);
}

TEST(FailureGroups, DoNotJoinAFailureToABugThatFailsMostRuns) {
  std::vector<FailedRun> runs(300, {{"set/lost"}});
  runs[0].symptoms = runs[1].symptoms = {"set/lost", "exits/abort"};
  EXPECT_EQ(bugs_in(rows_of(runs)).size(), 2U);
}

TEST(FailureGroups, NeverMixKnownAndNewFailures) {
  const auto groups = bugs_in(rows_of({{{"set/lost"}}, {{"set/lost"}, {}, {}, {"pause"}}}), {{"set/lost/kill"}});
  ASSERT_EQ(partition_of(groups), (Partition{{1}, {2}}));
  for (const FailureGroup& group : groups) EXPECT_EQ(group.is_known, group.runs[0].number == 1);
  EXPECT_NE(groups[0].id, groups[1].id);
}

TEST(FailureGroups, OfferKnownEntriesThatCoverOnlyTheirOwnRuns) {
  const auto rows = rows_of({exit_after({"a *", "end"}), exit_after({"a *", "end"}), exit_after({"b", "end"})});
  EXPECT_THAT(broad_entry_words(bugs_in(rows, {{"exits/*"}})), testing::ElementsAre(testing::HasSubstr("2 different")));
  for (const FailureGroup& group : bugs_in(rows)) {
    const auto known = parse_known_failures(known_entry_text(group), "known.yaml");
    for (const RunRow& row : rows)
      EXPECT_EQ(are_known(known, row.failures, row.target, ""),
                std::ranges::count(group.runs, row.number, &RunRow::number) > 0);
    EXPECT_THAT(broad_entry_words(bugs_in(rows, known)), testing::IsEmpty());
  }
}

TEST(FailureGroups, OfferNoLineThatIsFarFromTheFailureAndSayWhatElseTheEntryCovers) {
  auto rows = rows_of({exit_after({"a *", "end"}), exit_after({"a *", "end"}), exit_after({"b", "end"})});
  rows[0].failures[0].nearby.clear();
  const std::vector<FailureGroup> groups = bugs_in(rows);
  const FailureGroup& wide = *std::ranges::find(groups, 2U, &FailureGroup::run_count);
  EXPECT_EQ(known_entry_text(wide), "- {failure: " + rows[0].fingerprint + ", target: raftd}\n");
  EXPECT_THAT(also_excused_words(wide, groups), testing::HasSubstr("It covers 1 run of bug"));
}

TEST(BugIds, AgreeBetweenStoresThatSawTheSameBug) {
  const auto id_of = [](const std::vector<FailedRun>& runs) { return bugs_in(rows_of(runs)).at(0).id; };
  EXPECT_EQ(id_of({{{"set/lost"}}}), id_of({{{"linearizable/lost-write"}, {}, {}, {"pause"}}}));
  EXPECT_EQ(id_of({exit_after({"x", "a"})}), id_of({exit_after({"a"}), exit_after({"a", "y"})}));
  EXPECT_NE(id_of({exit_after({"a"})}), id_of({exit_after({"b"})}));
}

TEST(BugIds, AreInheritedOnlyFromARecordOfTheSameBug) {
  RecordedBug earlier = record_of(bugs_in(rows_of({exit_after({"a", "x"})})).at(0));
  const auto groups = bugs_in(rows_of({exit_after({"b"}), exit_after({"a"}), exit_after({"a"})}), {}, {earlier});
  ASSERT_EQ(groups.size(), 2U);
  for (const FailureGroup& group : groups) EXPECT_EQ(group.id == earlier.id, group.telltale == "a");
}

}  // namespace
}  // namespace ordeal::harness
