#include "harness/campaign/fitted_campaign.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "harness/batch/import/test_importer.h"
#include "harness/batch/run_batch.h"
#include "harness/campaign/ledger.h"
#include "harness/campaign/sweep/sweep.h"
#include "harness/cluster/builds/build_files.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/logs/log_marks.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/program.h"
#include "harness/spec/generate/best_addition.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

std::chrono::nanoseconds generated_timeout(const CampaignPlan& plan, const Target& target) {
  const Pace pace = pace_of(target);
  if (plan.source().measures_growth)  // up to 72 cycles of several elections each
    return pace.stretch(std::chrono::minutes(30)) + 300 * pace.extra_outage + target.growth.released_within;
  // Any other generated script restarts nodes dozens of times.
  return pace.stretch(RunLimits().timeout) + 100 * pace.extra_outage + 100 * pace.request_timeout({}) +
         4 * command_time_limit(target);
}

// Why nothing is left of a plan without what is ruled out in this way; empty: something is left.
std::string why_ruled_out(const CampaignPlan& entry, const Capabilities& capabilities, Lack::Kind kind) {
  script::Script script{.settings = load_plan(entry.file, entry.set)};
  for (const script::Obstacle& obstacle : fit(script, capabilities, {.faults = true}).obstacles) {
    if (obstacle.lack.kind == kind && (!obstacle.setting.empty() || !script.settings.any_workload))
      return obstacle.text;
  }
  return "";
}

// The files of the shipped scenarios that cannot run, and the names of the other sources that cannot.
std::set<std::filesystem::path> unsupported_scenarios(const Capabilities& capabilities,
                                                      const std::vector<script::Scenario>& shipped) {
  std::set<std::filesystem::path> files;
  for (const script::Scenario& scenario : shipped) {
    if (!script::compile(scenario, capabilities).unsupported.empty())
      files.insert(config_directory() / "scenarios" / (scenario.script.settings.name + ".yaml"));
  }
  for (const RunSource& source : run_sources()) {
    const auto generator = source.measures_growth ? source.generate : generate::random_script;
    if (!script::compile({generator(0, capabilities)}, capabilities).unsupported.empty()) files.emplace(source.name);
  }
  return files;
}

// Removes the shipped plans and scenarios that this machine cannot run. Those of the user fail with the reason.
void leave_out_unavailable(Campaign& campaign, const std::function<void(const std::string&)>& print) {
  if (machine_gaps().empty()) return;
  const Target target = load_target(
      campaign.builds.front().target.empty() ? Plan().target : campaign.builds.front().target, config_directory());
  const Capabilities here(target, {machine_gaps()});
  const std::vector<script::Scenario> shipped = load_shipped_scenarios(target);
  const std::set<std::filesystem::path> never_supported = unsupported_scenarios(target, shipped),
                                        unsupported = unsupported_scenarios(here, shipped);
  std::vector<CampaignPlan> kept = campaign.plans;
  const std::size_t left_out = std::erase_if(kept, [&](const CampaignPlan& entry) {
    if (entry.is_scenario) return unsupported.contains(entry.file) && !never_supported.contains(entry.file);
    return is_shipped(entry.file) && load_plan(entry.file, entry.set).hosts.empty() &&
           !why_ruled_out(entry, here, Lack::Kind::machine).empty();
  });
  if (left_out == 0 || kept.empty()) return;
  campaign.plans = std::move(kept);
  print(fmt::format("skipping {} whose faults this machine lacks; see `ordeal doctor`", counted(left_out, "test")));
}

