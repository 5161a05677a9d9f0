// Shares the results of slow probes, such as the hash of a binary, between the runs of a batch. The first run that
// needs a result computes it while the others wait. The cache is a temporary directory, which child processes find
// through their environment. If it is missing or unusable, every run probes for itself.

#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::harness {

// Provides a cache while it lives, unless one exists already. Requires a process with a single thread.
class ProbeCache {
 public:
  ProbeCache();
  ~ProbeCache();
  ProbeCache(const ProbeCache&) = delete;
  ProbeCache& operator=(const ProbeCache&) = delete;

 private:
  std::string directory_;  // empty: this object owns no cache
};

// Returns the result of `probe`. A failure, which is an empty result or an exception, is not cached. A result expires
// when the file `subject` changes; pass an empty path for a probe of the machine. Any thread.
std::string cached_probe(const std::string& name, const std::filesystem::path& subject,
                         const std::function<std::string()>& probe);

}  // namespace ordeal::harness
