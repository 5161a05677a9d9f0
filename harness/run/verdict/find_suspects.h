// What the report suspects of having caused a failure (harness/report/diagnosis/suspects.h). Any thread.

#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "checker/status/status_check.h"
#include "harness/report/model/history_digest.h"
#include "harness/report/model/results.h"

namespace ordeal::harness {

// `results` must have the findings and exits; `conflict` is what the nodes' answers about themselves contradict, if
// they do. Empty if nothing failed, or if what failed cannot be tied to a moment. Reads the history again for a read
// that cannot be linearized.
std::vector<std::string> find_suspects(const Results& results, const HistoryDigest& digest,
                                       const std::optional<checker::StatusConflict>& conflict,
                                       const std::filesystem::path& history);

}  // namespace ordeal::harness
