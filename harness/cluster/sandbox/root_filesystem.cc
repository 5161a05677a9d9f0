#include "harness/cluster/sandbox/root_filesystem.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <fstream>
#include <future>
#include <stdexcept>
#include <system_error>

#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/mounts.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* old_root = "/.ordeal";  // the files of this machine, until the root is complete

void pivot_into_overlay(const fs::path& image, const fs::path& layer) {
  fs::current_path(layer);  // the options of overlayfs cannot contain every path
  for (const char* name : {"lower", "upper", "work", "root"}) fs::create_directory(name);
  require_call(mount(image.c_str(), "lower", nullptr, MS_BIND, nullptr), "mount " + image.native());
  require_call(mount("overlay", "root", "overlay", 0, "lowerdir=lower,upperdir=upper,workdir=work,userxattr,index=off"),
               "mount an overlay, which needs Linux 5.11 or later");
  const std::string put_old = std::string("root") + old_root;
  fs::create_directory(put_old);
  require_call(syscall(SYS_pivot_root, "root", put_old.c_str()), "change the root directory");
  fs::current_path("/");
}

// `outside` must be canonical, because absolute links now resolve in the image.
void bind_from_outside(const fs::path& outside, const fs::path& inside) {
  const fs::path source = old_root + outside.native();
  fs::create_directories(fs::is_directory(source) ? inside : inside.parent_path());
  if (!fs::exists(inside)) std::ofstream(inside).close();
  require_call(mount(source.c_str(), inside.c_str(), nullptr, MS_BIND | MS_REC, nullptr),
               fmt::format("mount {} on {}", outside.native(), inside.native()));
}

void make_read_only(const fs::path& mounted) {
  struct statvfs status{};
  statvfs(mounted.c_str(), &status);
  const unsigned long locked = status.f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC);  // a user namespace must keep them
  require_call(mount(nullptr, mounted.c_str(), nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY | locked, nullptr),
               fmt::format("make {} read-only", mounted.native()));
}

// Resolves the links in the path of a volume or mount. Changing what is there must not touch this machine's files.
fs::path replaceable_path(const std::string& path, const fs::path& data) {
  fs::path resolved = (fs::weakly_canonical(path) / "").parent_path();
  if (is_at_or_below(resolved, data)) return resolved;
  for (const fs::path& shared :
       std::initializer_list<fs::path>{data.parent_path(), "/proc", "/sys", "/dev", old_root}) {
    if (!is_at_or_below(resolved, shared) && !is_at_or_below(shared, resolved)) continue;
    throw std::runtime_error(
        fmt::format("{} overlaps {}, which ordeal mounts; change image.volumes or image.mounts, or use another --store",
                    path, shared.native()));
  }
  return resolved;
}

// Servers such as PostgreSQL check the permissions of their directories, to which fs::copy() applies the umask. The
// owner always gets full access, so that the run directory can be removed.
void copy_volume(const fs::path& from, const fs::path& to) {
  fs::create_directories(to);
  fs::permissions(to, fs::status(from).permissions() | fs::perms::owner_all);
  for (const fs::directory_entry& entry : fs::directory_iterator(from)) {
    const fs::path copy = to / entry.path().filename();
    if (fs::is_directory(entry.symlink_status())) {
      copy_volume(entry, copy);
    } else {
      fs::copy(entry, copy, fs::copy_options::copy_symlinks | fs::copy_options::skip_existing);
    }
  }
}

// As in Docker, a volume starts with the files that the image has there.
void link_volume(const fs::path& volume, const fs::path& data) {
  const fs::path stored = is_at_or_below(volume, data) ? volume : data / volume.relative_path();
  fs::create_directories(stored);
  if (stored == volume) return;  // linked by an earlier start, or part of another volume
  if (fs::is_directory(volume)) copy_volume(volume, stored);
  fs::remove_all(volume);
  fs::create_directories(volume.parent_path());
  fs::create_symlink(stored, volume);
}

void bind_node_directory(const fs::path& as_given, const fs::path& canonical) {
  bind_from_outside(canonical, canonical);
  if (fs::canonical(canonical) != canonical)
    throw std::runtime_error(
        fmt::format("{} leads through a link in the image; use another --store", canonical.native()));
  fs::create_directories(as_given.parent_path());
  if (!fs::exists(as_given)) fs::create_symlink(canonical, as_given);
}

// Moves the calling thread into the new namespace. It changes the root first, so that the kernel resolves the image's
// symbolic links within the image.
RootFilesystem build_root(RootLayout layout, const fs::path& layer) {
  const fs::path data = fs::canonical(layout.data);
  for (auto& [inside, outside] : layout.mounts) {
    require_call(access(outside.c_str(), F_OK), "mount " + outside.native());
    outside = fs::canonical(outside);
  }
  require_call(unshare(CLONE_NEWNS), "create a mount namespace");
  pivot_into_overlay(layout.image, layer);
  for (const char* path : {"/proc", "/sys", "/dev"}) bind_from_outside(path, path);
  mount_tmpfs("/dev/shm");
  bind_node_directory(layout.data.parent_path(), data.parent_path());
  for (const std::string& volume : layout.volumes) link_volume(replaceable_path(volume, data), data);
  for (const auto& [inside, outside] : layout.mounts) {
    bind_from_outside(outside, replaceable_path(inside, data));
    make_read_only(inside);
  }
  require_call(umount2(old_root, MNT_DETACH), "unmount the old root");
  fs::remove(old_root);
  fs::create_directories(layout.directory);
  return {os::open_file("/proc/thread-self/ns/mnt"), os::open_file("/", O_PATH)};
}

}  // namespace

RootFilesystem mount_root(const RootLayout& layout) {
  assert(in_own_network());  // never change the mounts of the machine itself
  // The run directory cannot hold the layer: it may be on NFS, or on an overlay itself.
  const fs::path layer = "/run/layer-" + layout.layer;
  if (layout.new_layer) {
    umount2(layer.c_str(), MNT_DETACH);
    mount_tmpfs(layer);
  }
  return std::async(std::launch::async, build_root, layout, layer).get();  // in a thread that ends afterwards
}

}  // namespace ordeal::harness
