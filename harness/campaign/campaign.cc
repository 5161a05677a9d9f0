#include "harness/campaign/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/keys.h"
#include "harness/spec/schema/path_setting.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/target.h"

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

double share_of(const Setting& setting) {
  const std::optional<double> share = parse_decimal<double>(text_of(setting));
  if (!share || !std::isfinite(*share))
    refuse(setting, fmt::format("{} is not a number, such as 30", described(setting)));
  return *share;
}

// All scenarios together come as often as a single plan with that weight, and each of them at most so many times.
void add_scenarios(const Setting& setting, const CampaignPlan& entry, const fs::path& folder,
                   std::vector<CampaignPlan>& plans) {
  const std::string& name = setting.node.text;
  if (!source_named(name).name.empty()) {
    plans.push_back({.name = name,
                     .file = name,
                     .is_scenario = true,
                     .weight = entry.weight,
                     .share = entry.share,
                     .times = entry.times,
                     .aims = entry.aims});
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
                     .weight = entry.weight / static_cast<double>(files.size()),
                     .share = entry.share / static_cast<double>(files.size()),
                     .times = entry.times});
  }
}

// The plan once for each kind of fault that its target offers, with that kind alone. They share its weight.
void add_each_fault(const CampaignPlan& plan, const fs::path& configs, std::vector<CampaignPlan>& plans) {
  const Plan loaded = load_plan(plan.file, plan.set);
  const Target target = load_target(loaded.target, configs);
  std::vector<std::string_view> kinds;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Capabilities(target).can({Spec{}})) kinds.push_back(Spec::Fault::name);
  });
  for (const std::string_view kind : kinds) {
    CampaignPlan& alone = plans.emplace_back(plan);
    alone.name = fmt::format("{}/{}", plan.name, kind);
    alone.weight /= static_cast<double>(kinds.size());
    alone.share /= static_cast<double>(kinds.size());
    alone.set.push_back(fmt::format("nemesis.faults=[{}]", kind));
  }
}

Campaign read_campaign(std::string_view yaml, const std::string& file, const fs::path& configs, int depth);

void add_campaign(const Setting& setting, double weight, const fs::path& configs, int depth,
                  std::vector<CampaignPlan>& plans) {
  constexpr int max_depth = 8;
  if (depth == max_depth) refuse(setting, "the campaigns include each other; remove this entry");
  const fs::path file = file_of(setting, configs / "campaigns", "campaign");
  for (const CampaignPlan& plan : read_campaign(read_input_file(file, "campaign"), file, configs, depth + 1).plans)
    plans.emplace_back(plan).weight *= weight;
}

