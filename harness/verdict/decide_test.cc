#include "harness/verdict/decide.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include <random>

#include "harness/verdict/stage_findings.h"
#include "harness/verdict/testing/decided.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Finding;
using checker::Verdict;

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

Finding read_of(checker::Value value) {
  Finding finding = violated("linearizable");
  finding.witness = {.key = "k", .call = {.f = "read"}, .completion = {.f = "read", .value = std::move(value)}};
  return finding;
}

Finding read_of_nil() {
  return read_of({});
}

// All faults are healed at 10 s.
NodeExit panic_at(std::chrono::seconds time, const std::string& message) {
  return {"n1", time, /*expected=*/false, "exit status 2", {"panic: " + message}};
}

Results results_of(const FailedRun& run, const std::vector<std::string>& known = {}) {
  std::vector<Violation> violations;
  for (const Finding& finding : run.findings) {
    violations.push_back(violation_in(finding, finding.check == "availability" ? "outage" : ""));
    if (finding.check == "read-back") violations.back().keys = {run.lost_keys.begin(), run.lost_keys.end()};
  }
  for (const std::string& alarm : run.alarms) violations.push_back(alarm_with(alarm));
  RunStages stages;
  stages.healed = 10s;
  std::ranges::move(crashes_among(run.crashes, stages), std::back_inserter(violations));
  return decided(violations, {.known = known});
}

std::string names_of_failures(const FailedRun& run, const std::vector<std::string>& known = {}) {
  std::vector<std::string> names;
  for (const RunFailure& failure : results_of(run, known).failures) {
    names.push_back(failure.without_fault());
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
      {{{stalled("availability"), stalled("final-write")}, {early}}, "exits/panic-nil-map final-write+availability"},
      {{{}, {early, panic_at(11s, "bad term")}}, "exits/panic-nil-map exits/panic-bad-term"},
      {{{read_of_nil()}, {late}, {"slow apply"}}, "linearizable/stale-read log-alarms/slow-apply exits/panic-nil-map"},
      {{{}, {}, {"slow apply 1", "slow apply 2", "hash mismatch"}}, "log-alarms/slow-apply log-alarms/hash-mismatch"},
      {{{violated("steps"), read_of_nil(), violated("read-back")}, {}, {}, {"k"}},
       "linearizable/stale-read+steps read-back/lost-write"},
      {{{read_of(7), violated("read-back")}, {}, {}, {"k"}}, "linearizable/unknown-value+read-back"},
      {{{read_of(7), violated("read-back")}, {}, {}, {"other"}}, "linearizable/unknown-value read-back/lost-write"},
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
  } table[] = {{"availability", false, {}, 2},
               {"steps", false, {}, 1},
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
    RoleHistory roles;
    roles.observe(harness_event("status", {{"node", was_follower ? "n2" : "n1"}, {"role", "leader"}, {"term", 1}}));
    const Results results = decided({violation_in(stalled(outage)), crashes_among(stages.exits, stages, roles).at(0)});
    EXPECT_EQ(results.failures.size(), failures) << outage << was_follower << nodes.size();
  }
}

