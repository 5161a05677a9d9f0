#include "harness/spec/generate/mutate.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/names.h"

namespace ordeal::harness::generate {
namespace {

using script::Script;

script::Scenario base_with(const std::string& yaml) {
  return script::parse_scenario("name: base\ndescription: nothing\n" + yaml, "base.yaml", "raftd");
}

TEST(Mutate, TurnsShippedScenariosIntoDifferentScriptsThatTheTargetSupports) {
  const std::filesystem::path shipped = std::filesystem::path(ORDEAL_CONFIGS) / "scenarios";
  for (const auto& [target_name, min_bases] : {std::pair("raftd", 30U), {"etcd", 10U}}) {
    const Target target = load_target(target_name, ORDEAL_CONFIGS);
    const auto load = [&](const std::string& name) {
      return script::parse_scenario(read_input_file(shipped / (name + ".yaml"), "scenario"), name + ".yaml",
                                    target.name);
    };
    std::set<std::string> different, bases;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      SCOPED_TRACE(seed);
      const Script mutated = mutate_one_of(yaml_files(shipped), load, seed, target);
      EXPECT_TRUE(seed > 4 || mutate_one_of(yaml_files(shipped), load, seed, target) == mutated);
      different.insert(to_yaml(mutated));
      bases.insert(mutated.description.substr(0, mutated.description.find(';')));
      const script::Compiled compiled =
          compile(script::parse_scenario(to_yaml(mutated), "varied.yaml", target.name), target);
      EXPECT_FALSE(compiled.script.strict);
      EXPECT_THAT(compiled.unsupported, testing::IsEmpty());
      for (const auto& step : compiled.script.steps) EXPECT_FALSE(std::holds_alternative<script::Assert>(step.action));
    }
    EXPECT_EQ(different.size(), 100U);
    EXPECT_GT(bases.size(), min_bases);
  }
}

TEST(Mutate, KeepsAScriptWellFormed) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  for (const char* steps : {"steps: [{kill: n1}]", R"(steps:
  - await: {leader: L, followers: [F, G]}
  - cut: {as: c, between: L, and: F}
  - send: {as: w, by: client, at: L, write: 1}
  - heal: all
  - await: {leader: M, not: L}
  - receive: {to: w}
  - cut: {as: c, between: M, and: G}
  - invoke: {at: M, write: 2}
  - heal: c)"}) {
    const Script base = base_with(steps).script;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) EXPECT_TRUE(is_well_formed(mutate(base, seed, raftd))) << seed;
  }
}

// Any other increment would be a retry, which a correct server does not apply.
TEST(Mutate, KeepsSerialNumbersRising) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  const script::Scenario base = base_with(R"(workload: counter
steps:
  - await: {leader: L}
  - invoke: {at: L, increment: 1, session: s, serial: 1}
  - invoke: {at: L, increment: 1, session: s, serial: 2}
)");
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    std::int64_t last = 0;
    for (const script::Step& step : mutate(base.script, seed, raftd).steps) {
      if (call_in(step) == nullptr || call_in(step)->f == "read") continue;
      const std::int64_t serial = call_in(step)->value.integer_at("serial").value();
      EXPECT_LT(std::exchange(last, serial), serial) << seed;
    }
  }
}

TEST(Mutate, ReportsThatNoScenarioIsSuitable) {
  const script::Names unsuitable{"steps: [{corrupt-file: {as: c, nodes: n1}}]",
                                 "steps: [{clock: {as: c, nodes: n1, kind: freeze}}]",
                                 "knobs: {no: such}\nfallback: {steps: [{kill: n1}]}\nsteps: [{kill: n2}]"};
  EXPECT_THAT([&] { mutate_one_of(unsuitable, base_with, 1, load_target("raftd", ORDEAL_CONFIGS)); },
              testing::ThrowsMessage<ConfigError>(testing::HasSubstr("supports no scenario that can be varied")));
}

}  // namespace
}  // namespace ordeal::harness::generate
