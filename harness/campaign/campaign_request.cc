#include "harness/campaign/campaign_request.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "harness/campaign/shards/slurm.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/flag_duration.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

void leave_out(const std::vector<std::string>& names, Campaign& campaign) {
  for (const std::string& name : names) {
    const auto plan = std::ranges::find(campaign.plans, name, &CampaignPlan::name);
    if (plan == campaign.plans.end()) {
      std::vector<std::string_view> known;
      for (const CampaignPlan& one : campaign.plans) known.emplace_back(one.name);
      throw ConfigError(fmt::format("--without {}: the campaign has no plan or scenario with this name; {}", name,
                                    suggestion(name, known)));
    }
    campaign.plans.erase(plan);
  }
  if (campaign.plans.empty())
    throw ConfigError("--without excludes every plan and scenario of the campaign; keep at least one");
}

// A program given by a flag belongs to the target that was named, or else to the one that all builds of the file have.
void choose_builds(const CampaignRequest& flags, Campaign& campaign) {
  std::string target = flags.target;
  const auto is_the_first = [&](const BuildRecipe& build) { return build.target == campaign.builds.front().target; };
  if (target.empty() && std::ranges::all_of(campaign.builds, is_the_first)) target = campaign.builds.front().target;
  if (!flags.binaries.empty()) campaign.builds.clear();
  for (const std::string& binary : flags.binaries) {
    campaign.builds.push_back({.name = binary, .target = target, .binary = binary});
  }
  if (flags.target.empty()) return;
  for (BuildRecipe& build : campaign.builds) build.target = target;
}

}  // namespace

Shard shard_of(const std::string& text) {
  Shard shard;
  if (text.empty()) return shard;
  const char* end = text.data() + text.size();
  const auto first = std::from_chars(text.data(), end, shard.k);
  const bool slash = first.ec == std::errc() && first.ptr != end && *first.ptr == '/';
  const auto second = slash ? std::from_chars(first.ptr + 1, end, shard.n) : first;
  if (!slash || second.ec != std::errc() || second.ptr != end || shard.k < 1 || shard.k > shard.n) {
    throw ConfigError(
        fmt::format("--shard {}: expected K/N with 1 <= K <= N, such as 3/16 for the third of 16 shards", text));
  }
  return shard;
}

Campaign load_campaign(const CampaignRequest& flags) {
  const std::string& name = flags.words.front();
  const fs::path file = fs::is_regular_file(name)
                            ? fs::path(name)
                            : find_named_file(name, {config_directory() / "campaigns"}, "campaign");
  Campaign campaign = parse_campaign(read_input_file(file, "campaign"), file.string(), config_directory());
  leave_out(flags.left_out, campaign);
  choose_builds(flags, campaign);
  if (!flags.budget.empty()) campaign.budget = duration_of_flag("--budget", flags.budget, "30m or 8h");
  if (!flags.explain.empty())
    campaign.explain =
        flags.explain == "no" ? std::chrono::seconds(0) : duration_of_flag("--explain", flags.explain, "10m or no");
  if (!flags.shrink.empty()) campaign.shrink = duration_of_flag("--shrink", flags.shrink, "30m or 8h");
  campaign.deterministic |= flags.deterministic;
  if (flags.deterministic || flags.real_time) campaign.mixes_modes = false;
  if (flags.real_time) {
    campaign.deterministic = false;
    std::erase_if(campaign.plans, [](const CampaignPlan& plan) { return plan.source().needs_simulation(); });
    if (campaign.plans.empty())
      throw ConfigError("--real-time: the campaign has only a sweep, which needs deterministic mode");
  }
  if (flags.seed) campaign.seed = flags.seed;
  if (flags.jobs > 0) campaign.jobs = flags.jobs;
  if (!flags.known.empty()) campaign.known_file = flags.known;
  if (!flags.shard.empty() && !campaign.seed && campaign.seeds.empty()) {
    throw ConfigError(
        "--shard requires a seed; pass the same --seed to every shard so that all generate the same list of runs");
  }
  return campaign;
}

std::string today() {
  return utc_text(std::chrono::system_clock::now()).substr(0, 10);
}

std::vector<KnownFailure> known_failures(const std::string& file) {
  if (file.empty()) return {};
  return parse_known_failures(read_input_file(file, "file of known failures"), file);
}

std::optional<fs::path> built_already(const CampaignRequest& flags, const std::string& build) {
  const std::string begin = build + "=";
  for (const std::string& built : flags.built) {
    if (built.starts_with(begin)) return built.substr(begin.size());
  }
  return std::nullopt;
}

SlurmOptions slurm_options(const CampaignRequest& flags) {
  SlurmOptions slurm{.shards = flags.shards};
  if (flags.engine.empty()) {
    if (flags.shards > 0 || !flags.sbatch.empty()) throw ConfigError("--shards and --sbatch require --engine slurm");
    return slurm;
  }
  if (flags.shards == 0) throw ConfigError("--engine slurm requires the number of shards, such as --shards 16");
  if (!flags.shard.empty())
    throw ConfigError("--shard cannot be combined with --engine slurm, which assigns the shards itself");
  require_slurm();
  for (const std::string& options : flags.sbatch) {
    for (std::string& word : split_words(options)) slurm.sbatch.push_back(std::move(word));
  }
  return slurm;
}

void refuse_another_engine(const CampaignRequest& flags, const CampaignRow& row) {
  const int shards = count_shards(row, flags.store);
  // A campaign that failed before it submitted a job may be resumed with any number of shards.
  if (!flags.resume || shards == flags.shards || (shards == 0 && row.spent_s == 0)) return;
  throw ConfigError(
      shards == 0
          ? "--resume: this campaign was started without --engine slurm; resume it without that flag"
          : fmt::format(
                "--resume: this campaign was started with --engine slurm --shards {}; resume it with the same flags",
                shards));
}

std::vector<std::string> command_of_shard(const CampaignRequest& flags, const Campaign& campaign, std::uint64_t seed,
                                          const CampaignOptions& options) {
  std::vector<std::string> words{options.batch.program.string(), "campaign", flags.words.front(), "--seed",
                                 std::to_string(seed)};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) words.push_back(fmt::format("{}={}", flag, value));
  };
  add("--budget", flags.budget);
  add("--explain", flags.explain);
  add("--shrink", flags.shrink);
  add("--known", flags.known);
  add("--target", flags.target);
  add("--scratch", flags.scratch);
  if (flags.jobs > 0) add("--jobs", std::to_string(flags.jobs));
  for (const std::string& binary : flags.binaries) add("--binary", binary);
  for (const std::string& name : flags.left_out) add("--without", name);
  for (std::size_t at = 0; at < campaign.builds.size(); ++at) {
    const BuildRecipe& build = campaign.builds[at];
    if (build.command.empty() && build.revision.empty()) continue;
    add("--built", build.name + "=" + options.binaries[at].string());
  }
  if (flags.deterministic) words.emplace_back("--deterministic");
  if (flags.real_time) words.emplace_back("--real-time");
  if (flags.stop_on_failure) words.emplace_back("--stop-on-failure");
  return words;
}

}  // namespace ordeal::harness
