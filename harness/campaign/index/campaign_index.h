// The index of a store: every campaign with its runs, in `campaigns.sqlite` in the store. Each function returns only
// when its changes are on the disk, so a killed campaign loses no finished run. One thread; several processes may share
// the file.
//
// Sums are updated as runs are added, so a report reads only the rows of runs that did not pass.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/campaign/coverage/code_coverage.h"
#include "harness/campaign/index/database.h"
#include "harness/campaign/index/problem.h"
#include "harness/campaign/index/recorded_bug.h"
#include "harness/campaign/summary/known_failures.h"
#include "harness/record/results/rate.h"
#include "harness/record/results/results.h"
#include "harness/run/evidence/behaviors.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

struct CampaignRow {
  std::int64_t id = 0;
  std::string name{};
  std::string started{};  // UTC, ISO 8601
  std::string ended{};    // empty: it was interrupted, or is still running
  std::uint64_t seed = 0;
  std::string folder{};  // contains its runs and reports; relative to the store
  double spent_s = 0;    // the part of its budget that was used
  // It contains these shards, in ascending order, out of `shard_count`. A campaign without --shard is shard 1 of 1.
  std::vector<std::uint64_t> shards{};
  std::uint64_t shard_count = 0;  // 0: written by a version that recorded neither shards nor `definition`
  std::string definition{};       // definition_of() the campaign
};

// The verdicts of runs that have no results.
inline constexpr const char* harness_failure_verdict = "harness failure";
inline constexpr const char* missing_verdict = "no verdict";  // the run was skipped or stopped

// How much of a run folder still exists.
enum class Kept : std::uint8_t { nothing, results, all };

inline constexpr const char* no_fault_needed = "none";

// What is known about the cause of a failed run.
struct RunCause {
  bool was_tested = false;                // by experiments
  std::string needs{};                    // needs_text() of them
  std::set<std::string> needed_faults{};  // kinds, or no_fault_needed; empty: unknown
  std::string guess{};                    // the first one in its report
  std::string repeatability{};            // repeatability_text() of a deterministic run
};

struct RunRow {
  std::int64_t id = 0;
  std::uint64_t number = 0;  // the run's number within its campaign
  std::string plan{}, workload{}, build{}, build_text{}, target{};
  std::uint64_t seed = 0;
  std::string started{};
  RunStatus outcome = RunStatus::inconclusive;
  std::string verdict{};      // of its results, or one of the two constants above
  std::string fingerprint{};  // only for a failure
  std::string why{};          // the reason if it did not pass
  std::string folder{};       // relative to the store
  Kept kept = Kept::nothing;
  std::uint64_t bytes = 0;  // size of the folder
  double load_s = 0, longest_stall_s = 0;
  double first_verdict_s = 0;  // from the start of the load until a violation was seen; 0: none was
  std::uint64_t ok_operations = 0;
  Rate replays{};                  // how often it failed again when replayed
  std::string shrunk{};            // a smaller plan or scenario, as a file of the folder; empty: there is none
  std::string shrunk_to{};         // how small that is, and how often it fails, in words
  std::string symptom{};           // of a failure; empty if an older version recorded it
  std::set<std::string> faults{};  // the kinds that a failed run injected
  RunCause cause{};
  std::vector<RunFailure> failures{};  // `fingerprint`, `why`, `symptom` and the results of studies belong to the first
  bool is_further_failure = false;     // only in a FailureGroup: the row stands for another failure than the first
};

// Copies the figures of a run into its row of the index.
void record_results(const Results& results, RunRow& run);

// The part of a RunRow that is small enough to load for all runs of a campaign.
struct BriefRun {
  std::uint64_t number = 0, seed = 0;
  RunStatus outcome = RunStatus::inconclusive;
  std::string plan{}, fingerprint{}, folder{};
};

