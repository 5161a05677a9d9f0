#include "harness/cli/fitted_campaign.h"

#include <algorithm>
#include <map>
#include <memory>

#include "harness/batch/import/test_importer.h"
#include "harness/run/process/program.h"
#include "harness/batch/import/target_binary.h"
#include "harness/cluster/build_files.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/config/open_choices.h"
#include "harness/generate/from_plan.h"
#include "harness/generate/growth_script.h"
#include "harness/generate/mutate.h"
#include "harness/generate/random_script.h"
#include "harness/run/load/run_adapter.h"
#include "harness/script/scenario.h"

namespace ordeal::harness {
namespace {

PlanFit::Profile plan_profile(const CampaignPlan& entry, const FittedPlan& fitted) {
  return [name = entry.name, fitted](std::uint64_t seed) {
    Plan plan = fitted.open_plan;
    plan.seed = seed;
    draw_open_choices(plan, fitted.target);
    return profile_of(from_plan(plan, schedule_of(plan)), name, fitted.target);
  };
}

script::Scenario scenario_in(const std::filesystem::path& file, const Target& target) {
  return script::parse_scenario(read_input_file(file, "scenario"), file, target.name);
}

// Generates the same scripts as `ordeal scenario` does.
PlanFit::Profile scenario_profile(const CampaignPlan& entry, const script::Names& left_out, const Target& target) {
  if (!is_generated_scenario(entry.file.native())) {
    const RunProfile profile = profile_of(compile(scenario_in(entry.file, target), target).script, entry.name, target);
    return [profile](std::uint64_t) { return RunProfile(profile); };
  }
  if (entry.file != varied_scenario) {
    const auto generator = entry.file == growth_scenario ? generate::growth_script : generate::random_script;
    return [name = entry.name, generator, target](std::uint64_t seed) {
      return profile_of(generator(seed, target), name, target);
    };
  }
  const std::filesystem::path directory = config_folder() / "scenarios";
  script::Names bases = yaml_files(directory);
  for (const std::string& name : left_out) std::erase(bases, name);
  const auto parsed = std::make_shared<std::map<std::string, script::Scenario>>();
  return [name = entry.name, directory, bases, parsed, target](std::uint64_t seed) {
    const auto load = [&](const std::string& base) {
      if (!parsed->contains(base)) parsed->emplace(base, scenario_in(directory / (base + ".yaml"), target));
      return parsed->at(base);
    };
    try {
      return profile_of(generate::mutate_one_of(bases, load, seed, target), name, target);
    } catch (const ConfigError&) {
      return RunProfile{.features = {{"of " + name}}};  // the run itself reports that nothing can be varied
    }
  };
}

std::vector<std::filesystem::path> files_of_build(Target target, const std::filesystem::path& binary) try {
  target.version.reset();  // the runs check it, once per batch
  return build_files(target, target_binary(binary, target));
} catch (const ConfigError&) {
  return {};  // each run reports this error
}

}  // namespace

void fit_campaign(Campaign& campaign, std::size_t build, const std::filesystem::path& binary, Calibrator& calibrator) {
  const std::string& target = campaign.builds[build].target;
  TargetFile for_scenarios = load_target_file(target.empty() ? "raftd" : target, config_folder());
  std::string calibration;
  if (std::ranges::any_of(campaign.plans, &CampaignPlan::is_scenario)) {
    ask_adapter(for_scenarios.target);
    if (!for_scenarios.target.calibration)
      calibration = calibrator.apply(for_scenarios, target_binary(binary, for_scenarios.target), /*may_measure=*/true);
  }
  std::vector<std::filesystem::path>& files = campaign.builds[build].files;
  for (CampaignPlan& plan : campaign.plans) {
    RunLimits limits;
    if (plan.is_scenario) {
      if (files.empty()) files = files_of_build(for_scenarios.target, binary);
      limits = limits_of_scenario(plan.file, for_scenarios.target);
      plan.fits[build] = {calibration, scenario_profile(plan, campaign.left_out, for_scenarios.target)};
    } else {
      std::vector<std::string> overrides = plan.set;
      if (!target.empty()) overrides.push_back("target=" + target);
      const FittedPlan fitted = fitted_plan(plan.file, overrides, 1, binary, &calibrator);
      if (files.empty()) files = files_of_build(fitted.target, binary);
      limits = limits_of(fitted.plan);
      plan.fits[build] = {fitted.calibration, plan_profile(plan, fitted)};
    }
    plan.limits = {.timeout = std::max(plan.limits.timeout, limits.timeout), .uses_hosts = limits.uses_hosts};
  }
}

}  // namespace ordeal::harness
