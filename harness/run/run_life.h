// The frame of a run:
//
//   run_in_sandbox_with_log()  there a ClusterSession (cluster_session.h) starts, watches and stops the nodes
//   check_and_report()         verdict, reports, exit code; still in the sandbox, whose processes have ended by then
//
// `ordeal check RUN` does the last one alone. One thread at a time.

#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/record/directory/run_directory.h"
#include "harness/spec/plan/plan.h"
#include "harness/verdict/check_run.h"

namespace ordeal::harness {

// Runs `story` like run_in_guarded_sandbox(), with the folder's ordeal.log as its log. From then on a signal is only
// remembered (interruption.h) and does not end the process. Needs a process with a single thread.
int run_in_sandbox_with_log(const RunDirectory& folder, const std::function<int()>& story,
                            SandboxNetwork network = SandboxNetwork::own);

struct Reporting {
  bool compact = false;  // keep only a small folder (compact_directory.h)
  // Called with the verdict, before the reports are written. May be empty.
  std::function<void(const CheckedRun&)> save_evidence{};
  // Called when the reports are written, to tell the user. May be empty.
  std::function<void(const CheckedRun&)> tell{};
};

// Returns the exit code of the verdict (exit_code.h). Throws like require_agreement(), after everything is written.
int check_and_report(const RunCheckInput& input, const Reporting& reporting = {});

// Prints the results on standard output: the summary, which names the report, or results.json.
void print_results(const CheckedRun& judged, const std::string& report, bool json);

}  // namespace ordeal::harness
