#include "harness/campaign/shards/merge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/campaign/build_identity.h"
#include "harness/campaign/coverage/coverage_report.h"
#include "harness/campaign/shards/move_directory.h"
#include "harness/campaign/sweep/campaign_sweeps.h"
#include "harness/spec/schema/config_error.h"
#include "harness/verdict/diagnosis/passed_runs.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct Part {
  fs::path store;
  CampaignRow campaign;
  std::vector<BriefRun> runs;
  std::vector<Problem> problems;
  std::vector<KnownFailure> known;
};

Part part_in(const fs::path& store) {
  if (!fs::exists(store / "campaigns.sqlite")) {
    throw ConfigError(
        fmt::format("{}: contains no campaign; pass the directory that a shard used as --store", store.string()));
  }
  CampaignIndex index(store);
  const std::vector<CampaignRow> newest = index.nights("", 1);
  if (newest.empty()) throw ConfigError(fmt::format("{}: campaigns.sqlite lists no campaign", store.string()));
  const std::int64_t id = newest.front().id;
  return {.store = store,
          .campaign = newest.front(),
          .runs = index.brief_runs(id),
          .problems = index.problems(id),
          .known = index.known_failures(id)};
}

void require_same_campaign(const Part& first, const Part& other) {
  const CampaignRow &a = first.campaign, &b = other.campaign;
  const auto require_equal = [&](const char* what, const auto& one, const auto& another) {
    if (one == another) return;
    throw ConfigError(fmt::format("merge: the {} is {} in {}, but {} in {}; merge only shards of one campaign", what,
                                  one, first.store.string(), another, other.store.string()));
  };
  require_equal("name", a.name, b.name);
  if (a.shard_count == 0 || b.shard_count == 0) return;  // their seeds may differ if the campaign lists `seeds`
  require_equal("seed", a.seed, b.seed);
  require_equal("number of shards", a.shard_count, b.shard_count);
  if (a.definition == b.definition) return;
  throw ConfigError(fmt::format(
      "merge: {} and {} differ in their plans, builds or seeds; run all shards with the same campaign file and flags",
      first.store.string(), other.store.string()));
}

void require_mergeable(const std::vector<Part>& parts, const MergeOptions& options) {
  std::map<std::pair<std::string_view, std::uint64_t>, const Part*> owners;
  for (const Part& part : parts) {
    if (options.seed && part.campaign.seed != *options.seed) {
      throw ConfigError(fmt::format(
          "merge: the newest campaign in {} started at {} with seed {}, not {}; that shard has not run with this seed",
          part.store.string(), part.campaign.started, part.campaign.seed, *options.seed));
    }
    require_same_campaign(parts.front(), part);
    const auto claim = [&](std::string_view what, std::uint64_t number) {
      const auto [owner, is_new] = owners.emplace(std::pair(what, number), &part);
      if (is_new) return;
      throw ConfigError(fmt::format("merge: {} and {} both contain {} {}; give each machine its own --shard",
                                    owner->second->store.string(), part.store.string(), what, number));
    };
    for (const std::uint64_t shard : part.campaign.shards) claim("shard", shard);
    for (const BriefRun& run : part.runs) claim("run", run.number);
  }
}

// "2, 5-16"; empty: no shard is missing.
std::string missing_shards(const CampaignRow& campaign) {
  std::vector<std::string> ranges;
  std::uint64_t last = 0;  // the last shard that is present
  const auto add_up_to = [&](std::uint64_t end) {
    if (end > last) ranges.push_back(end == last + 1 ? std::to_string(end) : fmt::format("{}-{}", last + 1, end));
  };
  for (const std::uint64_t shard : campaign.shards) {
    add_up_to(shard - 1);
    last = shard;
  }
  add_up_to(campaign.shard_count);
  return fmt::format("{}", fmt::join(ranges, ", "));
}

std::string name_of_part(const Part& part) {
  const bool is_one_shard = part.campaign.shard_count > 1 && part.campaign.shards.size() == 1;
  return is_one_shard ? fmt::format("shard {}", part.campaign.shards.front()) : part.store.string();
}

void add_problems_of(const Part& part, const CampaignRow& campaign, CampaignIndex& index) {
  for (Problem problem : part.problems) {
    if (problem.kind == ProblemKind::missing_shards) continue;  // another part may have them
    if (problem.kind == ProblemKind::aborted) problem.kind = ProblemKind::harness_failure;  // only of this part
    if (problem.subject.empty()) {
      problem.subject = name_of_part(part);
      problem.text = problem.subject + ": " + problem.text;
    }
    index.add_problem(campaign.id, problem);
  }
}

