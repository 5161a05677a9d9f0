#include "harness/spec/schema/aliases.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/campaign/campaign.h"
#include "harness/cli/file_kinds.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"
#include "harness/spec/testing/flow_yaml.h"
#include "harness/spec/testing/refusal.h"
#include "harness/spec/testing/renamed_examples.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;

// The example with all old names, and with each old name alone.
std::vector<std::string> old_spellings(std::string_view example) {
  std::vector<std::string> all{in_old_names(example)};
  for (int chosen = 0; chosen < std::ranges::count(example, '<'); ++chosen) {
    int at = 0;
    all.push_back(spelled(example, [&](auto old_name, auto name) { return at++ == chosen ? old_name : name; }));
  }
  return all;
}

std::string as_written(const std::string& yaml) {
  return flow_yaml(parse_document(yaml, "x.yaml"));
}

std::string as_renamed(const std::string& yaml, const Shape& shape) {
  return flow_yaml(with_current_names(parse_document(yaml, "x.yaml"), shape));
}

class OldNames : public testing::Test {
 protected:
  OldNames() { fs::create_directories(directory_); }
  ~OldNames() override { fs::remove_all(directory_); }

  std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
    return (directory_ / name).string();
  }
  Target target_of(const std::string& yaml) const { return load_target(write("x.yaml", yaml), ORDEAL_CONFIGS); }

  const fs::path directory_ = fs::path(testing::TempDir()) / fmt::format("old-names-{}", ::getpid());
};

TEST_F(OldNames, AllOccurInTheExamplesOfTheseTests) {
  std::multiset<std::pair<std::string_view, std::string_view>> listed, tested;
  for (const OldName& alias : old_names(file_kinds)) {
    if (!alias.where.starts_with("flag")) listed.emplace(alias.old_name, alias.name);
  }
  for (const auto example : {renamed_plan, renamed_counter_plan, renamed_target, renamed_scenario,
                             renamed_load_scenario, renamed_campaign}) {
    spelled(example, [&](auto old_name, auto name) { return tested.emplace(old_name, name)->second; });
  }
  listed.emplace("retry_at", "retry-at");  // `invoke` and `send` share a row
  tested.emplace("ends", "exits");         // `members` and `groups.members` share their description, but have two rows
  EXPECT_EQ(listed, tested);
}

TEST_F(OldNames, GiveTheSamePlanWhichIsWrittenWithCurrentNames) {
  for (const auto example : {renamed_plan, renamed_counter_plan}) {
    const Plan expected = parse_plan(in_current_names(example), "x.yaml", {});
    for (const std::string& yaml : old_spellings(example)) EXPECT_EQ(parse_plan(yaml, "x.yaml", {}), expected) << yaml;
    EXPECT_EQ(as_renamed(to_yaml(expected), plan_shape()), as_written(to_yaml(expected)));
  }
}

TEST_F(OldNames, GiveTheSameTarget) {
  const Target expected = target_of(in_current_names(renamed_target));
  for (const std::string& yaml : old_spellings(renamed_target)) EXPECT_EQ(target_of(yaml), expected) << yaml;
}

TEST_F(OldNames, AreAcceptedInTheTargetOfAStoredRun) {
  const std::string minimal = read_input_file(fs::path(CONFIG_TESTDATA) / "target_minimal.good.yaml", "target");
  EXPECT_EQ(parse_target(minimal + "peer_port: 99\n", "target.yaml").peer_port, 99);
}

TEST_F(OldNames, GiveTheSameScenarioAlsoInNestedSteps) {
  const std::string current = in_current_names(renamed_scenario);
  for (const std::string& yaml : old_spellings(renamed_scenario)) {
    EXPECT_EQ(as_renamed(yaml, script::scenario_shape()), as_written(current));
    EXPECT_EQ(script::parse_scenario(yaml, "x.yaml", "raftd").script.steps.size(), 14U);
  }
  EXPECT_EQ(as_renamed(in_old_names(renamed_load_scenario), script::scenario_shape()),
            as_written(in_current_names(renamed_load_scenario)));
}

