#include "harness/cli/playable_scenarios.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/cli/program.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/run/load/run_adapter.h"
#include "harness/script/scenario.h"

namespace ordeal::harness {
namespace {

struct Playable {
  std::string scenario;
  std::vector<std::string> obstacles;  // empty: it can be played
};

std::vector<Playable> judge_scenarios(const std::string& target_name) {
  Target target = load_target(target_name, config_folder());
  ask_adapter(target);
  std::vector<Playable> all;
  const std::filesystem::path folder = config_folder() / "scenarios";
  for (const std::string& name : yaml_files(folder)) {
    const std::filesystem::path file = folder / (name + ".yaml");
    const auto scenario = script::parse_scenario(read_input_file(file, "scenario"), file.string(), target.name);
    all.push_back({.scenario = name, .obstacles = script::compile(scenario, target).unsupported});
  }
  return all;
}

// A reason without the line of the scenario, so that the same one is recognised in several.
std::string without_line(std::string reason) {
  if (reason.starts_with("line ")) reason.erase(0, reason.find(": ") + 2);
  return reason.substr(0, reason.find(", which"));
}

}  // namespace

std::vector<ListRow> playable_scenarios(const std::string& target, const std::string& supported) {
  std::vector<ListRow> rows;
  for (const Playable& one : judge_scenarios(target)) {
    rows.push_back({target, one.scenario, one.obstacles.empty() ? supported : one.obstacles.front()});
  }
  return rows;
}

std::string table_of_playable_scenarios(const std::vector<std::string>& targets) {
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

std::size_t leave_out_unplayable(Campaign& campaign) {
  std::set<std::string> targets;
  for (const CampaignBuild& build : campaign.builds) targets.insert(build.target);
  // Without a target they are played on raftd, which plays all.
  if (targets.contains("") || std::ranges::none_of(campaign.plans, &CampaignPlan::is_scenario)) return 0;
  std::map<std::filesystem::path, std::size_t> refusals;
  for (const std::string& target : targets) {
    for (const Playable& one : judge_scenarios(target)) {
      if (!one.obstacles.empty()) ++refusals[config_folder() / "scenarios" / (one.scenario + ".yaml")];
    }
  }
  const std::size_t left_out =
      std::erase_if(campaign.plans, [&](const CampaignPlan& plan) { return refusals[plan.file] == targets.size(); });
  if (campaign.plans.empty()) {
    throw ConfigError(fmt::format(
        "the target supports none of the campaign's scenarios; run `ordeal list scenarios --target {}` to see why",
        *targets.begin()));
  }
  return left_out;
}

}  // namespace ordeal::harness
