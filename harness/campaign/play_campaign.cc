#include "harness/campaign/play_campaign.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <stdexcept>

#include "harness/campaign/kept_folders.h"
#include "harness/batch/machine_use.h"
#include "harness/campaign/moved_folder.h"
#include "harness/batch/throttle.h"
#include "harness/children/crew.h"
#include "harness/config/input_file.h"
#include "harness/config/plan.h"
#include "harness/report/model/history_digest.h"
#include "harness/report/model/results.h"
#include "harness/report/text/quantities.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/directory/small_folder.h"
#include "harness/run/verdict/history_source.h"
#include "harness/run/verdict/judge.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;
using Clock = std::chrono::steady_clock;

std::string workload_of(const fs::path& plan_yaml) {
  if (!fs::exists(plan_yaml)) return "";
  return std::string(workloads::name_of(load_plan(plan_yaml, {}).workload));
}

constexpr double least_free_memory = 0.25;
constexpr std::chrono::milliseconds idle_window{750};
// When a campaign has what it looked for, how long the other runs may take to tell what they have found.
constexpr std::chrono::seconds grace_when_enough{1};
constexpr int most_failures_to_run = 8;  // as long as no run has come to a verdict

class Player {
 public:
  Player(const Campaign& campaign, const CampaignRow& row, const CampaignOptions& options, CampaignIndex& index)
      : campaign_(campaign), row_(row), options_(options), index_(index), throttle_(throttle_for(campaign)) {
    for (const RunRow& run : index.runs(row.id)) done_.insert(run.number);
    if (!options.scratch.empty()) fs::create_directories(options.scratch);
  }

  CampaignEnd play() {
    CampaignEnd end = CampaignEnd::done;
    while (true) {
      if (options_.interrupted()) {
        options_.say(fmt::format("interrupted: stopping {}", counted(crew_.size(), "run")));
        cut_short();
        return CampaignEnd::interrupted;
      }
      if (end == CampaignEnd::done) end = start_more();
      if (crew_.size() == 0) break;
      look_at_processors(static_cast<int>(crew_.size()));
      for (const ChildCrew::Ended& ended : crew_.wait()) {
        if (!options_.interrupted() || counts_when_cut_short(ended)) store(ended);
      }
      if (enough_) {
        cut_short(Clock::now() + grace_when_enough);
        return CampaignEnd::enough;
      }
      if (failed_to_run_ >= most_failures_to_run && judged_ == 0) {
        cut_short();
        return CampaignEnd::hopeless;
      }
    }
    return end;
  }

 private:
  struct Playing {
    DrawnRun run;
    std::string started;
    Throttle::Moment began = 0;
  };

  static Throttle throttle_for(const Campaign& campaign) {
    const int processors = usable_cpus();
    if (campaign.at_once > 0) return {campaign.at_once, campaign.at_once, /*fixed=*/true};
    return {2 * processors, 16 * processors};
  }

  fs::path folder_of(std::uint64_t number) const {
    return fs::absolute(options_.store) / row_.folder / fmt::format("{:05}", number);
  }
  // The folder in which the run is played: on the scratch disk if one is set, else the folder where it stays.
  fs::path played_in(std::uint64_t number) const {
    if (options_.scratch.empty()) return folder_of(number);
    // Other campaigns may share the scratch directory. The name stays the same on --resume, which removes leftovers.
    const std::size_t campaign = std::hash<std::string>()(
        fmt::format("{} {} {}", (fs::absolute(options_.store) / row_.folder).string(), row_.seed, row_.started));
    return fs::absolute(options_.scratch) / fmt::format("ordeal-{:016x}-{:05}", campaign, number);
  }
  fs::path output_of(std::uint64_t number) const { return folder_of(number).string() + ".log"; }

  nanoseconds left() const {
    const auto before = std::chrono::duration_cast<nanoseconds>(std::chrono::duration<double>(row_.spent_s));
    return campaign_.budget - before - (Clock::now() - began_);
  }

  nanoseconds usual_length() const { return judged_length_ / std::max(judged_, 1); }

  void look_at_processors(int running) {
    if (Clock::now() < looked_at_ + idle_window) return;
    const ProcessorTime now = processor_time();
    throttle_.observe_idle(idle_share(processors_, now), running);
    processors_ = now;
    looked_at_ = Clock::now();
  }

  void note_spent_time() {
    index_.spend(row_.id, row_.spent_s + std::chrono::duration<double>(Clock::now() - began_).count());
  }

