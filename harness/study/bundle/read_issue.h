// Gathers the facts for a bug report from the directory of a failed run. One thread.

#pragma once

#include "harness/record/directory/run_directory.h"
#include "harness/study/bundle/issue_text.h"

namespace ordeal::harness {

// Leaves `versions`, `notes` and `bundle` to the caller. Throws like read_recorded_run().
Issue read_issue(const RunDirectory& folder);

}  // namespace ordeal::harness
