// The creations, removals and renames below one directory that are not durable yet, and how to undo them. One thread at
// a time.
//
// A change is durable once its directory is synced; for a move, either directory suffices. A durable change includes
// the earlier changes at or below its paths, but not those of a file that had left a temporary path before its reuse.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <utility>
#include <vector>

#include "nemesis/inject/disk/unsynced_writes.h"
#include "nemesis/plan/loss.h"
#include "os/descriptor.h"
#include "os/sparse_copy.h"

namespace ordeal::nemesis {

class UnsyncedNames {
 public:
  using Inode = os::Inode;
  using Mark = UnsyncedWrites::Mark;
  using Clock = std::chrono::steady_clock;

  // A removed or replaced file stays as a hard link in `stash` until that change is durable.
  UnsyncedNames(std::filesystem::path root, std::filesystem::path stash);
  ~UnsyncedNames();  // removes the stash, and undoes nothing
  UnsyncedNames(const UnsyncedNames&) = delete;
  UnsyncedNames& operator=(const UnsyncedNames&) = delete;

  // Call these before the system call, with increasing marks. Paths must be absolute and without symbolic links.
  void before_create(Mark reported, const std::filesystem::path& path);  // of a file, directory or link
  void before_remove(Mark reported, const std::filesystem::path& path);
  void before_rename(Mark reported, const std::filesystem::path& from, const std::filesystem::path& to, bool exchange);
  void before_move_out(Mark reported, const std::filesystem::path& from, const std::filesystem::path& to);  // durable

  // A sync covers the changes that were reported before the mark.
  void synced(const Inode& directory, Mark mark);
  void all_synced(Mark mark);
  void outside_directory_synced(const Inode& directory);
  void forget();

  // Copies the other's files and stash here, and takes over its changes, to undo them in the copy. Both directories
  // must not exist yet. Throws std::system_error.
  os::Copies copy_from(const UnsyncedNames& other);

  std::size_t size() const { return names_.size(); }
  Loss undo_last(Clock::time_point failed);  // the age of the loss is counted up to `failed`

 private:
  enum class Change : std::uint8_t { create, remove, remove_directory, rename, replace_directory, exchange };
  struct Name {
    Mark reported = 0;
    Change change = Change::create;
    std::filesystem::path path{}, from{};  // `from` is used only for a rename
    std::filesystem::path kept{};          // what was removed, replaced or exchanged outward, in the stash
    Inode directory{};                     // of `path`, even if the directory was renamed since
    Inode former_directory{};              // of `from`
    Inode moved{}, displaced{};            // what was at `from`, and at `path`
    std::filesystem::perms mode{};         // of a removed or replaced directory
    std::vector<os::Descriptor> held{};    // directories that may be removed, so that no other gets their inodes
    Clock::time_point time = Clock::now();

    void hold(const std::filesystem::path& held_directory);
    bool is_in(const Inode& inode) const { return directory == inode || former_directory == inode; }
    bool takes_free_path() const { return change == Change::create || (change == Change::rename && kept.empty()); }
  };

  void make_durable(const std::function<bool(const Name&)>& is_synced);
  Loss loss_of(const Name& name, Clock::time_point failed) const;
  std::filesystem::path keep(const std::filesystem::path& path);
  std::filesystem::path keep_tree(const std::filesystem::path& path);
  void release(const Name& name);
  void undo(const Name& name);

  const std::filesystem::path root_, stash_;
  std::vector<Name> names_;
  std::uint64_t stashed_ = 0;  // counts all files ever put there, to number them
};

}  // namespace ordeal::nemesis