  bool is_of_missing_build(std::uint64_t number) const {
    const std::optional<DrawnRun> run = drawn_run(campaign_, row_.seed, number);
    return run && options_.missing.contains(run->build);
  }

  // Starts runs until there are enough, or until no more may be started.
  CampaignEnd start_more() {
    while (crew_.size() < static_cast<std::size_t>(throttle_.limit())) {
      while (done_.contains(next_) || !options_.shard.has(next_, campaign_.builds.size()) || is_of_missing_build(next_))
        ++next_;
      const std::optional<DrawnRun> run = drawn_run(campaign_, row_.seed, next_);
      // A run that would end long after the budget is not started, except for the first one.
      if (!run || left() <= nanoseconds(0) || (usual_length() > left() && !done_.empty())) break;
      if (crew_.size() > 0 && free_memory() < least_free_memory) break;  // until a run has ended
      if (!has_room()) return CampaignEnd::disk_full;
      start(*run);
      ++next_;
    }
    return CampaignEnd::done;
  }

  // Each running run may still need as much space as the largest so far.
  bool has_room() {
    std::uint64_t free = fs::space(options_.store).available;
    if (!options_.scratch.empty()) free = std::min<std::uint64_t>(free, fs::space(options_.scratch).available);
    const std::uint64_t wanted = campaign_.keep.free + (crew_.size() + 1) * largest_;
    if (free >= wanted) return true;
    const std::string text =
        fmt::format("no more runs were started: the disk has {} of free space, and keep.free and the next runs need {}",
                    bytes_text(free), bytes_text(wanted));
    options_.say(text);
    index_.add_problem(row_.id, {.kind = ProblemKind::stopped_early, .text = text});
    return false;
  }

  void start(const DrawnRun& run) {
    for (const fs::path& folder : {folder_of(run.number), played_in(run.number)}) {
      fs::remove_all(folder);  // left by a run that was killed
      fs::create_directories(folder.parent_path());
    }
    fs::remove(output_of(run.number));
    crew_.start({.id = run.number,
                 .words = command_of(run),
                 .output = output_of(run.number),
                 .patience = options_.patience[run.plan]});
    playing_[run.number] = {
        .run = run, .started = utc_text(std::chrono::system_clock::now()), .began = throttle_.now()};
  }

  std::vector<std::string> command_of(const DrawnRun& run) const {
    const CampaignPlan& plan = campaign_.plans[run.plan];
    const CampaignBuild& build = campaign_.builds[run.build];
    std::vector<std::string> words{options_.program.string(),
                                   plan.is_scenario ? "scenario" : "run",
                                   plan.file.string(),
                                   "--compact",
                                   "--run-dir",
                                   played_in(run.number).string()};
    if (const fs::path& binary = options_.binaries[run.build]; !binary.empty()) {
      words.insert(words.end(), {"--binary", binary.string()});
    }
    words.insert(words.end(), {"--seed", std::to_string(run.seed)});
    if (plan.file == varied_scenario && !campaign_.left_out.empty()) {
      words.push_back(fmt::format("--without={}", fmt::join(campaign_.left_out, ",")));
    }
    if (plan.is_scenario) {
      if (!build.target.empty()) words.insert(words.end(), {"--target", build.target});
      return words;
    }
    for (const std::string& override : plan.set) words.insert(words.end(), {"--set", override});
    if (!build.target.empty()) words.insert(words.end(), {"--set", "target=" + build.target});
    return words;
  }

  void store(const ChildCrew::Ended& ended) {
    const Playing playing = playing_.at(ended.id);
    playing_.erase(ended.id);
    const RunFolder folder(played_in(ended.id));
    PlayedRun played = read_played_run(folder.path(), ended.wait_status, output_of(ended.id));
    if (ended.hung) played = {.outcome = RunStatus::harness_failure, .why = "ordeal hung and was killed"};
    RunRow row{.number = ended.id,
               .plan = campaign_.plans[playing.run.plan].name,
               .workload = workload_of(folder.plan()),
               .build = campaign_.builds[playing.run.build].name,
               .seed = playing.run.seed,
               .started = playing.started,
               .outcome = played.outcome,
               .verdict = played.outcome == RunStatus::harness_failure ? harness_failure_verdict : missing_verdict,
               .why = played.why,
               .folder = (fs::path(row_.folder) / folder_of(ended.id).filename()).string()};
    if (played.results) tell_results(*played.results, row);
    const bool green = played.outcome == RunStatus::passed;
    row.bytes = bytes_of(folder);
    row.kept = !fs::exists(folder.path()) ? Kept::nothing : green ? Kept::results : Kept::all;
    if (!options_.scratch.empty() && row.kept != Kept::nothing) move_folder(folder.path(), folder_of(ended.id));
    index_.add_run(row_.id, row, played.results);
    note_spent_time();
    if (played.results) fs::remove(output_of(ended.id));
    done_.insert(ended.id);
    if (played.outcome == RunStatus::harness_failure) ++failed_to_run_;
    largest_ = std::max(largest_, row.bytes);
    if (played.results) {
      ++judged_;
      judged_length_ += played.results->ended;
    }
    throttle_.observe(playing.began, played.results && played.results->overloaded.count() > 0);
    if (!green) shrink_store(campaign_, options_.store, index_);
    options_.ended(row);
    enough_ = enough_ || options_.is_enough(row);
  }

