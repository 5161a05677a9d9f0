#include "harness/record/directory/store_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <memory>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// O_NONBLOCK: opening a pipe would otherwise wait for a writer.
constexpr int carefully = O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;

bool is_file_or_folder(const struct stat& about) {
  return S_ISREG(about.st_mode) || S_ISDIR(about.st_mode);
}

std::optional<StoreFile> opened_in(int folder, const char* name) {
  struct stat about{};
  if (::fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) != 0) return std::nullopt;
  if (!is_file_or_folder(about)) return std::nullopt;  // opening a device may have effects
  StoreFile file{.descriptor = os::Descriptor(::openat(folder, name, carefully))};
  if (!file.descriptor.is_open() || ::fstat(file.descriptor.get(), &about) != 0) return std::nullopt;
  if (!is_file_or_folder(about)) return std::nullopt;
  file.is_folder = S_ISDIR(about.st_mode);
  file.size = static_cast<std::uint64_t>(about.st_size);
  file.changed_s = about.st_mtim.tv_sec;
  return file;
}

std::string read_from(const StoreFile& file, std::uint64_t begin, std::uint64_t most) {
  return file.descriptor.read_at(begin, std::min(file.size - begin, most));
}

}  // namespace

StoreFiles::StoreFiles(const fs::path& store)
    : path_(store), folder_(::open(store.c_str(), O_RDONLY | O_CLOEXEC | O_DIRECTORY)) {
  if (folder_.is_open()) return;
  throw ConfigError(fmt::format("--store {}: not a readable directory; specify the directory that contains your runs",
                                store.string()));
}

std::optional<StoreFile> StoreFiles::open(const fs::path& path) const {
  std::optional<StoreFile> at;
  for (const fs::path& part : path) {
    if (part == ".." || part == "." || part.is_absolute() || part.empty()) return std::nullopt;
    if (at && !at->is_folder) return std::nullopt;
    at = opened_in(at ? at->descriptor.get() : folder_.get(), part.c_str());
    if (!at) return std::nullopt;
  }
  return at;
}

std::uint64_t StoreFiles::stamp(const fs::path& file) const {
  struct stat about{};
  if (::fstatat(folder_.get(), file.c_str(), &about, AT_SYMLINK_NOFOLLOW) != 0) return 0;
  std::uint64_t stamp = 1;
  for (const auto part : {about.st_ino, static_cast<ino_t>(about.st_size), static_cast<ino_t>(about.st_mtim.tv_sec),
                          static_cast<ino_t>(about.st_mtim.tv_nsec)}) {
    stamp = stamp * 1'099'511'628'211 + part;  // the prime of FNV
  }
  return std::max<std::uint64_t>(stamp, 1);
}

std::vector<StoreEntry> StoreFiles::list(const fs::path& folder) const {
  const std::optional<StoreFile> opened = folder.empty() ? opened_in(folder_.get(), ".") : open(folder);
  if (!opened || !opened->is_folder) return {};
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(::fdopendir(::dup(opened->descriptor.get())), ::closedir);
  std::vector<StoreEntry> found;
  while (const dirent* entry = entries ? ::readdir(entries.get()) : nullptr) {
    const std::string name = entry->d_name;
    if (name == "." || name == "..") continue;
    if (entry->d_type == DT_DIR) {  // saves a system call each: there may be ten thousand folders
      found.push_back({.name = name, .is_folder = true});
      continue;
    }
    struct stat about{};
    if (::fstatat(opened->descriptor.get(), name.c_str(), &about, AT_SYMLINK_NOFOLLOW) != 0) continue;
    if (!is_file_or_folder(about)) continue;
    found.push_back(
        {.name = name, .is_folder = S_ISDIR(about.st_mode), .size = static_cast<std::uint64_t>(about.st_size)});
  }
  std::ranges::sort(found, {}, &StoreEntry::name);
  return found;
}

std::string StoreFiles::read(const fs::path& path, std::uint64_t most) const {
  const std::optional<StoreFile> file = open(path);
  return file && !file->is_folder ? read_from(*file, 0, most) : "";
}

std::string StoreFiles::read_end(const fs::path& path, std::uint64_t most) const {
  const std::optional<StoreFile> file = open(path);
  if (!file || file->is_folder) return "";
  return read_from(*file, file->size - std::min(file->size, most), most);
}

}  // namespace ordeal::harness
