#include "nemesis/inject/disk/corrupt_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "nemesis/inject/cluster.h"
#include "nemesis/plan/draw.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void cannot(std::string_view what, const fs::path& path) {
  throw std::runtime_error(fmt::format("corrupt-file: cannot {} {}: {}; the node's files must belong to this user",
                                       what, path.native(), std::strerror(errno)));
}

os::Descriptor opened(const fs::path& path, int flags) {
  os::Descriptor file(open(path.c_str(), flags | O_CLOEXEC));
  if (file.get() < 0) cannot("open", path);
  return file;
}

// The length of the file without the zeros at its end.
std::uint64_t length_of_content(const fs::path& path) {
  const os::Descriptor file = opened(path, O_RDONLY);
  for (std::uint64_t end = file.size(); end > 0;) {
    const std::uint64_t begin = end - std::min<std::uint64_t>(end, 65536);
    const std::size_t last = file.read_at(begin, end - begin).find_last_not_of('\0');
    if (last != std::string::npos) return begin + last + 1;
    end = begin;
  }
  return 0;
}

struct Candidate {
  fs::path file;           // relative to the folder
  std::uint64_t room = 0;  // the damage must lie before this offset
};

// Sorted by name, so that only the draw decides.
std::vector<Candidate> candidates(const fs::path& folder, const std::vector<CorruptibleFiles>& files,
                                  CorruptKind kind) {
  std::vector<Candidate> found;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file()) continue;
    const fs::path name = entry.path().lexically_relative(folder);
    for (const CorruptibleFiles& one : files) {
      if (fnmatch(one.pattern.c_str(), name.c_str(), FNM_PATHNAME) != 0) continue;
      if (std::ranges::find(one.kinds, kind) == one.kinds.end()) continue;
      const std::uint64_t content = length_of_content(entry.path());
      if (content > one.spared_at_end) found.push_back({name, content - one.spared_at_end});
      break;
    }
  }
  std::sort(found.begin(), found.end(), [](const Candidate& a, const Candidate& b) { return a.file < b.file; });
  return found;
}

void flip_bit(const fs::path& path, std::uint64_t offset, int bit) {
  const os::Descriptor file = opened(path, O_RDWR);
  char byte = 0;
  if (pread(file.get(), &byte, 1, static_cast<off_t>(offset)) != 1) cannot("read", path);
  byte = static_cast<char>(byte ^ (1 << bit));
  if (pwrite(file.get(), &byte, 1, static_cast<off_t>(offset)) != 1) cannot("write", path);
}

}  // namespace

std::uintmax_t Cluster::empty_data(const Node& node) {
  std::uintmax_t removed = 0;
  for (const auto& entry : std::filesystem::directory_iterator(data_folder(node)))
    removed += std::filesystem::remove_all(entry);
  return removed;
}

std::optional<Damage> corrupt(const fs::path& folder, const std::vector<CorruptibleFiles>& files, CorruptKind kind,
                              std::uint64_t draw) {
  const std::vector<Candidate> found = candidates(folder, files, kind);
  if (found.empty()) return std::nullopt;
  Draw dice(draw);
  const Candidate& chosen = found[dice.below(found.size())];
  const fs::path path = folder / chosen.file;
  const Damage damage{.file = chosen.file,
                      .offset = dice.below(chosen.room),
                      .length = fs::file_size(path),
                      .bit = static_cast<int>(dice.below(8))};
  if (kind == CorruptKind::bit_flip) {
    flip_bit(path, damage.offset, damage.bit);
  } else {
    fs::resize_file(path, damage.offset);
  }
  return damage;
}

}  // namespace ordeal::nemesis
