#include "harness/cli/supported_scenarios.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/batch/import/test_importer.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/generate/best_addition.h"
#include "harness/spec/generate/growth_script.h"
#include "harness/spec/generate/mutate.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/abilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

struct Playable {
  std::string scenario;
  std::vector<std::string> obstacles;  // empty: it can be played
};

std::vector<script::Scenario> load_shipped_scenarios(const Target& target) {
  std::vector<script::Scenario> all;
  for (const std::string& name : shipped_scenarios()) all.push_back(read_scenario(name, target.name).parsed);
  return all;
}

std::vector<Playable> judge_scenarios(const std::string& target_name) {
  Target target = load_target(target_name, config_directory());
  ask_adapter(target);
  std::vector<Playable> all;
  for (const script::Scenario& scenario : load_shipped_scenarios(target))
    all.push_back(
        {.scenario = scenario.script.settings.name, .obstacles = script::compile(scenario, target).unsupported});
  return all;
}

// A reason without the line of the scenario, so that the same one is recognised in several.
std::string without_line(std::string reason) {
  if (reason.starts_with("line ")) reason.erase(0, reason.find(": ") + 2);
  return reason.substr(0, reason.find(", which"));
}

// Why the target's declarations leave nothing of a plan; empty: something is left.
std::string why_plan_excluded(const Plan& plan, const Target& target) {
  const auto& faults = plan.nemesis.faults;
  const auto is_allowed = [&](const nemesis::FaultSpec& fault) { return why_excluded(fault, target).empty(); };
  if (!faults.empty() && std::ranges::none_of(faults, is_allowed)) return why_excluded(faults.front(), target);
  return plan.any_workload ? "" : why_excluded(plan.workload, target);
}

// The files of the shipped scenarios that the target does not support, and the generated ones that cannot run.
std::set<std::filesystem::path> unsupported_scenarios(const Target& target,
                                                      const std::vector<script::Scenario>& shipped) {
  std::set<std::filesystem::path> files;
  for (const script::Scenario& scenario : shipped) {
    if (!script::compile(scenario, target).unsupported.empty())
      files.insert(config_directory() / "scenarios" / (scenario.script.settings.name + ".yaml"));
  }
  if (!script::compile({generate::random_script(0, target)}, target).unsupported.empty())
    files.emplace(random_scenario);
  if (!script::compile({generate::growth_script(0, target)}, target).unsupported.empty())
    files.emplace(growth_scenario);
  const auto can_vary = [&](const script::Scenario& one) { return generate::mutable_script(one, target).has_value(); };
  if (std::ranges::none_of(shipped, can_vary)) files.emplace(varied_scenario);
  return files;
}

}  // namespace

std::vector<ListRow> supported_scenarios(const std::string& target, const std::string& supported) {
  std::vector<ListRow> rows;
  for (const Playable& one : judge_scenarios(target)) {
    rows.push_back({target, one.scenario, one.obstacles.empty() ? supported : one.obstacles.front()});
  }
  return rows;
}

std::string table_of_supported_scenarios(const std::vector<std::string>& targets) {
  std::string table = "| target | support | scenarios |\n|---|---|---|\n";
  for (const std::string& target : targets) {
    const std::vector<Playable> all = judge_scenarios(target);
    std::vector<std::string> played;
    std::map<std::string, std::vector<std::string>> by_reason;
    for (const Playable& one : all) {
      auto& group = one.obstacles.empty() ? played : by_reason[without_line(one.obstacles.front())];
      group.push_back(fmt::format("`{}`", one.scenario));
    }
    const std::string names = played.size() == all.size() ? "all" : fmt::format("{}", fmt::join(played, ", "));
    table += fmt::format("| {} | supports {} of {} | {} |\n", target, played.size(), all.size(), names);
    for (const auto& [reason, scenarios] : by_reason) {
      table += fmt::format("| | {} | {} |\n", reason, fmt::join(scenarios, ", "));
    }
  }
  return table;
}

void leave_out_unsupported(Campaign& campaign, const std::function<void(const std::string&)>& print) {
  const auto is_growth = [](const CampaignPlan& plan) { return plan.file == growth_scenario; };
  if (campaign.deterministic && std::erase_if(campaign.plans, is_growth) > 0) {
    if (campaign.plans.empty()) throw ConfigError("the scenario growth needs real time; remove --deterministic");
    print("skipping the scenario growth, which needs real time");
  }
  std::set<std::string> targets;
  for (const BuildRecipe& build : campaign.builds) targets.insert(build.target);
  if (targets.contains("")) return;  // the scenarios then run on raftd, and each plan on its own target
  std::map<std::filesystem::path, std::size_t> refusals;
  std::vector<Target> loaded;
  for (const std::string& name : targets) {
    Target& target = loaded.emplace_back(load_target(name, config_directory()));
    if (std::ranges::none_of(campaign.plans, &CampaignPlan::is_scenario)) continue;
    ask_adapter(target);
    const std::vector<script::Scenario> shipped = load_shipped_scenarios(target);
    for (const std::filesystem::path& file : unsupported_scenarios(target, shipped)) ++refusals[file];
    if (const std::string hint = generate::best_addition(target, shipped); !hint.empty()) print("hint: " + hint);
  }
  std::erase_if(campaign.plans, [&](const CampaignPlan& entry) {
    if (entry.is_scenario) return false;
    const Plan plan = load_plan(entry.file, entry.set);
    if (std::ranges::any_of(loaded, [&](const Target& one) { return why_plan_excluded(plan, one).empty(); }))
      return false;
    print(fmt::format("skipping the plan {}: {}", entry.name, why_plan_excluded(plan, loaded.front())));
    return true;
  });
  const std::size_t left_out =
      std::erase_if(campaign.plans, [&](const CampaignPlan& plan) { return refusals[plan.file] == targets.size(); });
  if (campaign.plans.empty()) {
    throw ConfigError(fmt::format(
        "the target supports none of the campaign's scenarios; run `ordeal list scenarios --target {}` to see why",
        *targets.begin()));
  }
  if (left_out == 0) return;
  print(fmt::format("skipping {}; run `ordeal list scenarios --target {}` for the reasons",
                    counted(left_out, "unsupported scenario"), campaign.builds.front().target));
}

}  // namespace ordeal::harness
