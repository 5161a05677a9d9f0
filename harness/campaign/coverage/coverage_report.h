// The code coverage of one build in a campaign: its totals in the index, and an LCOV file and a page in the campaign's
// directory. Needs no tool of the toolchain. One thread.

#pragma once

#include <filesystem>
#include <string>

#include "harness/campaign/coverage/code_coverage.h"
#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

std::string coverage_file(const BuildCoverage& build, const char* extension);  // "coverage-1.html"
std::string totals_text(const CoverageTotals& totals);  // "75.0% of 1,200 lines, 50.0% of 800 branches"
std::string coverage_note(const BuildCoverage& build);  // what the totals lack; empty: nothing

// Reads the build's LCOV file from a campaign's directory, if it is there.
void add_saved_coverage(const std::filesystem::path& directory, const BuildCoverage& build, CodeCoverage& coverage);

// Adds `coverage` to what the campaign has from earlier attempts and other shards. Ignores `build.totals`.
void save_code_coverage(BuildCoverage build, CodeCoverage coverage, const std::filesystem::path& store,
                        const CampaignRow& campaign, CampaignIndex& index);

}  // namespace ordeal::harness
