#include "harness/verdict/diagnosis/failures.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "harness/verdict/diagnosis/symptom.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Finding;

struct FailedRun {
  std::vector<Finding> findings{};  // besides those for the next two
  std::vector<NodeExit> crashes{};
  std::vector<std::string> alarms{};
  std::vector<std::string> lost_keys{};
};

Finding stalled(const char* check) {
  return {check, checker::Verdict::unavailable};
}

Finding violated(const char* check) {
  return {check, checker::Verdict::invalid};
}

Finding read_of_nil() {
  Finding finding = violated("linearizable");
  finding.witness = {.key = "k", .call = {.f = "read"}, .completion = {.f = "read"}};
  return finding;
}

// All faults are healed at 10 s.
NodeExit panic_at(std::chrono::seconds time, const std::string& message) {
  return {"n1", time, /*expected=*/false, "exit status 2", {"panic: " + message}};
}

Results results_of(const FailedRun& run, const std::vector<std::string>& known = {}) {
  Results results;
  results.findings = run.findings;
  Violations violations{{"exits", crashes_among(run.crashes, run.crashes)}};
  if (!run.alarms.empty()) {
    results.findings.push_back(violated("log-alarms"));
    for (const std::string& alarm : run.alarms) results.findings.back().details.push_back("log:1: " + alarm);
    violations["log-alarms"] = alarms_in(results.findings.back());
  }
  results.findings.push_back(check_exits(run.crashes));
  RunStages stages;
  stages.healed = 10s;
  stages.read_back = ReadBack{.lost_keys = run.lost_keys};
  add_failures(results, violations, {}, stages, known);
  return results;
}

std::string names_of_failures(const FailedRun& run, const std::vector<std::string>& known = {}) {
  std::vector<std::string> names;
  for (const RunFailure& failure : results_of(run, known).failures) {
    names.push_back(failure.fingerprint.substr(0, failure.fingerprint.rfind('/')));
    for (const std::string& check : failure.explains) names.back() += "+" + check;
  }
  return fmt::to_string(fmt::join(names, " "));
}

TEST(Failures, AreTheViolationsThatFollowFromNoOtherWithSafetyFirst) {
  const NodeExit early = panic_at(5s, "nil map"), late = panic_at(11s, "nil map");
  const std::pair<FailedRun, const char*> table[] = {
      {{}, ""},
      {{{stalled("liveness"), stalled("availability")}, {early, late}, {"panic: nil map"}},
       "exits/panic-nil-map+liveness+availability+log-alarms"},
      {{{stalled("liveness")}, {early}}, "exits/panic-nil-map liveness/no-recovery"},
      {{{stalled("availability"), stalled("final-write")}, {early}},
       "exits/panic-nil-map+availability final-write+availability"},
      {{{}, {early, panic_at(11s, "bad term")}}, "exits/panic-nil-map exits/panic-bad-term"},
      {{{read_of_nil()}, {late}, {"slow apply"}}, "linearizable/stale-read log-alarms/slow-apply exits/panic-nil-map"},
      {{{}, {}, {"slow apply 1", "slow apply 2", "hash mismatch"}}, "log-alarms/slow-apply log-alarms/hash-mismatch"},
      {{{violated("steps"), read_of_nil(), violated("read-back")}, {}, {}, {"k"}},
       "linearizable/lost-write+steps+read-back"},
      {{{violated("bank"), violated("read-back")}}, "bank read-back/lost-write"},
      {{{stalled("steps"), stalled("convergence")}}, "convergence+steps"},
      {{{stalled("availability"), stalled("convergence")}}, "availability/outage convergence"},
      {{{stalled("growth")}, {late}}, "exits/panic-nil-map growth"},
      {{{violated("final-write")}, {late}}, "final-write/lost-write exits/panic-nil-map"}};
  for (const auto& [run, names] : table) EXPECT_EQ(names_of_failures(run), names);
}

