// Learns which kinds of run waste a campaign's time on a build: those that never reach a verdict, and those that end
// in the same failure again and again, which hides the bugs behind it. Pure; one thread at a time.
//
// A run has features, such as its cluster size, workload, plan and kinds of faults.
//
// No verdict. A conclusive run proves that all of its features work. Any other run counts against its first unproven
// feature, and three of those exclude the feature, unless no run was conclusive yet: the build may simply be broken.
//
// Repeated failures. As in statistical debugging (Liblit et al., PLDI 2005), the cause is the feature that best
// separates the failed runs from the passed runs. The runs with that feature are set aside, and the search is repeated
// on the rest. That clears a feature that merely accompanies the cause:
//
//   failed runs   with it    without it   among the runs without io-error
//   io-error      14 of 15   0 of 10                                        the cause
//   slow-disk     11 of 14   3 of 11      0 of 3
//
// All failures are pooled, because one bug often has several fingerprints. If every run fails, no feature is a cause.
// The causes are inferred anew after each run, so later runs correct an early mistake.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::harness {

struct RunFeature {
  std::string name;           // follows the word "runs": "with 5 nodes"
  std::string declaration{};  // the key of the target file that excludes it; empty: there is none
};
using RunFeatures = std::vector<RunFeature>;  // distinct; the most fundamental first

struct Avoidance {
  std::string feature;
  std::string reason;  // follows the word "because"
  double share = 0;    // of the runs with this feature that should still be executed
};

class FeatureFilter {
 public:
  static constexpr std::size_t window = 500;  // causes are inferred from this many recent conclusive runs

  void observe_verdict(const RunFeatures& run, const std::string& failure);  // without its fault; empty: the run passed
  void observe_no_verdict(const RunFeatures& run);

  // Why the run should not be executed; nullopt: it should. `chance` is a random number from 0 to 1, which admits at
  // least one in twenty of any kind of run, so that bad luck does not exclude a feature for a whole campaign.
  std::optional<Avoidance> objection(const RunFeatures& run, double chance);

 private:
  struct Sample {
    RunFeatures features;
    std::string anomaly;  // the fingerprint without its fault; empty: the run passed
  };
  static std::optional<Avoidance> strongest_cause(const std::vector<const Sample*>& samples);
  std::vector<Avoidance> infer_causes() const;

  std::set<std::string> proven_;
  std::map<std::string, int> misses_;  // of unproven features
  std::deque<Sample> samples_;
  std::optional<std::vector<Avoidance>> causes_;  // nullopt: a run has ended since they were inferred
};

}  // namespace ordeal::harness
