#include "harness/cluster/probes/probe_cache.h"

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cstdlib>
#include <fstream>

#include "os/descriptor.h"

namespace ordeal::harness {

constexpr const char* probe_cache_variable = "ORDEAL_PROBE_CACHE";

ProbeCache::ProbeCache() {
  std::error_code error;
  std::string directory = std::filesystem::temp_directory_path(error) / "ordeal-probes-XXXXXX";
  if (error || std::getenv(probe_cache_variable) != nullptr || ::mkdtemp(directory.data()) == nullptr) return;
  directory_ = directory;
  ::setenv(probe_cache_variable, directory_.c_str(), 1);
}

ProbeCache::~ProbeCache() {
  if (directory_.empty()) return;
  ::unsetenv(probe_cache_variable);
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

std::string cached_probe(const std::string& name, const std::filesystem::path& subject,
                         const std::function<std::string()>& probe) {
  const char* directory = std::getenv(probe_cache_variable);
  struct stat file{};
  if (directory == nullptr || (!subject.empty() && ::stat(subject.c_str(), &file) != 0)) return probe();
  const std::string entry =
      fmt::format("{}/{:x}-{}-{}-{}-{}.{}", directory, std::hash<std::string>()(name), file.st_dev, file.st_ino,
                  file.st_size, file.st_ctim.tv_sec, file.st_ctim.tv_nsec);
  const os::Descriptor lock(::open(entry.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX) != 0) return probe();
  std::string result;
  if (std::ifstream in(entry); std::getline(in, result, '\0').good()) return result;  // a complete entry ends with NUL
  result = probe();
  if (!result.empty()) lock.write_all(result + '\0');
  return result;
}

}  // namespace ordeal::harness