// Removes the shipped scenarios that make a certain node the leader, if `transfer` does not name the successor. Another
// node would often win, and the run would be inconclusive.
void leave_out_named_successors(Campaign& campaign, const Target& target,
                                const std::function<void(const std::string&)>& print) {
  if (!target.transfer) return;
  const ProbeSpec& probe = target.transfer->question;
  std::string text = fmt::format("{} {} {} {} {}", probe.request.url, probe.request.body, probe.address, probe.send,
                                 fmt::join(probe.command, " "));
  for (const HeaderTemplate& header : probe.request.headers) text += header.value;
  if (text.find("${member.") != std::string::npos) return;
  const auto names_successor = [](const script::Step& step) {
    const auto* transfer = std::get_if<script::TransferLeadership>(&step.action);
    return transfer != nullptr && transfer->expect == script::Expect::done;
  };
  std::vector<CampaignPlan> kept = campaign.plans;
  for (const script::Scenario& scenario : load_shipped_scenarios(target)) {
    if (std::ranges::none_of(script::compile(scenario, target).script.steps, names_successor)) continue;
    const std::filesystem::path file = config_directory() / "scenarios" / (scenario.script.settings.name + ".yaml");
    std::erase_if(kept, [&](const CampaignPlan& plan) { return plan.file == file; });
  }
  if (kept.empty() || kept.size() == campaign.plans.size()) return;
  print(fmt::format("skipping {} in which a certain node must become leader; `transfer` does not use ${{member.id}}",
                    counted(campaign.plans.size() - kept.size(), "scenario")));
  campaign.plans = std::move(kept);
}

// The target never served, or it failed after a system call that the simulator lacks.
bool may_be_due_to_simulator(const RunOutcome& failure) {
  if (commands_finding(*failure.results) != nullptr) return failure.log.find(refusal_mark) != std::string::npos;
  return first_failure(*failure.results).kind != FailureKind::inconsistency &&
         (all_operations(*failure.results).ok == 0 || failure.log.find(refusal_mark) != std::string::npos);
}

// The script of a sweep may end with requests in flight.
script::Script with_all_responses(script::Script open) {
  using enum checker::EventType;
  script::Scope scope(open.settings);
  for (const script::Step& step : open.steps) scope.add(step);
  for (const std::string& request : scope.defined(script::Name::Kind::request))
    open.steps.push_back({script::Receive{request, {.types = {ok, fail, info}}}});
  return open;
}

// A short simulated test, and its counterpart in real time.
std::pair<Test, Test> trial_tests(const Test& sample) {
  const SweepSubject subject{sample, generate::short_scripts(0, sample.capabilities())};
  return {subject.test_of({0, {generate::survey_of(nemesis::EventKind::thread)}}),
          with_script(sample, generate::for_load_of(sample.capabilities(),
                                                    with_all_responses(subject.scripts.front().script)))};
}

// It elects, replicates and restarts. A target that needs longer for that would get too few simulated runs.
SimulationTrial simulate_briefly(const TestSource& source, const std::filesystem::path& directory) {
  constexpr std::chrono::seconds max_time{45};
  std::filesystem::remove_all(directory);
  const RunSpec sample = source.run(0);
  if (!sample.rejection.empty()) return {false, sample.rejection};
  const std::pair<Test, Test> tests = trial_tests(sample.test);
  const RunSpec run{.test = tests.first, .directory = directory};
  SimulationTrial trial{false, "it took more than " + duration_text(max_time)};
  const auto finished = [&](const RunSpec& ended, const RunOutcome& reported) {
    const RunOutcome outcome = with_proven_violation(ended, reported);
    trial = {is_conclusive(outcome.status), outcome.reason, outcome};
  };
  run_in_order({run}, finished, BatchOptions().within(max_time));
  if (trial.outcome.status == RunStatus::failed && may_be_due_to_simulator(trial.outcome)) {
    trial = {false, trial.problem};
    RunSpec real{.test = tests.second, .directory = directory.native() + "-real-time"};
    const auto confirm = [&](const RunSpec&, const RunOutcome& outcome) {
      if (outcome.status != RunStatus::failed) return;
      trial.outcome = outcome;
      std::filesystem::remove_all(directory);
      std::filesystem::rename(real.directory, directory);
    };
    run_in_order({real}, confirm, {});
    std::filesystem::remove_all(real.directory);
  }
  if (trial.problem.empty()) std::filesystem::remove_all(directory);
  return trial;
}

}  // namespace

TestRequest request_of(const Campaign& campaign, const CampaignPlan& plan, const BuildRecipe& build) {
  return {.format = plan.is_scenario ? TestFormat::scenario : TestFormat::plan,
          .name = plan.source().is_sweep ? "random" : plan.file.string(),
          .target = build.target,
          .seed = 1,
          .overrides = plan.set,
          .deterministic = campaign.deterministic,
          .compact = true,
          .is_in_suite = true};
}

