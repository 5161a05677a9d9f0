// Leaves out indeterminate appends that cannot matter to a few reads.  Pure; any thread.
//
//   the key holds "ab"; a read of "abcd"; perhaps appended: "a" "c" "d" "e"      only "c" and "d" can
//
// An appended element appears in every later read, until the key is put anew. So if an append may or may not have
// happened, and no read shows its element beyond the initial content, leaving it out changes nothing that anybody sees:
// every linearization remains one.

#pragma once

#include <cstdint>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

// Removes those that cannot matter, for models that append. `given` has one entry for each operation. It searches
// everything that was read, so it does nothing if there are more than a few hundred operations.
void leave_out_unseen_appends(const KeyHistory& key, StateId initial, std::vector<PreparedOperation>& operations,
                              std::vector<std::uint32_t>& given);

}  // namespace ordeal::checker
