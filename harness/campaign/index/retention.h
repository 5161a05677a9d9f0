// Decides which run folders of a campaign are kept completely, so that the disk does not fill up. Pure; any thread.
//
// Of a run that passed, only results and report are kept. Of the failures with the same fingerprint, a few of the
// newest and a few of the smallest are kept completely: small ones are quickly understood, and the newest are from
// today's build. Of the others, results and report are kept. Folders beyond the maximum age are removed, and so are the
// oldest ones beyond the maximum size. The newest complete failure of a fingerprint always stays.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaign/campaign.h"
#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

struct RetentionChange {
  const RunRow* run;
  Kept kept;  // less than before
};

// `runs` share `rules.size`, and have the newest first. Runs that began in or before the second `oldest`
// ("2026-11-20T...") must be removed.
std::vector<RetentionChange> retention_changes(const std::vector<RunRow>& runs, const KeepRules& rules,
                                               const std::string& oldest);

// Whether this path from the index can be the folder of a run: campaigns/NAME/TIME/NUMBER. This is checked because
// folders are removed with all their contents, and the index may be damaged or edited by hand.
bool is_of_a_run(const std::filesystem::path& folder);

}  // namespace ordeal::harness
