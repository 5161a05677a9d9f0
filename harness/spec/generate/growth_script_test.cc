#include "harness/spec/generate/growth_script.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness::script {
namespace {

TEST(GrowthScript, RespectsTheTargetAndNeverRestartsTheFirstNode) {
  for (int seed = 0; seed < 15; ++seed) {
    SCOPED_TRACE(seed);
    Target target = load_target(seed < 5 ? "raftd" : seed < 10 ? "etcd" : "vault", ORDEAL_CONFIGS);
    target.nodes = {1 + seed % 5, 1 + seed % 5};
    target.is_volatile = seed % 3 == 0;
    if (seed % 2 == 0) target.transfer.reset();
    const Script script = generate::growth_script(static_cast<std::uint64_t>(seed), target);
    EXPECT_TRUE(is_well_formed(script));
    EXPECT_THAT(compile({script}, target).unsupported, testing::IsEmpty());
    EXPECT_EQ(std::ranges::count(script.steps, Step{Heal{Heal::Kind::start, {"n1"}}}), 0);
  }
}

TEST(GrowthScript, DependsOnlyOnTheSeedAndSurvivesPrinting) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  const std::string yaml = to_yaml(generate::growth_script(1, target));
  EXPECT_EQ(parse_scenario(yaml, "growth.yaml", target.name).script.steps, generate::growth_script(1, target).steps);
}

}  // namespace
}  // namespace ordeal::harness::script