// Appends the plans that one entry of `plans` stands for. `depth` counts the campaigns that include this one.
void describe_plan_entry(Keys& keys, const fs::path& configs, int depth, std::vector<CampaignPlan>& plans) {
  CampaignPlan plan;
  bool each_fault = false;
  const Given file = keys.add("plan", a_string(), "Name or path of a [plan](plan.md)", {.shorthand = true});
  const Given scenario =
      keys.add("scenario", a_string(),
               "Name or path of a [scenario](scenario.md); `all` for every shipped scenario; `random`, `theme`, "
               "`storm`, `storage` or `operations` for generated scenarios; `growth` for the search for [resource "
               "leaks](shipped-scenarios.md#growth-scenarios); `sweep` or `images` for the next run of a "
               "[sweep](../guides/sweeps.md#campaigns), without or with crash images");
  const Given campaign = keys.add("campaign", a_string(),
                                  "Name or path of another campaign, whose `plans` are included. `weight` multiplies "
                                  "their weights");
  if (campaign)
    keys.reject({"plan", "scenario", "name", "times", "share", "set", "each-fault"},
                "cannot be combined with `campaign`; remove the key");
  if (scenario)
    keys.reject({"plan", "name", "set", "each-fault"},
                "applies only to plans, but this entry is a scenario; remove the key");
  keys.add("name", plan.name, a_string(), "Name of a plan in reports", {.by_default = "the file name"});
  keys.add("weight", plan.weight, a_number(), "How often this entry runs, relative to the other entries");
  keys.reject_key_if(plan.weight <= 0, "must be greater than 0; remove the entry to disable it");
  keys.add("times", plan.times, an_integer(1, 1'000'000),
           "Maximum number of runs per build. With `all` or `each-fault`, the limit applies to each scenario or fault",
           {.by_default = "unlimited"});
  keys.add("share", plan.share, a_number().read_by(share_of),
           "This entry's [share of the CPU time](#shares), relative to the other entries that have one",
           {.by_default = "none"});
  keys.reject_key_if(plan.share <= 0, "must be greater than 0; remove the entry to disable it");
  keys.reject_key_if(plan.times > 0, "cannot be combined with `times`; remove one of them");
  keys.add("set", plan.set, a_list(a_string(), "[nodes=3, duration=30s]"),
           "Overrides for a plan, as for `ordeal run --set`, such as `[nodes=3, duration=30s]`");
  keys.add("each-fault", each_fault, a_boolean(),
           "Expand the plan into one plan per kind of fault that the target supports. These plans share the weight");
  keys.add("aim", plan.aims, a_list(a_string(), "[snapshot-save, rename]"),
           "Limit a sweep to an [activity, a file or a kind of operation](../guides/sweeps.md#long-sweeps)");
  keys.reject_key_if(!scenario || !source_named(scenario->node.text).is_sweep,
                     "applies only to the scenarios `sweep` and `images`; remove the key");
  if (campaign) return add_campaign(*campaign, plan.weight, configs, depth, plans);
  if (scenario) return add_scenarios(*scenario, plan, configs / "scenarios", plans);
  if (!file) return keys.require("plan", "specify a plan or a scenario, such as {plan: quickstart} or {scenario: all}");
  plan.file = file_of(*file, configs, "plan");
  if (plan.name.empty()) plan.name = plan.file.stem().string();
  if (each_fault) return add_each_fault(plan, configs, plans);
  plans.push_back(std::move(plan));
}

void describe_build(Keys& keys, BuildRecipe& build) {
  keys.add("name", build.name, a_string(), "Unique name in reports",
           {.hint = "add the name that reports show for this build, such as name: main", .required = true});
  keys.add("target", build.target, a_string(name_or_path_of),
           "Name or path of the [target](target.md); overrides the target of each plan");
  keys.add("binary", build.binary, a_string(),
           "Path of the binary, relative to the working directory or, with `revision`, to the checkout. Required with "
           "`command` or `revision`",
           {.shorthand = true});
  if (keys.is_bare()) build.name = fs::path(build.binary).filename().string();
  keys.add("command", build.command, a_string(),
           "Shell command that builds the binary before the first run. It may take up to two hours. Its output is in "
           "`builds/NAME.log` in the store");
  keys.add("repository", build.repository, a_string(), "Path of a local Git repository; requires `revision`");
  keys.add(
      "revision", build.revision, a_string(),
      "Branch, tag or commit of `repository`. It is cloned into `builds/` in the store, once per commit and `command`");
  keys.reject_map_if(build.revision.empty() != build.repository.empty(),
                     "sets only one of `repository` and `revision`; set both or neither");
  keys.reject_map_if(build.binary.empty() && (!build.command.empty() || !build.revision.empty()),
                     "does not specify which binary the build produces; add binary: PATH");
}

