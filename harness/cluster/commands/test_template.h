// Lists the test commands of a target, from its file or from a directory that follows Antithesis's test templates. Any
// thread.

#pragma once

#include <vector>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

using TestTemplate = std::vector<TestCommand>;  // at least one of them runs under faults

// Everything that the target defines; empty without `test`. Throws ConfigError.
std::vector<TestCommand> test_commands(const Target& target);
// At least one template; everything is sorted by name. Throws ConfigError.
std::vector<TestTemplate> test_templates(const TestSpec& test);

}  // namespace ordeal::harness
