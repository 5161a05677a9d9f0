// Makes the program of a campaign's build: checks out its revision, and runs its command. From the main thread only.

#pragma once

#include <filesystem>

#include "harness/campaign/campaign.h"

namespace ordeal::harness {

struct MadeBuild {
  std::filesystem::path binary{};  // empty: the target's own is used
  std::string commit{};            // the hash of the revision, if the build has one
};

// Each pair of commit and command has its own clone in `store`/builds, or in the temporary directory `clones`. A clone
// is reused only if the command has succeeded in it. Without a revision, the command always runs, in the working
// directory. Throws std::runtime_error, which reports what failed and where its output is.
MadeBuild make_build(const CampaignBuild& build, const std::filesystem::path& store,
                     const std::filesystem::path& clones = {});

}  // namespace ordeal::harness
