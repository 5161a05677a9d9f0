// Judges a run from the contents of its folder: plan, history, logs of the nodes. `ordeal run` does so at its end,
// `ordeal check` and `ordeal report` at any later time, even if the harness was killed. One thread at a time.

#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/status/status_check.h"
#include "checker/verdict.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/events/obligation_events.h"
#include "harness/record/events/run_events.h"
#include "harness/record/results/results.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

struct RunCheckInput {
  const Plan& plan;
  const Target& target;
  const RunDirectory& folder;
  // Reports on the linearizability check; may be empty.
  std::function<void(std::size_t decided, std::size_t total)> progress{};
  std::function<bool()> cancelled{};  // whether to stop with what is known so far; may be empty
};

struct CheckedRun {
  Results results;
  HistoryDigest history;                       // what the reports show of it
  std::vector<std::string> warnings;           // about the history, such as a last line that was cut short
  std::vector<std::string> internal_errors{};  // see require_agreement()
};

// Reads the history piece by piece, and again only if a check must.
CheckedRun check_run(const RunCheckInput& input);

// Throws std::runtime_error if a check itself failed, with its name, or if the online check saw a violation that this
// judgement does not confirm, so that one of the two is wrong. Both are failures of the harness and not findings about
// the target. Call it after the reports are written, since they hold what the other checks found.
void require_agreement(const CheckedRun& judged, const RunDirectory& folder);

}  // namespace ordeal::harness
