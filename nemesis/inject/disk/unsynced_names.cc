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
#include <set>
#include <stdexcept>

#include "nemesis/inject/disk/call_paths.h"
#include "os/open_file_limit.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

UnsyncedNames::Inode parent_inode_of(const std::string& path) {
  const std::string parent = path.substr(0, path.rfind('/') + 1);
  struct stat status{};
  return stat(parent.c_str(), &status) == 0 ? UnsyncedNames::Inode{status.st_dev, status.st_ino}
                                            : UnsyncedNames::Inode{};
}

UnsyncedNames::Inode inode_of(const fs::path& path) {
  struct stat status{};
  return lstat(path.c_str(), &status) == 0 ? UnsyncedNames::Inode{status.st_dev, status.st_ino}
                                           : UnsyncedNames::Inode{};
}

// The result of a call is not seen, so it is predicted from the rules of rename(2).
bool rename_has_effect(const fs::path& from, const fs::path& to, bool exchange) {
  struct stat source{}, destination{};
  if (lstat(from.c_str(), &source) != 0 || is_within(from, to) || is_within(to, from)) return false;
  if (parent_inode_of(from).first != parent_inode_of(to).first) return false;  // no parent, or another file system
  if (lstat(to.c_str(), &destination) != 0) return !exchange;
  if (source.st_dev == destination.st_dev && source.st_ino == destination.st_ino) return false;
  if (exchange) return true;
  std::error_code ignored;
  return S_ISDIR(destination.st_mode) ? S_ISDIR(source.st_mode) && fs::is_empty(to, ignored) : !S_ISDIR(source.st_mode);
}

// The paths of durable changes, each with what the last of them has left there.
enum class Left : std::uint8_t { unknown, nothing };
using DurablePaths = std::map<std::string, Left, std::less<>>;

bool is_within_any(std::string_view path, const DurablePaths& paths) {
  for (; path.find('/') != std::string_view::npos; path = path.substr(0, path.rfind('/'))) {
    if (paths.contains(path)) return true;
  }
  return false;
}

// Removes the paths below `directory`, and returns them with `replacement` in its place.
DurablePaths extract_below(DurablePaths& paths, const fs::path& directory, const fs::path& replacement = {}) {
  const std::string prefix = directory.native() + '/';
  DurablePaths extracted;
  for (auto path = paths.lower_bound(prefix); path != paths.end() && path->first.starts_with(prefix);
       path = paths.erase(path))
    extracted.emplace(replacement / path->first.substr(prefix.size()), path->second);
  return extracted;
}

void drop_if_freed(DurablePaths& paths, const fs::path& path) {
  const auto found = paths.find(path.native());
  if (found == paths.end() || found->second != Left::nothing) return;
  paths.erase(found);
  extract_below(paths, path);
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

// Also keeps a directory, as a copy whose files are hard links.
fs::path UnsyncedNames::keep_tree(const fs::path& path) {
  std::error_code ignored;
  const fs::file_status status = fs::symlink_status(path, ignored);
  if (!fs::is_directory(status)) return keep(path);
  fs::path kept = stash_ / std::to_string(++stashed_);
  fs::create_directories(kept);
  for (const fs::path& child : fs::directory_iterator(path, ignored)) {
    if (const fs::path kept_child = keep_tree(child); !kept_child.empty())
      fs::rename(kept_child, kept / child.filename());
  }
  fs::permissions(kept, status.permissions() | fs::perms::owner_all);
  return kept;
}

void UnsyncedNames::release(const Name& name) {
  std::error_code ignored;
  if (!name.kept.empty()) fs::remove_all(name.kept, ignored);
}

void UnsyncedNames::Name::hold(const fs::path& held_directory) {
  os::Descriptor opened = os::open_file(held_directory, O_PATH);
  // Unsynced files need the descriptors more.
  if (os::is_within_open_file_limit(opened.get(), 0.125)) held.push_back(std::move(opened));
}

void UnsyncedNames::before_create(Mark reported, const fs::path& path) {
  const Inode directory = parent_inode_of(path);
  if (directory == Inode{}) return;  // the call will fail
  names_.push_back({.reported = reported, .change = Change::create, .path = path, .directory = directory});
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
                    .directory = parent_inode_of(path),
                    .mode = static_cast<fs::perms>(status.st_mode) & fs::perms::mask});
  if (directory) names_.back().hold(path);
}

void UnsyncedNames::before_rename(Mark reported, const fs::path& from, const fs::path& to, bool exchange) {
  if (!rename_has_effect(from, to, exchange)) return;
  std::error_code ignored;
  const fs::file_status replaced = fs::symlink_status(to, ignored);
  const Change change = fs::is_directory(replaced) ? Change::replace_directory : Change::rename;
  fs::path kept = exchange ? fs::path() : keep(to);
  if (exchange && !is_within(from, root_)) kept = keep_tree(to);  // later changes outside are not recorded
  names_.push_back({.reported = reported,
                    .change = exchange ? Change::exchange : change,
                    .path = to,
                    .from = from,
                    .kept = std::move(kept),
                    .directory = parent_inode_of(to),
                    .former_directory = parent_inode_of(from),
                    .moved = inode_of(from),
                    .displaced = inode_of(to),
                    .mode = replaced.permissions()});
  if (fs::is_directory(replaced)) names_.back().hold(to);
  if (from.parent_path() == to.parent_path()) return;
  for (const fs::path& path : {from, to}) names_.back().hold(path.parent_path());
}

