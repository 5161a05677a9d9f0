#include "harness/verdict/diagnosis/guesses.h"

#include <gtest/gtest.h>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

RunFailure failure_with(const std::string& symptom) {
  RunFailure failure{symptom + "/nodes", symptom};
  complete_stored(failure);
  return failure;
}

Experiment needed_factor(Factor factor, const char* subject = "") {
  return {.factor = factor, .subject = subject, .with = {9, 10}, .without = {0, 10}};
}

Experiment unneeded_factor(Factor factor) {
  return {.factor = factor, .with = {9, 10}, .without = {1, 10}};
}

TEST(Experiments, ShowANeedOnlyIfChanceIsUnlikely) {
  EXPECT_TRUE((Experiment{.with = {5, 10}, .without = {0, 10}}.is_needed()));   // p = 0.016
  EXPECT_FALSE((Experiment{.with = {4, 10}, .without = {0, 10}}.is_needed()));  // p = 0.043
  EXPECT_FALSE((Experiment{.with = {10, 10}, .without = {1, 10}}.is_needed()));
  EXPECT_FALSE((Experiment{.with = {10, 10}, .without = {0, 0}}.is_needed()));
}

TEST(Experiments, InADamagedFileAreRejected) {
  for (const char* text : {"", "{", "[]", R"({"baseline": 3})"})
    EXPECT_THROW(experiments_from_json(text, "file"), ConfigError) << text;
}

TEST(Guesses, NeedAnExperimentThatSupportsThem) {
  const RunFailure lost = failure_with("set/lost");
  RunFailure at_follower = lost, after_power_failure = lost;
  at_follower.circumstance = Circumstance::follower;
  after_power_failure.circumstance = Circumstance::unsynced_loss;
  const struct {
    RunFailure failure;
    std::vector<Experiment> experiments;
    std::string first;
  } cases[] = {
      {lost, {}, ""},
      {at_follower, {}, ""},
      {after_power_failure, {}, ""},
      {after_power_failure, {unneeded_factor(Factor::unsynced_loss)}, ""},
      {lost, {needed_factor(Factor::unsynced_loss)}, "Missing sync"},
      {lost, {needed_factor(Factor::unsynced_loss), needed_factor(Factor::torn_writes)}, "Recovery"},
      {lost, {needed_factor(Factor::restart)}, ""},
      {lost, {needed_factor(Factor::knob, "snapshots")}, "Snapshot"},
      {lost, {needed_factor(Factor::knob, "elections")}, ""},
      {lost, {needed_factor(Factor::fault_kind, "io-error")}, "Disk error"},
      {lost, {needed_factor(Factor::fault_kind, "transfer")}, "Leadership transfer"},
      {lost, {needed_factor(Factor::follower_reads)}, ""},
      {at_follower, {needed_factor(Factor::fault_kind, "transfer")}, ""},
      {at_follower, {needed_factor(Factor::follower_reads)}, "Follower read"},
  };
  for (const auto& one : cases) {
    const std::vector<std::string> guesses = guess_causes(one.failure, {.all = one.experiments});
    EXPECT_EQ(guesses.empty() ? "" : guesses[0].substr(0, guesses[0].find('.')), one.first) << "case " << &one - cases;
  }
}

TEST(Symptoms, BlameACrashForAnOutageButNotForAnInconsistency) {
  const auto stored = [](const char* fingerprint, const std::vector<NodeExit>& exits) {
    Results results;
    results.fingerprint = fingerprint;
    results.exits = exits;
    complete_stored(results);
    return results.failures.at(0);
  };
  const NodeExit crash{.node = "n1", .expected = false, .status = "signal 6", .last_lines = {"panic: log is empty"}};
  EXPECT_EQ(stored("liveness/nodes", {}).symptom, "outage");
  EXPECT_EQ(stored("liveness/nodes", {crash}).symptom, "crash/panic-log-is-empty");
  EXPECT_EQ(stored("linearizable/stale/links", {crash}).symptom, "linearizable/stale");
  EXPECT_EQ(stored("linearizable/stale/links", {}).family(), stored("status/states-differ/nodes", {}).family());
}

TEST(Symptoms, OfInconsistenciesAreTheSameFailureOnlyIfACheckFailedInBoth) {
  Results stale, diverged;
  stale.fingerprint = "linearizable/stale/links";
  stale.findings = {{"linearizable", checker::Verdict::invalid}};
  diverged.fingerprint = "status/states-differ/nodes";
  diverged.findings = {{"status", checker::Verdict::invalid}, {"linearizable", checker::Verdict::valid}};
  complete_stored(stale);
  complete_stored(diverged);
  EXPECT_FALSE(is_same_failure(stale, diverged));
  diverged.findings.back().verdict = checker::Verdict::invalid;
  EXPECT_TRUE(is_same_failure(stale, diverged));
}

}  // namespace
}  // namespace ordeal::harness
