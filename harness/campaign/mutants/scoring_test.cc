// The scoring with a script in place of `ordeal`. The target file of a test tells it which run folder to write.

#include "harness/campaign/mutants/scoring.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/record/results/results_json.h"
#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

// ordeal execute DIR
constexpr const char* script = R"(#!/bin/sh
here=$(dirname "$0")
run=$2; read -r binary plan seed limit <"$run/target.yaml"
echo "$binary $plan $seed $limit" >>"$here/calls"
fail() { echo "{\"message\":\"$2\",\"is_crash\":false}"; exit "$1"; }
end=$binary
[ "$binary" = by-plan ] && end=$plan
[ "$binary" = killed-in-third-run ] && { end=valid; [ "$seed" = 2001 ] && end=killed; }
case $end in
  late) until [ -e "$here/go" ]; do sleep 0.01; done; end=killed ;;
  slow-start) end=valid; mkdir "$here/tried" && { : >"$run/history.jsonl"; exit 255; } ;;
  usage) fail 254 "plan.yaml:1:1: bad plan" ;;
  no-sandbox) fail 255 "no namespaces here; ask the machine's owner" ;;
  never-ready) echo '{"value":"run-began"}' >"$run/history.jsonl"
    fail 255 "n1: ended before all nodes were ready" ;;
  crashed-ordeal) echo '{"value":"load-began"}' >"$run/history.jsonl"; kill -SEGV $$ ;;
  hangs) echo '{"value":"load-began"}' >"$run/history.jsonl"; exec sleep 1000 ;;
esac
echo '{"value":"load-began"}' >"$run/history.jsonl"
cp "$here/$end.json" "$run/results.json"
[ "$end" = valid ]
)";

class Scoring : public testing::Test {
 protected:
  void SetUp() override {
    folder_.write("ordeal", script);
    fs::permissions(program(), fs::perms::owner_all);
    Results results;
    results.load_ended = 20s;
    results.ended = 21s;
    folder_.write("valid.json", to_json(results));
    results.overloaded = 20s;
    folder_.write("overloaded.json", to_json(results));
    results.load_ended = 3s;
    results.ended = 4s;
    results.verdict = checker::Verdict::invalid;
    results.findings.push_back(
        {.check = "set", .verdict = results.verdict, .summary = "3 was lost", .details = {}, .witness = {}});
    folder_.write("killed.json", to_json(results));
  }

  fs::path program() const { return folder_.path() / "ordeal"; }

  static TestSource source(const std::string& plan, const std::string& binary) {
    return {{.name = plan, .binary = binary}, [](const TestRequest& request) {
              harness::Test test;
              test.script.settings.name = request.name;
              test.script.settings.seed = request.seed;
              test.target.yaml = fmt::format("{} {} {} {}\n", request.binary, request.name, *request.seed,
                                             request.time_limit ? plan_duration(*request.time_limit) : "");
              if (request.binary == "hangs") test.script.settings.duration -= limits_of(test).timeout - 10ms;
              return test;
            }};
  }

  static MutantSeed trial(const std::string& name, std::uint64_t seed = 1) {
    MutantSeed trial;
    trial.name = name;
    trial.plans = {{.source = source("kills.yaml", name), .duration = 20s}};
    trial.seed = seed;
    trial.budget = 50s;
    return trial;
  }

  // A search with one run for each of these ends.
  static MutantSeed search(const std::vector<std::string>& ends, const std::string& build = "by-plan") {
    Campaign campaign{.builds = {{}}, .seeds = {7}};
    for (const std::string& end : ends)
      campaign.plans.push_back(
          {.file = end, .fits = {{0, {source(end, build), [](std::uint64_t) { return RunProfile(); }}}}});
    MutantSeed searching = trial(build);
    searching.plans = {{.campaign = campaign}};
    searching.budget = 1h;
    return searching;
  }

  std::vector<std::optional<SeedScore>> scored(std::vector<MutantSeed> trials, int jobs = 1) {
    score_seeds(trials, {.batch = {.jobs = jobs, .program = program(), .interrupted = [this] { return interrupted_; }},
                         .directory = folder_.path() / "runs",
                         .finished = [this](const MutantSeed& one) { kept_ = one.evidence; }});
    std::vector<std::optional<SeedScore>> scores;
    for (const MutantSeed& one : trials) scores.push_back(one.is_finished ? std::optional(one.score) : std::nullopt);
    return scores;
  }

  std::string calls() const { return text_of(folder_.path() / "calls"); }

  TemporaryDirectory folder_;
  fs::path kept_;
  bool interrupted_ = false;
};

TEST_F(Scoring, RunsUntilTheBudgetOfLoadIsUsedUp) {
  const auto scores = scored({trial("valid")});
  EXPECT_EQ(scores.at(0)->status, MutantStatus::survived);
  EXPECT_EQ(scores.at(0)->load, Seconds(60));
  EXPECT_EQ(calls(), "valid kills.yaml 1 \nvalid kills.yaml 1001 \nvalid kills.yaml 2001 10s\n");
  EXPECT_FALSE(fs::exists(folder_.path() / "runs/valid/seed-1/run-1"));  // removed, because that run was not decisive
}

TEST_F(Scoring, StopsAtTheRunThatKilledAndKeepsIt) {
  const auto scores = scored({trial("killed-in-third-run"), trial("killed", 2)}, 2);
  EXPECT_EQ(scores.at(0)->status, MutantStatus::killed);
  EXPECT_EQ(scores.at(0)->by, "set");
  EXPECT_EQ(scores.at(0)->runs, 3);
  EXPECT_EQ(scores.at(0)->length, Seconds(46));
  EXPECT_EQ(scores.at(1)->length, Seconds(4));
  EXPECT_TRUE(fs::exists(kept_ / "results.json")) << kept_;
}

