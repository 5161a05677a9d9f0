#include "nemesis/inject/disk/call_paths.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/syscall.h>

#include <algorithm>
#include <system_error>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/node_call.h"
#include "os/rooted_path.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

// Follows links as the thread does, whose root may be a container image. nullopt: the directory does not exist.
std::optional<fs::path> canonical_for(pid_t thread, const fs::path& directory) {
  const os::Descriptor root = os::open_file(fmt::format("/proc/{}/root", thread), O_PATH);
  const os::Descriptor found = os::resolve_in_root(root, directory);
  if (found.is_open()) return link_target(fmt::format("/proc/self/fd/{}", found.get()));
  std::error_code error;
  const fs::path canonical = fs::canonical(directory, error);  // for links in /proc, and kernels before 5.6
  return error ? std::nullopt : std::optional(canonical);
}

// Empty: the call will fail.
fs::path absolute_argument(pid_t thread, int directory, std::uint64_t address) {
  const std::string text = read_text(thread, address).value_or("");
  if (text.empty() || text.starts_with('/')) return text;
  const auto base =
      link_target(directory == AT_FDCWD ? fmt::format("/proc/{}/cwd", thread) : proc_descriptor(thread, directory));
  return base ? *base + '/' + text : "";
}

std::optional<fs::path> path_of_argument(pid_t thread, int folder, std::uint64_t address) {
  fs::path path = absolute_argument(thread, folder, address).lexically_normal();
  if (path.empty()) return std::nullopt;
  if (!path.has_filename()) path = path.parent_path();  // for a path that ends with a slash
  const std::optional<fs::path> parent = canonical_for(thread, path.parent_path());
  if (!parent) return std::nullopt;  // the call will fail
  return *parent / path.filename();
}

}  // namespace

std::optional<OpenedFile> opened_file_of(pid_t thread, const seccomp_data& call) {
  const auto rule = std::ranges::find(watched_calls, call.nr, &WatchedCall::number);
  const bool opens = rule != watched_calls.end() && rule->kind == CallKind::open && rule->first.bits != 0;
  if (call.arch != native || (!opens && std::ranges::count(exec_calls, call.nr) == 0)) return std::nullopt;
  const bool has_directory = call.nr == __NR_openat || call.nr == __NR_execveat;
  const int flags = opens ? low_word(call.args[rule->first.argument]) : O_RDONLY;
  const bool writes = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0;
  // The observer may redirect a write with a link to a new file, which these calls would not follow.
  if (writes && (flags & (O_CREAT | O_EXCL)) != O_CREAT) return std::nullopt;
  return OpenedFile{
      thread,
      absolute_argument(thread, has_directory ? low_word(call.args[0]) : AT_FDCWD, call.args[has_directory ? 1 : 0]),
      writes, (flags & O_APPEND) != 0, (flags & O_TRUNC) != 0};
}

std::optional<Paths> paths_of(pid_t thread, const seccomp_data& call) {
  const auto at = [&](int folder, std::size_t argument) {
    return path_of_argument(thread, folder, call.args[argument]);
  };
  const auto folder = [&](std::size_t argument) { return low_word(call.args[argument]); };
  std::optional<fs::path> path, from;
  Paths paths;
  unsigned flags = O_CREAT | O_TRUNC;  // the flags that creat() implies
  switch (call.nr) {
    case __NR_openat:
      path = at(folder(0), 1);
      flags = static_cast<unsigned>(folder(2));
      break;
#ifdef __NR_open
    case __NR_open:
      flags = static_cast<unsigned>(folder(1));
      [[fallthrough]];
    case __NR_creat:
    case __NR_mkdir:
    case __NR_mknod:
    case __NR_unlink:
    case __NR_rmdir:
      path = at(AT_FDCWD, 0);
      break;
    case __NR_link:
    case __NR_symlink:
      path = at(AT_FDCWD, 1);
      break;
    case __NR_rename:
      from = at(AT_FDCWD, 0);
      path = at(AT_FDCWD, 1);
      break;
#endif
    case __NR_truncate:
      path = at(AT_FDCWD, 0);
      break;
    case __NR_mkdirat:
    case __NR_mknodat:
    case __NR_unlinkat:
      path = at(folder(0), 1);
      break;
    case __NR_linkat:
      path = at(folder(2), 3);
      break;
    case __NR_symlinkat:
      path = at(folder(1), 2);
      break;
#ifdef __NR_renameat
    case __NR_renameat:
#endif
    case __NR_renameat2:
      from = at(folder(0), 1);
      path = at(folder(2), 3);
      if (call.nr == __NR_renameat2) {
        paths.exchange = (call.args[4] & RENAME_EXCHANGE) != 0;
        paths.replaces = (call.args[4] & RENAME_NOREPLACE) == 0;
        paths.leaves_whiteout = (call.args[4] & RENAME_WHITEOUT) != 0;
      }
      break;
    default:
      return std::nullopt;
  }
  if (!path || (kind_of(call) == CallKind::rename && !from)) return std::nullopt;
  paths.path = std::move(*path);
  if (from) paths.from = std::move(*from);
  constexpr unsigned nameless = O_TMPFILE;  // it has two bits, one of which is O_DIRECTORY
  paths.may_create = (flags & O_CREAT) != 0 && (flags & nameless) != nameless;
  paths.empties = (flags & O_TRUNC) != 0;
  return paths;
}

}  // namespace ordeal::nemesis
