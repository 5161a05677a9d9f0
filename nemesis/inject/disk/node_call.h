// Analyses a system call of a watched process: which file, which bytes, which names. Reads the memory and the /proc
// entries of that process, which waits meanwhile. Any thread.

#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "nemesis/inject/disk/undo_log.h"
#include "nemesis/inject/disk/watched_calls.h"

namespace ordeal::nemesis {

const WatchedCall* rule_of(const seccomp_data& call);  // nullptr: the call belongs to a 32-bit program
CallKind kind_of(const seccomp_data& call);

// The file descriptor that the call (read, write, transfer, resize of an open file, sync, map) refers to; -1: none.
int descriptor_of(const seccomp_data& call);

pid_t process_of(pid_t thread);                     // 0: it has exited
bool bypasses_cache(pid_t thread, int descriptor);  // it was opened with O_DIRECT

// The bytes that a write will change.
struct Extent {
  std::uint64_t offset = 0, length = 0;
  bool at_end = false;  // it appends, and `offset` is the length of the file
  // The data is on the disk when the call returns: O_SYNC, O_DSYNC, or the corresponding flag of a single write.
  std::optional<UndoLog::Sync> durable{};
};
std::optional<Extent> extent_of(pid_t thread, const seccomp_data& call);

// What a resize does to a file.
struct Resize {
  enum class Kind : std::uint8_t {
    none,   // reserves space, but changes neither bytes nor length
    zeros,  // replaces `length` bytes by zeros
    rest,   // may change everything from `from` on
  } kind = Kind::none;
  std::uint64_t from = 0, length = 0;
  std::uint64_t size = 0;  // the file will be at least this long
};
Resize resize_of(const seccomp_data& call, std::uint64_t size_now);

// A submission to Linux AIO.
struct Submission {
  int descriptor = -1;
  std::optional<Extent> write{};
  std::optional<UndoLog::Sync> sync{};
};
std::vector<Submission> submissions_of(pid_t thread, const seccomp_data& call);

}  // namespace ordeal::nemesis
