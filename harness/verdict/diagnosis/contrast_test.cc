#include "harness/verdict/diagnosis/contrast.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"
#include "harness/verdict/diagnosis/own_lines.h"
#include "harness/verdict/diagnosis/traits.h"

namespace ordeal::harness {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;

Trait logged_at(int second, const std::string& text, std::uint64_t times = 1) {
  return {.text = text, .times = times, .time = seconds(second), .file = "stderr.log", .example = text};
}

std::vector<std::string> texts_of(const std::vector<Trait>& traits) {
  std::vector<std::string> texts;
  texts.reserve(traits.size());
  for (const Trait& trait : traits) texts.push_back(trait.text);
  return texts;
}

TEST(Contrast, ListsInOrderOfTimeWhatPassedRunsLackOrHaveFarLessOften) {
  const PassedRuns passed{100, {{"routine", {100, 9}}, {"rare", {2, 1}}, {"flood", {90, 6}}, {"uncommon", {20, 1}}}};
  RunFailure failure{.anomaly = "fatal-exit"};
  add_contrast({logged_at(5, "fatal exit"), logged_at(4, "new"), logged_at(1, "routine", 80), logged_at(2, "rare"),
                logged_at(3, "flood", 5000), logged_at(1, "uncommon"), logged_at(6, "afterwards")},
               passed, seconds(5), failure);
  EXPECT_THAT(texts_of(failure.unusual), ElementsAre("rare", "flood", "new", "fatal exit"));
  EXPECT_THAT(failure.uncommon, ElementsAre("uncommon", "rare", "new")) << "the message has no say in the cause";
}

TEST(Contrast, CallsNothingUnusualBesideOnlyAFewPassedRuns) {
  RunFailure failure;
  add_contrast({logged_at(1, "new", 5000)}, {.runs = 9}, seconds(5), failure);
  EXPECT_THAT(failure.unusual, testing::IsEmpty());
  EXPECT_THAT(failure.uncommon, ElementsAre("new")) << "later runs may show that it is unusual";
}

TEST(Traits, LocateTheFirstOccurrenceOfALineOnAnyNode) {
  const TemporaryDirectory run;
  run.write("nodes/n1/stderr.log", "--- ordeal: starting n1 at 2.000 s: x\nlost entry 7\n");
  run.write("nodes/n2/stdout.log",
            "--- ordeal: starting n2 at 1.000 s: x\n{\"raft\":\"commit\",\"index\":1}\nlost entry 8\nlost entry 9\n");
  Plan plan;
  plan.knobs = {{"snapshots", "always"}};
  const LogTiming timing{.end = seconds(9)};
  const std::vector<Trait> traits = traits_of(run.path(), plan, HistoryDigest(), &timing);
  ASSERT_THAT(texts_of(traits), ElementsAre("- Raft event commit", "- the knob snapshots is always", "lost entry *"));
  EXPECT_THAT(traits[2],
              testing::FieldsAre("lost entry *", 3, seconds(1), "n2", "stdout.log", 3, "lost entry 8", 0, 0));
}

TEST(Traits, LeaveOutTheReportOfAnExcusedPanic) {
  const std::string life = "--- ordeal: starting n1 at 0.000 s: server\n",
                    permit = "--- ordeal: from 1.000 s on n1 may end: a disk error was injected\n",
                    report =
                        "cannot sync\npanic: the disk has failed\ncreated by main\n--- ordeal: n1 (pid 7) ended at "
                        "1.100 s: exit code 2";
  const auto traits_in = [](const std::string& log) {
    const TemporaryDirectory run;
    run.write("nodes/n1/stderr.log", log);
    return texts_of(traits_of(run.path(), Plan(), HistoryDigest()));
  };
  EXPECT_THAT(traits_in(life + permit + report + "\n"), ElementsAre("cannot sync"));
  EXPECT_THAT(traits_in(life + permit + report + ", unexpectedly\n"), testing::Contains("created by main"));
  EXPECT_THAT(traits_in(life + permit + life + report + "\n"), testing::Contains("created by main"));
}

TEST(OwnLines, AreThoseOfTheFailuresNodeAndLifeAndTime) {
  const TemporaryDirectory run;
  run.write("nodes/n1/stderr.log",
            "--- ordeal: starting n1 at 0.000 s: server\n2027-01-01T00:00:00.001 early\n2027-01-01T00:00:04.500 first\n"
            "--- ordeal: n1 (pid 7) ended at 5.000 s: exit code 2, unexpectedly\n"
            "--- ordeal: starting n1 at 5.100 s: server\n2027-01-01T00:00:05.500 second\n");
  run.write("nodes/n2/stderr.log",
            "--- ordeal: starting n2 at 0.000 s: server\n2027-01-01T00:00:00.001 up\n2027-01-01T00:00:04.900 other\n");
  const auto words_of = [&](const Violation& violation) {
    std::vector<std::string> words = own_lines_of(violation, run.path(), {.end = seconds(9)}, {});
    for (std::string& line : words) line.erase(0, line.find(' ') + 1);
    return words;
  };
  EXPECT_THAT(words_of({.node = "n1", .interval = {seconds(5), seconds(5)}}), ElementsAre("first"));
  EXPECT_THAT(words_of({.node = "n1", .interval = {seconds(6), seconds(6)}}), ElementsAre("second"));
  EXPECT_THAT(words_of({.interval = {seconds(5), seconds(6)}}), ElementsAre("first", "second", "other"));
  EXPECT_THAT(words_of({.node = "n1", .log_file = "nodes/n1/stderr.log", .log_line = 6}), ElementsAre("second"));
}

TEST(OwnLines, MatchAPatternAsTextOrAsATemplate) {
  const auto matches = [](const std::string& pattern) {
    RunFailure failure{.fingerprint = "exits/a/nodes"};
    match_known({{"exits/*", pattern}}, {"12:00 [W] no snapshot, for peer (3)"}, failure);
    return failure.is_known;
  };
  for (const char* pattern : {"no snapshot", "snapshot*peer (3)", "no snapshot for peer *"})
    EXPECT_TRUE(matches(pattern)) << pattern;
  for (const char* pattern : {"peer*snapshot", "no.snapshot", "(("}) EXPECT_FALSE(matches(pattern)) << pattern;
}

TEST(PassedRuns, AreThoseOfTheTargetInTheRunsCampaignAndEarlierOnes) {
  const TemporaryDirectory store;
  store.write("campaigns.sqlite", "");
  const auto save = [&](const std::string& time, std::uint64_t shard, const char* target, std::uint64_t runs) {
    create_directories(store.path() / "campaigns/night" / time);
    save_passed_runs(store.path() / "campaigns/night" / time, shard, target, {runs, {{"line", {runs, runs}}}});
  };
  save("1", 1, "etcd", 1000);
  save("2", 1, "etcd", 300);
  save("3", 1, "etcd", 1);
  save("3", 1, "etcd", 2);
  save("3", 2, "etcd", 4);
  save("3", 1, "nats", 8);
  save("4", 1, "etcd", 16);
  EXPECT_EQ(passed_runs_near(store.path() / "campaigns/night/3/00001", "etcd").runs, 307U);
  EXPECT_EQ(passed_runs_near(store.path() / "swarm/5", "etcd").runs, 323U);
  EXPECT_THAT(passed_runs_near(store.path() / "swarm/5", "nats").count_of("line"), testing::FieldsAre(8, 8));
}

}  // namespace
}  // namespace ordeal::harness
