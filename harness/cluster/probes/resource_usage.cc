#include "harness/cluster/probes/resource_usage.h"

#include <fmt/format.h>
#include <fnmatch.h>
#include <re2/re2.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <set>
#include <utility>

#include "harness/record/redaction/printable.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_file_groups = 8;
constexpr std::pair<const char*, std::int64_t ResourceUsage::*> usage_fields[] = {
    {"disk", &ResourceUsage::disk},
    {"memory", &ResourceUsage::memory},
    {"reserved", &ResourceUsage::reserved},
    {"descriptors", &ResourceUsage::descriptors},
    {"threads", &ResourceUsage::threads}};

// "snap/00000000000001a4.snap.db" becomes "snap/*.snap.db", and "tmp8123" becomes "tmp*".
std::string file_pattern(std::string path) {
  static const RE2 number(R"((\b[[:xdigit:]]*)?\d[[:xdigit:]]*)");
  RE2::GlobalReplace(&path, number, "*");
  return printable(path);
}

void for_each_entry(const fs::path& directory, const std::function<void(const fs::path&)>& visit) {
  std::error_code gone;
  for (fs::directory_iterator entry(directory, gone), end; entry != end; entry.increment(gone)) visit(entry->path());
}

struct ResourceMeter {
  const std::vector<std::string>& ignored_files;
  ResourceUsage usage{};
  std::set<std::pair<dev_t, ino_t>> data_files{};

  void add_directory(const fs::path& directory, const fs::path& relative) {
    for_each_entry(directory, [&](const fs::path& path) {
      const fs::path name = relative / path.filename();
      struct stat file{};
      if (::lstat(path.c_str(), &file) != 0 || !data_files.emplace(file.st_dev, file.st_ino).second) return;
      if (S_ISDIR(file.st_mode)) return add_directory(path, name);
      const auto matches = [&](const std::string& glob) {
        return ::fnmatch(glob.c_str(), name.c_str(), FNM_LEADING_DIR) == 0;
      };
      if (std::ranges::any_of(ignored_files, matches)) return;
      const std::int64_t bytes = std::min<std::int64_t>(file.st_size, file.st_blocks * S_BLKSIZE);
      FileGroup& group = usage.files[file_pattern(name)];
      ++group.count;
      group.bytes += bytes;
      usage.disk += bytes;
    });
  }

  void add_process(pid_t pid) {
    const std::string status = os::open_file(fmt::format("/proc/{}/status", pid)).read_rest();
    const auto field = [&](const std::string& label) -> std::int64_t {
      const std::size_t at = status.find(label);
      return at == std::string::npos ? 0 : std::atoll(&status[at + label.size()]);
    };
    usage.memory += 1024 * (field("\nRssAnon:") + field("\nVmSwap:"));
    usage.reserved += 1024 * field("\nVmData:");
    usage.threads += field("\nThreads:");
    for_each_entry(fmt::format("/proc/{}/fd", pid), [&](const fs::path& path) {
      struct stat file{};
      if (::stat(path.c_str(), &file) != 0 || data_files.erase({file.st_dev, file.st_ino}) == 0) ++usage.descriptors;
    });
  }

  void keep_largest_groups() {
    std::vector<std::pair<std::string, FileGroup>> groups(usage.files.begin(), usage.files.end());
    std::ranges::sort(groups, std::greater(), [](const auto& group) { return group.second.bytes; });
    groups.resize(std::min(groups.size(), max_file_groups));
    usage.files = {groups.begin(), groups.end()};
  }
};

}  // namespace

ResourceUsage measure_resources(const std::vector<pid_t>& processes, const fs::path& data,
                                const std::vector<std::string>& ignored_files) {
  ResourceMeter meter{ignored_files};
  meter.add_directory(data, "");
  meter.keep_largest_groups();
  for (const pid_t pid : processes) meter.add_process(pid);
  return meter.usage;
}

checker::Map to_map(const ResourceUsage& usage) {
  checker::Map map, files;
  for (const auto& [name, member] : usage_fields) map.emplace_back(name, usage.*member);
  for (const auto& [pattern, group] : usage.files)
    files.emplace_back(pattern, checker::Map{{"count", group.count}, {"bytes", group.bytes}});
  map.emplace_back("files", std::move(files));
  return map;
}

ResourceUsage resource_usage_of(const checker::Value& map) {
  ResourceUsage usage;
  for (const auto& [name, member] : usage_fields) usage.*member = map.field_or<std::int64_t>(name);
  for (const auto& [pattern, group] : map.field_or<checker::Map>("files"))
    usage.files[pattern] = {group.field_or<std::int64_t>("count"), group.field_or<std::int64_t>("bytes")};
  return usage;
}

}  // namespace ordeal::harness
