#include "nemesis/inject/disk/call_paths.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/syscall.h>

#include <system_error>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/node_call.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

std::optional<fs::path> link_target(const fs::path& link) {
  std::error_code error;
  fs::path target = fs::read_symlink(link, error);
  if (error) return std::nullopt;
  return target;
}

std::optional<fs::path> path_of_argument(pid_t thread, int folder, std::uint64_t address) {
  const std::optional<std::string> text = read_text(thread, address);
  if (!text || text->empty()) return std::nullopt;
  fs::path path = *text;
  if (path.is_relative()) {
    const auto base = link_target(folder == AT_FDCWD ? fs::path(fmt::format("/proc/{}/cwd", thread))
                                                     : proc_descriptor(thread, folder));
    if (!base) return std::nullopt;
    path = *base / path;
  }
  path = path.lexically_normal();
  if (!path.has_filename()) path = path.parent_path();  // for a path that ends with a slash
  std::error_code error;
  const fs::path parent = fs::canonical(path.parent_path(), error);
  if (error) return std::nullopt;  // the call will fail
  return parent / path.filename();
}

}  // namespace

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
  paths.path = *path;
  if (from) paths.from = *from;
  constexpr unsigned nameless = O_TMPFILE;  // it has two bits, one of which is O_DIRECTORY
  paths.may_create = (flags & O_CREAT) != 0 && (flags & nameless) != nameless;
  paths.empties = (flags & O_TRUNC) != 0;
  return paths;
}

}  // namespace ordeal::nemesis
