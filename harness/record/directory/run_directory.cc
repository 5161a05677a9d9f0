#include "harness/record/directory/run_directory.h"

#include <fcntl.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <system_error>

#include "harness/record/results/results_json.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// With less than this, a large write may already have failed while smaller ones still succeed.
constexpr std::uintmax_t least_space = 64 << 10;

[[noreturn]] void throw_errno(int error, const fs::path& file, std::string_view doing) {
  const std::string_view cure = error == ENOSPC || error == EDQUOT  ? "; free some space, or choose another --store"
                                : error == EACCES || error == EROFS ? "; choose a writable --store"
                                                                    : "";
  throw std::system_error(error, std::generic_category(), fmt::format("cannot {} {}{}", doing, file.string(), cure));
}

// Replaces the link in one step. If the file system has no links, the run goes on without.
void point(const fs::path& link, const fs::path& at) {
  const fs::path fresh = link.string() + fmt::format(".{}", ::getpid());
  std::error_code error;
  fs::remove(fresh, error);
  fs::create_directory_symlink(fs::relative(at, link.parent_path()), fresh, error);
  if (!error) fs::rename(fresh, link, error);
  if (error) fs::remove(fresh, error);
}

}  // namespace

RunDirectory RunDirectory::create(const fs::path& store, const std::string& plan, std::uint64_t seed,
                                  std::chrono::system_clock::time_point now) {
  const fs::path parent = fs::absolute(store) / plan;
  std::error_code error;
  fs::create_directories(parent, error);
  if (error) throw_errno(error.value(), parent, "create directory");
  const std::string name = fmt::format("{}-{}", time_stamp(now), seed);
  fs::path path = parent / name;
  for (int attempt = 2; ::mkdir(path.c_str(), 0777) != 0; ++attempt) {
    if (errno != EEXIST) throw_errno(errno, path, "create directory");
    path = parent / fmt::format("{}-{}", name, attempt);
  }
  return RunDirectory(path);
}

void RunDirectory::mark_latest() const {
  point(path_.parent_path() / "latest", path_);
  point(path_.parent_path().parent_path() / "latest", path_);
}

RunDirectory RunDirectory::create_at(const fs::path& path) {
  std::error_code error;
  fs::create_directories(path, error);
  if (error) throw_errno(error.value(), path, "create directory");
  if (!fs::is_empty(path))
    throw std::runtime_error(fmt::format("{} is not empty; specify a new or empty directory", path.string()));
  return RunDirectory(fs::absolute(path));
}

fs::path RunDirectory::history() const {
  fs::path plain = path_ / "history.jsonl", packed = path_ / "history.jsonl.zst";
  return !fs::exists(plain) && fs::exists(packed) ? packed : plain;
}

void write_file(const fs::path& file, std::string_view content) {
  const fs::path fresh = file.string() + ".new";
  {
    const os::Descriptor out(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
    if (!out.is_open()) throw_errno(errno, file, "write");
    if (!out.write_all(content)) {
      const int error = errno;
      ::unlink(fresh.c_str());
      throw_errno(error, file, "write");
    }
  }
  if (::rename(fresh.c_str(), file.c_str()) != 0) throw_errno(errno, file, "write");
}

void require_space(const fs::path& folder) {
  struct statvfs disk{};
  // The folder is gone or unreadable; another error will report that.
  if (::statvfs(folder.c_str(), &disk) != 0) return;
  // A total of 0 means that the file system does not count.
  const bool blocks = disk.f_blocks == 0 || std::uintmax_t{disk.f_bavail} * disk.f_frsize >= least_space;
  const bool files = disk.f_files == 0 || disk.f_favail > 0;
  if (!blocks || !files) throw_errno(ENOSPC, folder, "write to");
}

Results results_in(const RunDirectory& folder) {
  return results_from_json(read_file(folder.results()), folder.results().string());
}

std::string time_stamp(std::chrono::system_clock::time_point time) {
  return fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

std::string as_typed(const fs::path& path) {
  const fs::path relative = path.lexically_proximate(fs::current_path());
  const bool below = !relative.empty() && *relative.begin() != "..";
  return (below ? relative : path).string();
}

std::string read_file(const fs::path& file) {
  const os::Descriptor in(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!in.is_open()) throw_errno(errno, file, "read");
  std::string content;
  char buffer[1 << 16];
  for (;;) {
    const ssize_t got = in.read_some(buffer);
    if (got < 0) throw_errno(errno, file, "read");
    if (got == 0) return content;
    content.append(buffer, static_cast<std::size_t>(got));
  }
}

}  // namespace ordeal::harness
