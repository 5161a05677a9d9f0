// A campaign: many runs during one night, drawn from plans, builds and seeds. Plain values; any thread.
//
//   name: night
//   plans: [swarm, {plan: quickstart, weight: 2, set: [nodes=3]}, {scenario: all}]
//   builds: [{name: main, binary: main/raftd}, {name: mine, binary: mine/raftd, command: make -C mine}]
//   budget: 8h

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/batch/make_build.h"
#include "harness/batch/run_spec.h"
#include "harness/campaign/build_identity.h"
#include "harness/campaign/run_profile.h"
#include "harness/campaign/summary/known_failures.h"
#include "harness/spec/generate/run_source.h"

namespace ordeal::harness {

// How a plan runs on one build.
struct PlanFit {
  using Profile = std::function<RunProfile(std::uint64_t seed)>;
  TestSource source{};
  Profile profile{};
  bool can_simulate = false;  // known only if the campaign sweeps or mixes modes
  std::string identity{};     // a key of Campaign::identities
};

struct CampaignPlan {
  std::string name{};            // its name in tables
  std::filesystem::path file{};  // of the plan or scenario; or the name of a RunSource
  bool is_scenario = false;
  double weight = 1;                                       // how often it comes, relative to the others
  double share = 0;                                        // of the CPU time (cpu_shares.h); 0: only the weight counts
  std::vector<std::string> set{};                          // overrides, as for `ordeal run --set`
  int times = 0;                                           // no more than so often on each build; 0: without an end
  std::vector<std::string> aims{};                         // of a sweep, as in SweepOptions
  std::chrono::nanoseconds timeout = RunLimits().timeout;  // of a generated script, on the slowest build
  std::map<std::size_t, PlanFit> fits{};                   // by build; parse_campaign() leaves it empty

  const RunSource& source() const { return source_named(file.native()); }
};

struct KeepRules {
  int failures = 3;  // for each fingerprint, how many of the newest and how many of the smallest are kept
  std::chrono::nanoseconds age = std::chrono::hours(24 * 30);  // older run folders are removed
  std::uint64_t size = std::uint64_t{20} << 30;                // for all run folders together, approximately
  std::uint64_t free = std::uint64_t{2} << 30;                 // this much stays free on the disk, or the campaign ends
};

struct Campaign {
  std::string name{};
  std::vector<CampaignPlan> plans{};
  std::vector<BuildRecipe> builds{};    // at least one
  std::vector<std::uint64_t> seeds{};   // empty: they are drawn until the budget is used up
  std::optional<std::uint64_t> seed{};  // determines all draws; nullopt: it is drawn itself
  std::chrono::nanoseconds budget = std::chrono::hours(1);
  int jobs = 0;                                       // 0: as many as the machine can bear
  std::optional<std::chrono::nanoseconds> explain{};  // for experiments on all new failures; see explain_budget()
  int replays = 0;                                    // for each new failure, at the end
  std::chrono::nanoseconds shrink{0};                 // for all new failures together, after that
  bool deterministic = false;
  bool mixes_modes = false;  // it simulates some of its scenarios
  KeepRules keep{};
  std::vector<KnownFailure> known{};
  std::string known_file{};                           // replaces `known`; empty: there is none
  std::map<std::string, BuildIdentity> identities{};  // for each build and target; parse_campaign() leaves it empty
};

// Unless the campaign specifies it: a fifth of the time for which it has searched, at most 10 minutes. Less than 10 s
// would decide nothing, and becomes 0.
std::chrono::nanoseconds explain_budget(const Campaign& campaign, std::chrono::duration<double> searched);

// How much earlier a search ends if it has found a new failure, so that experiments, replays and shrinking fit into the
// budget. At most a third of the budget, and 0 unless the campaign has an entry that would run without end.
std::chrono::nanoseconds study_reserve(const Campaign& campaign);

// Like explain_budget(), but the default also ends with the budget, in case a failure came too late for the reserve.
std::chrono::nanoseconds time_for_experiments(const Campaign& campaign, std::chrono::duration<double> searched);
// From the end of the search to the end of the default replays. nullopt: the campaign specifies its replays, its
// experiments or its runs, so the replays have no time limit.
std::optional<std::chrono::nanoseconds> time_for_replays(const Campaign& campaign,
                                                         std::chrono::duration<double> searched);

// Throws ConfigError with the message `file:line:column: key: what is wrong; what would be right`. `config_directory`
// contains the plans and scenarios that are named without a path.
Campaign parse_campaign(std::string_view yaml, const std::string& file, const std::filesystem::path& config_directory);

struct Shape;
const Shape& campaign_shape();  // the keys of a campaign file (spec/schema/shape.h)

}  // namespace ordeal::harness
