// How much of this machine a check may use by default. Any thread.

#pragma once

#include <cstddef>
#include <filesystem>

#include <functional>
#include "checker/linearizable.h"

namespace ordeal::harness {

// Fills in what a check that begins now needs of the machine: a clock, all processors, and its present use of memory.
void lend_machine(checker::LinearizableOptions& options);

// Returns a function that measures how much memory this process has gained since this call.
std::function<std::size_t()> memory_meter();

// A quarter of the memory that this process may use: the machine's, or its control group's limit if that is less.
std::size_t default_memory_limit();

// The smallest memory limit of `group` (as in /proc/self/cgroup, "/a/b") and of the groups above it, in the hierarchy
// of version 2 at `mount`; the largest number if there is no limit.
std::size_t memory_limit_of_group(const std::filesystem::path& mount, const std::filesystem::path& group);

}  // namespace ordeal::harness
