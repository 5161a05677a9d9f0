#include "harness/campaign/mutants/score.h"

#include <gtest/gtest.h>

#include "harness/campaign/mutants/scores_table.h"

namespace ordeal::harness {
namespace {

using checker::Finding;
using checker::Verdict;
using std::chrono::seconds;

Finding finding(const std::string& check, Verdict verdict) {
  return {.check = check, .verdict = verdict, .summary = check + " says so", .details = {}, .witness = {}};
}

Finding witnessed(const std::string& check, seconds at) {
  Finding invalid = finding(check, Verdict::invalid);
  invalid.witness.emplace();
  invalid.witness->completion.time = at;
  return invalid;
}

NodeExit crash(seconds at) {
  return {.node = "n2", .time = at, .expected = false, .status = "signal 6", .last_lines = {"Assertion failed"}};
}

NodeExit refusal(seconds at) {
  return {.node = "n2", .time = at, .expected = false, .status = "exit status 1", .last_lines = {"the log is damaged"}};
}

Results results(std::vector<Finding> findings, std::vector<NodeExit> exits = {}) {
  Results results;
  results.load_began = seconds(2);
  results.load_ended = seconds(12);
  results.ended = seconds(15);
  results.findings = std::move(findings);
  results.exits = std::move(exits);
  if (!results.exits.empty()) results.findings.push_back(finding("exits", Verdict::unavailable));
  for (const Finding& one : results.findings) results.verdict = checker::worse(results.verdict, one.verdict);
  return results;
}

TEST(RunScore, NamesTheCheckThatFoundTheBugUnlessACrashCameFirst) {
  NodeExit killed_by_nemesis = crash(seconds(3));
  killed_by_nemesis.expected = true;
  NodeExit other_killed_by_nemesis = killed_by_nemesis;
  other_killed_by_nemesis.node = "n1";
  const struct {
    std::string about;
    Results results;
    Detection end;
    std::string by;
  } cases[] = {
      {"all is well", results({finding("linearizable", Verdict::valid)}), Detection::undecided, ""},
      {"a violation", results({finding("linearizable", Verdict::invalid)}), Detection::killed, "linearizable"},
      {"a violation outranks unavailability",
       results({finding("liveness", Verdict::unavailable), finding("set", Verdict::invalid)}), Detection::killed,
       "set"},
      {"no progress", results({finding("liveness", Verdict::unavailable)}), Detection::killed, "liveness"},
      {"a checker that gave up", results({finding("linearizable", Verdict::unknown)}), Detection::undecided, ""},
      {"nothing happened", results({finding("exercised", Verdict::not_exercised)}), Detection::undecided, ""},
      {"a crash alone", results({}, {crash(seconds(5))}), Detection::broken, ""},
      {"a crash and its line in the log", results({finding("log-alarms", Verdict::invalid)}, {crash(seconds(5))}),
       Detection::broken, ""},
      {"an alarm without a crash", results({finding("log-alarms", Verdict::invalid)}), Detection::killed, "log-alarms"},
      {"a violation before a crash", results({witnessed("linearizable", seconds(4))}, {crash(seconds(5))}),
       Detection::killed, "linearizable"},
      {"a violation after a crash", results({witnessed("linearizable", seconds(6))}, {crash(seconds(5))}),
       Detection::broken, ""},
      {"no way back after a crash", results({finding("liveness", Verdict::unavailable)}, {crash(seconds(5))}),
       Detection::broken, ""},
      {"it was killed and refuses to start again", results({}, {killed_by_nemesis, refusal(seconds(5))}),
       Detection::killed, "exits"},
      {"it was killed and crashes when started again", results({}, {killed_by_nemesis, crash(seconds(5))}),
       Detection::broken, ""},
      {"it refuses to start at all", results({}, {refusal(seconds(5))}), Detection::broken, ""},
      {"it ends by itself after another one was killed", results({}, {other_killed_by_nemesis, refusal(seconds(5))}),
       Detection::broken, ""},
      {"the nemesis killed it", results({}, {killed_by_nemesis}), Detection::undecided, ""},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.about);
    const RunScore outcome = score_of(classify_run(c.results));
    EXPECT_EQ(outcome.end, c.end);
    EXPECT_EQ(outcome.by, c.by);
    EXPECT_EQ(outcome.load, Seconds(10));
    EXPECT_EQ(outcome.length, Seconds(13));
  }
}

RunScore alive(double load) {
  RunScore outcome;
  outcome.load = Seconds(load);
  outcome.length = Seconds(load + 1);
  return outcome;
}

RunScore ended_run(Detection end, const std::string& by, double length, Verdict verdict = Verdict::invalid) {
  return {.end = end,
          .verdict = verdict,
          .by = by,
          .detail = by + " detail",
          .load = Seconds(length),
          .length = Seconds(length)};
}

SeedScore seed(const std::vector<RunScore>& runs) {
  SeedScore score;
  for (const RunScore& run : runs) add_run(score, run);
  return score;
}

TEST(SeedScore, IsDecidedByTheFirstRunThatIsNotUndecided) {
  SeedScore score;
  EXPECT_FALSE(add_run(score, alive(20)));
  EXPECT_TRUE(add_run(score, ended_run(Detection::killed, "set", 7)));
  EXPECT_EQ(score.status, MutantStatus::killed);
  EXPECT_EQ(score.by, "set");
  EXPECT_EQ(score.runs, 2);
  EXPECT_EQ(score.length, Seconds(28));  // the valid run and its end count too
  EXPECT_EQ(score.load, Seconds(27));
}

TEST(SeedScore, TellsOfTheProofIfASearchGoesOnAfterACrashAndFindsOne) {
  SeedScore score;
  add_run(score, {.end = Detection::broken, .verdict = checker::Verdict::invalid, .by = "", .detail = "n1 ended"});
  add_run(score, {.end = Detection::killed, .verdict = checker::Verdict::invalid, .by = "set", .detail = "7 is lost"});
  EXPECT_EQ(score.status, MutantStatus::killed);
  EXPECT_EQ(score.detail, "7 is lost");
}

TEST(SeedScore, GivesEveryRunASeedOfItsOwn) {
  EXPECT_EQ(seed_of_run(1, 0), 1U);
  EXPECT_EQ(seed_of_run(1, 2), 2001U);
  EXPECT_EQ(seed_of_run(3, 1), 1003U);
}

TEST(MutantScore, IsKilledOnlyWhenEverySeedKilledIt) {
  const SeedScore killed_5 = seed({ended_run(Detection::killed, "linearizable", 5)});
  const SeedScore killed_9 = seed({ended_run(Detection::killed, "linearizable", 9)});
  const SeedScore killed_7 = seed({ended_run(Detection::killed, "counter", 7)});
  const SeedScore survived = seed({alive(20), alive(20)});
  const SeedScore broken = seed({ended_run(Detection::broken, "", 3, Verdict::unavailable)});
  const struct {
    std::string about;
    std::vector<SeedScore> seeds;
    MutantStatus status;
    std::string by;
    std::optional<double> median_s, max_s;
    int killed_seeds;
  } cases[] = {
      {"all seeds", {killed_5, killed_9, killed_7}, MutantStatus::killed, "linearizable, counter", 7, 9, 3},
      {"an even number", {killed_5, killed_9}, MutantStatus::killed, "linearizable", 7, 9, 2},
      {"not the last seed", {killed_5, killed_7, survived}, MutantStatus::survived, "counter, linearizable", 6, 7, 2},
      {"none", {survived, survived}, MutantStatus::survived, "", std::nullopt, std::nullopt, 0},
      {"one that crashed", {killed_5, broken, killed_9}, MutantStatus::broken, "linearizable", 7, 9, 2},
      {"nothing ran", {}, MutantStatus::survived, "", std::nullopt, std::nullopt, 0},
  };
  Mutant mutant;
  mutant.name = "some";
  for (const auto& c : cases) {
    SCOPED_TRACE(c.about);
    const MutantScore score = mutant_score(mutant, "kills", c.seeds);
    EXPECT_EQ(score.status, c.status);
    EXPECT_EQ(score.by, c.by);
    EXPECT_EQ(score.median_s, c.median_s);
    EXPECT_EQ(score.max_s, c.max_s);
    EXPECT_EQ(score.killed_seeds, c.killed_seeds);
    EXPECT_EQ(score.seeds, static_cast<int>(c.seeds.size()));
  }
}

TEST(ControlScore, IsTheWorstVerdictOfItsRuns) {
  RunScore unknown = alive(20);
  unknown.verdict = Verdict::unknown;
  const auto status = [](const std::vector<SeedScore>& seeds) { return control_score("clean", seeds).status; };
  EXPECT_EQ(status({seed({alive(20)}), seed({alive(20)})}), "valid");
  EXPECT_EQ(status({seed({alive(20), unknown, alive(20)})}), "unknown");
  EXPECT_EQ(status({seed({unknown}), seed({ended_run(Detection::killed, "liveness", 2, Verdict::unavailable)})}),
            "unavailable");
  EXPECT_EQ(status({seed({ended_run(Detection::broken, "", 2, Verdict::unavailable)})}), "unavailable");
  EXPECT_EQ(status({seed({ended_run(Detection::failed, "", 2, Verdict::valid)})}), "harness-failure");
}

TEST(Scores, ExitWithZeroOnlyWhenEverythingWasKilledAndNoControlRaisedAnAlarm) {
  const struct {
    std::vector<MutantStatus> mutants;
    std::vector<std::string> controls;
    int exit_code;
  } cases[] = {
      {{MutantStatus::killed, MutantStatus::killed}, {"valid", "valid"}, 0},
      {{MutantStatus::killed}, {}, 0},
      {{MutantStatus::killed, MutantStatus::survived}, {"valid"}, 2},
      {{MutantStatus::broken}, {"valid"}, 2},
      {{MutantStatus::killed}, {"valid", "invalid"}, 1},
      {{MutantStatus::survived}, {"unavailable"}, 1},
      {{MutantStatus::killed}, {"not-exercised"}, 2},
      {{MutantStatus::killed}, {"unknown"}, 2},
      {{MutantStatus::killed}, {"harness-failure"}, 255},
  };
  for (const auto& c : cases) {
    Scores scores;
    for (const MutantStatus status : c.mutants) scores.mutants.emplace_back().status = status;
    for (const std::string& status : c.controls) scores.controls.emplace_back().status = status;
    SCOPED_TRACE(scores_table(scores));
    EXPECT_EQ(exit_code_of(scores), c.exit_code);
  }
}

}  // namespace
}  // namespace ordeal::harness
