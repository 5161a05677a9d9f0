#include "harness/campaign/run_profile.h"

#include <gmock/gmock.h>

#include "harness/spec/generate/growth_script.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

TEST(RunProfile, ListsWhatAScriptDoesAndEstimatesItsSize) {
  script::Script script{.settings = {}, .has_load = true};
  script.settings.knobs["snapshots"] = "often";
  script.settings.behaviors = {.pipeline = true};
  script.steps = {{script::Inject{.fault = nemesis::Kill{}, .during = "election"}},
                  {script::Bulk{.count = 100, .bytes = 1 << 20}}};
  Target target;
  target.limits.state_bytes = 64 << 20;
  const RunProfile profile = profile_of(script, "random", target);
  std::vector<std::string> names;
  for (const RunFeature& feature : profile.features) names.push_back(feature.name);
  EXPECT_THAT(names,
              testing::IsSupersetOf({"with 5 nodes", "with the workload register", "of random", "with kill faults",
                                     "with faults during election", "with large values", "with clients that pipeline",
                                     "with the knob snapshots: often", "with the read mode linearizable"}));
  EXPECT_EQ(profile.disk_bytes, 20 * target.limits.state_bytes);
  EXPECT_TRUE(profile.is_heavy && !profile.is_long);
  script.steps.resize(3000, {script::Heal()});
  EXPECT_TRUE(profile_of(script, "random", target).is_long);
}

TEST(RunProfiles, OfEverySearchForLeaksAreLongAndNeedRealTime) {
  const Target target = load_target("etcd", ORDEAL_CONFIGS);
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    const RunProfile profile = profile_of(generate::growth_script(seed, target), "growth", target);
    EXPECT_TRUE(profile.is_long && !profile.suits_simulation) << seed;
  }
}

}  // namespace
}  // namespace ordeal::harness
