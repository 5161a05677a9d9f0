#include "nemesis/inject/disk/undo_log.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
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
  throw std::runtime_error(fmt::format("power failure: cannot {} {}: {}; the run directory needs free space", what,
                                       path.native(), std::strerror(errno)));
}

// Holes and what lies beyond the end read as zeros already.
bool write_zeros(const os::Descriptor& file, std::uint64_t from, std::uint64_t to) {
  static const std::string zeros(std::size_t{1} << 16, '\0');
  for (; from < to; from += zeros.size()) {
    from =
        static_cast<std::uint64_t>(::lseek(file.get(), static_cast<off_t>(from), SEEK_DATA));  // large if none follows
    if (from >= to) break;
    if (!file.write_at(from, std::string_view(zeros).substr(0, to - from))) return false;
  }
  return true;
}

// Either a prefix of the writes survives, or all but one page. Only the latter shows a missing barrier.
UnsyncedWrites::Undone tear_writes(Draw& tear, const UnsyncedWrites& writes, std::uint64_t size) {
  if (const std::vector<std::uint64_t> pages = writes.pages_in_place(page_bytes()); !pages.empty() && tear.heads()) {
    const std::uint64_t missing = tear.one_of(pages);
    return writes.undo_page(size, missing, missing + page_bytes());
  }
  const std::size_t kept = tear.below(writes.count() + 1);
  const bool loses_any = kept < writes.count();
  return writes.undo(size, kept, loses_any ? writes.boundary(kept, tear.below(writes.boundaries_of(kept) + 1)) : 0);
}

// The same for mapped pages, in the order of their offsets. Leaves the pages that are lost.
void tear_mapped_pages(Draw& tear, Pages& pages) {
  const bool loses_one = tear.heads();
  const std::size_t kept = tear.below(pages.size() + (loses_one ? 0 : 1));
  pages.erase(pages.begin(), std::next(pages.begin(), static_cast<std::ptrdiff_t>(kept)));
  if (loses_one) pages.erase(std::next(pages.begin()), pages.end());
}

}  // namespace

UndoLog::UndoLog(fs::path folder, fs::path stash, bool journaled)
    : folder_(std::move(folder)), journaled_(journaled), names_(folder_, std::move(stash)) {}

void UndoLog::track(const Inode& inode, int descriptor) {
  if (is_outside(inode)) {
    files_.at(inode).descriptor = os::Descriptor(descriptor);
    files_.at(inode).is_outside = false;
    return;
  }
  assert(!tracks(inode));
  make_room();
  // It may have been written before it was tracked, so it counts as moved.
  files_[inode] = {.descriptor = os::Descriptor(descriptor), .moved = next_};
}

void UndoLog::track_outside(const Inode& inode, int descriptor) {
  track(inode, descriptor);
  files_.at(inode).is_outside = true;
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
  for (const bool awaits_name : {false, true}) {  // counted apart, so that other files do not push these out
    const auto is_spare = [&](const auto& entry) {
      return entry.second.was_mapped_without_name == awaits_name && is_idle(entry);
    };
    if (std::ranges::count_if(files_, is_spare) >= most_idle_files) std::erase_if(files_, is_spare);
  }
}

std::optional<UndoLog::Inode> UndoLog::tracked_with_number(ino_t number) const {
  const auto found = std::ranges::find(files_, number, [](const auto& entry) { return entry.first.second; });
  return found == files_.end() ? std::nullopt : std::optional(found->first);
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
  if (!copy || copy->synced(descriptor, from, to)) return;
  copy.reset();
  if (from == 0 && to == no_end) digest = digest_of_mapped(descriptor);
}

