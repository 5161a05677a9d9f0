// What the reports of a campaign say about a bug. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

std::string rate_words(const FailureGroup& group, const CampaignSummary& campaign);  // "9 of 312 runs (2.9%)"
std::string size_words(const RunRow& run);  // "40 successful operations and faults: kill, pause"
// What its runs have in common: the traits, then the other reasons.
std::vector<std::string> evidence_words(const FailureGroup& group);
// The narrowest entries of a `known` file that cover all of its runs, a line each.
std::string known_entry_text(const FailureGroup& group);
std::string also_excused_words(const FailureGroup& group, const std::vector<FailureGroup>& all);  // by those entries
// A sentence for each `known` entry that covers several bugs.
std::vector<std::string> broad_entry_words(const std::vector<FailureGroup>& groups);

std::string brief_name(const FailureGroup& group);  // the file, in the campaign's directory

}  // namespace ordeal::harness
