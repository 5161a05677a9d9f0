// `ordeal check HISTORY`: judges a bare history, from a file or standard input, without a cluster or a run folder.

#pragma once

#include "harness/cli/check_flags.h"

namespace ordeal::harness {

// Judges the history and prints the verdict. Returns the exit code.
int check_history(const CheckFlags& flags);

}  // namespace ordeal::harness
