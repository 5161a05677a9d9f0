#include <gmock/gmock.h>

#include <sstream>
#include "harness/spec/script/names.h"
#include "harness/spec/script/testing/examples.h"

namespace ordeal::harness::script {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(ScenarioFiles, AreNamedAfterTheirFilesAndListedInTheReference) {
  const std::string readme = read_input_file(shipped_scenarios / "../../docs/reference/shipped-scenarios.md", "page");
  const std::vector<std::string> names = yaml_files(shipped_scenarios);
  ASSERT_THAT(names, ::testing::Not(IsEmpty()));
  for (const std::string& name : names) {
    EXPECT_THAT(readme, HasSubstr("- `" + name + "`: " + shipped(name).script.description + "\n"));
    EXPECT_EQ(shipped(name).script.settings.name, name);
  }
}

TEST(ScenarioFiles, NameOnlyMutantsThatExist) {
  for (const std::string& name : yaml_files(shipped_scenarios)) {
    for (const std::string& mutant : shipped(name).mutants) {
      EXPECT_TRUE(std::filesystem::exists(MUTANTS "/" + mutant + ".patch")) << name << ": " << mutant;
    }
  }
}

TEST(ScenarioFiles, NameTheInvariantBesideEveryAssertion) {
  for (const std::string& name : yaml_files(shipped_scenarios)) {
    std::istringstream lines(read_input_file(shipped_scenarios / (name + ".yaml"), "scenario"));
    for (std::string line; std::getline(lines, line);) {
      if (line.find("assert:") == std::string::npos) continue;
      EXPECT_THAT(line, HasSubstr("# invariant")) << name << ": a state that a correct Raft may miss is an `assume`";
    }
  }
}

TEST(ScenarioFiles, AllRunOnRaftdWithoutSkippedSteps) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  for (const std::string& name : yaml_files(shipped_scenarios)) {
    Scenario scenario = shipped(name);
    scenario.fallback.reset();
    EXPECT_THAT(compile(scenario, raftd).unsupported, IsEmpty()) << name;
    for (const Step& step : scenario.script.steps) EXPECT_EQ(why_skipped(step, raftd), "") << name;
  }
}

TEST(ScenarioFiles, SurvivePrintingBeforeAndAfterCompilation) {
  for (const Target& target : {load_target("raftd", ORDEAL_CONFIGS), load_target("etcd", ORDEAL_CONFIGS)}) {
    for (const std::string& name : yaml_files(shipped_scenarios)) {
      const Scenario scenario = shipped(name, target.name);
      EXPECT_TRUE(printed_and_parsed(scenario.script) == scenario.script) << to_yaml(scenario.script);
      const Script compiled = compile(scenario, target).script;
      EXPECT_TRUE(is_well_formed(compiled)) << name;
      EXPECT_TRUE(compile({printed_and_parsed(compiled)}, target).script == compiled) << to_yaml(compiled);
    }
  }
}

Names supported_by(const Target& target) {
  Names names = yaml_files(shipped_scenarios);
  std::erase_if(names,
                [&](const auto& name) { return !compile(shipped(name, target.name), target).unsupported.empty(); });
  return names;
}

TEST(ScenarioFiles, MostRunOnOtherTargetsToo) {
  const std::string server = R"(
name: x
binary: x
command: [x]
ready: {tcp: "${ip}:1"}
leader: {tcp: "${ip}:1", send: "who leads?", matches: "me"}
client: adapter
adapter: [x]
endpoint: ${ip}:1
knobs: {elections: {usual: [], without-pre-vote: [x]}, snapshots: {usual: [], often: [x]}}
)";
  Target minimal = parse_target(server, "x.yaml");
  minimal.client.operations = {"read", "write"};
  minimal.client.reads = {"linearizable"};
  EXPECT_THAT(supported_by(minimal), SizeIs(::testing::Ge(25U)));
  EXPECT_THAT(supported_by(minimal), Contains("leader-alone-has-it"));
  EXPECT_THAT(supported_by(minimal), ::testing::Not(Contains("failed-hand-over-ends"))) << "it needs transfer";
  EXPECT_THAT(supported_by(load_target("etcd", ORDEAL_CONFIGS)), SizeIs(::testing::Ge(30U)));
}

}  // namespace
}  // namespace ordeal::harness::script