TEST(Failures, IncludeAnOutageThatAMinorityOfCrashedFollowersCannotExplain) {
  const NodeRecovery down{.node = "n1", .after = {}, .last_error = "", .ended = true}, stuck{"n2", {}, 1, ""},
      serves{"n3", 1s, 1, ""};
  const struct {
    const char* outage;
    bool was_follower;
    std::vector<NodeRecovery> nodes;
    std::size_t failures;
  } table[] = {{"availability", false, {}, 1},
               {"availability", true, {}, 2},
               {"liveness", true, {down, serves, serves}, 1},
               {"liveness", true, {down, stuck, stuck}, 2},
               {"liveness", false, {down, stuck, stuck}, 1},
               {"liveness", true, {down, down, stuck}, 1},
               {"final-write", true, {down, serves, serves}, 2},
               {"final-write", true, {down, down, serves}, 1}};
  for (const auto& [outage, was_follower, nodes, failures] : table) {
    RunStages stages;
    stages.healed = 10s;
    stages.recoveries = nodes;
    stages.exits = {panic_at(11s, "nil map")};
    Violations violations{{"exits", crashes_among(stages.exits, stages.exits)}};
    violations["exits"].front().was_follower = was_follower;
    Results results;
    results.findings = {stalled(outage), stalled("exits")};
    add_failures(results, violations, {}, stages);
    EXPECT_EQ(results.failures.size(), failures) << outage << was_follower << nodes.size();
  }
}

TEST(Failures, IncludeAnOutageThatBeganLongAfterACrash) {
  for (const auto& [crashed, failures] : {std::pair(1s, 2U), std::pair(4s, 1U), std::pair(12s, 2U)}) {
    const std::vector<NodeExit> exits{panic_at(crashed, "nil map")};
    Violations violations{{"exits", crashes_among(exits, exits)},
                          {"availability", {{.finding = stalled("availability"), .moments = {{4s}, {9s}}}}}};
    Results results;
    results.findings = {stalled("availability"), stalled("exits")};
    add_failures(results, violations, {}, {});
    EXPECT_EQ(results.failures.size(), failures) << crashed.count();
  }
}

TEST(Failures, ThatAreKnownComeLast) {
  const FailedRun run{{read_of_nil()}, {panic_at(5s, "nil map")}};
  EXPECT_EQ(names_of_failures(run, {"linearizable/*"}), "exits/panic-nil-map linearizable/stale-read");
}

TEST(Failures, DifferEvenBehindALongLogPrefix) {
  const std::string prefix =
      "2027-01-04T10:00:00Z ERROR replication_worker storage_backend::engine::handler::following "
      "consensus group metadata shard: panic: ";
  const auto crash = [&](const char* message) {
    return NodeExit{"n1", 1s, false, "exit status 2", {prefix + message}};
  };
  EXPECT_EQ(results_of({{}, {crash("nil map"), crash("bad term")}}).failures.size(), 2U);
  EXPECT_EQ(results_of({{}, {}, {prefix + "nil map", prefix + "bad term"}}).failures.size(), 2U);
}

TEST(Failures, MatchTheirFormerFingerprintWhichExcusesNothingElse) {
  const NodeExit late = panic_at(11s, "nil map");
  const struct {
    FailedRun run;
    const char* entry;
    std::vector<bool> known;
  } table[] = {{{{stalled("liveness")}, {late}}, "liveness/no-fault", {true}},
               {{{stalled("liveness")}, {late}}, "liveness/no-recovery/*", {false}},
               {{{stalled("liveness")}}, "liveness/no-fault", {true}},
               {{{stalled("liveness"), stalled("availability")}}, "availability/no-fault", {false}},
               {{{}, {late}, {"panic: nil map"}}, "log-alarms/log-panic-nil-map/no-fault", {true}},
               {{{read_of_nil()}, {late}, {"slow apply"}}, "log-alarms/log-slow-apply/no-fault", {false, false, true}},
               {{{read_of_nil(), violated("read-back")}}, "linearizable/stale/no-fault", {true}},
               {{{read_of_nil(), violated("read-back")}}, "linearizable/stale-read/no-fault", {false}}};
  for (const auto& [run, entry, known] : table) {
    std::vector<bool> found;
    for (const RunFailure& failure : results_of(run, {entry}).failures) found.push_back(failure.is_known);
    EXPECT_EQ(found, known) << entry;
  }
}

TEST(Failures, RecurAmongOthersButAKnownOneDoesNotStandInForANewOne) {
  const std::vector<std::string> known{"linearizable/stale-read/*"};
  const FailedRun crash{{}, {panic_at(5s, "nil map")}}, stale{{read_of_nil()}}, both{stale.findings, crash.crashes},
      lost{{read_of_nil(), violated("read-back")}};
  EXPECT_TRUE(is_same_failure(results_of(both), results_of(crash)));
  EXPECT_FALSE(is_same_failure(results_of(stale, known), results_of(both, known)));
  EXPECT_TRUE(is_same_failure(results_of(stale), results_of(lost)));
  EXPECT_FALSE(is_same_failure(results_of(stale, known), results_of(lost, known)));
}

}  // namespace
}  // namespace ordeal::harness
