// Describes steps for a reader who does not have the scenario file: with real nodes and values in place of its
// variables. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/spec/script/script.h"

namespace ordeal::harness {

// Completes "expected ...": "the read of key x at n2 to return 1". `step` is an element of `script.steps`, and
// `bindings` are those before it runs.
std::string expectation_words(const script::Step& step, const script::Script& script, const Bindings& bindings);

// Like decide(), but unless the conditions hold, `seen` completes "but ...": "n2.commit_index was 866".
Observation decide_in_words(const std::vector<Condition>& conditions, const Bindings& bindings);

}  // namespace ordeal::harness
