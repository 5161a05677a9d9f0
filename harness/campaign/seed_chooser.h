// Keeps a campaign away from the features that keep failing or prove nothing. Pure; one thread.
//
// If the FeatureFilter objects to a run, another seed of the same plan with about as many faults takes its number.
// Skipping would favour the short and harmless scripts, which have the fewest features. For example, without io-error:
//
//   seed 8104   40 faults, io-error   avoided
//   seed 271     3 faults             too small
//   seed 5330   35 faults             executed in its place
//
// A number is skipped only if no seed is acceptable, or if a long or heavy generated script finds no room. A plan and a
// seed still determine a run completely. Builds of the same target get the same runs, so that they stay comparable.
// What the campaign asks for explicitly, with `seeds` or `times`, is always executed.

#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/campaign/numbered_run.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

struct ScheduledRun {
  NumberedRun run{};
  RunProfile profile{};
  bool is_simulated = false;  // known once it has started
};

class SeedChooser {
 public:
  using Group = std::vector<ScheduledRun>;  // one plan and seed on the builds of one target
  struct Room {
    std::uint64_t spare_bytes;  // of the disk
    std::function<bool(const RunProfile&)> has_slot;
    bool was_skipped;  // before the campaign was interrupted
  };

  // The campaign must outlive it.
  SeedChooser(const Campaign& campaign, std::function<void(const AvoidedRun&)> avoided)
      : campaign_(campaign), avoided_(std::move(avoided)) {}

  Group with_seed(Group group, std::uint64_t seed) const;
  Group choose(const Group& original, const Room& room);  // the original, its replacement, or no runs
  void note_progress() { skipped_in_a_row_ = 0; }
  FeatureFilter& filter(std::size_t build) { return filters_[build]; }

 private:
  std::optional<AvoidedRun> objection_to(const Group& group, double chance, std::uint64_t spare_bytes);

  const Campaign& campaign_;
  const std::function<void(const AvoidedRun&)> avoided_;
  std::vector<FeatureFilter> filters_{campaign_.builds.size()};
  int skipped_in_a_row_ = 0;
};

}  // namespace ordeal::harness
