#include "nemesis/inject/disk/mapped_parts.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <string>

#include "nemesis/inject/disk/pages.h"

namespace ordeal::nemesis {

// "7f2a00000000-7f2a00001000 rw-s 00002000 fe:00 1234   /data/file"
std::optional<std::vector<MappedPart>> mapped_parts(pid_t thread, const seccomp_data& call) {
  const std::uint64_t from = call.args[0], to = page_end(from + call.args[1]);
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  if (maps.peek() == std::ifstream::traits_type::eof()) return std::nullopt;
  std::vector<MappedPart> parts;
  for (std::string line; std::getline(maps, line);) {
    unsigned long begin = 0, end = 0, offset = 0, inode = 0;
    char sharing = 0;
    int path = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx %*3c%c %lx %*s %lu %n", &begin, &end, &sharing, &offset, &inode, &path) < 5)
      return std::nullopt;
    if (end <= from || begin >= to || inode == 0 || sharing != 's') continue;
    MappedPart part{.path = line.substr(static_cast<std::size_t>(path)), .inode = inode};
    struct stat status{};
    part.has_name = stat(part.path.c_str(), &status) == 0;
    if (part.has_name && status.st_ino != inode) return std::nullopt;
    const std::uint64_t first = std::max<std::uint64_t>(begin, from);
    part.offset = offset + (first - begin);
    part.length = std::min<std::uint64_t>(end, to) - first;
    parts.push_back(std::move(part));
  }
  return parts;
}

}  // namespace ordeal::nemesis
