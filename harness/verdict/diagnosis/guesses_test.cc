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

TEST(Guesses, AgreeWithTheFactsAndTheExperiments) {
  using enum Cause;
  const FailureFacts lost{.failure = failure_with("set/lost"), .has_earlier_fault = true};
  const FailureFacts diverged{.failure = failure_with("status/states-differ"),

                              .nearby = {.snapshot = true},
                              .has_earlier_fault = true};
  FailureFacts at_follower = lost, acknowledged_alone = lost;
  at_follower.stale_read = acknowledged_alone.stale_read = Guess{follower_read};
  acknowledged_alone.early_commit = Guess{early_commit};
  const struct {
    FailureFacts facts;
    std::vector<Experiment> experiments;
    std::optional<Cause> first;
  } cases[] = {
      {lost, {}, std::nullopt},
      {lost, {needed_factor(Factor::unsynced_loss)}, missing_sync},
      {lost, {needed_factor(Factor::unsynced_loss), needed_factor(Factor::torn_writes)}, recovery},
      {lost, {needed_factor(Factor::restart)}, std::nullopt},
      {lost, {needed_factor(Factor::knob, "snapshots")}, snapshot},
      {lost, {needed_factor(Factor::knob, "elections")}, std::nullopt},
      {lost, {needed_factor(Factor::fault_kind, "io-error")}, disk_error},
      {lost, {unneeded_factor(Factor::any_fault)}, state_machine},
      {{.failure = failure_with("crash/a"), .nearby = {.just_started = true}}, {}, recovery},
      {{.failure = failure_with("crash/a"), .nearby = {.unsynced_loss = true, .just_started = true}}, {}, missing_sync},
      {{.failure = failure_with("crash/a"), .nearby = {.unsynced_loss = true}}, {}, std::nullopt},
      {{.has_lost_write = true, .nearby = {.unsynced_loss = true}},
       {unneeded_factor(Factor::unsynced_loss)},
       std::nullopt},
      {{.has_lost_write = true, .nearby = {.unsynced_loss = true}, .has_slow_disk = true},
       {unneeded_factor(Factor::unsynced_loss)},
       missing_sync},
      {diverged, {}, snapshot},
      {diverged, {{.factor = Factor::knob, .subject = "snapshots", .without = {2, 2}}}, std::nullopt},
      {at_follower, {}, follower_read},
      {at_follower, {unneeded_factor(Factor::follower_reads)}, std::nullopt},
      {acknowledged_alone, {}, early_commit},
      {{.failure = failure_with("counter/applied-twice")}, {}, duplicate},
      {{.failure = failure_with("crash/retry-failed")}, {}, std::nullopt},
      {{.failure = failure_with("outage"), .outage = Guess{stuck_leader}}, {}, stuck_leader},
  };
  for (const auto& one : cases) {
    const std::vector<Guess> guesses = guess_causes(one.facts, {.all = one.experiments});
    EXPECT_EQ(guesses.empty() ? std::nullopt : std::optional(guesses.front().cause), one.first)
        << "case " << &one - cases;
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
