#include "nemesis/inject/disk/undo_log.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iterator>
#include <limits>
#include <stdexcept>

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t no_end = std::numeric_limits<std::uint64_t>::max();
constexpr std::ptrdiff_t most_idle_files = 32;  // files that are kept open although they are fully synced
// No further mapped file is copied beyond these limits, since each one stays open.
constexpr std::size_t max_copied_files = 128;
constexpr std::uint64_t max_copied_bytes = 4 * MappedCopy::max_bytes;

[[noreturn]] void fail(std::string_view what, const fs::path& path) {
  throw std::runtime_error(fmt::format(
      "power failure: cannot {} {}: {}; the run directory needs free space and a file system that supports hard links",
      what, path.native(), std::strerror(errno)));
}

UndoLog::Inode parent_inode_of(const std::string& path) {
  const std::string parent = path.substr(0, path.rfind('/') + 1);
  struct stat status{};
  return stat(parent.c_str(), &status) == 0 ? UndoLog::Inode{status.st_dev, status.st_ino} : UndoLog::Inode{};
}

bool write_zeros(const os::Descriptor& file, std::uint64_t from, std::uint64_t to) {
  static const std::string zeros(std::size_t{1} << 16, '\0');
  for (; from < to; from += zeros.size())
    if (!file.write_at(from, std::string_view(zeros).substr(0, to - from))) return false;
  return true;
}

}  // namespace

UndoLog::UndoLog(fs::path folder, fs::path stash, bool journaled)
    : folder_(std::move(folder)), stash_(std::move(stash)), journaled_(journaled) {
  assert(fs::absolute(folder_).lexically_relative(fs::absolute(stash_)).string().starts_with(".."));
}

UndoLog::~UndoLog() {
  forget();
  std::error_code ignored;
  fs::remove_all(stash_, ignored);
}

void UndoLog::track(const Inode& inode, int descriptor) {
  assert(!tracks(inode));
  make_room();
  // It may have been written before it was tracked, so it counts as moved.
  files_[inode] = {.descriptor = os::Descriptor(descriptor), .moved = next_};
}

// Of a fully synced file only the descriptor is kept, so that can be closed.
void UndoLog::make_room() {
  const auto is_idle = [](const auto& entry) {
    const File& file = entry.second;
    struct stat status{};
    if ((file.copy || !file.dropped.empty()) && fstat(file.descriptor.get(), &status) == 0 && status.st_nlink > 0)
      return false;
    return file.writes.empty() && (file.grows_to == 0 || file.descriptor.size() >= file.grows_to);
  };
  if (std::ranges::count_if(files_, is_idle) >= most_idle_files) std::erase_if(files_, is_idle);
}

int UndoLog::descriptor(const Inode& inode) const {
  return files_.at(inode).descriptor.get();
}

std::uint64_t UndoLog::size_of(const Inode& inode) const {
  return files_.at(inode).descriptor.size();
}

void UndoLog::File::before_change(std::uint64_t from, std::uint64_t to, bool is_durable) {
  erase_pages(dropped, from, to);
  if (copy) copy->exclude(from, to, is_durable);
}

void UndoLog::File::update_copy(std::uint64_t from, std::uint64_t to) {
  if (copy && !copy->synced(descriptor, from, to)) copy.reset();
}

void UndoLog::before_mapping(const Inode& inode) {
  File& file = files_.at(inode);
  if (std::exchange(file.is_mapped, true)) return;
  file.dropped.clear();
  std::uint64_t copies = 0, bytes = 0;
  for (const auto& [ignored, other] : files_) {
    if (!other.copy) continue;
    ++copies;
    bytes += other.copy->bytes();
  }
  if (copies >= max_copied_files || bytes >= max_copied_bytes) return;
  posix_fadvise(file.descriptor.get(), 0, 0, POSIX_FADV_RANDOM);  // read-ahead turns preallocated space into data
  file.copy.emplace();
  file.update_copy(0, no_end);
}

