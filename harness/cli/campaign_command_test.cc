// Many runs as a user starts them: replays, and campaigns. Every run is short.

#include <gtest/gtest.h>
#include <signal.h>

#include <filesystem>
#include <string>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

// This plan allows stale reads, so a violation comes soon.
constexpr const char* stale =
    "set: [workload.read=local, 'nemesis.faults=[{partition: {kinds: [isolate-leader]}}]', duration=30s]";

fs::path only_folder_in(const fs::path& folder) {
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (entry.is_directory()) return entry.path();
  }
  return {};
}

TEST_F(OrdealRunsOnClusters, PlayARecordedRunAgainOnTheSameLinks) {
  const Finished run =
      ordeal({"run", "short.yaml", "--seed", "2", "--folder", "recorded", "--compact", "--keep-going", "--set",
              "workload.read=local", "--set", "nemesis.faults=[{partition: {kinds: [isolate-leader]}}]"});
  ASSERT_EQ(run.exit_code, 1) << run.out << run.err;
  EXPECT_TRUE(fs::exists(folder_ / "recorded/history.jsonl.zst"));
  EXPECT_TRUE(contains(read_all(folder_ / "recorded/results.json"), "\"fingerprint\": \"linearizable/stale/"));
  EXPECT_EQ(ordeal({"check", "recorded"}).exit_code, 1) << "also from a compressed history";

  const Finished replay = ordeal({"replay", "recorded", "--times", "2", "--jobs", "2"});
  EXPECT_TRUE(contains(replay.out, "of 2 (")) << replay.out << replay.err;
  EXPECT_TRUE(contains(replay.out, "95 % interval")) << replay.out;
  const std::string schedule = read_all(only_folder_in(folder_ / "store") / "schedule.jsonl");
  EXPECT_TRUE(contains(schedule, "\"strikes\":{\"grudge\":{\"n1\":")) << schedule;
}

TEST_F(OrdealRunsOnClusters, SortTheFailuresOfACampaignIntoNewAndKnownOnes) {
  write_all(folder_ / "night.yaml",
            std::string("name: night\nseeds: [1, 2]\nat-once: 1\nplans:\n  - {plan: ./short.yaml, set: [duration=3s]}\n"
                        "  - {plan: ./short.yaml, name: stale, ") +
                stale + "}\n");
  const Finished night = ordeal({"campaign", "night.yaml", "--notify", "cat > told", "--scratch", "disk"});
  ASSERT_EQ(night.exit_code, 1) << night.out << night.err;
  // A follower lags without a partition, too. If only one of the runs sees that first, they fail in two ways.
  const bool alike = contains(night.out, "`, 2 runs: ");
  EXPECT_EQ(alike, !contains(night.out, "`linearizable/stale/no-fault`, 1 run: ")) << night.out;
  EXPECT_TRUE(contains(night.out, alike ? "1 new failure; 2 runs passed" : "2 new failures; 2 runs passed"))
      << night.out;
  EXPECT_EQ(read_all(folder_ / "told"), night.out);
  const fs::path folder = only_folder_in(folder_ / "store/campaigns/night");
  for (const char* file :
       {"campaign.html", "campaign.json", "junit.xml", "00001/report.html", "00002/history.jsonl.zst"}) {
    EXPECT_TRUE(fs::exists(folder / file)) << file;
  }
  EXPECT_FALSE(fs::exists(folder / "00001/nodes")) << "it passed";
  EXPECT_TRUE(fs::is_empty(folder_ / "disk"));

  write_all(folder_ / "known.yaml", "- {failure: linearizable/stale/*, link: \"https://example.org/12\"}\n");
  const Finished merged = ordeal({"campaign", "merge", "store", "--store", "all", "--known", "known.yaml"});
  EXPECT_EQ(merged.exit_code, 0) << merged.out << merged.err;
  EXPECT_TRUE(contains(merged.out, alike ? "no new failure, 1 known" : "no new failure, 2 known")) << merged.out;
}

TEST_F(OrdealRunsOnClusters, HuntUntilTheFirstNewFailureWithAProgramOfOnesOwn) {
  const std::string raftd = (fs::path(ORDEAL_PROGRAM).parent_path() / "raftd").string();
  write_all(folder_ / "hunt.yaml",
            std::string("name: hunt\nseeds: [1, 2, 3]\nat-once: 1\nplans:\n  - {plan: ./short.yaml, ") + stale + "}\n");
  const Finished hunt = ordeal({"campaign", "hunt.yaml", "--binary", raftd, "--stop-on-failure"});
  EXPECT_EQ(hunt.exit_code, 1) << hunt.out << hunt.err;
  EXPECT_TRUE(contains(hunt.err, "FAILED        short on " + raftd)) << hunt.err;
  EXPECT_TRUE(contains(hunt.out, "1 new failure; 0 runs passed")) << hunt.out;
  EXPECT_EQ(ordeal({"campaign", "hunt.yaml", "--binary", "nothing-there"}).exit_code, 255);
}

