#include "harness/batch/machine_use.h"

#include <sched.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>

namespace ordeal::harness {

int usable_cpus() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) return CPU_COUNT(&allowed);
  return static_cast<int>(std::max(1U, std::thread::hardware_concurrency()));
}

double free_memory() {
  std::ifstream in("/proc/meminfo");
  std::string name, unit;
  double kilobytes = 0, all = 0;
  while (in >> name >> kilobytes && std::getline(in, unit)) {
    if (name == "MemTotal:") all = kilobytes;
    if (name == "MemAvailable:" && all > 0) return kilobytes / all;
  }
  return 1;
}

ProcessorTime processor_time() {
  constexpr int idle_column = 3, columns = 8;  // the columns behind these count the time of guests a second time
  std::ifstream in("/proc/stat");
  std::string name;
  in >> name;
  ProcessorTime time;
  std::uint64_t ticks = 0;
  for (int column = 0; column < columns && in >> ticks; ++column) {
    time.all += ticks;
    if (column == idle_column) time.idle = ticks;
  }
  return time;
}

}  // namespace ordeal::harness