TEST(Failures, IncludeAnOutageThatBeganLongAfterACrash) {
  for (const auto& [crashed, failures] : {std::pair(1s, 2U), std::pair(4s, 1U), std::pair(12s, 2U)}) {
    const Violation outage{.check = "steps", .verdict = Verdict::unavailable, .interval = {4s, 9s}};
    const Results results = decided({outage, crashes_among({panic_at(crashed, "nil map")}, {}).at(0)});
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

TEST(Failures, AreNotKnownByAnEntryOfTheOldForm) {
  const NodeExit late = panic_at(11s, "nil map");
  const std::pair<FailedRun, const char*> table[] = {{{{stalled("liveness")}, {late}}, "liveness/no-fault"},
                                                     {{{stalled("liveness")}}, "liveness/no-fault"},
                                                     {{{read_of_nil()}}, "linearizable/stale/no-fault"}};
  for (const auto& [run, entry] : table) EXPECT_FALSE(results_of(run, {entry}).failures.at(0).is_known) << entry;
}

TEST(Failures, NameTheOneThatIsNewInTheTitleIfAKnownOneComesFirst) {
  EXPECT_EQ(results_of({{}, {}, {"slow apply", "hash mismatch"}}, {"log-alarms/slow-apply/*"}).title, "hash mismatch");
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

// Seeded random input for decide(), from few checks, nodes and times, so that its rules meet often.
struct RandomEvidence {
  explicit RandomEvidence(std::uint64_t seed) : random(seed) {
    for (int count = below(7); count > 0; --count) violations.push_back(violation());
    for (int count = below(4); count > 0; --count) excuses.push_back(excuse());
    for (int count = below(3); count > 0; --count)
      obligations.push_back({"exercised", below(3) == 0 ? mild_verdict() : Verdict::valid});
  }

  int below(int count) { return static_cast<int>(random() % static_cast<unsigned>(count)); }
  template <typename T>
  T any_of(std::initializer_list<T> values) {
    return values.begin()[below(static_cast<int>(values.size()))];
  }
  std::string node() { return any_of({"n1", "n2"}); }
  std::string check() {
    return any_of({"linearizable", "status", "raft", "steps", "liveness", "availability", "read-back", "convergence",
                   "final-write", "log-alarms", "exits", "sanitizers", "assertions"});
  }
  Verdict mild_verdict() { return any_of({Verdict::valid, Verdict::not_exercised, Verdict::unknown}); }
  checker::Interval interval() {
    const std::chrono::seconds from(below(8));
    return below(3) == 0 ? checker::Interval{from} : checker::Interval{from, from + below(4) * 1s};
  }

  Violation violation() {
    Violation one{.check = check(),
                  .anomaly = any_of({"stale-read", "lost-write", "panic"}),
                  .keys = {any_of({"x", "y"})},
                  .node = node(),
                  .interval = interval(),
                  .lines = {any_of({"panic", "slow"})}};
    const bool may_be_either =
        one.check == "steps" || one.check == "read-back" || one.check == "final-write" || one.check == "linearizable";
    if (may_be_either ? below(2) == 0 : one.check == "exits" || is_outage(one.kind(), one.verdict))
      one.verdict = Verdict::unavailable;
    for (int count = one.check == "exits" ? below(9) : 0; count > 0; --count)
      one.explains.insert(checker::check_kind(check()));
    one.evidence = {one.check, one.verdict, "a sentence"};
    return one;
  }

  Excuse excuse() {
    Excuse one{.verdict = mild_verdict(), .interval = interval(), .covers_safety = below(3) > 0};
    for (int count = 1 + below(12); count > 0; --count) one.checks.insert(checker::check_kind(check()));
    if (below(2) == 0) one.nodes = {node()};
    if (below(5) == 0) one.messages = {"panic"};
    return one;
  }

  Decision decision() const { return decide(violations, excuses, obligations); }
  // A text that is equal for equal decisions, whatever the order of the violations.
  std::string outcome() const {
    const Decision made = decision();
    std::set<std::string> failures;
    for (const auto& [cause, members] : made.failures)
      failures.insert(fmt::format("{}/{}+{}", cause->check, cause->anomaly, members.size()));
    return fmt::format("{}: {}", to_string(made.verdict), fmt::join(failures, " "));
  }

  std::mt19937_64 random;
  std::vector<Violation> violations;
  std::vector<Excuse> excuses;
  std::vector<Finding> obligations;
};

void for_random_evidence(const std::function<void(RandomEvidence&)>& property) {
  for (std::uint64_t seed = 0; seed < 3000 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomEvidence evidence(seed);
    property(evidence);
  }
}

TEST(Decide, FailsARunExactlyIfAViolationStands) {
  for_random_evidence([](RandomEvidence& run) {
    const Decision decision = run.decision();
    const bool one_stands = std::ranges::count(decision.excuses, nullptr) > 0;
    EXPECT_EQ(decision.verdict >= Verdict::unavailable, one_stands);
    EXPECT_EQ(!decision.failures.empty(), one_stands);
    for (const Finding& obligation : run.obligations) EXPECT_GE(decision.verdict, obligation.verdict);
  });
}

TEST(Decide, NeverImprovesAVerdictForAnotherViolation) {
  for_random_evidence([](RandomEvidence& run) {
    const Verdict before = run.decision().verdict;
    run.violations.insert(run.violations.begin() + run.below(static_cast<int>(run.violations.size()) + 1),
                          run.violation());
    EXPECT_GE(run.decision().verdict, before);
  });
}

TEST(Decide, AppliesAnExcuseOnlyWithinItsIntervalNodesAndChecks) {
  for_random_evidence([](RandomEvidence& run) {
    const Excuse added = run.excuse();
    std::erase_if(run.violations, [&](const Violation& one) {
      const bool is_in_time = added.interval.from <= one.interval.to && one.interval.to <= added.interval.to;
      return is_in_time && added.checks.contains(one.kind()) && (added.nodes.empty() || added.nodes.contains(one.node));
    });
    const std::string before = run.outcome();
    run.excuses.insert(run.excuses.begin(), added);
    EXPECT_EQ(run.outcome(), before);
  });
}

TEST(Decide, LetsAProvenViolationStandWhateverHappensLater) {  // law 2
  for_random_evidence([](RandomEvidence& run) {
    for (Violation& one : run.violations) one.interval.to = std::min<std::chrono::nanoseconds>(one.interval.to, 20s);
    const std::string before = run.outcome();
    run.excuses.insert(run.excuses.begin(), run.excuse())->interval = {21s};
    EXPECT_EQ(run.outcome(), before);
  });
}

TEST(Decide, DependsNeitherOnSentencesNorOnTheOrderOfChecks) {  // law 3
  for_random_evidence([](RandomEvidence& run) {
    const std::string before = run.outcome();
    for (Violation& one : run.violations) one.evidence.summary = "lost write: inconclusive because of a stale read";
    std::ranges::shuffle(run.violations, run.random);
    EXPECT_EQ(run.outcome(), before);
  });
}

TEST(Decide, KeepsEachViolationInAFailureSoThatAKnownOneHidesNothing) {  // laws 6 and 8
  for_random_evidence([](RandomEvidence& run) {
    const Decision decision = run.decision();
    for (std::size_t at = 0; at < run.violations.size(); ++at) {
      const Violation& one = run.violations[at];
      const auto has_it = [&](const Decision::Failure& failure) {
        return std::ranges::count(failure.members, &one) > 0;
      };
      EXPECT_EQ(std::ranges::any_of(decision.failures, has_it), decision.excuses[at] == nullptr);
      // Nothing explains these away, so each needs an entry of its own.
      const bool is_primary = one.verdict == Verdict::invalid && one.check != "steps" && one.check != "read-back" &&
                              one.check != "log-alarms";
      const auto is_its_own = [&](const Decision::Failure& failure) {
        return failure.cause->check == one.check && failure.cause->anomaly == one.anomaly;
      };
      if (is_primary && decision.excuses[at] == nullptr) {
        EXPECT_EQ(std::ranges::count_if(decision.failures, is_its_own), 1);
      }
    }
  });
}

TEST(Decide, GivesFindingsWhoseWorstIsTheVerdictWhateverIsKnown) {
  for_random_evidence([](RandomEvidence& run) {
    const Results results = decided(run.violations, {.excuses = run.excuses});
    EXPECT_EQ(results.findings.empty() ? Verdict::valid : worst_first(results.findings).front().verdict,
              results.verdict);
    const Results with_known = decided(run.violations, {.excuses = run.excuses, .known = {run.check() + "/*"}});
    EXPECT_EQ(with_known.verdict, results.verdict);
    EXPECT_EQ(with_known.failures.size(), results.failures.size());
  });
}

}  // namespace
}  // namespace ordeal::harness
