#include "harness/campaign/summary/failure_groups.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using Sizes = std::map<std::string, std::size_t>;

RunRow failure_with(const std::string& symptom, const std::set<std::string>& faults,
                    const std::set<std::string>& needed = {}) {
  RunFailure failure{symptom + "/" + *faults.begin(), symptom};
  complete_stored(failure);
  return {.outcome = RunStatus::failed,
          .fingerprint = failure.fingerprint,
          .symptom = symptom,
          .faults = faults,
          .cause = {.needed_faults = needed},
          .failures = {failure}};
}

Sizes group_sizes(const std::vector<RunRow>& runs, const std::string& known = "") {
  Sizes sizes;
  for (const FailureGroup& group :
       group_failures(runs, [&](const RunFailure& one) { return one.fingerprint == known; }))
    sizes[group.name] = group.runs.size();
  return sizes;
}

TEST(FailureGroups, HoldEachFailureOfARunButItsNewInconsistenciesTogether) {
  RunRow run = failure_with("set/lost", {"kill"});
  run.failures.insert(run.failures.end(),
                      {{"status/states-differ/kill", "status/states-differ"}, {"exits/abort/kill", "crash/abort"}});
  for (RunFailure& failure : run.failures) complete_stored(failure);
  EXPECT_EQ(group_sizes({run}), (Sizes{{"set/lost", 2}, {"crash/abort", 1}}));
  EXPECT_EQ(group_sizes({run}, "set/lost/kill"),
            (Sizes{{"set/lost/kill", 1}, {"status/states-differ", 1}, {"crash/abort", 1}}));
}

TEST(FailureGroups, IgnoreTheLastFault) {
  EXPECT_EQ(group_sizes({failure_with("set/lost", {"kill"}), failure_with("set/lost", {"pause"}),
                         failure_with("outage", {"kill"})}),
            (Sizes{{"set/lost", 2}, {"outage", 1}}));
}

TEST(FailureGroups, JoinAnExplainedFailureOnlyWithItsAnomalyItsBuildAndTheFaultsThatItNeeds) {
  RunRow other_build = failure_with("queue/lost", {"kill"});
  other_build.build = "other";
  EXPECT_EQ(
      group_sizes({failure_with("set/lost", {"kill", "pause"}, {"kill"}),
                   failure_with("status/states-differ", {"power-failure"}), failure_with("set/lost", {"pause"}),
                   failure_with("crash/a", {"kill"}, {"kill"}), failure_with("outage", {"kill"}), other_build}),
      (Sizes{{"inconsistency, needs kill", 2}, {"set/lost", 1}, {"crash/a", 1}, {"outage", 1}, {"queue/lost", 1}}));
}

TEST(FailureGroups, PreferTheExplanationWithTheFewestFaultsUnlessARunsOwnExperimentsDiffer) {
  EXPECT_EQ(group_sizes({failure_with("set/lost", {"kill"}, {"kill"}), failure_with("set/lost", {"kill"}),
                         failure_with("set/lost", {"pause"}, {no_fault_needed})}),
            (Sizes{{"inconsistency, needs kill", 1}, {"inconsistency, needs no fault", 2}}));
}

TEST(FailureGroups, AssumeNoFaultThatWasNotRecorded) {
  EXPECT_EQ(group_sizes({failure_with("set/lost", {"kill"}, {"transfer"}), failure_with("set/lost", {"kill"})}),
            (Sizes{{"inconsistency, needs transfer", 1}, {"set/lost", 1}}));
}

TEST(FailureGroups, NeverMixKnownAndNewFailures) {
  EXPECT_EQ(group_sizes({failure_with("set/lost", {"kill"}, {no_fault_needed}), failure_with("set/lost", {"pause"})},
                        "set/lost/kill"),
            (Sizes{{"set/lost/kill", 1}, {"set/lost", 1}}));
}

}  // namespace
}  // namespace ordeal::harness
