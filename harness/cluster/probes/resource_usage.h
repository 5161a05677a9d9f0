// Measures what a node uses of its machine, from /proc and from its data directory. Files and processes may disappear
// meanwhile; they then count as nothing. Any thread.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "checker/value.h"

namespace ordeal::harness {

struct FileGroup {
  std::int64_t count = 0, bytes = 0;
  bool operator==(const FileGroup&) const = default;
};

struct ResourceUsage {
  std::int64_t disk = 0;      // allocated bytes; a file with several links counts once
  std::int64_t memory = 0;    // anonymous bytes, resident or swapped; mapped files are only a cache
  std::int64_t reserved = 0;  // bytes of private writable address space
  // Without one descriptor for each file in the data directory, because a log may keep all its segments open.
  std::int64_t descriptors = 0;
  std::int64_t threads = 0;                  // 0: the node is down
  std::map<std::string, FileGroup> files{};  // the largest groups, by a pattern such as "snap/*.snap.db"
  bool operator==(const ResourceUsage&) const = default;
};

// `ignored_files` are glob patterns, relative to `data`.
ResourceUsage measure_resources(const std::vector<pid_t>& processes, const std::filesystem::path& data,
                                const std::vector<std::string>& ignored_files);

// For the history, and for the agent on a host.
checker::Map to_map(const ResourceUsage& usage);
ResourceUsage resource_usage_of(const checker::Value& map);

}  // namespace ordeal::harness