void add_code_coverage_of(const Part& part, const fs::path& into, const CampaignRow& campaign, CampaignIndex& index) {
  for (const BuildCoverage& build : CampaignIndex(part.store).code_coverage(part.campaign.id)) {
    CodeCoverage coverage;
    add_saved_coverage(part.store / part.campaign.folder, build, coverage);
    save_code_coverage(build, std::move(coverage), into, campaign, index);
  }
}

std::vector<KnownFailure> known_failures_of(const std::vector<Part>& parts) {
  std::vector<KnownFailure> all;
  for (const Part& part : parts) {
    for (const KnownFailure& known : part.known) {
      if (std::ranges::find(all, known) == all.end()) all.push_back(known);
    }
  }
  return all;
}

CampaignRow merged_row(const std::vector<Part>& parts) {
  CampaignRow merged = parts.front().campaign;
  merged.shards.clear();
  bool whole = true;
  for (const Part& part : parts) {
    merged.started = std::min(merged.started, part.campaign.started);
    merged.ended = std::max(merged.ended, part.campaign.ended);
    merged.spent_s = std::max(merged.spent_s, part.campaign.spent_s);
    merged.shard_count = std::min(merged.shard_count, part.campaign.shard_count);
    merged.shards.insert(merged.shards.end(), part.campaign.shards.begin(), part.campaign.shards.end());
    whole = whole && !part.campaign.ended.empty();
  }
  if (!whole) merged.ended.clear();
  if (merged.shard_count == 0) merged.shards.clear();
  std::ranges::sort(merged.shards);
  return merged;
}

// All that the runs left: their folders, and what those without results printed. Lists the campaign's folder only once,
// since on a network disk each question about a single file is slow.
std::vector<fs::path> remnants_of(const Part& part) {
  std::set<std::string> names;
  for (const BriefRun& run : part.runs) names.insert(run.folder.substr(run.folder.rfind('/') + 1));
  std::vector<fs::path> remnants;
  std::error_code no_run_began;
  for (const fs::directory_entry& entry : fs::directory_iterator(part.store / part.campaign.folder, no_run_began)) {
    if (names.contains(entry.path().stem()) || entry.path().stem().string().starts_with(sweep_page_prefix) ||
        entry.path().extension() == identity_extension || entry.path().extension() == passed_runs_extension)
      remnants.push_back(entry.path());
  }
  return remnants;
}

}  // namespace

CampaignRow merge_campaigns(const std::vector<fs::path>& stores, const fs::path& into, const MergeOptions& options,
                            CampaignIndex& index) {
  std::vector<Part> parts;
  for (const fs::path& store : stores) parts.push_back(part_in(store));
  require_mergeable(parts, options);
  CampaignRow merged = merged_row(parts);
  for (int attempt = 2; fs::exists(into / merged.folder); ++attempt) {
    merged.folder = fmt::format("{}-{}", parts.front().campaign.folder, attempt);
  }
  fs::create_directories(into / merged.folder);
  // The campaign has ended only when all runs are copied, so that a merge that fails halfway is not green.
  const std::string ended = std::exchange(merged.ended, "");
  merged.id = index.begin_campaign(merged);
  index.begin_attempt(merged.id, options.known ? *options.known : known_failures_of(parts));
  if (const std::string missing = missing_shards(merged); !missing.empty()) {
    index.add_problem(merged.id, {.kind = ProblemKind::missing_shards,
                                  .text = fmt::format("missing shards: {} of {}", missing, merged.shard_count)});
  }
  index.spend(merged.id, merged.spent_s);
  for (const Part& part : parts) {
    for (const fs::path& from : remnants_of(part)) copy_directory(from, into / merged.folder / from.filename());
    index.add_runs_of(part.store, part.campaign, merged);
    add_problems_of(part, merged, index);
    add_code_coverage_of(part, into, merged, index);
    if (part.campaign.ended.empty()) {
      const std::string name = name_of_part(part);
      index.add_problem(merged.id,
                        {.kind = ProblemKind::stopped_early, .subject = name, .text = name + " has not finished"});
    }
  }
  index.end_campaign(merged.id, ended);
  merged.ended = ended;
  return merged;
}

void take_runs(const fs::path& from, const fs::path& into, const CampaignRow& campaign, CampaignIndex& index) {
  const Part part = part_in(from);
  index.add_runs_of(from, part.campaign, campaign);
  add_problems_of(part, campaign, index);
  add_code_coverage_of(part, into, campaign, index);
  for (const fs::path& remnant : remnants_of(part)) fs::rename(remnant, into / campaign.folder / remnant.filename());
  CampaignIndex(from).keep_no_folder_of(part.campaign.id);
}

}  // namespace ordeal::harness