// The sums over the runs of a campaign that agree in the first six members.
struct RunTally {
  std::string build{}, plan{}, workload{}, target{}, build_text{};
  RunStatus outcome = RunStatus::inconclusive;
  std::uint64_t runs = 0, ok_operations = 0;
  double load_s = 0, longest_stall_s = 0;
};

struct KeptRuns {
  std::vector<RunRow> runs{};     // the newest first
  std::uint64_t other_bytes = 0;  // the size of the directories of all runs that are not listed
};

// Selects runs by all its members that are neither empty nor 0.
struct RunFilter {
  std::int64_t campaign = 0;
  std::string verdict{};  // or "failed": every verdict that counts as a failure
  std::string plan{}, build{};
  std::string failure{};  // a substring of `why`, or of any failure's fingerprint, symptom or summary, in any case

  bool operator==(const RunFilter&) const = default;
};

bool matches(const RunFilter& filter, const RunRow& run);  // pure; ignores `campaign`
bool contains_in_any_case(std::string_view text, std::string_view part);

// A report compares its campaign with so many of the same name.
inline constexpr int campaigns_in_trend = 14;

// These numbers are stored in the index, and must not change.
enum class Covered : std::uint8_t {
  operations = 0,
  faults = 1,
  situations = 2,
  situations_under_faults = 3,
  missing = 4,
  unverified = 5,          // see Results; without effect if the run tested nothing
  undecided_commands = 6,  // by the name of their coverage point
  allowed_faults = 7       // the kinds, without counts
};

// How often something occurred during a night. `with_effect` counts, of an operation, how often it returned ok; of a
// situation, in how many runs it came up. One under a kind of fault is called by both: "leader-struck/pause".
struct CoverageRow {
  std::string what;
  std::uint64_t times = 0, with_effect = 0;
};

// A run that the campaign replaced or skipped because of one of its features (feature_filter.h).
struct AvoidedRun {
  std::uint64_t number = 0;
  std::string build{}, feature{}, reason{};
};
struct AvoidedFeature {
  std::string build{}, feature{};
  std::string reason{};  // of the last run
  std::uint64_t runs = 0;
};

// A campaign records no more behaviors of one kind, since a target may log random words.
inline constexpr std::size_t max_behaviors = 10'000;

struct FirstSeen {
  std::string text{};     // of a behavior
  std::uint64_t run = 0;  // the lowest number of a run that reached it
};

// The code coverage of an instrumented build.
struct BuildCoverage {
  std::size_t position = 0;  // among the campaign's builds
  std::string name{};
  CoverageTotals totals{};
  std::string limitation{}, error{};  // of its coverage runtime, and of the collection; empty: none
};

// How a campaign made a build from Git. `repository` is an absolute path; see BuildRecipe for the rest.
struct GitBuild {
  std::string name{}, repository{}, commit{}, command{}, binary{};
};

// When a fingerprint was seen.
struct SeenFailure {
  std::string fingerprint;
  std::int64_t first_campaign = 0;  // among those of the given name; 0: none of them saw it
  std::string last_seen;            // by any campaign; UTC, ISO 8601
};

// An entry of a campaign, a kind of fault or a test command that had a fair number of runs on a build, and none with a
// verdict. A run that proves nothing besides its known failures has no verdict.
struct UntestedPart {
  std::string name{};  // "of storm", "with power-failure faults"; empty: the whole build
  std::string build{};
  std::uint64_t runs = 0;
  std::string why{};  // of the last run
};

class CampaignIndex {
 public:
  // Creates the file, or upgrades one from an older version. Throws if it is from a newer version. A file of this
  // version is not written, so that readers disturb nobody.
  explicit CampaignIndex(const std::filesystem::path& store);

  std::filesystem::path store() const { return std::filesystem::absolute(database_.file()).parent_path(); }