// The failure needs no luck: this target calls it an alarm when a leader says that it hands over.
TEST_F(OrdealRunsOnClusters, ShrinkANewFailureOfACampaignToTheStepsThatItTakes) {
  write_all(folder_ / "touchy.yaml", "extends: raftd\nname: touchy\nlog_alarms: [handing the leadership over]\n");
  write_all(folder_ / "long.yaml", R"(name: long
teaches: nothing
steps:
  - await: {leader: L, followers: [F, G]}
  - transfer: {from: L, to: F}
  - kill: G
  - start: G
)");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], at-once: 2, plans: [{scenario: ./long.yaml}]}");
  const Words command{"campaign", "night.yaml", "--target", "./touchy.yaml", "--shrink", "1h"};
  Ordeal begun(folder_, command);
  begun.await_text("shrinking run");
  ::kill(begun.pid(), SIGTERM);
  EXPECT_TRUE(contains(begun.wait().err, "it goes on with --resume"));
  const Finished night = ordeal(with(command, {"--resume"}));
  ASSERT_EQ(night.exit_code, 1) << night.out << night.err;
  EXPECT_TRUE(contains(night.out, "shrunk to 2 steps, failing ")) << night.out << night.err;
  const fs::path folder = only_folder_in(folder_ / "store/campaigns/night");
  EXPECT_TRUE(contains(read_all(folder / "campaign.html"), "href=\"00001/shrunk-scenario.yaml\""));
  EXPECT_TRUE(contains(read_all(folder / "00001/shrunk-scenario.yaml"), "transfer:"));
  EXPECT_TRUE(contains(ordeal({"campaign", "merge", "store", "--store", "all"}).out, "shrunk to 2 steps"));
}

TEST_F(OrdealRunsOnClusters, PlayNoScenarioByGuessingWhatAnAdapterCanDo) {
  write_all(folder_ / "mute.yaml", "extends: raftd\nname: mute\nclient: adapter\nadapter: [\"false\"]\n");
  const Finished refused = ordeal({"scenario", "answer-lost", "--target", "./mute.yaml"});
  EXPECT_EQ(refused.exit_code, 254);
  EXPECT_TRUE(contains(refused.err, "its adapter did not say what it can do")) << refused.err;
}

TEST_F(OrdealRunsOnClusters, LeaveOutScenariosThatTheTargetCannotPlay) {
  write_all(folder_ / "fixed.yaml", "extends: raftd\nname: fixed\nmembers: ~\n");
  write_all(folder_ / "night.yaml", "{name: night, seeds: [1], plans: [{scenario: replace-a-server}, ./short.yaml]}");
  const Finished night = ordeal({"campaign", "night.yaml", "--target", "./fixed.yaml"});
  EXPECT_TRUE(contains(night.err, "1 scenario left out")) << night.err;
  EXPECT_FALSE(contains(night.err, "replace-a-server")) << night.err;
  EXPECT_EQ(ordeal({"campaign", "night.yaml", "--target", "./fixed.yaml", "--without", "short"}).exit_code, 254);
}

// For example when a program is given as raftd that is not raftd.
TEST_F(OrdealRunsOnClusters, AreNotBegunAgainAndAgainWhereNoneComesToAnything) {
  write_all(folder_ / "none.yaml", "name: none\nbudget: 10m\nplans: [{plan: ./short.yaml}, {scenario: split-brain}]\n");
  const Finished none = ordeal({"campaign", "none.yaml", "--binary", "/bin/false"});
  EXPECT_EQ(none.exit_code, 255) << none.out;
  EXPECT_TRUE(contains(none.err, "no run came to anything")) << none.err;
  EXPECT_TRUE(contains(none.err, "--target")) << none.err;
  const Finished unknown = ordeal({"campaign", "none.yaml", "--without", "split-brian"});
  EXPECT_EQ(unknown.exit_code, 254);
  EXPECT_TRUE(contains(unknown.err, "did you mean split-brain?")) << unknown.err;
}

TEST_F(OrdealRunsOnClusters, GoOnWithACampaignThatWasInterrupted) {
  write_all(folder_ / "night.yaml",
            "name: night\nseeds: [1, 2, 3]\nat-once: 1\nplans: [{plan: ./short.yaml, set: [duration=3s]}]\n");
  for (const int signal : {SIGTERM, SIGKILL}) {
    Ordeal campaign(folder_, {"campaign", "night.yaml", signal == SIGTERM ? "--json" : "--resume"});
    campaign.await_text("short on ");
    ASSERT_TRUE(campaign.running()) << campaign.wait().err;
    ::kill(campaign.pid(), signal);
    EXPECT_EQ(campaign.wait().exit_code, signal == SIGTERM ? 2 : 128 + SIGKILL) << campaign.err();
  }
  EXPECT_EQ(ordeal({"campaign", "merge", "store", "--store", "all"}).exit_code, 2) << "a part of it is missing";
  const Finished rest = ordeal({"campaign", "night.yaml", "--resume"});
  EXPECT_EQ(rest.exit_code, 0) << rest.out << rest.err;
  EXPECT_TRUE(played_without_failure(rest.out, 3)) << rest.out;
  EXPECT_EQ(ordeal({"campaign", "night.yaml", "--resume"}).exit_code, 254) << "it was ended";
}

}  // namespace
}  // namespace ordeal::harness