TEST_F(OldNames, GiveTheSameCampaign) {
  for (const std::string& yaml : old_spellings(renamed_campaign)) {
    const Campaign campaign = parse_campaign(yaml, "x.yaml", ORDEAL_CONFIGS);
    EXPECT_EQ(campaign.jobs, 7);
    EXPECT_EQ(campaign.plans.at(0).file, "random");
  }
}

TEST_F(OldNames, OfFlagsBelongToOneCommand) {
  EXPECT_EQ(flag_names("run", "--run-dir"), "--run-dir,--folder");
  EXPECT_EQ(flag_names("scenario", "--run-dir"), "--run-dir,--folder");
  EXPECT_EQ(flag_names("replay", "--retarget"), "--retarget,--as-drawn");
  EXPECT_EQ(flag_names("campaign", "--jobs"), "--jobs,--at-once");
  EXPECT_EQ(flag_names("init", "--binary"), "--binary,--program");
  EXPECT_EQ(flag_names("replay", "--jobs"), "--jobs");
}

TEST_F(OldNames, AndCurrentOnesOverrideEachOtherThroughExtends) {
  const std::string base = std::string(renamed_target) + "files: {'${<folder|node-dir>}/conf': base}\n";
  constexpr std::string_view derived =
      "extends: base\n<peer_port|peer-port>: 5\n<log_alarms|log-alarms>: ~\nupgrade: {<words|extra-args>: [--newer]}\n"
      "files: {'${<folder|node-dir>}/conf': derived}\n";
  for (const bool base_is_old : {true, false}) {
    write("base.yaml", base_is_old ? in_old_names(base) : in_current_names(base));
    const Target target = target_of(base_is_old ? in_current_names(derived) : in_old_names(derived));
    EXPECT_EQ(target.peer_port, 5);
    EXPECT_THAT(target.log_alarms, testing::IsEmpty());
    EXPECT_THAT(target.upgrade->words, ElementsAre("--newer"));
    EXPECT_THAT(target.files, ElementsAre(NodeFile{"${node-dir}/conf", "derived", false}));
  }
}

TEST_F(OldNames, AndCurrentOnesOverrideEachOtherThroughSetAlsoInACampaign) {
  const std::string current = in_current_names(renamed_plan);
  for (const std::string_view change :
       {"<promises|consistency>=monotonic-reads", "nemesis.<at-once|max-concurrent>=3",
        "nemesis.faults.0.membership.<lasting|duration>=9s", "bursts={<apart|gap>: 1s}",
        "nemesis.faults=[{power-failure: {torn: <draw|random>, <lasting|duration>: 1s}}]"}) {
    SCOPED_TRACE(change);
    const Plan expected = parse_plan(current, "x.yaml", {in_current_names(change)});
    EXPECT_NE(expected, parse_plan(current, "x.yaml", {}));
    for (const bool file_is_old : {true, false}) {
      const std::string file = write("plan.yaml", file_is_old ? in_old_names(renamed_plan) : current);
      const std::string set = file_is_old ? in_current_names(change) : in_old_names(change);
      EXPECT_EQ(load_plan(file, {set}), expected);
      const std::string campaign = fmt::format("name: x\nplans: [{{plan: '{}', set: ['{}']}}]", file, set);
      const CampaignPlan entry = parse_campaign(campaign, "x.yaml", ORDEAL_CONFIGS).plans.at(0);
      EXPECT_EQ(load_plan(entry.file, entry.set), expected);
    }
  }
}

