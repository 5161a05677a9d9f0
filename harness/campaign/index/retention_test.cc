#include "harness/campaign/index/retention.h"

#include <gmock/gmock.h>

#include <map>

namespace ordeal::harness {
namespace {

using testing::IsEmpty;
using testing::UnorderedElementsAre;

RunRow run(std::uint64_t number, const std::string& fingerprint, std::uint64_t bytes, Kept kept = Kept::all) {
  return {.number = number, .started = "2026-12-18", .fingerprint = fingerprint, .kept = kept, .bytes = bytes};
}

std::map<std::uint64_t, Kept> changes(const std::vector<RunRow>& runs, const KeepRules& rules,
                                      const std::string& oldest = "") {
  std::map<std::uint64_t, Kept> all;
  for (const RetentionChange& change : retention_changes(runs, rules, oldest)) all[change.run->number] = change.kept;
  return all;
}

TEST(KeptFolders, OfEachFingerprintTheNewestAndTheSmallestStayWhole) {
  const std::vector<RunRow> runs{run(9, "a", 50), run(8, "a", 60), run(6, "a", 10), run(5, "a", 800), run(4, "b", 70)};
  EXPECT_THAT(changes(runs, {.failures = 2}), IsEmpty()) << "two newest and two smallest are all";
}

TEST(KeptFolders, TheOthersLeaveTheirResults) {
  const std::vector<RunRow> runs{run(9, "a", 50), run(7, "a", 900), run(6, "a", 10), run(5, "a", 800), run(4, "b", 70)};
  EXPECT_THAT(changes(runs, {.failures = 1}),
              UnorderedElementsAre(testing::Pair(7, Kept::results), testing::Pair(5, Kept::results)));
}

TEST(KeptFolders, IncludeARareBugThatSharesItsFingerprintWithAFrequentOne) {
  std::vector<RunRow> runs{run(9, "a", 50), run(7, "a", 900), run(6, "a", 10), run(5, "a", 800), run(4, "a", 700)};
  for (RunRow& one : runs) one.failures = {{"a"}};
  runs[1].failures = {{.fingerprint = "a", .unusual = {{.text = "rare", .file = "stderr.log"}}, .uncommon = {"rare"}}};
  runs[3].failures = {{.fingerprint = "a", .circumstance = Circumstance::follower}};
  EXPECT_THAT(changes(runs, {.failures = 1}), UnorderedElementsAre(testing::Pair(4, Kept::results)));
}

TEST(KeptFolders, WhatIsTooOldGoesAltogetherExceptTheLastRunOfAFailure) {
  EXPECT_THAT(
      changes({run(4, "", 50), run(3, "a", 50), run(2, "a", 50), run(1, "", 5, Kept::results)}, {}, "2026-12-19"),
      UnorderedElementsAre(testing::Pair(1, Kept::nothing), testing::Pair(2, Kept::nothing),
                           testing::Pair(4, Kept::nothing)));
}

TEST(KeptFolders, BeyondTheSizeTheOldestGoButOneOfEachFailure) {
  const std::vector<RunRow> runs{run(9, "a", 50), run(8, "a", 60), run(7, "", 5, Kept::results), run(6, "b", 70)};
  EXPECT_THAT(changes(runs, {.size = 100}),
              UnorderedElementsAre(testing::Pair(8, Kept::nothing), testing::Pair(7, Kept::nothing)));
}

TEST(KeptFolders, OnlyWhatCanBeTheFolderOfARunIsEverRemoved) {
  EXPECT_TRUE(is_of_a_run("campaigns/night/20261223T150221Z/00007"));
  for (const char* other : {"", ".", "/", "campaigns", "campaigns/night", "campaigns/night/20261223T150221Z/",
                            "/etc/a/b/c", "campaigns/night/../../../home", "quickstart/20261223T150221Z-7/nodes/n1"}) {
    EXPECT_FALSE(is_of_a_run(other)) << other;
  }
}

TEST(KeptFolders, BeyondTheSizeLargeRunsLoseTheirDataBeforeAnyReportGoes) {
  constexpr std::uint64_t large = std::uint64_t{8} << 30;
  EXPECT_THAT(changes({run(9, "a", large), run(8, "a", large), run(7, "a", large), run(6, "", 5, Kept::results)}, {}),
              UnorderedElementsAre(testing::Pair(7, Kept::results)));
}

TEST(KeptFolders, ARunThatBeganInTheSecondOfTheCutoffIsRemoved) {
  const RunRow passed = run(1, "", 5, Kept::results);
  EXPECT_THAT(changes({passed}, {}, passed.started), UnorderedElementsAre(std::pair(1U, Kept::nothing)));
}

}  // namespace
}  // namespace ordeal::harness
