#include "nemesis/inject/disk/unsynced_names.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>
#include <stdexcept>

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

UnsyncedNames::Inode parent_inode_of(const std::string& path) {
  const std::string parent = path.substr(0, path.rfind('/') + 1);
  struct stat status{};
  return stat(parent.c_str(), &status) == 0 ? UnsyncedNames::Inode{status.st_dev, status.st_ino}
                                            : UnsyncedNames::Inode{};
}

}  // namespace

UnsyncedNames::UnsyncedNames(fs::path root, fs::path stash) : root_(std::move(root)), stash_(std::move(stash)) {
  assert(fs::absolute(root_).lexically_relative(fs::absolute(stash_)).string().starts_with(".."));
}

UnsyncedNames::~UnsyncedNames() {
  std::error_code ignored;
  fs::remove_all(stash_, ignored);
}

fs::path UnsyncedNames::keep(const fs::path& path) {
  struct stat status{};
  if (lstat(path.c_str(), &status) != 0 || S_ISDIR(status.st_mode)) return {};
  fs::path kept = stash_ / std::to_string(++stashed_);
  if (link(path.c_str(), kept.c_str()) == 0) return kept;
  fs::create_directories(stash_);
  if (link(path.c_str(), kept.c_str()) == 0) return kept;
  if (errno != ENOENT) {
    throw std::runtime_error(
        fmt::format("power failure: cannot create a hard link to {}: {}; the run directory needs free space and a file "
                    "system that supports hard links",
                    path.native(), std::strerror(errno)));
  }
  return {};  // another thread of the node has just removed it
}

void UnsyncedNames::release(const Name& name) {
  if (!name.kept.empty()) unlink(name.kept.c_str());
}

void UnsyncedNames::before_create(Mark reported, const fs::path& path) {
  names_.push_back({.reported = reported, .change = Change::create, .path = path, .directory = parent_inode_of(path)});
}

void UnsyncedNames::before_remove(Mark reported, const fs::path& path) {
  struct stat status{};
  if (lstat(path.c_str(), &status) != 0) return;  // the call will fail
  const bool directory = S_ISDIR(status.st_mode);
  if (std::error_code ignored; directory && !fs::is_empty(path, ignored)) return;  // likewise
  names_.push_back({.reported = reported,
                    .change = directory ? Change::remove_directory : Change::remove,
                    .path = path,
                    .kept = directory ? fs::path() : keep(path),
                    .directory = parent_inode_of(path)});
}

void UnsyncedNames::before_rename(Mark reported, const fs::path& from, const fs::path& to, bool exchange) {
  names_.push_back({.reported = reported,
                    .change = exchange ? Change::exchange : Change::rename,
                    .path = to,
                    .from = from,
                    .kept = exchange ? fs::path() : keep(to),
                    .directory = parent_inode_of(to),
                    .former_directory = parent_inode_of(from)});
}

// Changes are undone by path. Once something is durably removed, moved or replaced, its path no longer leads to it, so
// the earlier changes at or below that path stay too. Otherwise, undoing the first of these overwrites the new file:
//
//   unlink cur/f, rmdir cur, rename new to cur, sync the parent
void UnsyncedNames::synced(const Inode& directory, Mark mark) {
  // A rename is atomic, so undoing it after a sync of its former directory would bring back a durably removed name.
  const auto is_synced = [&](const Name& name) {
    return name.reported < mark && (name.directory == directory || name.former_directory == directory);
  };
  std::map<std::string, Mark, std::less<>> last_change;  // by path
  for (const Name& name : names_) {
    if (!is_synced(name)) continue;
    last_change[name.path.native()] = name.reported;
    if (!name.from.empty()) last_change[name.from.native()] = name.reported;
  }
  const auto has_lost_its_path = [&](const Name& name) {
    for (std::string_view path = name.path.native(); path.find('/') != std::string_view::npos;) {
      if (const auto found = last_change.find(path); found != last_change.end() && found->second > name.reported)
        return true;
      path = path.substr(0, path.rfind('/'));
    }
    return false;
  };
  std::erase_if(names_, [&](const Name& name) {
    if (!is_synced(name) && !has_lost_its_path(name)) return false;
    release(name);
    return true;
  });
}

void UnsyncedNames::all_synced(Mark mark) {
  std::erase_if(names_, [&](const Name& name) {
    if (name.reported >= mark) return false;
    release(name);
    return true;
  });
}

void UnsyncedNames::forget() {
  for (const Name& name : names_) release(name);
  names_.clear();
}

Loss UnsyncedNames::undo_last(Clock::time_point failed) {
  assert(!names_.empty());
  const Name name = std::move(names_.back());
  names_.pop_back();
  undo(name);
  release(name);
  return loss_of(name, failed);
}

Loss UnsyncedNames::loss_of(const Name& name, Clock::time_point failed) const {
  Loss loss{.file = name.path.lexically_relative(root_).native(),
            .age = std::max(failed - name.time, Clock::duration(0))};
  switch (name.change) {
    case Change::create:
      loss.what = Loss::What::created;
      break;
    case Change::remove:
    case Change::remove_directory:
      loss.what = Loss::What::removed;
      break;
    case Change::rename:
    case Change::exchange:
      loss.what = Loss::What::renamed;
      loss.former = name.from.lexically_relative(root_).native();
      break;
  }
  return loss;
}

// A change that did not happen (the call failed, or the node died before) need not be undone, so errors of that kind
// are expected here.
void UnsyncedNames::undo(const Name& name) {
  std::error_code ignored;
  switch (name.change) {
    case Change::create:
      fs::remove_all(name.path, ignored);
      break;
    case Change::remove:
      if (!name.kept.empty()) rename(name.kept.c_str(), name.path.c_str());
      break;
    case Change::remove_directory:
      fs::create_directory(name.path, ignored);
      break;
    case Change::exchange:
      renameat2(AT_FDCWD, name.path.c_str(), AT_FDCWD, name.from.c_str(), RENAME_EXCHANGE);
      break;
    case Change::rename:
      // If the rename did not happen, `from` is still there.
      if (!fs::exists(fs::symlink_status(name.from, ignored))) rename(name.path.c_str(), name.from.c_str());
      if (!name.kept.empty()) rename(name.kept.c_str(), name.path.c_str());
      break;
  }
}

}  // namespace ordeal::nemesis