void describe_builds(Keys& keys, std::vector<BuildRecipe>& all) {
  keys.add("builds", all, a_list(a_section<BuildRecipe>(describe_build), "[{name: main, binary: main/raftd}]"),
           "The [builds](#builds) to compare", {.by_default = "the target's binary"});
  std::vector<std::string> targets;
  keys.add("targets", targets, a_list(a_string(name_or_path_of), "[raftd, etcd]"),
           "Instead of `builds` that differ only in their target, such as `[raftd, etcd]`",
           {.by_default = "each plan's target"});
  keys.reject_key_if(!all.empty(),
                     "cannot be combined with `builds`; add {name: ..., target: ...} entries to `builds` instead");
  for (const std::string& name : targets)
    all.push_back({.name = is_path(name) ? fs::path(name).stem().string() : name, .target = name});
  if (keys.is_reading() && all.empty()) all.push_back({.name = "as installed"});
  for (const BuildRecipe& build : all) {
    if (std::ranges::count(all, build.name, &BuildRecipe::name) > 1)
      keys.reject({"builds", "targets"},
                  fmt::format("duplicate name \"{}\"; give each entry a unique name", build.name));
  }
}

void describe_retention(Keys& keys, KeepRules& keep) {
  keys.add("failures", keep.failures, an_integer(1, 1'000'000),
           "For each fingerprint, this many of the newest runs and this many of the smallest runs keep all files. "
           "Other runs lose their history and node files");
  keys.add("age", keep.age, a_duration(), "Older run directories are deleted");
  keys.add("size", keep.size, a_size(),
           "Above this total, runs over 256 MiB lose their history and node files, and then the oldest run directories "
           "are deleted. The newest complete run of each fingerprint stays");
  keys.add("free", keep.free, a_size(),
           "No run starts if less disk space than this would remain. The campaign ends if that still holds when no run "
           "is left");
}

void describe_campaign(Keys& keys, Campaign& campaign, const fs::path& configs, int depth) {
  const Given name = keys.add("name", campaign.name, a_string(),
                              "Name of the campaign's directory. Reports compare campaigns that have the same name",
                              {.hint = "add a name for the campaign, such as name: nightly", .required = true});
  if (name && (campaign.name.find_first_of("/\n") != std::string::npos || campaign.name.front() == '.'))
    refuse(*name, fmt::format("{} cannot be used as a directory name; use a name such as nightly", described(*name)));
  const Describe entry = [&](Keys& inner) { describe_plan_entry(inner, configs, depth, campaign.plans); };
  if (const Given plans =
          keys.add("plans", list_shape(section_shape(entry)), "The [plans and scenarios](#plans) to run",
                   {.hint = "list the plans to run, such as plans: [swarm, quickstart]", .required = true})) {
    for (const Setting& item : items_of(*plans, "[swarm, {scenario: all}]")) Keys::read(item, entry);
  }
  describe_builds(keys, campaign.builds);
  keys.add("seeds", campaign.seeds, a_list(a_seed(), "[1, 2, 3]"),
           "Run seeds. Each plan runs once per seed and build, within the budget; `weight`, `share` and `times` are "
           "ignored");
  keys.add("seed", campaign.seed, a_seed(), "Seed for the order of the runs and their seeds", {.by_default = "random"});
  keys.add("budget", campaign.budget, a_duration(),
           "Time in which runs are started. No run starts when less time remains than an average run takes, and "
           "generated scenarios [end early](#long-and-heavy-runs). After a new failure, up to a third of it is "
           "reserved for `explain`, `replays` and `shrink`");
  keys.add("jobs", campaign.jobs, an_integer(1, 1000), "Number of [runs in parallel](#parallel-runs)",
           {.by_default = "`auto`", .word = "auto"});
  keys.add("replays", campaign.replays, an_integer(0, 1000),
           "Number of times that each new failure is replayed after the search. A deterministic campaign makes these "
           "replays in real time, and takes 0 to mean as many as the budget allows, up to 4");
  keys.add(
      "explain", campaign.explain, a_duration(),
      "Total time for [experiments](../guides/find-the-cause.md) on new failures after the search",
      {.by_default = "a fifth of the time spent, at most `10m` or the rest of the budget; none if that is under 10 s",
       .word = "no"});
  if (keys.has_word()) campaign.explain.emplace(0);
  keys.add("shrink", campaign.shrink, a_duration(),
           "Total time for [shrinking](../guides/replay-and-shrink.md) one run of each new failure, after the replays",
           {.by_default = "none"});
  keys.add_section("keep", bound_to(describe_retention, campaign.keep),
                   "[Limits](#retention) on the disk space of run directories");
  const Given known =
      keys.add("known", a_string() | a_known_failure_list(),
               "The [known failures](#known-failures), or the path of a file that lists them", {.nullable = true});
  if (known && known->node.kind == YamlNode::Kind::list) campaign.known = a_known_failure_list().read(*known);
  if (known && known->node.kind != YamlNode::Kind::list) campaign.known_file = file_path_of(*known);
  keys.add("deterministic", campaign.deterministic, a_boolean(),
           "Use [deterministic mode](../guides/deterministic-mode.md#campaigns), and skip the scenario `growth`. "
           "`auto` uses both modes",
           {.word = "auto"});
  campaign.mixes_modes = keys.has_word();
}

