// How many files this process may have open. Any thread.

#pragma once

#include <cstdint>

namespace ordeal::os {

// Raises the soft limit to `wanted`, or as far as the hard limit allows, and returns the new limit. Child processes
// inherit it, and some programs close every possible descriptor when they start, so ask for no more than is needed.
std::uint64_t raise_open_file_limit(std::uint64_t wanted);

}  // namespace ordeal::os
