// Checks the Raft events in the logs of a run. Needs only the run directory. Any thread.

#pragma once

#include <filesystem>
#include <optional>

#include "checker/event_check.h"
#include "checker/linearizable.h"
#include "checker/verdict.h"
#include "harness/record/logs/timed_log.h"
#include "harness/record/results/results.h"
#include "harness/spec/target/raft_events_spec.h"
#include "harness/spec/target/roles.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

struct RaftFinding {
  checker::Finding finding;
  std::optional<BrokenRule> broken_rule{};
  checker::NamedViolations anomalies{};  // each broken rule of each group, that of the finding first
};

// `damaged` are the nodes whose files were corrupted. A violation stands despite malformed events and limits.
RaftFinding check_raft_events(const std::filesystem::path& run, const RaftEventsSpec& spec,
                              const nemesis::Nodes& damaged, const LogTiming& timing,
                              const std::vector<Role>& roles = {}, const checker::LinearizableOptions& limits = {});

}  // namespace ordeal::harness