Campaign read_campaign(std::string_view yaml, const std::string& file, const fs::path& configs, int depth) {
  const YamlNode root = parse_document(yaml, file);
  if (find(root, "nemesis") != nullptr) {
    refuse({file, 0, 0}, "",
           "is a plan, not a campaign; run it with `ordeal run`, or list it under `plans` in a campaign file");
  }
  Campaign campaign;
  Keys::read({root, ""}, [&](Keys& keys) { describe_campaign(keys, campaign, configs, depth); });
  return campaign;
}

}  // namespace

constexpr std::chrono::seconds min_explain_budget{10};

std::chrono::nanoseconds explain_budget(const Campaign& campaign, std::chrono::duration<double> searched) {
  using std::chrono::seconds;
  const seconds share = std::min(floor<seconds>(searched / 5), seconds(600));
  return campaign.explain.value_or(share < min_explain_budget ? seconds(0) : share);
}

std::chrono::nanoseconds study_reserve(const Campaign& campaign) {
  using std::chrono::nanoseconds;
  if (!campaign.seeds.empty() || std::ranges::count(campaign.plans, 0, &CampaignPlan::times) == 0) return {};
  const bool replays = campaign.replays > 0 || campaign.deterministic || campaign.mixes_modes;
  const nanoseconds for_replays = std::min<nanoseconds>(campaign.budget / 10, std::chrono::minutes(replays ? 5 : 0));
  return std::min(campaign.budget / 3, explain_budget(campaign, campaign.budget) + for_replays + campaign.shrink);
}

std::chrono::nanoseconds time_for_experiments(const Campaign& campaign, std::chrono::duration<double> searched) {
  const std::chrono::nanoseconds wanted = explain_budget(campaign, searched);
  if (campaign.explain || study_reserve(campaign).count() == 0) return wanted;
  const std::chrono::nanoseconds left = floor<std::chrono::seconds>(campaign.budget - searched);
  return left < min_explain_budget ? std::chrono::nanoseconds(0) : std::min(wanted, left);
}

std::optional<std::chrono::nanoseconds> time_for_replays(const Campaign& campaign,
                                                         std::chrono::duration<double> searched) {
  const bool specifies_experiments = campaign.explain.value_or(std::chrono::nanoseconds(0)).count() > 0;
  if (campaign.replays > 0 || specifies_experiments || study_reserve(campaign).count() == 0) return std::nullopt;
  return std::max(floor<std::chrono::seconds>(campaign.budget - searched), std::chrono::seconds(0));
}

Campaign parse_campaign(std::string_view yaml, const std::string& file, const fs::path& config_directory) {
  return read_campaign(yaml, file, config_directory, 0);
}

const Shape& campaign_shape() {
  static const Shape shape = Keys::expand(
      section_shape([campaign = Campaign()](Keys& keys) mutable { describe_campaign(keys, campaign, "", 0); }));
  return shape;
}

}  // namespace ordeal::harness
