// Lists every system call by which a program can read, change or sync a file, and what happens to it in a node whose
// system calls are intercepted. The filter (disk_filter.h) is made from this table, and node_call.h recognises calls
// with it.

#pragma once

#include <asm/unistd.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/fs.h>
#include <sys/mman.h>

#include <array>
#include <cerrno>
#include <cstdint>

namespace ordeal::nemesis {

// Identifies calls of programs for this machine's own architecture.
#if defined(__x86_64__)
inline constexpr unsigned native = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
inline constexpr unsigned native = AUDIT_ARCH_AARCH64;
#else
#error "which AUDIT_ARCH_ is this machine?"
#endif

enum class CallKind : std::uint8_t {
  // The call waits until it has been analysed:
  read,      // intercepted only on request (FilterScope)
  write,     // writes bytes of an open file
  transfer,  // writes bytes that come from another descriptor
  resize,    // cuts, extends or punches a file, open or named
  open,      // may create or empty a file
  create,    // creates a name for a folder, link or file
  remove,
  rename,
  sync,          // syncs a file or folder
  sync_all,      // syncs the whole file system
  sync_mapping,  // syncs what was written through a mapping
  map,           // maps a file, whose bytes may then change without a call (mapped_copy.h)
  submit,        // Linux AIO: submits writes and syncs
  foreign,       // belongs to a 32-bit program, and is not understood; that is reported
  refused,       // fails as on a kernel or file system without it, so that programs use alternatives; that is reported
  harmless,      // need not be looked at
};
// Restricts a rule to calls whose argument has one of the bits, or equals `bits`.
struct Condition {
  std::uint8_t argument = 0;
  bool is_equal = false;
  unsigned bits = 0;  // 0: there is no condition
};

struct WatchedCall {
  int number = 0;
  CallKind kind = CallKind::harmless;
  int error = 0;         // only for `refused`
  const char* why = "";  // why it is harmless, or what is refused
  Condition first{}, second{};
};

// XFS' own calls from before fallocate; their argument has 48 bytes.
inline constexpr unsigned xfs_punch = _IOC(_IOC_WRITE, 'X', 43, 48), xfs_zeros = _IOC(_IOC_WRITE, 'X', 57, 48);

inline constexpr std::array watched_calls = {
    WatchedCall{__NR_write, CallKind::write},
    WatchedCall{__NR_pwrite64, CallKind::write},
    WatchedCall{__NR_writev, CallKind::write},
    WatchedCall{__NR_pwritev, CallKind::write},
    WatchedCall{__NR_pwritev2, CallKind::write},
    WatchedCall{__NR_read, CallKind::read},
    WatchedCall{__NR_pread64, CallKind::read},
    WatchedCall{__NR_readv, CallKind::read},
    WatchedCall{__NR_preadv, CallKind::read},
    WatchedCall{__NR_preadv2, CallKind::read},
    WatchedCall{__NR_fsync, CallKind::sync},
    WatchedCall{__NR_fdatasync, CallKind::sync},
    WatchedCall{__NR_openat, CallKind::open, 0, "", {2, false, O_CREAT | O_TRUNC}},
    WatchedCall{__NR_io_submit, CallKind::submit},
    WatchedCall{__NR_ftruncate, CallKind::resize},
    WatchedCall{__NR_truncate, CallKind::resize},
    WatchedCall{__NR_fallocate, CallKind::resize},
    WatchedCall{__NR_sendfile, CallKind::transfer},
    WatchedCall{__NR_splice, CallKind::transfer},
    WatchedCall{__NR_copy_file_range, CallKind::transfer},
    WatchedCall{__NR_renameat2, CallKind::rename},
    WatchedCall{__NR_unlinkat, CallKind::remove},
    WatchedCall{__NR_mkdirat, CallKind::create},
    WatchedCall{__NR_mknodat, CallKind::create},
    WatchedCall{__NR_linkat, CallKind::create},
    WatchedCall{__NR_symlinkat, CallKind::create},
#ifdef __NR_renameat
    WatchedCall{__NR_renameat, CallKind::rename},
#endif
#ifdef __NR_open  // old calls without a folder argument, which newer architectures lack
    WatchedCall{__NR_open, CallKind::open, 0, "", {1, false, O_CREAT | O_TRUNC}},
    WatchedCall{__NR_creat, CallKind::open},
    WatchedCall{__NR_rename, CallKind::rename},
    WatchedCall{__NR_unlink, CallKind::remove},
    WatchedCall{__NR_rmdir, CallKind::remove},
    WatchedCall{__NR_mkdir, CallKind::create},
    WatchedCall{__NR_mknod, CallKind::create},
    WatchedCall{__NR_link, CallKind::create},
    WatchedCall{__NR_symlink, CallKind::create},
#endif
    WatchedCall{__NR_sync, CallKind::sync_all},
    WatchedCall{__NR_syncfs, CallKind::sync_all},
    WatchedCall{__NR_msync, CallKind::sync_mapping, 0, "", {2, false, MS_SYNC}},
    WatchedCall{__NR_mmap, CallKind::map, 0, "", {3, false, MAP_SHARED}, {2, false, PROT_WRITE}},
    WatchedCall{__NR_io_uring_setup, CallKind::refused, ENOSYS, "io_uring"},  // the ring cannot be inspected
    WatchedCall{__NR_openat2, CallKind::refused, ENOSYS, "openat2"},          // programs fall back to openat
    WatchedCall{
        __NR_open_by_handle_at, CallKind::refused, EPERM, "open_by_handle_at with O_TRUNC", {2, false, O_TRUNC}},
    WatchedCall{__NR_ioctl, CallKind::refused, EOPNOTSUPP, "reflinks", {1, true, FICLONE}},
    WatchedCall{__NR_ioctl, CallKind::refused, EOPNOTSUPP, "reflinks", {1, true, FICLONERANGE}},
    WatchedCall{__NR_ioctl, CallKind::refused, EOPNOTSUPP, "legacy XFS allocation ioctls", {1, true, xfs_punch}},
    WatchedCall{__NR_ioctl, CallKind::refused, EOPNOTSUPP, "legacy XFS allocation ioctls", {1, true, xfs_zeros}},
    WatchedCall{__NR_fcntl, CallKind::harmless, 0, "descriptors and their flags are looked up at each write"},
    WatchedCall{__NR_sync_file_range, CallKind::harmless, 0,
                "guarantees no durability: it syncs neither the file size nor block allocation"},
    WatchedCall{__NR_name_to_handle_at, CallKind::harmless, 0, "only reads"},
    WatchedCall{__NR_io_getevents, CallKind::harmless, 0,
                "the writes that it reports were synced before io_submit continued"},
    WatchedCall{__NR_setxattr, CallKind::harmless, 0,
                "extended attributes always survive, so they cannot cause a false alarm"},
    WatchedCall{__NR_utimensat, CallKind::harmless, 0, "ownership, permissions and timestamps always survive"},
    WatchedCall{__NR_mprotect, CallKind::harmless, 0,
                "writes to a mapping that is made writable later survive and are not reported"},
};

// Intercepted for the relay.
inline constexpr std::array<int, 4> socket_calls{__NR_socket, __NR_bind, __NR_listen, __NR_connect};

// Intercepted for clock faults.
inline constexpr std::array exec_calls{__NR_execve, __NR_execveat};

}  // namespace ordeal::nemesis