void UndoLog::drop_pages(const Inode& inode, Mark failed) {
  if (!tracks(inode) || files_.at(inode).is_mapped) return;
  File& file = files_.at(inode);
  for (const UnsyncedWrites::Piece& piece : file.writes.dropped(failed, page_bytes())) {
    const std::uint64_t begin = page_begin(piece.offset);
    std::string& page = file.dropped[begin];
    if (page.empty()) page = file.descriptor.read_at(begin, page_bytes());
    page.resize(page_bytes());
    page.replace(piece.offset - begin, piece.length, piece.length, '\0');
    piece.bytes.copy(&page[piece.offset - begin], piece.length);
  }
}

void UndoLog::add(File& file, std::uint64_t offset, std::uint64_t length, bool punches) {
  const std::uint64_t size = file.descriptor.size();
  const std::uint64_t end = offset + length;
  // While a durable write makes the file longer, nobody knows which of the two comes first, so both count as durable.
  if (size >= file.grows_to) file.grows_to = 0;
  const bool is_durable = file.grows_to > 0 && end > size;
  file.before_change(offset, end, is_durable);
  if (is_durable) return;
  UnsyncedWrites::Write write{
      .reported = next_++, .offset = offset, .length = length, .size = size, .punches = punches, .time = Clock::now()};
  if (offset < size) write.bytes = file.descriptor.read_at(offset, std::min(size, end) - offset);
  file.writes.add(std::move(write));
  const UnsyncedWrites::Ranges::interval_type range(offset, end);
  if (punches) file.in_place -= range;
  if (end > size || !boost::icl::contains(file.in_place, range)) file.moved = next_;
}

void UndoLog::before_write(const Inode& inode, std::uint64_t offset, std::uint64_t length) {
  if (length > 0) add(files_.at(inode), offset, length, /*punches=*/false);
}

void UndoLog::before_zeros(const Inode& inode, std::uint64_t offset, std::uint64_t length) {
  if (length > 0) add(files_.at(inode), offset, length, /*punches=*/true);
}

void UndoLog::before_resize(const Inode& inode, std::uint64_t from) {
  File& file = files_.at(inode);
  const std::uint64_t size = file.descriptor.size();
  UnsyncedWrites::Write write{.reported = next_++, .offset = from, .size = size, .resizes = true, .time = Clock::now()};
  if (from < size) write.bytes = file.descriptor.read_at(from, size - from);
  file.before_change(from, size, /*is_durable=*/false);
  file.writes.add(std::move(write));
  file.in_place -= UnsyncedWrites::Ranges::interval_type(from, no_end);
  file.moved = next_;
  file.grows_to = 0;
}

void UndoLog::before_durable_write(const Inode& inode, std::uint64_t offset, std::uint64_t length, Sync sync) {
  if (length == 0) return;
  File& file = files_.at(inode);
  file.before_change(offset, offset + length, /*is_durable=*/true);
  add_durable(file, offset, length, sync);
}

void UndoLog::range_synced(const Inode& inode, std::uint64_t offset, std::uint64_t length) {
  File& file = files_.at(inode);
  file.update_copy(offset, offset + length);
  if (const std::uint64_t size = file.descriptor.size(); size > offset && length > 0)
    add_durable(file, offset, std::min(length, size - offset), Sync::data);
}

void UndoLog::add_durable(File& file, std::uint64_t offset, std::uint64_t length, Sync sync) {
  const std::uint64_t end = offset + length;
  const bool lengthens = end > file.descriptor.size();
  file.writes.add_durable(next_++, offset, length, lengthens);
  if (lengthens) file.grows_to = end;
  const UnsyncedWrites::Ranges::interval_type range(offset, end);
  if (lengthens || !boost::icl::contains(file.in_place, range)) file.moved = next_;
  journal_synced(file, next_, sync);
  file.in_place += range;
}

fs::path UndoLog::keep(const fs::path& path) {
  struct stat status{};
  if (lstat(path.c_str(), &status) != 0 || S_ISDIR(status.st_mode)) return {};
  fs::path kept = stash_ / std::to_string(++stashed_);
  if (link(path.c_str(), kept.c_str()) == 0) return kept;
  fs::create_directories(stash_);
  if (link(path.c_str(), kept.c_str()) == 0) return kept;
  if (errno != ENOENT) fail("create a hard link to", path);
  return {};  // another thread of the node has just removed it
}