  std::int64_t begin_campaign(const CampaignRow& campaign);  // returns its id
  void spend(std::int64_t campaign, double spent_s);
  void end_campaign(std::int64_t campaign, const std::string& ended);
  std::optional<CampaignRow> newest(const std::string& name);
  std::optional<CampaignRow> campaign(std::int64_t id);
  // The newest first; for an empty name those of all campaigns.
  std::vector<CampaignRow> nights(const std::string& name, int most);

  // Call it whenever the campaign starts or resumes. Stores its known failures, and forgets its earlier problems.
  void begin_attempt(std::int64_t campaign, const std::vector<KnownFailure>& known);
  std::vector<KnownFailure> known_failures(std::int64_t campaign);
  // Keeps the first problem of each kind and subject.
  void add_problem(std::int64_t campaign, const Problem& problem);
  std::vector<Problem> problems(std::int64_t campaign);

  // Of two records with the same id, the one with more runs describes the bug.
  void record_bug(const CampaignRow& campaign, const RecordedBug& bug);
  std::vector<RecordedBug> recorded_bugs(const std::string& campaign_name);

  void set_git_build(std::int64_t campaign, const GitBuild& build);
  std::vector<GitBuild> git_builds(std::int64_t campaign);

  void add_avoided(std::int64_t campaign, const AvoidedRun& run);
  std::vector<AvoidedFeature> avoided(std::int64_t campaign);  // the most frequent first

  // Adds a run that has ended. `results` contains its faults and operations.
  void add_run(std::int64_t campaign, const RunRow& run, const std::optional<Results>& results,
               const Behaviors& behaviors = {});
  // Adds the runs of the campaign `from`, which is in another store's index, that `campaign` does not have yet, all of
  // them or none. Their folders are then below that of `campaign`. Both indexes must have been opened before, which
  // upgrades them to this version.
  void add_runs_of(const std::filesystem::path& store, const CampaignRow& from, const CampaignRow& campaign);
  void keep(std::int64_t run, Kept kept, std::uint64_t bytes);
  void keep_no_folder_of(std::int64_t campaign);
  void record_replays(std::int64_t run, const Rate& rate);
  void record_cause(std::int64_t run, const RunCause& cause);
  void record_shrunk(std::int64_t run, const std::string& file, const std::string& shrunk_to);
  // Both are ordered by number.
  std::vector<RunRow> runs(std::int64_t campaign, std::optional<RunStatus> outcome = {});
  std::vector<BriefRun> brief_runs(std::int64_t campaign);
  // Of the campaigns with this name, the runs that retention may change: all complete ones, and enough of the oldest
  // others to cover those that began until `oldest`, and those that exceed `size`.
  KeptRuns kept_runs(const std::string& campaign_name, const std::string& oldest, std::uint64_t size);
  // Prunes the earlier campaigns with this name that have no run directory left. Those in the trend lose their passed
  // runs and behaviors. Older ones disappear, except from failures_seen() and first_started().
  void prune(const std::string& campaign_name);
  // The run that ended last comes first. Ignores `filter.failure`.
  std::vector<RunRow> find_runs(const RunFilter& filter, int most);
  std::vector<RunTally> tallies(std::int64_t campaign);                            // ordered by their first runs
  double median_first_verdict_s(std::int64_t campaign, const std::string& build);  // 0: no run has that time

  std::vector<UntestedPart> untested(std::int64_t campaign, bool failures_are_known);
  void add_allowed_fault(std::int64_t campaign, const std::string& kind);
  std::vector<CoverageRow> coverage(std::int64_t campaign, Covered what);
  std::vector<FirstSeen> behaviors(std::int64_t campaign, BehaviorKind kind);  // ordered by run
  void set_code_coverage(std::int64_t campaign, const BuildCoverage& build);
  std::vector<BuildCoverage> code_coverage(std::int64_t campaign);
  std::vector<SeenFailure> failures_seen(const std::string& campaign_name);
  std::string first_started();  // the oldest campaign; empty: there is none

 private:
  Database database_;
};

}  // namespace ordeal::harness
