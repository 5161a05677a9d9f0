// Finds what the index of a store knows about a run directory. Any thread.

#pragma once

#include <optional>

#include "harness/campaign/index/campaign_index.h"
#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

struct IndexedRun {
  Rate replays{};
  std::optional<GitBuild> git{};
};

// Empty unless the directory still is where its campaign stored it.
IndexedRun indexed_run(const RunDirectory& folder);

}  // namespace ordeal::harness
