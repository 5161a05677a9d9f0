#include "harness/campaign/replay.h"

#include <memory>
#include <set>

#include "harness/children/crew.h"
#include "harness/report/diagnosis/fingerprint.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

class Replayer {
 public:
  Replayer(const RecordedRun& run, const ReplayOptions& options)
      : options_(options), staged_(run, options.folder), seed_(run.plan.seed.value()) {}

  // Kills the runs that still go on, and removes their files.
  ~Replayer() {
    crew_.reset();
    for (const std::size_t number : at_work_) remove(number);
  }
  Replayer(const Replayer&) = delete;
  Replayer& operator=(const Replayer&) = delete;

  ReplayTally play() {
    std::size_t next = 1;
    const auto times = static_cast<std::size_t>(options_.times);
    while ((crew_->size() > 0 || next <= times) && !options_.interrupted()) {
      if (options_.enough && options_.enough(tally_)) break;
      while (crew_->size() < static_cast<std::size_t>(options_.jobs) && next <= times) start(next++);
      for (const ChildCrew::Ended& ended : crew_->wait()) count(ended);
    }
    return tally_;
  }

 private:
  fs::path folder_of(std::size_t number) const { return fs::absolute(options_.folder) / std::to_string(number); }
  fs::path output_of(std::size_t number) const { return folder_of(number).string() + ".log"; }
  void remove(std::size_t number) const {
    std::error_code ignored;  // leftover files do no harm
    fs::remove_all(folder_of(number), ignored);
    fs::remove(output_of(number), ignored);
  }

  void start(std::size_t number) {
    const auto seed = options_.other_seeds ? std::optional(seed_ + number) : std::nullopt;
    crew_->start({.id = number,
                  .words = staged_.command(options_.program, options_.binary, folder_of(number), seed),
                  .output = output_of(number),
                  .patience = staged_.patience()});
    at_work_.insert(number);
  }

  void count(const ChildCrew::Ended& ended) {
    const Replay replay{.number = static_cast<int>(ended.id),
                        .folder = folder_of(ended.id),
                        .run = read_played_run(folder_of(ended.id), ended.wait_status, output_of(ended.id))};
    at_work_.erase(ended.id);
    tally_.add(replay.run, options_.like);
    if (options_.ended) options_.ended(replay, tally_);
    if (replay.run.outcome == RunStatus::passed) remove(ended.id);
  }

  const ReplayOptions& options_;
  const StagedRun staged_;
  const std::uint64_t seed_;
  ReplayTally tally_;
  std::set<std::size_t> at_work_;
  std::unique_ptr<ChildCrew> crew_ = std::make_unique<ChildCrew>();
};

}  // namespace

void ReplayTally::add(const PlayedRun& run, const std::string& like) {
  if (!is_conclusive(run.outcome)) {
    ++silent;
    if (run.outcome == RunStatus::harness_failure) ++harness_failures;
    why_silent = run.why;
    return;
  }
  ++rate.runs;
  if (run.outcome == RunStatus::passed) return;
  ++fingerprints[run.results->fingerprint];
  if (like.empty() || same_failure(run.results->fingerprint, like)) ++rate.failed;
}

ReplayTally replay(const RecordedRun& run, const ReplayOptions& options) {
  return Replayer(run, options).play();
}

}  // namespace ordeal::harness
