#include "harness/study/shrink/shrink_run.h"
#include "harness/study/shrink/shrink_rules.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include "harness/record/directory/scratch_directory.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/study/shrink/same_bug.h"
#include "harness/verdict/diagnosis/passed_runs.h"

namespace ordeal::harness {
namespace {

TEST(WhyNotShrunk, RejectsFailuresThatACorrectSystemCouldShowWithFewerSteps) {
  RecordedRun run{};
  run.results.emplace().fingerprint = "linearizable/stale-read/kill";
  complete_stored(*run.results);
  EXPECT_EQ(why_not_shrunk(run), "");
  for (const char* fingerprint : {"steps/assert/kill", "growth/disk/kill"}) {
    run.results.emplace().fingerprint = fingerprint;
    complete_stored(*run.results);
    EXPECT_THAT(why_not_shrunk(run), ::testing::HasSubstr("a correct system could fail"));
    EXPECT_EQ(why_not_shrunk(run, /*has_control=*/true), "");
  }
}

Results failed_with(const std::vector<std::string>& fingerprints) {
  Results results;
  for (const std::string& fingerprint : fingerprints) {
    complete_stored(results.failures.emplace_back(RunFailure{.fingerprint = fingerprint}));
    results.findings.push_back({results.failures.back().check, checker::Verdict::invalid});
  }
  return results;
}

bool is_same_bug(const Results& candidate, const Results& original) {
  const RunDirectory directory("/nonexistent");
  return shows_same_bug(candidate, original, directory);
}

TEST(ShowsSameBug, RejectsOtherUnusualLinesOrAnotherCircumstance) {
  const TemporaryDirectory store;
  store.write("campaigns.sqlite", "");
  store.write("campaigns/night/1/00001/results.json", "");
  save_passed_runs(store.path() / "campaigns/night/1", 1, "", {100, {{"routine", {30, 1}}}});
  const RunDirectory directory(store.path() / "campaigns/night/1/00001");
  const auto after = [](std::vector<std::string> lines, std::optional<Circumstance> circumstance = {}) {
    Results results = failed_with({"linearizable/stale-read/nodes"});
    std::tie(results.failures[0].uncommon, results.failures[0].circumstance) = std::tie(lines, circumstance);
    return results;
  };
  const Results original = after({"by chance", "cause"}, Circumstance::follower);
  const auto is_accepted = [&](const Results& one) { return shows_same_bug(one, original, directory); };
  EXPECT_TRUE(is_accepted(after({"cause"})));
  EXPECT_TRUE(is_accepted(after({"routine"}, Circumstance::follower)));
  EXPECT_FALSE(is_accepted(after({"other cause"})));
  EXPECT_FALSE(is_accepted(after({"cause"}, Circumstance::deposed_leader)));
}

TEST(ShowsSameBug, NeedsTheSameAnomalyUnderAnyFault) {
  const Results loss = failed_with({"linearizable/lost-write/nodes", "read-back/lost-write/nodes"});
  EXPECT_FALSE(is_same_bug(failed_with({"linearizable/stale-read/nodes"}), loss));
  EXPECT_TRUE(is_same_bug(failed_with({"linearizable/stale-read/nodes", "linearizable/lost-write/links"}), loss));
  EXPECT_TRUE(is_same_bug(failed_with({"read-back/lost-write/nodes"}), loss));
  EXPECT_FALSE(is_same_bug(failed_with({"exits/abort/nodes"}), failed_with({"exits/panic/nodes"})));
}

TEST(ShowsSameBug, RejectsAnotherBrokenRule) {
  Results original = failed_with({"status/states-differ/nodes"}), candidate = original;
  original.broken_rule = {.rule = "election-safety"};
  EXPECT_TRUE(is_same_bug(candidate, original));
  candidate.broken_rule = {.rule = "log-matching"};
  EXPECT_FALSE(is_same_bug(candidate, original));
}

TEST(ShowsSameBug, TellsALaggingNodeFromAStalledCluster) {
  Results original = failed_with({"convergence/behind/nodes"}), candidate = original;
  original.outage = {.lagging = "n1"};
  candidate.outage = {.lagging = "n2"};
  EXPECT_TRUE(is_same_bug(candidate, original));
  candidate.outage->lagging.clear();
  EXPECT_FALSE(is_same_bug(candidate, original));
}

TEST(TrialOfCandidate, EndsARunAtItsFirstCrashOnlyIfThatIsAllThatItLooksFor) {
  const ScratchDirectory scratch(::testing::TempDir() + "trial-of-candidate-" + std::to_string(::getpid()));
  const auto stops = [&](const std::vector<std::string>& fingerprints) {
    std::optional<bool> stopped;
    const auto note = [&](const RunSpec& run, const RunOutcome&) { stopped = run.test.policy.stops_at_crash; };
    trial_of_candidate({}, RunDirectory("/nonexistent"), failed_with(fingerprints),
                       {.batch = {.program = "/bin/true"}, .directory = scratch.path(), .finished = note});
    return stopped.value();
  };
  EXPECT_TRUE(stops({"exits/abort/nodes"}));
  EXPECT_FALSE(stops({"exits/abort/nodes", "exits/panic/nodes"}));
  EXPECT_FALSE(stops({"linearizable/lost-write/nodes"}));
}

script::Script script_with_steps(const std::string& steps) {
  return script::parse_scenario("name: x\ndescription: x\nsteps: [" + steps + "]", "x.yaml", "raftd").script;
}

TEST(ShrunkScenarios, KeepTheStepsStrictOnlyIfAStepFoundTheFailure) {
  using enum checker::Verdict;
  const std::tuple<const char*, checker::Verdict, bool, std::size_t> cases[] = {
      {"linearizable/stale/nodes", invalid, false, 1},
      {"steps/await-leader/nodes", unavailable, true, 1},
      {"steps/same-state/nodes", invalid, true, 1},
      {"steps/assert/nodes", invalid, true, 2}};
  for (const auto& [fingerprint, verdict, is_strict, steps] : cases) {
    Results failure;
    failure.fingerprint = fingerprint;
    failure.verdict = verdict;
    complete_stored(failure);
    const auto shrunk = as_shrunk_scenario(script_with_steps("{await: {leader: L}}, {assert: L.term > 1}"), failure);
    EXPECT_EQ(shrunk.strict, is_strict) << fingerprint;
    EXPECT_EQ(shrunk.steps.size(), steps) << fingerprint;
  }
}

TEST(ShrunkScenarios, KeepAWriteBeforeTheirFirstFault) {
  const std::string first = "{await: {leader: L}}, ", later = "{await: {leader: M}}, ", kill = "{kill: n1}";
  const auto write = [](const std::string& node) { return "{invoke: {at: " + node + ", write: 1}}, "; };
  const auto completed = [](const std::string& original, const std::string& candidate) {
    return with_first_write(script_with_steps(original), script_with_steps(candidate));
  };
  EXPECT_EQ(completed(first + write("L") + later + kill, later + kill), script_with_steps(later + write("M") + kill));
  EXPECT_EQ(completed(first + write("L") + kill, write("n2") + kill), script_with_steps(write("n2") + kill));
  EXPECT_EQ(completed(first + write("L") + kill, kill), std::nullopt);
  EXPECT_EQ(completed(first + kill + ", " + write("L") + kill, kill), script_with_steps(kill));
}

TEST(ShrunkScenarios, DemandNoServiceUnderANewPartition) {
  const std::string out = "{drop: {as: out, from: n1, to: n2}}, ", back = "{drop: {as: back, from: n2, to: n1}}, ";
  const std::string write = "{invoke: {at: n3, write: 1}}";
  const auto keeps = [](const std::string& original, const std::string& candidate) {
    return keeps_preconditions(script_with_steps(original), script_with_steps(candidate));
  };
  EXPECT_TRUE(keeps(out + back + write, write));
  EXPECT_TRUE(keeps("{sleep: 1s}, " + out + back + write, out + back + write));
  EXPECT_FALSE(keeps(out + back + write, out + write));
  EXPECT_FALSE(keeps(out + "{heal: out}, " + write, out + write));
}

}  // namespace
}  // namespace ordeal::harness