void UndoLog::before_mapping(const Inode& inode) {
  File& file = files_.at(inode);
  if (std::exchange(file.is_mapped, true)) return;
  file.dropped.clear();
  struct stat status{};
  file.was_mapped_without_name = fstat(file.descriptor.get(), &status) == 0 && status.st_nlink == 0;
  std::uint64_t copies = 0, bytes = 0;
  for (const auto& [ignored, other] : files_) {
    if (!other.copy || other.is_outside != file.is_outside) continue;
    ++copies;
    bytes += other.copy->bytes();
  }
  if (copies >= max_copied_files || bytes >= max_copied_bytes) {
    file.digest = digest_of_mapped(file.descriptor);
    return;
  }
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
  // A log may be cut off before many megabytes of preallocated space.
  std::uint64_t data_end = from;
  os::for_each_data_block(file.descriptor, from,
                          [&](std::uint64_t offset, const std::string& block) { data_end = offset + block.size(); });
  if (from < size) {
    write.length = size - from;
    write.bytes = file.descriptor.read_at(from, data_end - from);
  }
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

// The journal holds names and lengths. A file that was written again after its truncation keeps its old state instead,
// because ext4 and XFS flush such a file when it is closed, and so rarely leave it empty.
void UndoLog::commit_journal(Mark mark) {
  names_.all_synced(mark);
  for (auto& [inode, file] : files_) {
    if (file.writes.has_only_resizes()) file.writes.synced(mark, file.in_place);
  }
}

// Must be called before `synced` is stored in the file. A write through a mapping may have allocated blocks unseen.
void UndoLog::journal_synced(File& file, Mark mark, Sync sync) {
  if (journaled_ && (sync == Sync::all || file.moved > 0 || file.is_mapped)) commit_journal(mark);
  if (file.moved <= mark) file.moved = 0;
}

void UndoLog::synced(const Inode& inode, Mark mark, Sync sync) {
  const auto found = files_.find(inode);
  if (found == files_.end()) {
    // The sync may write the journal, since it is unknown what the kernel still has to write of this file.
    if (journaled_) commit_journal(mark);
    return;
  }
  File& file = found->second;
  journal_synced(file, mark, sync);
  file.update_copy(0, no_end);
  file.writes.synced(mark, file.in_place);
  if (file.descriptor.size() >= file.grows_to) file.grows_to = 0;
}

void UndoLog::names_synced(const Inode& folder, Mark mark) {
  if (journaled_) commit_journal(mark);
  names_.synced(folder, mark);
}

void UndoLog::before_move_out(const fs::path& from, const fs::path& to) {
  if (journaled_) commit_journal(next_);
  names_.before_move_out(next_++, from, to);
}

void UndoLog::before_outside_sync(const Inode& inode, bool is_directory) {
  if (journaled_) commit_journal(next_);
  if (is_directory) names_.outside_directory_synced(inode);
}

void UndoLog::all_synced(Mark mark) {
  for (auto& [inode, file] : files_) {
    file.update_copy(0, no_end);
    file.writes.synced(mark, file.in_place);
    if (file.moved <= mark) file.moved = 0;
  }
  names_.all_synced(mark);
}

void UndoLog::forget() {
  files_.clear();
  names_.forget();
}

UndoLog::Losses UndoLog::lose(bool torn, std::uint64_t draw, Clock::time_point failed) {
  Draw dice(draw);
  Losses losses;
  Draw* const tear = torn ? &dice : nullptr;
  for (const auto& [inode, file] : files_) {
    if (!file.is_outside) take_back(file, tear, failed, losses);
  }
  const std::size_t kept_names = torn ? dice.below(names_.size() + 1) : 0;
  for (; names_.size() > kept_names; ++losses.names) losses.what.push_back(names_.undo_last(failed));
  take_back_moved_in(tear, failed, losses);
  forget();
  return losses;
}

bool UndoLog::lose_in_copy(const fs::path& copy, bool torn, std::uint64_t draw) const {
  const auto is_synced = [](const auto& entry) {
    return entry.second.writes.empty() && entry.second.dropped.empty() && !entry.second.copy;
  };
  if (names_.size() == 0 && std::ranges::all_of(files_, is_synced)) return false;
  const fs::path stash = copy.native() + ".stash";
  UndoLog twin(copy, stash, journaled_);
  const os::Copies copies = twin.names_.copy_from(names_);
  for (const auto& [inode, file] : files_) {
    if (file.is_outside && !copies.contains(inode)) continue;
    // A file that is gone still takes its share of the random choices, so it gets a stand-in.
    const fs::path path = copies.contains(inode) ? copies.at(inode) : stash / "removed";
    if (os::Descriptor descriptor(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)); descriptor.is_open())
      twin.files_[inode] = {
          .descriptor = std::move(descriptor), .writes = file.writes, .dropped = file.dropped, .copy = file.copy};
  }
  twin.lose(torn, draw);
  return true;
}

// Only a search finds them all: any process may have moved or linked the file, or a directory above it.
void UndoLog::take_back_moved_in(Draw* tear, Clock::time_point failed, Losses& losses) {
  if (std::ranges::none_of(files_, [](const auto& entry) { return entry.second.is_outside; })) return;
  std::error_code ignored;
  for (const fs::path& path :
       fs::recursive_directory_iterator(folder_, fs::directory_options::skip_permission_denied, ignored)) {
    struct stat status{};
    if (lstat(path.c_str(), &status) != 0) continue;
    const Inode inode{status.st_dev, status.st_ino};
    if (!is_outside(inode)) continue;
    if (os::Descriptor file = os::open_file(path, O_RDWR); file.is_open()) {
      track(inode, file.release());
      take_back(files_.at(inode), tear, failed, losses);
    } else if (const File& read_only = files_.at(inode);
               !read_only.copy || !read_only.copy->synced_pages(read_only.descriptor).empty()) {
      losses.not_compared.push_back(name_below(folder_.native(), path.native()));
      losses.has_kept_changes = true;
    }
  }
}

// `tear` chooses the part that survives; nullptr: nothing does. A page that was changed through a mapping, or dropped,
// counts as one write of unknown age.
void UndoLog::take_back(const File& file, Draw* tear, Clock::time_point failed, Losses& losses) const {
  Pages pages = file.copy ? file.copy->synced_pages(file.descriptor) : file.dropped;
  if (tear != nullptr && file.copy && !pages.empty()) tear_mapped_pages(*tear, pages);
  const std::int64_t bytes_of_pages = restore(file, pages);
  UnsyncedWrites::Undone undone;
  if (const UnsyncedWrites& writes = file.writes; !writes.empty()) {
    const std::uint64_t size = file.descriptor.size();
    undone = tear != nullptr ? tear_writes(*tear, writes, size) : writes.undo(size, 0, 0);
    restore(file, undone);
  }
  if (file.is_mapped && !file.copy) {
    losses.not_compared.push_back(name_of(file));
    losses.has_kept_changes |= !file.digest || file.digest != digest_of_mapped(file.descriptor);
  }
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

}  // namespace ordeal::nemesis
