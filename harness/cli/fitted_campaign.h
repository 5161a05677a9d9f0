// Fits the plans of a campaign to a build before the first run. Call it while the process has a single thread.

#pragma once

#include <cstddef>
#include <filesystem>

#include "harness/campaign/campaign.h"
#include "harness/batch/import/calibrator.h"

namespace ordeal::harness {

// Calibrates the build, and sets its `files` and the plans' `limits` and `fits`. An empty `binary` is the target's own.
// Throws ConfigError if a plan cannot run on the build.
void fit_campaign(Campaign& campaign, std::size_t build, const std::filesystem::path& binary, Calibrator& calibrator);

}  // namespace ordeal::harness
