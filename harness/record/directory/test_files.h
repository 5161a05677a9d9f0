// Stores a test in a run directory: plan.yaml, target.yaml, schedule.jsonl or scenario.yaml, and test.json for the
// rest. Reading what was written gives an equal test. Any thread.
#pragma once

#include <functional>

#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/test.h"

namespace ordeal::harness {

// If `target` is the copy in a run directory, and the user's own file still exists, returns that file or its name.
std::string original_target(const std::string& target);

void write_test(const Test& test, const RunDirectory& directory);

// Also reads directories without test.json. `inspect` may add what the target's adapter supports, before the script is
// fitted to it; nothing else is executed. Throws ConfigError if this is no run directory.
Test read_test(const RunDirectory& directory, const std::function<void(Target&)>& inspect = {});

std::vector<KnownPattern> read_known_patterns(const RunDirectory& directory);  // only Test::known

}  // namespace ordeal::harness
