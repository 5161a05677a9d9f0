// How many files this process may have open. Any thread.

#pragma once

#include <cstdint>

namespace ordeal::os {

// Raises the soft limit to `wanted`, or as far as the hard limit allows, and returns the new limit. Child processes
// inherit it, and some programs close every possible descriptor when they start, so ask for no more than is needed.
std::uint64_t raise_open_file_limit(std::uint64_t wanted);

// Whether an open descriptor lies in the first `share` of the limit. A new descriptor has the lowest free number, so a
// component that keeps only such descriptors leaves the rest to the others.
bool is_within_open_file_limit(int descriptor, double share);

}  // namespace ordeal::os
