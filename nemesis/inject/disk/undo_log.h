// Tracks what a node's folder would lose in a power failure: every write and every change of a name that was not synced
// yet, with what is needed to undo it. One thread at a time.
//
// The simulated disk is the strictest that POSIX allows. A file's bytes and length are safe once the file was synced
// after they were written, or if they were written through O_DSYNC (unsynced_writes.h). A name that was created,
// changed or removed is safe once its *folder* was synced; syncing the file itself is not enough. With `journaled`,
// syncing any file makes all earlier names and truncations safe, as on ext4 and XFS, which keep the changes of all
// files in one journal. That holds only for a sync that needs the journal: fdatasync after overwriting bytes in place
// writes only these bytes. See unsynced_names.h for the changes that become safe together.
//
// It must be told of each write before the system call is executed, and of each sync afterwards.
//
// Writes through a shared mapping are found by comparison (mapped_copy.h). A file that is mapped outside the folder is
// tracked too, but loses its writes only if it is in the folder after the power failure.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/inject/disk/mapped_copy.h"
#include "nemesis/inject/disk/unsynced_names.h"
#include "nemesis/inject/disk/unsynced_writes.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/loss.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {

// The random choices of a power failure with this seed.
struct PowerFailureChoices {
  explicit PowerFailureChoices(std::uint64_t seed) : random(seed) {}
  std::uint64_t for_next_node() { return random.next_seed(); }  // for UndoLog::lose()

  Draw random;
  const bool tears = random.heads();  // unless its settings decide that
};

class UndoLog {
 public:
  using Inode = UnsyncedNames::Inode;
  using Mark = UnsyncedWrites::Mark;  // stands for everything that was reported so far
  using Clock = std::chrono::steady_clock;
  // What is synced besides a file's bytes: only its length and where they lie (fdatasync, O_DSYNC), or all metadata.
  enum class Sync : std::uint8_t { data, all };

  // What a power failure undid, or left half done.
  struct Losses {
    std::int64_t files = 0;                      // files that lost something
    std::int64_t writes = 0;                     // writes that were lost completely
    std::int64_t torn = 0;                       // writes that were lost in part
    std::int64_t bytes = 0;                      // the bytes lost by both
    std::int64_t names = 0;                      // names that were created, renamed or removed, which was undone
    std::vector<Loss> what{};                    // each file and name, without the node
    std::vector<std::string> never_rewritten{};  // the files that lost pages because of drop_pages()
    std::vector<std::string> not_compared{};     // mapped files beyond the limits, whose mapped writes have survived
    bool is_untracked = false;                   // the log has missed changes, which have survived
    bool has_kept_changes = false;               // one of `not_compared` may have changed since it was synced
    bool operator==(const Losses&) const = default;
  };

  // The folders need not exist yet, but must be on the same file system. `stash` belongs to this object alone, which
  // removes it with all that it holds. So it must not contain `folder`.
  UndoLog(std::filesystem::path folder, std::filesystem::path stash, bool journaled = false);

  const std::filesystem::path& folder() const { return folder_; }

  // A file is tracked from its first write on. Our own descriptor keeps its inode from being reused.
  bool tracks(const Inode& inode) const { return files_.contains(inode); }
  std::optional<Inode> tracked_with_number(ino_t number) const;
  // Takes ownership of the descriptor, which must be open for reading and writing. The file may be an outside one.
  void track(const Inode& inode, int descriptor);
  void track_outside(const Inode& inode, int descriptor);  // this descriptor is only read
  bool is_outside(const Inode& inode) const { return tracks(inode) && files_.at(inode).is_outside; }
  int descriptor(const Inode& inode) const;         // only for a tracked file; remains ours
  std::uint64_t size_of(const Inode& inode) const;  // the present size of a tracked file

