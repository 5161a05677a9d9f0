#include "harness/campaign/mutants/mutant.h"

#include <gtest/gtest.h>

#include "harness/campaign/mutants/mutant_directory.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

const std::string header =
    "Tier: T2\n"
    "Kind: bug\n"
    "Mechanism: counts half\n"
    "  of the servers\n"
    "Rule: a majority is more than half (Raft §5.2)\n"
    "Real: NuRaft ed1c153\n"
    "Plan: halves-of-four\n";
const std::string diff =
    "--- a/target-raftd/raft/quorum.cc\n"
    "+++ b/target-raftd/raft/quorum.cc\n"
    "@@ -1,3 +1,3 @@\n"
    " {\n"
    "-  return servers / 2 + 1;\n"
    "+  return servers / 2;\n"
    " }\n";

TEST(Mutant, IsWhatTheHeaderOfItsPatchSays) {
  const Mutant mutant = parse_mutant(header + "\n" + diff, "quorum-half", "quorum-half.patch");
  EXPECT_EQ(mutant.name, "quorum-half");
  EXPECT_EQ(mutant.tier, Tier::t2);
  EXPECT_EQ(mutant.kind, MutantKind::bug);
  EXPECT_EQ(mutant.mechanism, "counts half of the servers");
  EXPECT_EQ(mutant.rule, "a majority is more than half (Raft §5.2)");
  EXPECT_EQ(mutant.real, "NuRaft ed1c153");
  EXPECT_EQ(mutant.plan, "halves-of-four");
}

TEST(Mutant, RefusesAPatchWithPlaceAndCure) {
  const std::string good = header + "\n" + diff;
  const std::pair<std::string, std::string> cases[] = {
      {replaced(good, "T2", "T5"), "1: unknown tier `T5`; use T1, T2, T3, T4 or control"},
      {replaced(good, "Kind: bug", "Kind: feature"), "2: Kind is `feature`; it must be bug, equivalent or slow"},
      {replaced(good, "Rule:", "Rul:"), "5: `Rul` is not a valid header key; did you mean Rule?"},
      {replaced(good, "Real: NuRaft ed1c153\n", ""),
       "8: the header has no Real; add a line `Real: ...` above the diff"},
      {replaced(good, "Real: NuRaft ed1c153", "Real:"), "6: Real is empty; specify a value or `none`"},
      {replaced(good, "Kind: bug\n", "Kind: bug\nKind: bug\n"), "3: Kind appears twice; remove one"},
      {" lost\n" + good, "1: this indented line has no value to continue; start it with a key such as `Rule:`"},
      {header, "7: the diff is missing; the header must be followed by `--- a/FILE` and `+++ b/FILE`"},
      {replaced(good, "Kind: bug", "Kind: slow"),
       "2: Tier and Kind disagree; a control is equivalent or slow, and everything else is a bug"},
      {replaced(replaced(good, "Kind: bug", "Kind: slow"), "T2", "control"),
       "2: a control of kind slow must be named slow-NAME.patch"},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(refusal_by([&] { parse_mutant(one.first, "quorum-half", "quorum-half.patch"); }),
              "quorum-half.patch:" + one.second);
  }
}

TEST(Mutant, TiersHaveNames) {
  EXPECT_EQ(parse_tier("T3", "--tier"), Tier::t3);
  EXPECT_EQ(parse_tier("control", "--tier"), Tier::control);
  EXPECT_THROW(parse_tier("T9", "--tier"), ConfigError);
  EXPECT_THROW(parse_tier("", "--tier"), ConfigError);
}

TEST(Mutant, ItsBinaryIsAPathOrIsNamedByTheDirectoryOfMutants) {
  const TemporaryDirectory folder;
  folder.write("builds.yaml", "{prefix: fa, install: run make}");
  EXPECT_EQ(mutant_binary("lse", folder.path(), "/bin/ordeal"), "/bin/false");
  EXPECT_EQ(mutant_binary("/bin/true", folder.path(), "/bin/ordeal").filename(), "true");
  EXPECT_EQ(refusal_by([&] { mutant_binary("-x", folder.path(), "/bin/ordeal"); }),
            "the mutants are not built (/bin/fa-x is missing); run make");
}

// Checks the real mutants, so that an unreadable header or a missing plan is found here, not after an hour of scoring.
TEST(Mutant, EveryPatchOfTheRepositoryCanBeReadAndNamesAPlanThatExists) {
  const std::vector<Mutant> mutants = load_mutants(MUTANTS);
  EXPECT_GT(mutants.size(), 0U);
  for (const Mutant& mutant : mutants) {
    SCOPED_TRACE(mutant.name);
    EXPECT_NO_THROW(find_mutant_plan(mutant.plan, ORDEAL_CONFIGS));
  }
}

TEST(Mutant, APlanIsANameAScenarioOrAPath) {
  EXPECT_EQ(find_mutant_plan("kills", ORDEAL_CONFIGS), std::filesystem::path(ORDEAL_CONFIGS) / "mutants/kills.yaml");
  EXPECT_EQ(find_mutant_plan("scenarios/split-brain", ORDEAL_CONFIGS),
            std::filesystem::path(ORDEAL_CONFIGS) / "scenarios/split-brain.yaml");
  EXPECT_TRUE(std::filesystem::equivalent(find_mutant_plan("configs/quickstart.yaml", ORDEAL_CONFIGS),
                                          std::filesystem::path(ORDEAL_CONFIGS) / "quickstart.yaml"));
  for (const std::string unknown : {"kill", "scenarios/split", "configs/none.yaml"}) {
    EXPECT_THROW(find_mutant_plan(unknown, ORDEAL_CONFIGS), ConfigError) << unknown;
  }
}

}  // namespace
}  // namespace ordeal::harness