  // A run that has already found a violation counts, and so does a crash. Other errors may result from the signal.
  bool counts_when_cut_short(const ChildCrew::Ended& ended) const {
    const PlayedRun played = read_played_run(played_in(ended.id), ended.wait_status, output_of(ended.id));
    return played.crashed || played.outcome == RunStatus::failed;
  }

  // Ends the running runs early. Those that do not count will be repeated when the campaign is resumed. Those that have
  // not ended by `deadline` are killed.
  void cut_short(Clock::time_point deadline = Clock::time_point::max()) {
    crew_.ask_to_end();
    while (crew_.size() > 0) {
      if (Clock::now() > deadline) crew_.kill();
      for (const ChildCrew::Ended& ended : crew_.wait()) {
        if (counts_when_cut_short(ended)) store(ended);
      }
    }
    for (const auto& [number, playing] : playing_) {
      fs::remove_all(played_in(number));
      fs::remove(output_of(number));
    }
    note_spent_time();
  }

  const Campaign& campaign_;
  const CampaignRow& row_;
  const CampaignOptions& options_;
  CampaignIndex& index_;
  Throttle throttle_;
  ChildCrew crew_;
  std::map<std::uint64_t, Playing> playing_;
  std::set<std::uint64_t> done_;
  std::uint64_t next_ = 1;
  bool enough_ = false;
  std::uint64_t largest_ = 0;     // size of the largest run folder so far
  int failed_to_run_ = 0;         // how many runs came to no verdict
  int judged_ = 0;                // how many came to one,
  nanoseconds judged_length_{0};  // and how long these took together
  const Clock::time_point began_ = Clock::now();
  Clock::time_point looked_at_ = began_;
  ProcessorTime processors_ = processor_time();  // at that time
};

// Writes the report again, since the old one has links to files that are removed.
void leave_results_of(const RunFolder& folder) {
  if (!fs::exists(folder.results()) || !fs::exists(folder.history())) return leave_results(folder);
  const Results results = results_in(folder);
  HistoryDigest digest;
  for_each_event(folder.history(), [&](const checker::Event& event) { digest.observe(event); });
  leave_results(folder);
  write_reports(results, digest, folder);
}

}  // namespace

CampaignEnd play_campaign(const Campaign& campaign, const CampaignRow& row, const CampaignOptions& options,
                          CampaignIndex& index) {
  shrink_store(campaign, options.store, index);  // first, since the new runs may need that space
  return Player(campaign, row, options, index).play();
}

void shrink_store(const Campaign& campaign, const fs::path& store, CampaignIndex& index) {
  const auto oldest = std::chrono::system_clock::now() -
                      std::chrono::duration_cast<std::chrono::system_clock::duration>(campaign.keep.age);
  const std::vector<RunRow> runs = index.kept_runs(campaign.name);
  for (const FolderChange& change : folders_to_shrink(runs, campaign.keep, utc_text(oldest))) {
    if (!is_of_a_run(change.run->folder)) {
      throw std::runtime_error(
          fmt::format("{}: the index locates run {} in \"{}\", which is not a run directory, so nothing there was "
                      "deleted; move the index file away to start a new index",
                      (store / "campaigns.sqlite").string(), change.run->number, change.run->folder));
    }
    const RunFolder folder(fs::absolute(store) / change.run->folder);
    if (change.kept == Kept::nothing) {
      fs::remove_all(folder.path());
    } else {
      leave_results_of(folder);
    }
    index.keep(change.run->id, change.kept, bytes_of(folder));
  }
}

std::string utc_text(std::chrono::system_clock::time_point time) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

}  // namespace ordeal::harness