void UnsyncedNames::before_move_out(Mark reported, const fs::path& from, const fs::path& to) {
  if (!rename_has_effect(from, to, /*exchange=*/false)) return;
  names_.push_back({.reported = reported, .change = Change::rename, .path = to, .from = from});
  make_durable([&](const Name& other) { return other.reported == reported; });
}

void UnsyncedNames::synced(const Inode& directory, Mark mark) {
  // A rename is atomic, so undoing it after a sync of its former directory would bring back a durably removed name.
  make_durable([&](const Name& name) { return name.reported < mark && name.is_in(directory); });
}

// Changes outside are not recorded, so any such sync may cover a later change of what an exchange has moved out.
void UnsyncedNames::outside_directory_synced(const Inode& directory) {
  const auto is_synced = [&](const Name& name) {
    return name.is_in(directory) || (name.change == Change::exchange && !is_within(name.from, root_));
  };
  if (std::ranges::any_of(names_, is_synced)) make_durable(is_synced);
}

// A durable change makes the earlier changes at or below its paths durable, and these do the same in turn. Otherwise,
// undoing the first of these calls would overwrite the new file:
//
//   unlink cur/f, rmdir cur, rename new to cur, sync the parent
//
// One pass from the newest change to the oldest collects those paths, as they were spelled at the time of each change.
// A path that the durable changes have taken and freed again is dropped. Here, the first rename can still be undone:
//
//   rename tmp/f to db/f, create tmp/f, rename tmp/f to meta/f, sync meta
void UnsyncedNames::make_durable(const std::function<bool(const Name&)>& is_synced) {
  DurablePaths durable_paths;
  std::set<Mark> durable;
  for (std::size_t index = names_.size(); index-- > 0;) {
    const Name& name = names_[index];
    // Creations outside are not recorded, but one must have followed a move in if its source was freed again.
    if (!name.from.empty() && name.change != Change::exchange && !is_within(name.from, root_))
      drop_if_freed(durable_paths, name.from);
    if (is_synced(name) || is_within_any(name.path.native(), durable_paths) ||
        is_within_any(name.from.native(), durable_paths)) {
      release(name);
      durable.insert(name.reported);
      if (!name.from.empty())
        durable_paths.emplace(name.from, name.change == Change::exchange ? Left::unknown : Left::nothing);
      durable_paths.emplace(name.path, Left::unknown);
      if (name.takes_free_path()) drop_if_freed(durable_paths, name.path);
    } else if (name.change == Change::create) {
      extract_below(durable_paths, name.path);  // an earlier directory with this path is another one
    } else if (!name.from.empty()) {
      DurablePaths moved = extract_below(durable_paths, name.path, name.from);
      if (name.change == Change::exchange) moved.merge(extract_below(durable_paths, name.from, name.path));
      durable_paths.merge(moved);
    }
  }
  std::erase_if(names_, [&](const Name& name) { return durable.contains(name.reported); });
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

os::Copies UnsyncedNames::copy_from(const UnsyncedNames& other) {
  os::Copies copies;
  os::copy_sparse(other.root_, root_, copies);
  os::copy_sparse(other.stash_, stash_, copies);
  fs::create_directories(stash_);
  // A path outside both directories gets a stand-in, since the original must stay untouched.
  const auto here = [&](const fs::path& path) -> fs::path {
    if (path.empty()) return {};
    if (is_within(path, other.root_)) return (root_ / path.lexically_relative(other.root_)).lexically_normal();
    return stash_ / ((is_within(path, other.stash_) ? "" : "outside-") + path.filename().native());
  };
  const auto copy_of = [&](const Inode& inode) { return copies.contains(inode) ? inode_of(copies.at(inode)) : inode; };
  for (const Name& name : other.names_) {
    names_.push_back({.change = name.change,
                      .path = here(name.path),
                      .from = here(name.from),
                      .kept = here(name.kept),
                      .moved = copy_of(name.moved),
                      .displaced = copy_of(name.displaced),
                      .mode = name.mode});
  }
  return copies;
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
    case Change::replace_directory:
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
  const auto restore_directory = [&] {
    if (fs::create_directory(name.path, ignored)) fs::permissions(name.path, name.mode, ignored);
  };
  switch (name.change) {
    case Change::create:
      fs::remove_all(name.path, ignored);
      break;
    case Change::remove:
      if (!name.kept.empty()) rename(name.kept.c_str(), name.path.c_str());
      break;
    case Change::remove_directory:
      restore_directory();
      break;
    case Change::exchange:
      if (inode_of(name.path) == name.displaced) break;  // the call failed or was never executed
      if (name.kept.empty()) {
        renameat2(AT_FDCWD, name.path.c_str(), AT_FDCWD, name.from.c_str(), RENAME_EXCHANGE);
        break;
      }
      // The outside path may have been changed or reused since, so the former contents come from the stash.
      fs::remove_all(name.from, ignored);
      if (rename(name.path.c_str(), name.from.c_str()) != 0) fs::remove_all(name.path, ignored);
      rename(name.kept.c_str(), name.path.c_str());
      break;
    case Change::rename:
    case Change::replace_directory:
      // If the rename did not happen, `from` is still there. An outside `from` may also have been created again.
      if ((inode_of(name.from) == Inode{} || inode_of(name.path) == name.moved) &&
          rename(name.path.c_str(), name.from.c_str()) != 0 && !is_within(name.from, root_))
        fs::remove_all(name.path, ignored);  // the removal of an outside directory is not undone
      if (!name.kept.empty()) rename(name.kept.c_str(), name.path.c_str());
      if (name.change == Change::replace_directory) restore_directory();
      break;
  }
}

}  // namespace ordeal::nemesis
