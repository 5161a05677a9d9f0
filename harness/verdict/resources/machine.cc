#include "harness/verdict/resources/machine.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <limits>
#include <memory>
#include <string>

#include <fcntl.h>
#include <array>
#include <cstdlib>
#include "harness/verdict/resources/parallel.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

// The line "0::/path" of /proc/self/cgroup; "/" where there is none.
std::filesystem::path own_group() {
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (line.starts_with("0::")) return line.substr(3);
  }
  return "/";
}

// The resident memory without mapped files. Allocates nothing, so that it works when memory is exhausted.
std::size_t resident_memory() {
  std::array<char, 128> text{};  // pages: "TOTAL RESIDENT FILE-BACKED ..."
  const os::Descriptor file(::open("/proc/self/statm", O_RDONLY | O_CLOEXEC));
  if (::read(file.get(), text.data(), text.size() - 1) <= 0) return 0;
  std::array<std::size_t, 3> pages{};
  char* at = text.data();
  for (std::size_t& count : pages) count = std::strtoul(at, &at, 10);
  return (pages[1] - pages[2]) * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

std::function<std::size_t()> memory_meter() {
  const std::size_t before = resident_memory();
  return [before] {
    const std::size_t now = resident_memory();
    return now - std::min(now, before);
  };
}

void lend_machine(checker::LinearizableOptions& options) {
  const auto began = std::chrono::steady_clock::now();
  options.elapsed = [began] { return std::chrono::steady_clock::now() - began; };
  if (!options.memory_in_use) options.memory_in_use = memory_meter();
  options.parallelism = processors();
  options.in_parallel = [crew = std::make_shared<Crew>(options.parallelism)](
                            std::size_t jobs, const Job& job, const Job& ended) { crew->run(jobs, job, ended); };
}

std::size_t memory_limit_of_group(const std::filesystem::path& mount, const std::filesystem::path& group) {
  std::size_t smallest = std::numeric_limits<std::size_t>::max();
  for (std::filesystem::path at = group.relative_path();; at = at.parent_path()) {
    std::ifstream file(mount / at / "memory.max");
    std::size_t limit = 0;
    if (file >> limit) smallest = std::min(smallest, limit);  // "max" means no limit, and is no number
    if (at.empty()) return smallest;
  }
}

std::size_t default_memory_limit() {
  const auto pages = static_cast<std::size_t>(std::max(0L, ::sysconf(_SC_PHYS_PAGES)));
  const auto page = static_cast<std::size_t>(std::max(0L, ::sysconf(_SC_PAGESIZE)));
  return std::min(pages * page, memory_limit_of_group("/sys/fs/cgroup", own_group())) / 4;
}

}  // namespace ordeal::harness
