#include "harness/campaign/shards/run_on_slurm.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "harness/batch/last_error.h"
#include "harness/campaign/shards/death_watch.h"
#include "harness/campaign/shards/merge.h"
#include "harness/campaign/shards/slurm.h"
#include "harness/record/directory/run_directory.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

constexpr auto for_the_last_runs = std::chrono::hours(1);  // a job may exceed the budget by so much, for its last runs
constexpr auto longest_end = std::chrono::minutes(3);      // how long cancelled elements may take to end

struct ShardState {
  int number = 0;
  std::string job{};        // the job array that plays it; empty: it is to be submitted
  std::size_t telling = 0;  // runs so far that passed or failed
  int fruitless = 0;        // submissions in a row that brought no such run
  bool open = true;
  std::streamoff read = 0;  // how much of its log was passed on
};

fs::path folder_of_shards(const CampaignRow& row, const fs::path& store) {
  return store / row.folder / "shards";
}

class ClusterNight {
 public:
  ClusterNight(const Campaign& campaign, const CampaignRow& row, const SlurmOptions& slurm_options,
               const CampaignOptions& options, CampaignIndex& index)
      : campaign_(campaign),
        row_(row),
        slurm_options_(slurm_options),
        options_(options),
        index_(index),
        folder_(folder_of_shards(row, fs::absolute(options.store))),
        folder_of_name_(folder_.parent_path().parent_path()),
        slurm_(slurm_options.sbatch) {}

  CampaignEnd play() {
    find_shards();
    const CampaignEnd end = submit_and_follow();
    const bool whole = end == CampaignEnd::done || end == CampaignEnd::enough;
    for (const ShardState& shard : shards_) {
      take_runs(store_of(shard), options_.store, row_, index_);
      if (whole) fs::remove_all(store_of(shard));
    }
    shrink_store(campaign_, options_.store, index_);
    index_.prune(campaign_.name);
    return end;
  }

 private:
  fs::path store_of(const ShardState& shard) const { return folder_ / std::to_string(shard.number); }
  fs::path log_of(const ShardState& shard) const { return folder_ / fmt::format("{}.log", shard.number); }
  // A line "1234 7" for shard 7 in job 1234. The file exists while the jobs are followed.
  fs::path jobs_file() const { return folder_ / "jobs"; }

  // However this ends, no job is left in the queue.
  CampaignEnd submit_and_follow() {
    const DeathWatch watch([this] {
      shards_.clear();  // their logs have been printed already
      cancel_all();
    });
    try {
      submit();
      is_submitted_ = true;
      const CampaignEnd end = follow();
      cancel_all();
      return end;
    } catch (...) {
      cancel_all();
      throw;
    }
  }

  void find_shards() {
    fs::create_directories(folder_);
    for (int number = 1; number <= slurm_options_.shards; ++number) shards_.push_back({.number = number});
    std::ifstream jobs(jobs_file());
    std::string job;
    for (std::size_t number = 0; jobs >> job >> number;) {
      if (number >= 1 && number <= shards_.size()) shards_[number - 1].job = job;
    }
    for (ShardState& shard : shards_) {
      std::error_code none_yet;
      const std::uintmax_t size = fs::file_size(log_of(shard), none_yet);
      if (none_yet) continue;
      shard.read = static_cast<std::streamoff>(size);
      shard.open = !is_done(shard);
    }
  }

  // Elements are started with --resume, so their stores must contain a campaign to resume. The log is created before
  // the element starts, so that with NFS this machine sees at once what others write into it.
  void prepare(const ShardState& shard) const {
    CampaignIndex part(store_of(shard));
    CampaignRow row = row_;
    row.shards = {static_cast<std::uint64_t>(shard.number)};
    row.shard_count = shards_.size();
    if (!part.newest(row_.name)) part.begin_campaign(row);
    std::ofstream(log_of(shard), std::ios::app);
  }

