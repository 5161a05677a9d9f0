#include "harness/verdict/diagnosis/contrast.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"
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

TEST(Traits, MatchAPatternAsTextOrAsATemplate) {
  const TemporaryDirectory run;
  run.write("nodes/n1/stderr.log", "--- ordeal: starting n1\n12:00 [W] no snapshot, for peer (3)\n");
  for (const char* pattern : {"no snapshot", "snapshot*peer (3)", "no snapshot for peer *"})
    EXPECT_TRUE(run_has_logged(run.path(), pattern)) << pattern;
  for (const char* pattern : {"starting", "peer*snapshot", "no.snapshot", "(("})
    EXPECT_FALSE(run_has_logged(run.path(), pattern)) << pattern;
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
