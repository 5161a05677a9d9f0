#include "harness/campaign/campaign.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/config/aliases.h"
#include "harness/config/input_file.h"
#include "harness/config/path_setting.h"
#include "harness/config/plan.h"
#include "harness/config/reader.h"
#include "harness/config/suggestion.h"
#include "harness/config/target.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

bool is_path(const std::string& name) {
  return name.find('/') != std::string::npos || name.ends_with(".yaml");
}

fs::path file_of(const Setting& setting, const fs::path& folder, const char* noun) {
  const std::string name = name_or_path_of(setting);
  const fs::path file = is_path(name) ? fs::path(name) : folder / (name + ".yaml");
  if (fs::exists(file)) return file;
  if (is_path(name))
    refuse(setting, fmt::format("{} does not exist; specify the path of a {}", described(setting), noun));
  const std::vector<std::string> known = yaml_files(folder);
  refuse(setting, fmt::format("{} is not a {} in {}; {}", described(setting), noun, folder.string(),
                              suggestion(name, {known.begin(), known.end()})));
}

std::vector<std::string> texts_of(const Setting& setting, std::string_view example) {
  std::vector<std::string> texts;
  for (const Setting& item : items_of(setting, example)) texts.push_back(text_of(item));
  return texts;
}

// All scenarios together come as often as a single plan with that weight, and each of them at most so many times.
void add_scenarios(const Setting& setting, double weight, int times, const fs::path& folder,
                   std::vector<CampaignPlan>& plans) {
  const std::string_view name = current_name(AliasScope::scenario_name, "", setting.node.text);
  if (is_generated_scenario(name)) {
    // The name stays as written, so that it matches the runs that are already in the store.
    plans.push_back({.name = setting.node.text, .file = name, .is_scenario = true, .weight = weight, .times = times});
    return;
  }
  std::vector<fs::path> files;
  if (name == "all") {
    for (const std::string& shipped : yaml_files(folder)) files.push_back(folder / (shipped + ".yaml"));
  } else {
    files.push_back(file_of(setting, folder, "scenario"));
  }
  for (const fs::path& file : files) {
    plans.push_back({.name = file.stem().string(),
                     .file = file,
                     .is_scenario = true,
                     .weight = weight / static_cast<double>(files.size()),
                     .times = times});
  }
}

// The plan once for each kind of fault that its target offers, with that kind alone. They share its weight.
void add_each_fault(const CampaignPlan& plan, const fs::path& configs, std::vector<CampaignPlan>& plans) {
  const Plan loaded = load_plan(plan.file, plan.set);
  const Target target = load_target(loaded.target, configs);
  std::vector<std::string_view> kinds;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (offers(target, {Spec{}})) kinds.push_back(Spec::Fault::name);
  });
  for (const std::string_view kind : kinds) {
    CampaignPlan& alone = plans.emplace_back(plan);
    alone.name = fmt::format("{}/{}", plan.name, kind);
    alone.weight /= static_cast<double>(kinds.size());
    alone.set.push_back(fmt::format("nemesis.faults=[{}]", kind));
  }
}

void add_plans(const Setting& item, const fs::path& configs, std::vector<CampaignPlan>& plans) {
  if (item.node.kind == YamlNode::Kind::scalar) {
    const fs::path file = file_of(item, configs, "plan");
    plans.push_back({.name = file.stem().string(), .file = file});
    return;
  }
  const Section section(item, {"plan", "scenario", "name", "weight", "times", "set", "each-fault"});
  const auto weight = section.find("weight");
  const double share = weight ? rate_of(*weight) : 1;
  if (share <= 0) refuse(*weight, "must be greater than 0; remove the entry to disable it");
  const auto limit = section.find("times");
  const int times = limit ? static_cast<int>(whole_number_of(*limit, 1, 1'000'000)) : 0;
  if (const auto scenario = section.find("scenario")) {
    for (const char* key : {"plan", "name", "set", "each-fault"}) {
      if (const auto other = section.find(key))
        refuse(*other, "applies only to plans, but this entry is a scenario; remove the key");
    }
    return add_scenarios(*scenario, share, times, configs / "scenarios", plans);
  }
  const Setting named =
      section.require("plan", "specify a plan or a scenario, such as {plan: quickstart} or {scenario: all}");
  CampaignPlan plan{.name = {}, .file = file_of(named, configs, "plan"), .weight = share, .times = times};
  const auto name = section.find("name");
  plan.name = name ? text_of(*name) : plan.file.stem().string();
  if (const auto set = section.find("set")) plan.set = texts_of(*set, "[nodes=3, duration=30s]");
  const auto each_fault = section.find("each-fault");
  if (each_fault && truth_of(*each_fault)) return add_each_fault(plan, configs, plans);
  plans.push_back(std::move(plan));
}

