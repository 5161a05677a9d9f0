// Makes the program of a campaign's build: checks out its revision, and runs its command. From the main thread only.

#pragma once

#include <filesystem>

#include "harness/campaign/campaign.h"

namespace ordeal::harness {

// Returns the path of the program; empty: the target's own is used. A revision is cloned once, below `store`/builds,
// and its command runs in that clone; without a revision the command runs in the working directory. Throws
// std::runtime_error, which says what failed and where its output is.
std::filesystem::path make_build(const CampaignBuild& build, const std::filesystem::path& store);

}  // namespace ordeal::harness
