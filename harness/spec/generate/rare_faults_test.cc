// Every kind of fault gets a turn in a search.

#include <gmock/gmock.h>

#include <set>
#include <string>

#include "harness/spec/generate/profile.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/generate/run_source.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness::script {
namespace {

std::vector<Script> first_scripts(const std::string& target_name, std::uint64_t seeds,
                                  Script (*generator)(std::uint64_t, const Capabilities&)) {
  const Target target = load_target(target_name, ORDEAL_CONFIGS);
  std::vector<Script> scripts;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) scripts.push_back(generator(seed, target));
  return scripts;
}

std::set<std::string> kinds_injected_by(const Script& script) {
  std::set<std::string> kinds;
  for (const Step& step : script.steps) {
    if (const auto* inject = std::get_if<Inject>(&step.action)) kinds.insert(nemesis::kind_of(inject->fault));
    if (std::holds_alternative<ChangeMember>(step.action)) kinds.emplace(nemesis::Membership::name);
  }
  return kinds;
}

TEST(Generators, UseEveryKindOfFault) {
  std::vector<std::string_view> unused = nemesis::kinds_of_faults();
  for (const RunSource& source : run_sources()) {
    if (!source.is_search) continue;
    for (const char* target : {"raftd-names", "etcd"}) {
      for (const Script& script : first_scripts(target, 24, source.generate)) {
        for (const std::string& kind : kinds_injected_by(script)) std::erase(unused, kind);
      }
    }
  }
  EXPECT_THAT(unused, ::testing::IsEmpty());
}

TEST(StorageScript, InjectsEveryRareFaultWithinElevenConsecutiveSeeds) {
  const std::vector<Script> scripts = first_scripts("raftd-names", 30, generate::storage_script);
  for (std::size_t first = 0; first + 11 <= scripts.size(); ++first) {
    std::set<std::string> kinds;
    for (std::size_t at = first; at < first + 11; ++at) kinds.merge(kinds_injected_by(scripts[at]));
    EXPECT_THAT(kinds, ::testing::IsSupersetOf({"transfer", "disk-full", "io-error", "crash-loop", "stop", "starve",
                                                "upgrade", "dns-failure"}))
        << first;
  }
}

// A correct system may be unable to roll back, and may cache a failed lookup.
TEST(StorageScript, KeepsAnUpgradeAndRestartsANodeAfterADnsFailure) {
  for (const Script& script : first_scripts("raftd-names", 40, generate::storage_script)) {
    Names may_have_cached;
    for (const Step& step : script.steps) {
      EXPECT_TRUE(may_have_cached.empty() || awaited<Leader>(step) == nullptr) << script.description;
      const auto* inject = std::get_if<Inject>(&step.action);
      if (inject == nullptr) continue;
      const std::string kind = nemesis::kind_of(inject->fault);
      EXPECT_TRUE(kind != "upgrade" || std::get<nemesis::Upgrade>(inject->fault).keep) << script.description;
      if (kind == "dns-failure") may_have_cached = inject->nodes;
      if ((kind == "kill" || kind == "power-failure") && inject->nodes == may_have_cached) may_have_cached.clear();
    }
  }
}

TEST(Case, GetsTurnsByItsWeightUnlessTheTargetLacksWhatItNeeds) {
  using generate::Case;
  constexpr Case cases[]{{"a", 0, 3}, {"b", Case::actions, 2}, {"c", Case::transfer, 2}, {"d"}, {"e", 0, 0}};
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  std::string names;
  for (std::uint64_t turn = 0; turn < 12; ++turn) names += generate::case_at(turn, cases, target)->name;
  EXPECT_EQ(names, "acdacaacdaca");
}

}  // namespace
}  // namespace ordeal::harness::script