  // To be called before a change of a tracked file:
  void before_write(const Inode& inode, std::uint64_t offset, std::uint64_t length);
  void before_zeros(const Inode& inode, std::uint64_t offset, std::uint64_t length);  // for punching a hole
  void before_resize(const Inode& inode, std::uint64_t from);  // everything from `from` on may change
  void before_mapping(const Inode& inode);                     // for a shared, writable mapping
  // For a write that is on the disk when its call returns. It counts as durable from now on, as the return is unseen.
  void before_durable_write(const Inode& inode, std::uint64_t offset, std::uint64_t length, Sync sync);
  // To be called before a change of a name within the folder. Paths must be absolute and without links.
  void before_create(const std::filesystem::path& path) { names_.before_create(next_++, path); }
  void before_remove(const std::filesystem::path& path) { names_.before_remove(next_++, path); }
  void before_rename(const std::filesystem::path& from, const std::filesystem::path& to, bool exchange) {
    names_.before_rename(next_++, from, to, exchange);
  }
  // Such a move is never undone, since the file is not watched afterwards.
  void before_move_out(const std::filesystem::path& from, const std::filesystem::path& to);
  void before_outside_sync(const Inode& inode, bool is_directory);  // on the folder's file system

  Mark mark() const { return next_; }
  void synced(const Inode& inode, Mark mark, Sync sync);  // the file was synced, including everything before the mark
  void range_synced(const Inode& inode, std::uint64_t offset, std::uint64_t length);  // of a tracked file, by msync
  // A sync has failed at the mark. The pages that were dirty then stay readable, but no later sync saves them unless
  // they are written again. Mapped files are exempt, because storing the same bytes again cannot be seen.
  void drop_pages(const Inode& inode, Mark failed);
  void names_synced(const Inode& folder, Mark mark);
  void all_synced(Mark mark);
  void forget();  // call it when the folder was emptied

  // Undoes everything that was not synced. `torn`: some of the last writes may have reached the disk, and the last of
  // these only in part, up to the end of a sector, or all but one page of a file; likewise the first changes of names.
  // The node must not run. `failed`: when the power failed, from which the age of each loss is counted.
  Losses lose(bool torn, std::uint64_t draw, Clock::time_point failed = Clock::now());
  // Like lose(), but in a new copy of the folder, beside which it needs a stash. The node may run, but no call of it
  // may begin meanwhile. False: nothing is unsynced, so no copy was made. Throws std::runtime_error.
  bool lose_in_copy(const std::filesystem::path& copy, bool torn, std::uint64_t draw) const;

 private:
  struct File {
    os::Descriptor descriptor{};
    UnsyncedWrites writes{};
    std::uint64_t grows_to = 0;  // the length that a durable write under way will cause; 0: there is none
    // The ranges whose bytes were written and synced before, so that overwriting them changes nothing else.
    UnsyncedWrites::Ranges in_place{};
    Mark moved = 0;   // the last change of the file's length, or of where its bytes lie
    Pages dropped{};  // what the disk holds in place of the pages that a failed sync has dropped
    bool is_mapped = false, is_outside = false;
    bool was_mapped_without_name = false;  // so it may be linked in later
    std::optional<MappedCopy> copy{};      // of a mapped file within the limits
    std::optional<std::size_t> digest{};   // of a mapped file beyond them, at the time when its tracking ended

    void before_change(std::uint64_t from, std::uint64_t to, bool is_durable);
    void update_copy(std::uint64_t from, std::uint64_t to);
  };

  void add(File& file, std::uint64_t offset, std::uint64_t length, bool punches);
  void add_durable(File& file, std::uint64_t offset, std::uint64_t length, Sync sync);
  void commit_journal(Mark mark);
  void journal_synced(File& file, Mark mark, Sync sync);
  void make_room();
  void take_back_moved_in(Draw* tear, Clock::time_point failed, Losses& losses);
  void take_back(const File& file, Draw* tear, Clock::time_point failed, Losses& losses) const;
  void restore(const File& file, const UnsyncedWrites::Undone& undone) const;
  std::int64_t restore(const File& file, const Pages& pages) const;
  std::string name_of(const File& file) const;

  const std::filesystem::path folder_;
  const bool journaled_;
  std::map<Inode, File> files_;
  UnsyncedNames names_;
  Mark next_ = 1;
};

}  // namespace ordeal::nemesis
