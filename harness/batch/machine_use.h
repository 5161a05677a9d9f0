// How much of this machine is unused, as the kernel tells. Any thread.

#pragma once

#include <cstdint>

namespace ordeal::harness {

// The number of CPUs on which this process may run, which a batch system may have restricted. At least 1.
int usable_cpus();

// The share of the memory that is still available; 1 if that is unknown.
double free_memory();

// Of all processors together since the machine started, in the kernel's ticks; 0 if that is unknown.
struct ProcessorTime {
  std::uint64_t idle = 0, all = 0;
};
ProcessorTime processor_time();

inline double idle_share(const ProcessorTime& before, const ProcessorTime& after) {
  if (after.all <= before.all || after.idle <= before.idle) return 0;
  return static_cast<double>(after.idle - before.idle) / static_cast<double>(after.all - before.all);
}

}  // namespace ordeal::harness