void UndoLog::release(const Name& name) {
  if (!name.kept.empty()) unlink(name.kept.c_str());
}

void UndoLog::before_create(const fs::path& path) {
  names_.push_back({.reported = next_++, .change = Change::create, .path = path, .folder = parent_inode_of(path)});
}

void UndoLog::before_remove(const fs::path& path) {
  struct stat status{};
  if (lstat(path.c_str(), &status) != 0) return;  // the call will fail
  const bool folder = S_ISDIR(status.st_mode);
  if (std::error_code ignored; folder && !fs::is_empty(path, ignored)) return;  // likewise
  names_.push_back({.reported = next_++,
                    .change = folder ? Change::remove_folder : Change::remove,
                    .path = path,
                    .kept = folder ? fs::path() : keep(path),
                    .folder = parent_inode_of(path)});
}

void UndoLog::before_rename(const fs::path& from, const fs::path& to, bool exchange) {
  names_.push_back({.reported = next_++,
                    .change = exchange ? Change::exchange : Change::rename,
                    .path = to,
                    .from = from,
                    .kept = exchange ? fs::path() : keep(to),
                    .folder = parent_inode_of(to),
                    .former_folder = parent_inode_of(from)});
}

// Must be called before `synced` is stored in the file. A write through a mapping may have allocated blocks unseen.
void UndoLog::journal_synced(File& file, Mark mark, Sync sync) {
  if (journaled_ && (sync == Sync::all || file.moved > 0 || file.is_mapped)) all_names_synced(mark);
  if (file.moved <= mark) file.moved = 0;
}

void UndoLog::synced(const Inode& inode, Mark mark, Sync sync) {
  const auto found = files_.find(inode);
  if (found == files_.end()) {
    // The sync may write the journal, since it is unknown what the kernel still has to write of this file.
    if (journaled_) all_names_synced(mark);
    return;
  }
  File& file = found->second;
  journal_synced(file, mark, sync);
  file.update_copy(0, no_end);
  file.writes.synced(mark, file.in_place);
  if (file.descriptor.size() >= file.grows_to) file.grows_to = 0;
}

