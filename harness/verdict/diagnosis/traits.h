// Reduces a run to its traits: the templates of its log lines, its Raft events, changes of status, faults and knobs.
// Secrets are redacted, and the lines of the harness are left out. Any thread.

#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/record/events/history_digest.h"
#include "harness/record/logs/timed_log.h"
#include "harness/record/results/trait.h"
#include "harness/spec/plan/plan.h"

namespace ordeal::harness {

// Each text occurs once. Log lines get their time and example only with a `timing`, which reads the logs again.
std::vector<Trait> traits_of(const std::filesystem::path& run, const Plan& plan, const HistoryDigest& history,
                             const LogTiming* timing = nullptr);

std::vector<std::filesystem::path> node_logs_of(const std::filesystem::path& run);
std::string trait_text(std::string_view line);  // empty: the line yields no trait

}  // namespace ordeal::harness
