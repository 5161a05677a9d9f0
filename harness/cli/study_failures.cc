#include "harness/cli/study_failures.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/campaign/replay.h"
#include "harness/cli/program.h"
#include "harness/cluster/probe_cache.h"
#include "harness/report/diagnosis/fingerprint.h"
#include "harness/report/text/quantities.h"
#include "harness/run/process/interruption.h"
#include "harness/shrink/shrink_run.h"

namespace ordeal::harness {
namespace {

class FailureStudy {
 public:
  FailureStudy(const Campaign& campaign, const std::filesystem::path& store, CampaignIndex& index)
      : campaign_(campaign), store_(store), index_(index) {}

  void replay_each(const std::vector<RunRow>& runs) {
    for (const RunRow& run : runs) {
      if (campaign_.replays == 0 || run.replays.runs > 0 || interrupted()) continue;
      fmt::print(stderr, "ordeal: replaying run {} ({})\n", run.number,
                 counted(static_cast<std::uint64_t>(campaign_.replays), "replay"));
      const RecordedRun recorded = read_recorded_run(RunFolder(store_ / run.folder));
      const std::filesystem::path folder = empty_folder_beside(run);
      const ReplayTally tally = replay(recorded, {.batch = {.jobs = campaign_.jobs},
                                                  .binary = recorded.build.program,
                                                  .directory = folder,
                                                  .times = campaign_.replays});
      index_.tell_replays(run.id, tally.rate);
      std::filesystem::remove_all(folder);
    }
  }

  // The runs share the time that is left. Each searches for half of its share, since measuring takes time, too.
  void shrink_each(const std::vector<RunRow>& runs, std::chrono::steady_clock::time_point end) {
    const auto is_over = [&] { return interrupted() || std::chrono::steady_clock::now() >= end; };
    for (auto run = runs.begin(); run != runs.end() && !is_over(); ++run) {
      const RunFolder folder(store_ / run->folder);
      const RecordedRun recorded = read_recorded_run(folder);
      if (!run->shrunk.empty() || !why_not_shrunk(recorded).empty()) continue;
      const auto say = [&](const std::string& line) {
        fmt::print(stderr, "ordeal: shrinking run {}: {}\n", run->number, line);
      };
      const ShrunkRun small =
          shrink_run(recorded, {.batch = {.jobs = campaign_.jobs, .interrupted = is_over},
                                .binary = recorded.build.program,
                                .directory = empty_folder_beside(*run),
                                .budget = (end - std::chrono::steady_clock::now()) / (2 * (runs.end() - run)),
                                .report = say});
      // The index names one file: the plan if there are both, because its rate rests on more runs.
      const bool is_smaller = small.scenario && (small.plan || small.scenario->size < small.scenario->size_before);
      if (is_smaller) keep(*run, *small.scenario, "step", folder.shrunk_scenario());
      if (small.plan) keep(*run, *small.plan, "fault", folder.shrunk_plan());
    }
  }

 private:
  std::filesystem::path empty_folder_beside(const RunRow& run) const {
    std::filesystem::path folder = store_ / (run.folder + "-replays");
    std::filesystem::remove_all(folder);  // left by a campaign that was killed
    return folder;
  }

  void keep(const RunRow& run, const Shrunk& small, const char* unit, const std::filesystem::path& file) {
    write_file(file, small.text);
    index_.tell_shrunk(run.id, file.filename().string(),
                       fmt::format("{}, failing {}", counted(small.size, unit), to_string(small.rate)));
  }

  const Campaign& campaign_;
  const std::filesystem::path& store_;
  CampaignIndex& index_;
};

}  // namespace

void study_failures(const Campaign& campaign, const Night& night, const std::filesystem::path& store,
                    CampaignIndex& index) {
  std::vector<RunRow> runs;
  for (const FailureGroup& group : night.failures) {
    if (!group.is_known && group.runs.front().kept == Kept::all) runs.push_back(group.runs.front());
  }
  // Fingerprints that differ only in what was struck last are mostly one bug, so one of each comes before the others.
  std::vector<RunRow> first, others;
  for (const RunRow& run : runs) {
    const auto is_like = [&](const RunRow& other) { return same_failure(run.fingerprint, other.fingerprint); };
    (std::ranges::any_of(first, is_like) ? others : first).push_back(run);
  }
  const ProbeCache probe_cache;
  FailureStudy study(campaign, store, index);
  study.replay_each(runs);
  const auto end = std::chrono::steady_clock::now() + campaign.shrink;
  study.shrink_each(first, end);
  study.shrink_each(others, end);
}

}  // namespace ordeal::harness
