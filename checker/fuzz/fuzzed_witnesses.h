// The steps that make a witness small, as engines that can be compared with the reference. One thread at a time.

#pragma once

#include "checker/fuzz/fuzzed_engines.h"

namespace ordeal::checker {

// Tries every order of a store of which only some changes are considered (revisions/partial_store.h). That allows more
// than the whole history does, so the only certain answer is "invalid".
FuzzedAnswer by_partial_store(FuzzedHistory& history);

// Tries every order after the appends that no read shows were left out (witness/unseen_appends.h).
FuzzedAnswer by_seen_appends(FuzzedHistory& history);

}  // namespace ordeal::checker