void fit_campaign(Campaign& campaign, std::size_t build, const std::filesystem::path& binary, TestImporter& importer) {
  std::map<std::string, std::size_t> targets;  // each plan may name its own
  for (CampaignPlan& plan : campaign.plans) {
    TestRequest request = request_of(campaign, plan, campaign.builds[build]);
    request.binary = binary;
    const Test sample = importer.validate(request);
    std::vector<std::filesystem::path>& files = campaign.builds[build].files;
    if (files.empty()) files = build_files(sample.target.target, sample.build);
    plan.timeout = std::max(plan.timeout, generated_timeout(plan, sample.target.target));
    const auto profile = [&importer, request, name = plan.name,
                          target = sample.target.target](std::uint64_t seed) mutable {
      request.seed = seed;
      try {
        return profile_of(importer.preview(request), name, target);
      } catch (const ConfigError&) {
        return RunProfile{.features = {{"of " + name}}};  // the run reports the error
      }
    };
    const std::size_t number = targets.try_emplace(sample.target.source, targets.size() + 1).first->second;
    const std::string identity = fmt::format("build-{}-target-{}", build + 1, number);
    campaign.identities.try_emplace(identity, sample);
    plan.fits[build] = {
        .source = {request, std::bind_front(&TestImporter::load, &importer)}, .profile = profile, .identity = identity};
  }
}

SimulationTrial try_simulation(Campaign& campaign, std::size_t build, const std::filesystem::path& directory) {
  std::optional<SimulationTrial> trial;
  for (CampaignPlan& plan : campaign.plans) {
    if (!plan.source().needs_simulation() && !(campaign.mixes_modes && plan.is_scenario)) continue;
    PlanFit& fit = plan.fits.at(build);
    if (!trial) trial = campaign.deterministic ? SimulationTrial() : simulate_briefly(fit.source, directory);
    fit.can_simulate = trial->can_simulate;
  }
  return trial.value_or(SimulationTrial());
}

void leave_out_unsupported(Campaign& campaign, const std::function<void(const std::string&)>& print) {
  const auto is_growth = [](const CampaignPlan& plan) { return plan.source().measures_growth; };
  if (campaign.deterministic && std::erase_if(campaign.plans, is_growth) > 0) {
    if (campaign.plans.empty()) throw ConfigError("the scenario growth needs real time; remove --deterministic");
    print("skipping the scenario growth, which needs real time");
  }
  std::set<std::string> targets;
  for (const BuildRecipe& build : campaign.builds) targets.insert(build.target);
  if (!campaign.deterministic) leave_out_unavailable(campaign, print);
  if (targets.contains("")) return;  // the scenarios then run on raftd, and each plan on its own target
  std::map<std::filesystem::path, std::size_t> refusals;
  std::vector<Target> loaded;
  for (const std::string& name : targets) {
    Target& target = loaded.emplace_back(load_target(name, config_directory()));
    if (std::ranges::none_of(campaign.plans, &CampaignPlan::is_scenario)) continue;
    ask_adapter(target);
    const std::vector<script::Scenario> shipped = load_shipped_scenarios(target);
    for (const std::filesystem::path& file : unsupported_scenarios(target, shipped)) ++refusals[file];
    if (!sends_requests(target)) continue;  // no key would let the shipped scenarios run
    if (const std::string hint = generate::best_addition(target, shipped); !hint.empty()) print("hint: " + hint);
  }
  std::erase_if(campaign.plans, [&](const CampaignPlan& entry) {
    if (entry.is_scenario) return false;
    const auto why = [&](const Target& target) { return why_ruled_out(entry, target, Lack::Kind::excluded); };
    if (std::ranges::count(loaded, "", why) > 0) return false;
    print(fmt::format("skipping the plan {}: {}", entry.name, why(loaded.front())));
    return true;
  });
  const std::size_t left_out =
      std::erase_if(campaign.plans, [&](const CampaignPlan& plan) { return refusals[plan.file] == targets.size(); });
  if (campaign.plans.empty()) {
    throw ConfigError(fmt::format(
        "the target supports none of the campaign's scenarios; run `ordeal list scenarios --target {}` to see why",
        *targets.begin()));
  }
  if (loaded.size() == 1) leave_out_named_successors(campaign, loaded.front(), print);
  if (left_out == 0) return;
  print(fmt::format("skipping {}; run `ordeal list scenarios --target {}` for the reasons",
                    counted(left_out, "unsupported scenario"), campaign.builds.front().target));
}

}  // namespace ordeal::harness
