#include "harness/record/history/open_bytes.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/record/history/compressed_bytes.h"
#include "harness/record/history/history_directory.h"
#include "harness/record/history/raw_bytes.h"

namespace ordeal::harness {
namespace {

std::vector<std::filesystem::path> files_at(const std::string& path) {
  if (!std::filesystem::is_directory(path)) return {path};
  std::vector<std::filesystem::path> files = history_files_in(path);
  if (!files.empty()) return files;
  throw std::system_error(EISDIR, std::generic_category(),
                          fmt::format("{}: no history found in this directory; specify a file", path));
}

std::unique_ptr<checker::ByteSource> open_raw(const std::string& path, const std::string& name) {
  os::Descriptor file(path == "-" ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status{};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) {
    throw std::system_error(errno, std::generic_category(), fmt::format("{}: cannot be opened; check the path", name));
  }
  if (S_ISDIR(status.st_mode)) return open_joined({path});
  if (S_ISREG(status.st_mode)) return std::make_unique<FileBytes>(std::move(file), name);
  return std::make_unique<SpooledBytes>(std::move(file), name);
}

}  // namespace

std::unique_ptr<checker::ByteSource> open_joined(const std::vector<std::string>& paths) {
  auto joined = std::make_unique<JoinedBytes>();
  for (const std::string& path : paths) {
    for (const std::filesystem::path& file : files_at(path)) joined->add(shown_name(file), open_bytes(file));
  }
  return joined;
}

std::string shown_name(const std::string& path) {
  return path == "-" ? "standard input" : path;
}

std::unique_ptr<checker::ByteSource> open_bytes(const std::string& path) {
  const std::string name = shown_name(path);
  std::unique_ptr<checker::ByteSource> bytes = open_raw(path, name);
  char head[4] = {};
  std::size_t size = 0;
  while (size < sizeof head) {
    const std::size_t more = bytes->read({head + size, sizeof head - size});
    if (more == 0) break;
    size += more;
  }
  bytes->rewind();
  const std::string_view begin(head, size);
  if (begin.starts_with("\x1f\x8b")) return gunzipped(std::move(bytes), name);
  if (begin.starts_with("\x28\xb5\x2f\xfd")) return unzstded(std::move(bytes), name);
  return bytes;
}

}  // namespace ordeal::harness
