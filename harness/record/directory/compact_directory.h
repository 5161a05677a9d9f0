// Makes run folders small, for users who keep many of them. `ordeal report` and `ordeal replay` still work afterwards.
// One thread at a time.

#pragma once

#include <cstdint>

#include "checker/verdict.h"
#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

// Compresses history.jsonl to history.jsonl.zst, about a tenth of its size. Does nothing if there is no history.jsonl.
void pack_history(const RunDirectory& folder);

// Removes everything except the plan, the target, the schedule or scenario, and the results. Write the reports again
// afterwards, since their links lead to files that existed before.
void leave_results(const RunDirectory& folder);

// What `compact` means for a finished run: a valid one keeps only its results. Any other one keeps everything, in less
// space, because only the logs explain why a run was inconclusive.
void compact_run(const RunDirectory& folder, checker::Verdict verdict);

std::uint64_t bytes_of(const RunDirectory& folder);  // what its files take on the disk

}  // namespace ordeal::harness