CampaignBuild build_of(const Setting& item) {
  if (item.node.kind == YamlNode::Kind::scalar) {
    const std::string binary = text_of(item);
    return {.name = fs::path(binary).filename().string(), .binary = binary};
  }
  const Section section(item, {"name", "target", "binary", "command", "repository", "revision"});
  const auto text = [&](const char* key) {
    const auto found = section.find(key);
    return found ? text_of(*found) : std::string();
  };
  const auto target = section.find("target");
  CampaignBuild build{
      .name = text_of(section.require("name", "add the name that reports show for this build, such as name: main")),
      .target = target ? name_or_path_of(*target) : "",
      .binary = text("binary"),
      .command = text("command"),
      .repository = text("repository"),
      .revision = text("revision")};
  if (build.revision.empty() != build.repository.empty()) {
    refuse(item, "sets only one of `repository` and `revision`; set both or neither");
  }
  if (build.binary.empty() && (!build.command.empty() || !build.revision.empty())) {
    refuse(item, "does not specify which binary the build produces; add binary: PATH");
  }
  return build;
}

std::vector<CampaignBuild> builds_of(const Section& section) {
  const auto builds = section.find("builds"), targets = section.find("targets");
  if (builds && targets)
    refuse(*targets, "cannot be combined with `builds`; add {name: ..., target: ...} entries to `builds` instead");
  std::vector<CampaignBuild> all;
  if (builds) {
    for (const Setting& item : items_of(*builds, "[{name: main, binary: main/raftd}]")) all.push_back(build_of(item));
  } else if (targets) {
    for (const Setting& item : items_of(*targets, "[raftd, etcd]")) {
      const std::string name = name_or_path_of(item);
      all.push_back({.name = is_path(name) ? fs::path(name).stem().string() : name, .target = name});
    }
  } else {
    all.push_back({.name = "as installed"});
  }
  for (auto one = all.begin(); one != all.end(); ++one) {
    if (std::any_of(all.begin(), one, [&](const CampaignBuild& other) { return other.name == one->name; })) {
      refuse(builds ? *builds : *targets,
             fmt::format("duplicate name \"{}\"; give each entry a unique name", one->name));
    }
  }
  return all;
}

KeepRules keep_rules(const Setting& setting) {
  const Section section(setting, {"failures", "age", "size", "free"});
  KeepRules keep;
  if (const auto failures = section.find("failures")) {
    keep.failures = static_cast<int>(whole_number_of(*failures, 1, 1'000'000));
  }
  if (const auto age = section.find("age")) keep.age = duration_of(*age);
  if (const auto size = section.find("size")) keep.size = size_of(*size);
  if (const auto free = section.find("free")) keep.free = size_of(*free);
  return keep;
}

}  // namespace

std::chrono::nanoseconds explain_budget(const Campaign& campaign, std::chrono::duration<double> searched) {
  using std::chrono::seconds;
  const seconds share = std::min(floor<seconds>(searched / 5), seconds(600));
  return campaign.explain.value_or(share < seconds(10) ? seconds(0) : share);
}

Campaign parse_campaign(std::string_view yaml, const std::string& file, const fs::path& config_folder) {
  const YamlNode root = with_current_names(parse_document(yaml, file), AliasScope::campaign);
  if (find(root, "nemesis") != nullptr) {
    refuse({file, 0, 0}, "",
           "is a plan, not a campaign; run it with `ordeal run`, or list it under `plans` in a campaign file");
  }
  const Section section({root, ""}, {"name", "plans", "builds", "targets", "seeds", "seed", "budget", "jobs", "replays",
                                     "explain", "shrink", "keep", "known", "deterministic"});
  Campaign campaign;
  const Setting name = section.require("name", "add a name for the campaign, such as name: nightly");
  campaign.name = text_of(name);
  if (campaign.name.find_first_of("/\n") != std::string::npos || campaign.name.front() == '.') {
    refuse(name, fmt::format("{} cannot be used as a directory name; use a name such as nightly", described(name)));
  }
  const Setting plans = section.require("plans", "list the plans to run, such as plans: [swarm, quickstart]");
  for (const Setting& item : items_of(plans, "[swarm, {scenario: all}]")) {
    add_plans(item, config_folder, campaign.plans);
  }
  campaign.builds = builds_of(section);
  if (const auto seeds = section.find("seeds")) {
    for (const Setting& item : items_of(*seeds, "[1, 2, 3]")) campaign.seeds.push_back(seed_of(item));
  }
  if (const auto seed = section.find("seed")) campaign.seed = seed_of(*seed);
  if (const auto budget = section.find("budget")) campaign.budget = duration_of(*budget);
  const auto jobs = section.find("jobs");
  if (jobs && jobs->node.text != "auto") {
    campaign.jobs = static_cast<int>(whole_number_of(*jobs, 1, 1000));
  }
  if (const auto replays = section.find("replays")) {
    campaign.replays = static_cast<int>(whole_number_of(*replays, 0, 1000));
  }
  if (const auto explain = section.find("explain"))
    campaign.explain = is_the_word(*explain, "no") ? std::chrono::seconds(0) : duration_of(*explain);
  if (const auto shrink = section.find("shrink")) campaign.shrink = duration_of(*shrink);
  if (const auto deterministic = section.find("deterministic")) campaign.deterministic = truth_of(*deterministic);
  if (const auto keep = section.find("keep")) campaign.keep = keep_rules(*keep);
  if (const auto known = section.find("known")) campaign.known = file_path_of(*known);
  return campaign;
}

}  // namespace ordeal::harness
