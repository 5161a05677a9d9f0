// Did a node write a log line that raises an alarm? Reads the logs in the run folder.

#pragma once

#include "checker/verdict.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/logs/timed_log.h"
#include "harness/spec/target/target.h"
#include "nemesis/plan/selector.h"

namespace ordeal::harness {

// `damaged`: nodes whose files the nemesis had damaged. What such a node writes about the damage is no alarm, if the
// target's file describes it. `signatures` receives the signature of each alarm that counts.
checker::Finding check_logs(const Target& target, const RunDirectory& folder, const nemesis::Nodes& damaged,
                            const LogTiming& timing, std::vector<std::string>& signatures);

}  // namespace ordeal::harness
