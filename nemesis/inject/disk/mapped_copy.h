// Finds the unsynced writes through shared mappings of one file. One thread at a time.
//
// No system call announces such a write. So this keeps a copy of the file, which each sync updates, and compares:
//
//   copy:            "old old old"
//   file:            "new old PUT"    "new" was stored through a mapping, "PUT" was written with pwrite()
//   synced_pages():  "old old PUT"    undoing system calls is the job of unsynced_writes.h
//
// Holes take neither memory nor time, and pages of zeros take no memory.

#pragma once

#include <cstdint>
#include <optional>

#include "nemesis/inject/disk/pages.h"
#include "nemesis/inject/disk/unsynced_writes.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {

class MappedCopy {
 public:
  // A sync of the whole file reads all of its data, which must not make the disk noticeably slow.
  static constexpr std::uint64_t max_bytes = std::uint64_t{64} << 20, max_bytes_with_zeros = 4 * max_bytes;

  // Copies the pages that overlap the range. False: the file exceeds these limits, and the copy must be discarded.
  bool synced(const os::Descriptor& file, std::uint64_t from, std::uint64_t to);
  // A system call is about to change the range.
  void exclude(std::uint64_t from, std::uint64_t to, bool is_durable);

  // The pages that were changed through a mapping, as they are without these changes.
  Pages synced_pages(const os::Descriptor& file) const;
  std::uint64_t bytes() const { return pages_.size() * page_bytes(); }

 private:
  Pages pages_;
  UnsyncedWrites::Ranges written_;  // by system calls since the last sync
  UnsyncedWrites::Ranges durable_;  // stays excluded, because the write may still be under way at the next sync
};

// Shows whether a file that is too large for a copy has changed. nullopt: it is too large even for that.
std::optional<std::size_t> digest_of_mapped(const os::Descriptor& file);

}  // namespace ordeal::nemesis