// Changes are undone by path. Once something is durably removed, moved or replaced, its path no longer leads to it, so
// the earlier changes at or below that path stay too. Otherwise, undoing the first of these overwrites the new file:
//
//   unlink cur/f, rmdir cur, rename new to cur, sync the parent
void UndoLog::names_synced(const Inode& folder, Mark mark) {
  if (journaled_) all_names_synced(mark);
  // A rename is atomic, so undoing it after a sync of its former folder would bring back a durably removed name.
  const auto is_synced = [&](const Name& name) {
    return name.reported < mark && (name.folder == folder || name.former_folder == folder);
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

void UndoLog::all_synced(Mark mark) {
  for (auto& [inode, file] : files_) {
    file.update_copy(0, no_end);
    file.writes.synced(mark, file.in_place);
    if (file.moved <= mark) file.moved = 0;
  }
  all_names_synced(mark);
}

void UndoLog::all_names_synced(Mark mark) {
  std::erase_if(names_, [&](const Name& name) {
    if (name.reported >= mark) return false;
    release(name);
    return true;
  });
}

void UndoLog::forget() {
  files_.clear();
  for (const Name& name : names_) release(name);
  names_.clear();
}

UndoLog::Losses UndoLog::lose(bool torn, std::uint64_t draw, Clock::time_point failed) {
  Draw dice(draw);
  Losses losses;
  for (const auto& [inode, file] : files_) take_back(file, torn ? &dice : nullptr, failed, losses);
  const std::size_t kept_names = torn ? dice.below(names_.size() + 1) : 0;
  while (names_.size() > kept_names) {
    losses.what.push_back(loss_of(names_.back(), failed));
    take_back(names_.back());
    release(names_.back());
    names_.pop_back();
    ++losses.names;
  }
  forget();
  return losses;
}

// `tear` chooses the part that survives; nullptr: nothing does. A page that was changed through a mapping, or dropped,
// counts as one write of unknown age.
void UndoLog::take_back(const File& file, Draw* tear, Clock::time_point failed, Losses& losses) const {
  Pages pages = file.copy ? file.copy->synced_pages(file.descriptor) : file.dropped;
  if (tear != nullptr && file.copy && !pages.empty())
    pages.erase(pages.begin(), std::next(pages.begin(), static_cast<std::ptrdiff_t>(tear->below(pages.size() + 1))));
  const std::int64_t bytes_of_pages = restore(file, pages);
  UnsyncedWrites::Undone undone;
  if (const UnsyncedWrites& writes = file.writes; !writes.empty()) {
    const std::size_t kept = tear != nullptr ? tear->below(writes.count() + 1) : 0;
    std::uint64_t torn_at = 0;  // 0: nothing of the first lost write is kept
    if (tear != nullptr && kept < writes.count())
      torn_at = writes.boundary(kept, tear->below(writes.boundaries_of(kept) + 1));
    undone = writes.undo(file.descriptor.size(), kept, torn_at);
    restore(file, undone);
  }
  if (file.is_mapped && !file.copy) losses.not_compared.push_back(name_of(file));
  if (!file.is_mapped && bytes_of_pages > 0) losses.never_rewritten.push_back(name_of(file));
  const bool has_age = undone.writes + undone.torn > 0;
  if (!has_age && bytes_of_pages == 0) return;
  ++losses.files;
  losses.writes += undone.writes + std::ssize(pages);
  losses.torn += undone.torn;
  losses.bytes += undone.bytes + bytes_of_pages;
  losses.what.push_back({.file = name_of(file), .bytes = undone.bytes + bytes_of_pages});
  if (has_age) losses.what.back().age = std::max(failed - undone.oldest, Clock::duration(0));
}

// Returns how many bytes it has changed.
std::int64_t UndoLog::restore(const File& file, const Pages& pages) const {
  std::int64_t changed = 0;
  for (const auto& [offset, page] : pages) {
    const std::string present = file.descriptor.read_at(offset, page.size());
    for (std::size_t i = 0; i < present.size(); ++i) changed += present[i] != page[i] ? 1 : 0;
    if (!file.descriptor.write_at(offset, std::string_view(page).substr(0, present.size())))
      fail("restore a file in", folder_);
  }
  return changed;
}

void UndoLog::restore(const File& file, const UnsyncedWrites::Undone& undone) const {
  for (const UnsyncedWrites::Piece& piece : undone.pieces) {
    const std::uint64_t end = std::min(piece.offset + piece.length, undone.size);
    if (piece.offset >= end) continue;
    const std::string_view bytes = piece.bytes.substr(0, end - piece.offset);
    if (!file.descriptor.write_at(piece.offset, bytes) ||
        !write_zeros(file.descriptor, piece.offset + bytes.size(), end))
      fail("restore a file in", folder_);
  }
  if (ftruncate(file.descriptor.get(), static_cast<off_t>(undone.size)) != 0) fail("truncate a file in", folder_);
}

std::string UndoLog::name_of(const File& file) const {
  std::error_code error;
  const fs::path path = fs::read_symlink(fmt::format("/proc/self/fd/{}", file.descriptor.get()), error);
  const fs::path folder = error ? folder_ : fs::canonical(folder_, error);  // as the kernel spells it
  return error ? "a file" : name_below(folder.native(), path.native());
}

Loss UndoLog::loss_of(const Name& name, Clock::time_point failed) const {
  Loss loss{.file = name.path.lexically_relative(folder_).native(),
            .age = std::max(failed - name.time, Clock::duration(0))};
  switch (name.change) {
    case Change::create:
      loss.what = Loss::What::created;
      break;
    case Change::remove:
    case Change::remove_folder:
      loss.what = Loss::What::removed;
      break;
    case Change::rename:
    case Change::exchange:
      loss.what = Loss::What::renamed;
      loss.former = name.from.lexically_relative(folder_).native();
      break;
  }
  return loss;
}

// A change that did not happen (the call failed, or the node died before) need not be undone, so errors of that kind
// are expected here.
void UndoLog::take_back(const Name& name) {
  std::error_code ignored;
  switch (name.change) {
    case Change::create:
      fs::remove_all(name.path, ignored);
      break;
    case Change::remove:
      if (!name.kept.empty()) rename(name.kept.c_str(), name.path.c_str());
      break;
    case Change::remove_folder:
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
