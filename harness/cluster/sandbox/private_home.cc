// Each directory gets an overlay. An overlay hides the mounts below its directory, which the kernel forbids without
// root. So a directory that contains a mount is rebuilt on a tmpfs, entry by entry:
//
//   /home/me           tmpfs
//   /home/me/.profile  a copy
//   /home/me/src       an overlay
//   /home/me/nfs       an overlay of the file system that is mounted there

#include "harness/cluster/sandbox/private_home.h"

#include <fmt/format.h>
#include <mntent.h>
#include <sched.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "harness/cluster/sandbox/mounts.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* private_layers = "/run/private-home";
constexpr std::uintmax_t max_copied_file_bytes = 1 << 20;

// Leads to the original directory even after a mount has covered it.
fs::path path_through(const os::Descriptor& directory) {
  return fmt::format("/proc/thread-self/fd/{}/.", directory.get());
}

std::vector<fs::path> current_mount_points() {
  FILE* const table = ::setmntent("/proc/thread-self/mounts", "re");
  require_call(table == nullptr ? -1 : 0, "list the mounts");
  std::vector<fs::path> points;
  std::array<char, 8192> line{};
  for (mntent entry{}; ::getmntent_r(table, &entry, line.data(), static_cast<int>(line.size())) != nullptr;)
    points.emplace_back(entry.mnt_dir);
  ::endmntent(table);
  return points;
}

class CopyOnWriteMounts {
 public:
  // Shows `original` at `at`, which is its canonical path. False: errno has the reason.
  bool cover(const fs::path& original, const fs::path& at) {
    const fs::path layer = fs::path(private_layers) / std::to_string(++layers_), upper = layer / "upper";
    fs::create_directories(upper);
    const os::Descriptor lower = os::open_file(original, O_PATH);  // the options of overlayfs cannot contain every path
    std::error_code unreadable;
    const fs::file_status status = fs::status(path_through(lower), unreadable);
    if (unreadable) return false;
    fs::permissions(upper, status.permissions() | fs::perms::owner_all);
    changes[at] = os::open_file(upper, O_PATH);
    const auto is_below = [&](const fs::path& point) { return point != at && is_at_or_below(point, at); };
    if (std::ranges::none_of(mount_points_, is_below)) {
      fs::create_directory(layer / "work");
      const std::string options = fmt::format("lowerdir={0},upperdir={1}/upper,workdir={1}/work,userxattr,index=off",
                                              path_through(lower).native(), layer.native());
      return mount("overlay", at.c_str(), "overlay", 0, options.c_str()) == 0;
    }
    const fs::directory_iterator entries(path_through(lower), unreadable);
    if (unreadable || mount(upper.c_str(), at.c_str(), nullptr, MS_BIND, nullptr) != 0) return false;
    for (const fs::path& entry : entries) add_entry(entry, at / entry.filename());
    return true;
  }

  std::map<fs::path, os::Descriptor> changes;

 private:
  // What can be neither copied nor covered stays shared. Errors are expected: other programs remove their entries.
  void add_entry(const fs::path& original, const fs::path& at) {
    std::error_code ignored;
    const fs::file_status status = fs::symlink_status(original, ignored);
    if (fs::is_symlink(status)) return fs::copy_symlink(original, at, ignored);
    if (fs::is_directory(status)) {
      if (fs::create_directory(at, ignored) && cover(original, at)) return;
    } else {
      if (fs::file_size(original, ignored) <= max_copied_file_bytes && fs::copy_file(original, at, ignored))
        return fs::last_write_time(at, fs::last_write_time(original, ignored), ignored);
      os::open_file(at, O_WRONLY | O_CREAT);
    }
    mount(original.c_str(), at.c_str(), nullptr, MS_BIND | MS_REC, nullptr);
  }

  const std::vector<fs::path> mount_points_ = current_mount_points();
  int layers_ = 0;
};

}  // namespace

// Moves the calling thread into the new namespace.
void PrivateHome::build() {
  const fs::path run_directory = fs::canonical(run_directory_);
  require_call(unshare(CLONE_NEWNS), "create a mount namespace");
  require_call(mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr), "make the mounts private");
  const os::Descriptor real_run_directory = os::open_file(run_directory, O_PATH);
  std::map<fs::path, os::Descriptor> originals;  // sorted, so that a directory comes before those within it
  std::vector<const char*> names{std::getenv("TMPDIR"), "/tmp", "/var/tmp"};
  if (!is_only_temporary_) names.insert(names.end(), {std::getenv("HOME"), "/dev/shm"});
  for (const char* name : names) {
    std::error_code missing;
    const fs::path path = fs::canonical(name == nullptr ? "" : name, missing);
    if (!fs::is_directory(path, missing) || ::access(path.c_str(), W_OK | X_OK) != 0) continue;
    if (!is_at_or_below(private_layers, path) && !is_at_or_below(path, run_directory))
      originals[path] = os::open_file(path, O_PATH);
  }
  mount_tmpfs(private_layers);
  CopyOnWriteMounts mounts;
  for (const auto& [path, original] : originals) {
    const std::string action =
        fmt::format("mount an overlay on {} (it needs Linux 5.11 or later; to run without it, set `{}: false`)",
                    path.native(), is_only_temporary_ ? "test.private-tmp" : "private-home");
    require_call(mounts.cover(path_through(original), path) ? 0 : -1, action);
  }
  require_call(
      mount(path_through(real_run_directory).c_str(), run_directory.c_str(), nullptr, MS_BIND | MS_REC, nullptr),
      "mount " + run_directory.native());
  namespace_ = os::open_file("/proc/thread-self/ns/mnt");
  changes_ = std::move(mounts.changes);
}

void PrivateHome::save_changes(const fs::path& directory) const {
  for (const auto& [at, layer] : changes_) {
    const fs::path root = path_through(layer);
    std::error_code ignored;
    for (fs::recursive_directory_iterator file(root, fs::directory_options::skip_permission_denied, ignored), end;
         file != end; file.increment(ignored)) {
      const fs::path seen = at / file->path().lexically_relative(root), copy = directory / seen.relative_path();
      // A rebuilt directory also has copies of the machine's own files.
      if (!fs::is_regular_file(file->symlink_status(ignored)) ||
          file->last_write_time(ignored) == fs::last_write_time(seen, ignored))
        continue;
      fs::create_directories(copy.parent_path(), ignored);
      fs::copy_file(*file, copy, ignored);
    }
  }
}

int PrivateHome::mount_namespace() {
  const std::lock_guard lock(mutex_);
  if (!namespace_.is_open()) std::async(std::launch::async, &PrivateHome::build, this).get();  // in a thread that ends
  return namespace_.get();
}

}  // namespace ordeal::harness
