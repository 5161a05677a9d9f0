// The frame of a run:
//
//   run_in_sandbox_with_log()  there a ClusterSession (cluster_session.h) starts, watches and stops the nodes
//   judge_and_report()         verdict, reports, exit code; still in the sandbox, whose processes have ended by then
//
// `ordeal check RUN` does the last one alone. One thread at a time.

#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "harness/spec/plan/plan.h"
#include "harness/record/directory/run_directory.h"
#include "harness/verdict/check_run.h"
#include "harness/cluster/sandbox/sandbox.h"

namespace ordeal::harness {

// Runs `story` like run_in_guarded_sandbox(), with the folder's ordeal.log as its log. From then on a signal is only
// remembered (interruption.h) and does not end the process. Needs a process with a single thread.
int run_in_sandbox_with_log(const RunFolder& folder, const std::function<int()>& story,
                            SandboxNetwork network = SandboxNetwork::own);

struct Reporting {
  bool compact = false;  // keep only a small folder (compact_directory.h)
  // Called unless the run has passed, before the reports are written. May be empty.
  std::function<void(const Judgement&)> save_evidence{};
  // Called when the reports are written, to tell the user. May be empty.
  std::function<void(const Judgement&)> tell{};
};

// Returns the exit code of the verdict (exit_code.h). Throws like require_agreement(), after everything is written.
int judge_and_report(const JudgeInput& input, const Reporting& reporting = {});

// Prints the results on standard output: the summary, which names the report, or results.json.
void print_results(const Judgement& judged, const std::string& report, bool json);

}  // namespace ordeal::harness