  // Submits all open shards that are in no job. Throws if the very first submission is refused; a later one is tried
  // again.
  void submit() {
    std::vector<int> numbers;
    for (const ShardState& shard : shards_) {
      if (shard.open && shard.job.empty()) numbers.push_back(shard.number);
    }
    if (numbers.empty()) return;
    cancel_stray_jobs();
    for (const int number : numbers) prepare(shards_[static_cast<std::size_t>(number) - 1]);
    std::string job;
    try {
      const fs::path script = folder_ / "element.sh";
      write_file(script, element_script);
      job = slurm_.submit({.name = "ordeal-" + row_.name,
                           .numbers = numbers,
                           .of = slurm_options_.shards,
                           .time = campaign_.budget + explain_budget(campaign_, campaign_.budget) + campaign_.shrink +
                                   for_the_last_runs,
                           .script = script,
                           .folder = folder_,
                           .sbatch = slurm_options_.sbatch,
                           .command = slurm_options_.command});
      options_.say(fmt::format("submitted job {} with {}", job, counted(numbers.size(), "shard")));
    } catch (const std::runtime_error& error) {
      if (!is_submitted_) throw;
      options_.say(error.what());
    }
    std::string jobs;
    for (ShardState& shard : shards_) {
      if (shard.open && shard.job.empty()) {
        shard.job = job;
        if (job.empty() && ++shard.fruitless >= most_fruitless) give_up(shard, "sbatch rejected its job");
      }
      if (!shard.job.empty()) jobs += fmt::format("{} {}\n", shard.job, shard.number);
    }
    write_file(jobs_file(), jobs);
  }

