// Rewrites the versioned Put of MIT 6.5840 as a compare-and-set. Pure; any thread.
//
// Put(value, n) succeeds only if the key has version n, and then sets version n + 1. A missing key has version 0. Each
// version is written at most once, so a successful put or a get reveals the value that belongs to it:
//
//   put "a", version 0 -> OK            cas [nil, {value "a", version 1}]
//   put "b", version 1 -> ErrVersion    cas [{value "a", version 1}, {value "b", version 2}] -> mismatch
//   put "c", version 4 -> ErrNoKey      get -> nil
//
// A version whose value nobody revealed is just {version n}, whichever indeterminate put wrote it.

#pragma once

#include <cstdint>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

Value versioned_value(Value value, std::int64_t version);

// Puts must carry the versioned_value() that they would write, and successful gets the one that they read, with
// version 0 if the log has none. The errors "mismatch" and "absent" of a failed put are observations.
void rewrite_versioned_puts(HistoryFile& file);

}  // namespace ordeal::checker
