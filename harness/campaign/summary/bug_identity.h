// Gives each group of failures an id that stays the same from one campaign to the next. Pure; any thread.
//
// A new id is a hash of the target, the broken guarantee and the telltale line, so shards and separate stores mostly
// agree on it. Which symptoms and lines a short campaign sees varies, however. A group therefore inherits the id of a
// recorded bug with which it shares a guarantee, unless both have unusual lines and these differ.

#pragma once

#include <vector>

#include "harness/campaign/index/recorded_bug.h"
#include "harness/campaign/summary/failure_groups.h"

namespace ordeal::harness {

// Sets `id`, and moves `first_seen` back. No two groups get the same id; the earlier group has the first choice.
void identify_bugs(std::vector<FailureGroup>& groups, const std::vector<RecordedBug>& recorded);

RecordedBug record_of(const FailureGroup& group);

}  // namespace ordeal::harness