  CampaignEnd follow() {
    const Clock::time_point began = Clock::now();
    Clock::time_point next_look = began;
    while (std::ranges::any_of(shards_, &ShardState::open)) {
      if (options_.batch.interrupted()) {
        options_.say("interrupted: cancelling the jobs");
        return CampaignEnd::interrupted;
      }
      if (Clock::now() >= next_look) {
        for (ShardState& shard : shards_) pass_on_log(shard);
        look();
        if (enough_) return CampaignEnd::enough;
        submit();
        // Ask ever less often, so that a short campaign ends promptly and a long one does not burden Slurm.
        next_look =
            Clock::now() + std::clamp<Clock::duration>((Clock::now() - began) / 8, std::chrono::milliseconds(200),
                                                       std::chrono::seconds(30));
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    if (given_up_ == 0) return CampaignEnd::done;
    const bool any_tells = std::ranges::any_of(shards_, [](const ShardState& shard) { return shard.telling > 0; });
    return any_tells || given_up_ < shards_.size() ? CampaignEnd::interrupted : CampaignEnd::hopeless;
  }

  std::set<std::string> open_jobs() const {
    std::set<std::string> jobs;
    for (const ShardState& shard : shards_) {
      if (shard.open && !shard.job.empty()) jobs.insert(shard.job);
    }
    return jobs;
  }

  void look() {
    const std::set<std::string> jobs = open_jobs();
    if (jobs.empty()) return;
    const auto queue = slurm_.queue(jobs);
    std::size_t waiting = 0, running = 0;
    std::string reason;
    for (ShardState& shard : shards_) {
      if (!shard.open || shard.job.empty()) continue;
      const Element element = queue ? element_of(shard, *queue) : Element{.state = ElementState::runs};
      waiting += element.state == ElementState::waits ? 1 : 0;
      running += element.state == ElementState::runs ? 1 : 0;
      if (element.state == ElementState::waits) reason = element.reason;
      const bool over = element.state == ElementState::cancelled || element.state == ElementState::over;
      if (over || (!queue && is_done(shard))) settle(shard, element);
    }
    std::string state =
        queue ? fmt::format("{} of {} shards running", running, shards_.size()) : "squeue failed; retrying";
    if (waiting > 0) state += fmt::format(", {} pending", waiting);
    if (waiting > 0 && reason != "None") state += fmt::format(" ({})", reason);
    if (state != said_ && std::ranges::any_of(shards_, &ShardState::open)) options_.say(state);
    said_ = state;
  }

  static Element element_of(const ShardState& shard, const std::map<std::pair<std::string, int>, Element>& queue) {
    const auto found = queue.find({shard.job, shard.number});
    return found == queue.end() ? Element{} : found->second;
  }

  bool is_done(const ShardState& shard) const {
    const auto row = CampaignIndex(store_of(shard)).newest(row_.name);
    return row && !row->ended.empty();
  }

  // Decides what becomes of a shard whose job is over.
  void settle(ShardState& shard, const Element& element) {
    pass_on_log(shard);
    std::size_t telling = 0;
    CampaignIndex part(store_of(shard));
    if (const auto row = part.newest(row_.name)) {
      for (const RunRow& run : part.runs(row->id)) {
        telling += is_conclusive(run.outcome) ? 1 : 0;
        enough_ = enough_ || options_.is_enough(run);
      }
    }
    shard.fruitless = telling > shard.telling ? 0 : shard.fruitless + 1;
    shard.telling = telling;
    switch (fate_of(element, is_done(shard), shard.fruitless)) {
      case Fate::done:
        shard.open = false;
        return;
      case Fate::again:
        options_.say(fmt::format("shard {}: job {} ended early; resubmitting the shard", shard.number, shard.job));
        shard.job.clear();
        return;
      case Fate::given_up:
        return give_up(shard, element.state == ElementState::cancelled ? "its job was cancelled" : last_word_of(shard));
    }
  }

  std::string last_word_of(const ShardState& shard) const {
    const std::string words = last_error(read_file(log_of(shard)));
    if (!words.empty()) return words;
    return fmt::format("{} is empty; check that all Slurm nodes share the store", as_typed(log_of(shard)));
  }

  void give_up(ShardState& shard, const std::string& why) {
    const std::string subject = fmt::format("shard {}", shard.number), text = subject + ": abandoned: " + why;
    options_.say(text);
    index_.add_problem(row_.id, {.kind = ProblemKind::stopped_early, .subject = subject, .text = text});
    shard.open = false;
    ++given_up_;
  }

  // Cancels jobs that nobody follows: those of an earlier campaign whose machine died, and those that Slurm accepted
  // although sbatch failed.
  void cancel_stray_jobs() const {
    std::set<std::string> jobs = slurm_.jobs_below(folder_of_name_).value_or(std::set<std::string>());
    for (const std::string& followed : open_jobs()) jobs.erase(followed);
    slurm_.cancel(jobs);
  }

  // Waits until all jobs have ended, since runs that are cut short still write down what they found.
  void cancel_all() {
    std::error_code ignored;
    fs::remove(jobs_file(), ignored);  // otherwise --resume would give up these shards as cancelled by the user
    std::set<std::string> jobs = open_jobs(), cancelled;
    for (const auto until = Clock::now() + longest_end; Clock::now() < until;) {
      const auto unfinished = slurm_.jobs_below(folder_of_name_);
      for (ShardState& shard : shards_) pass_on_log(shard);
      if (unfinished) jobs = *unfinished;
      if (jobs.empty()) return;
      // A second signal would end an element without its results, so a job is cancelled only until Slurm confirms it.
      std::set<std::string> fresh = jobs;
      std::erase_if(fresh, [&](const std::string& job) { return cancelled.contains(job); });
      if (slurm_.cancel(fresh)) cancelled.merge(fresh);
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
    options_.say(
        fmt::format("warning: Slurm has not confirmed that the jobs ended; run: scancel {}", fmt::join(jobs, " ")));
  }

  void pass_on_log(ShardState& shard) const {
    std::ifstream log(log_of(shard));
    log.seekg(shard.read);
    for (std::string line; std::getline(log, line) && !log.eof();) {  // a line without its end is not complete yet
      shard.read += static_cast<std::streamoff>(line.size() + 1);
      constexpr std::string_view ours = "ordeal: ";
      const std::size_t begin =
          line.starts_with(ours) ? ours.size() : std::min(line.size(), line.find_first_not_of(' '));
      options_.say(fmt::format("shard {}: {}", shard.number, for_terminal(line.substr(begin))));
    }
  }

  const Campaign& campaign_;
  const CampaignRow& row_;
  const SlurmOptions& slurm_options_;
  const CampaignOptions& options_;
  CampaignIndex& index_;
  const fs::path folder_;
  const fs::path folder_of_name_;  // of all campaigns with this name; the caller holds its lock
  const Slurm slurm_;
  std::vector<ShardState> shards_;
  std::string said_;
  bool is_submitted_ = false;
  bool enough_ = false;
  std::size_t given_up_ = 0;
};

}  // namespace

int count_shards(const CampaignRow& row, const fs::path& store) {
  int shards = 0;
  while (fs::exists(folder_of_shards(row, store) / fmt::format("{}.log", shards + 1))) ++shards;
  return shards;
}

CampaignEnd run_on_slurm(const Campaign& campaign, const CampaignRow& row, const SlurmOptions& slurm,
                         const CampaignOptions& options, CampaignIndex& index) {
  return ClusterNight(campaign, row, slurm, options, index).play();
}

}  // namespace ordeal::harness