TEST_F(Scoring, TakesItsPlansInTurnAndAllOfThemWhenAsked) {
  MutantSeed clean = trial("valid");
  clean.plans.push_back({.source = source("partitions.yaml", "valid"), .duration = 20s});
  clean.budget = 0s;
  clean.min_runs = 3;
  EXPECT_EQ(scored({clean}).at(0)->runs, 3);
  EXPECT_EQ(calls(), "valid kills.yaml 1 \nvalid partitions.yaml 1001 \nvalid kills.yaml 2001 \n");
}

TEST_F(Scoring, AScenarioIsPlayedAgainAndAgainWithASeedForWhatItDrawsAndNoDuration) {
  MutantSeed trial = Scoring::trial("valid");
  trial.plans = {{.source = source("split-brain.yaml", "valid")}};
  trial.budget = 30s;
  EXPECT_EQ(scored({trial}).at(0)->runs, 2);
  EXPECT_EQ(calls(), "valid split-brain.yaml 1 \nvalid split-brain.yaml 1001 \n");
}

TEST_F(Scoring, ASearchContinuesUntilACheckProvesTheBug) {
  Results crashed;
  crashed.verdict = checker::Verdict::unavailable;
  crashed.exits.push_back({.node = "n1", .time = 1s, .expected = false, .status = "signal 6", .last_lines = {}});
  folder_.write("crashed.json", to_json(crashed));
  const struct {
    std::vector<std::string> ends;
    MutantStatus status;
    int runs;
  } table[] = {{{"valid", "killed", "valid"}, MutantStatus::killed, 2},
               {{"crashed", "no-sandbox", "killed"}, MutantStatus::killed, 3},
               {{"crashed", "valid"}, MutantStatus::broken, 2},
               {{"overloaded", "valid"}, MutantStatus::survived, 1}};
  for (const auto& row : table) {
    const SeedScore score = scored({search(row.ends)}).at(0).value();
    EXPECT_EQ(score.status, row.status) << row.ends.front();
    EXPECT_EQ(score.runs, row.runs) << row.ends.front();
    EXPECT_EQ(score.by, row.status == MutantStatus::killed ? "set" : "");
  }
}

TEST_F(Scoring, AHarnessFailureInASearchThatFindsNothingIsAnError) {
  EXPECT_THROW(scored({search(std::vector<std::string>(20, "never-ready"))}), std::runtime_error);
  EXPECT_EQ(std::ranges::count(calls(), '\n'), 8);
  for (const char* end : {"crashed-ordeal", "no-sandbox"}) {
    EXPECT_THROW(scored({search({end, "valid"})}), std::runtime_error) << end;
  }
}

TEST_F(Scoring, ASearchCountsARunThatEndsAfterTheBudget) {
  std::vector<MutantSeed> trials{search({"valid", "late"})};
  const auto end_budget = [&] {
    if (trials[0].score.runs == 0) return;
    trials[0].budget = 0s;
    folder_.write("go", "");
  };
  score_seeds(trials, {.batch = {.jobs = 2, .program = program()}, .directory = folder_.path(), .tick = end_budget});
  EXPECT_EQ(trials[0].score.status, MutantStatus::killed);
  EXPECT_EQ(trials[0].evidence_run, "late, seed 7");
}

TEST_F(Scoring, AClusterThatOnlyStartsAloneRaisesNoAlarm) {
  EXPECT_EQ(scored({trial("slow-start"), trial("valid")}, 2).at(0)->worst, checker::Verdict::valid);
}

TEST_F(Scoring, SearchesFollowEachOtherWithTheirRunsInParallel) {
  const auto scores = scored({search({"hangs", "killed"}), search({"last"}, "valid")}, 4);
  EXPECT_EQ(scores.at(0)->status, MutantStatus::killed);
  EXPECT_TRUE(calls().ends_with("valid last 7 \n")) << calls();
}

TEST_F(Scoring, OverloadedRunsNeverMakeAControlValid) {
  for (const auto& score : scored({trial("overloaded"), search({"overloaded"})})) {
    EXPECT_EQ(score->worst, checker::Verdict::unknown);
  }
}

TEST_F(Scoring, CallsBrokenWhatFormsNoCluster) {
  const auto scores = scored({trial("never-ready")});
  EXPECT_EQ(scores.at(0)->status, MutantStatus::broken);
  EXPECT_EQ(scores.at(0)->detail, "the cluster did not start: n1: ended before all nodes were ready");
  EXPECT_FALSE(scores.at(0)->failed);
}

TEST_F(Scoring, NeverBlamesTheTargetForTheHarness) {
  EXPECT_TRUE(scored({trial("crashed-ordeal")}).at(0)->failed);
  EXPECT_THROW(scored({trial("no-sandbox")}), std::runtime_error);
  EXPECT_THROW(scored({trial("usage")}), ConfigError);
}

TEST_F(Scoring, GivesUpARunThatHangs) {
  const auto scores = scored({trial("hangs")});
  EXPECT_TRUE(scores.at(0)->failed);
  EXPECT_EQ(scores.at(0)->detail, "ordeal hung and was killed");
}

TEST_F(Scoring, LeavesOutWhatWasInterrupted) {
  interrupted_ = true;
  EXPECT_FALSE(scored({trial("valid")}).at(0).has_value());
}

}  // namespace
}  // namespace ordeal::harness