TEST_F(OldNames, AreRejectedBesideTheCurrentName) {
  EXPECT_EQ(refusal_by([] { parse_plan("name: x\nnemesis: {lasting: 1s, duration: 2s}", "x.yaml", {}); }),
            "x.yaml:2:11: lasting: this is the old name of duration, which is also set; keep only duration");
  EXPECT_THAT(refusal_by([] { parse_plan("name: x", "x.yaml", {"bursts={gap: 1s, apart: 1s}"}); }),
              EndsWith("keep only gap"));
  EXPECT_THAT(refusal_by([&] { target_of("extends: raftd\npeer-port: 1\npeer_port: 2"); }),
              EndsWith("keep only peer-port"));
  EXPECT_THAT(refusal_by([] { script::parse_scenario("teaches: a\ndescription: b", "x.yaml", "raftd"); }),
              EndsWith("keep only description"));
  EXPECT_THAT(refusal_by([] { parse_campaign("jobs: 1\nat-once: 2", "x.yaml", ORDEAL_CONFIGS); }),
              EndsWith("keep only jobs"));
}

TEST_F(OldNames, AreUnknownWhereTheyNeverExisted) {
  EXPECT_THAT(refusal_by([] { parse_plan("name: x\nlasting: 1s", "x.yaml", {}); }), HasSubstr("lasting: unknown key"));
}

TEST_F(OldNames, AreNotReplacedInKeysAndValuesThatTheUserChooses) {
  const std::pair<const Shape&, std::string_view> places[] = {
      {plan_shape(), "knobs: <|>"},
      {target_shape(), "{environment: <|>, upgrade: {environment: <|>}, files: <|>, programs: <|>}"},
      {target_shape(), "{knobs: <|>, election-timeout: <|>, http: {headers: <|>, read: {headers: <|>}}}"},
      {target_shape(), "{knobs: {disk: <|>, upgrade: <|>}, log-alarms: ['${folder}']}"},
      {script::scenario_shape(), "{knobs: <|>, extra-args: <|>, join-args: <|>, fallback: {knobs: <|>}}"},
      {script::scenario_shape(), "steps: [{note: <|>}, {repeat: {steps: [{report: <|>}]}}]"},
  };
  for (const OldName& alias : old_names(file_kinds)) {
    const std::string name(alias.old_name);
    for (const auto& [shape, place] : places) {
      const std::string yaml = spelled(place, [&](auto, auto) { return fmt::format("{{'{0}': '{0}'}}", name); });
      EXPECT_EQ(as_renamed(yaml, shape), as_written(yaml));
    }
    EXPECT_EQ(parse_plan("name: x", "x.yaml", {fmt::format("knobs.{0}={0}", name)}).knobs.at(name), name);
  }
}

TEST_F(OldNames, DoNotOccurInShippedFiles) {
  int files = 0;
  for (const auto& file : fs::recursive_directory_iterator(ORDEAL_CONFIGS)) {
    if (file.path().extension() != ".yaml") continue;
    SCOPED_TRACE(file.path());
    ++files;
    std::string yaml = read_input_file(file.path(), "file");
    std::erase(yaml, '@');  // around the placeholders of `ordeal init`
    EXPECT_EQ(with_current_variables(yaml), yaml);
    for (const FileKind& kind : file_kinds) {
      EXPECT_EQ(as_renamed(yaml, kind.shape()), as_written(yaml));
    }
    if (find(parse_document(yaml, "x.yaml"), "plans") == nullptr) continue;
    for (const CampaignPlan& plan : parse_campaign(yaml, file.path(), ORDEAL_CONFIGS).plans) {
      EXPECT_EQ(current_name(AliasScope::scenario_name, "", plan.name), plan.name);
      for (const OldName& alias : old_names(file_kinds)) {
        if (!alias.where.starts_with("plan")) continue;
        EXPECT_THAT(plan.set, testing::Not(testing::Contains(HasSubstr(std::string(alias.old_name)))));
      }
    }
  }
  EXPECT_GT(files, 100);
}

}  // namespace
}  // namespace ordeal::harness
