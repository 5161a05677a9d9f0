// Collects the rules of all families, and derives the seccomp filters from them.

#include <fmt/format.h>
#include <linux/seccomp.h>

#include <cassert>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

constexpr long native_calls[] = {
    // Memory
    SYS_brk, SYS_mprotect, SYS_munmap, SYS_mremap, SYS_madvise, SYS_mincore, SYS_mlock, SYS_mlock2, SYS_munlock,
    SYS_mlockall, SYS_munlockall, SYS_membarrier, SYS_mbind, SYS_get_mempolicy, SYS_set_mempolicy, SYS_memfd_create,
    SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect, SYS_shmget, SYS_shmat, SYS_shmdt, SYS_shmctl,
    // Transfers, which may block (watchdog.h)
    SYS_read, SYS_readv, SYS_pread64, SYS_preadv, SYS_preadv2, SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev,
    SYS_pwritev2, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg, SYS_sendfile, SYS_copy_file_range,
    // Descriptors
    SYS_dup, SYS_fcntl, SYS_ioctl, SYS_flock, SYS_lseek, SYS_pipe, SYS_pipe2, SYS_socketpair, SYS_eventfd, SYS_eventfd2,
    SYS_epoll_ctl, SYS_close_range, SYS_inotify_init, SYS_inotify_init1, SYS_inotify_add_watch, SYS_inotify_rm_watch,
    SYS_pidfd_open,
    // Files
    SYS_access, SYS_faccessat, SYS_faccessat2, SYS_creat, SYS_truncate, SYS_ftruncate, SYS_fadvise64, SYS_readahead,
    SYS_sync_file_range, SYS_getdents, SYS_getdents64, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_rename, SYS_renameat,
    SYS_renameat2, SYS_rmdir, SYS_link, SYS_linkat, SYS_unlink, SYS_unlinkat, SYS_symlink, SYS_symlinkat, SYS_readlink,
    SYS_readlinkat, SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown, SYS_lchown, SYS_fchownat, SYS_umask,
    SYS_mknod, SYS_mknodat, SYS_utime, SYS_utimes, SYS_io_setup, SYS_io_destroy, SYS_io_cancel, SYS_getxattr,
    SYS_lgetxattr, SYS_fgetxattr, SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_listxattr, SYS_llistxattr,
    SYS_flistxattr, SYS_removexattr, SYS_fremovexattr, SYS_name_to_handle_at,
    // Processes, of which ptrace reports the beginning and the end
    SYS_clone, SYS_clone3, SYS_fork, SYS_vfork, SYS_arch_prctl, SYS_set_tid_address, SYS_set_robust_list,
    SYS_get_robust_list, SYS_getpid, SYS_getppid, SYS_gettid, SYS_getpgid, SYS_getpgrp, SYS_setpgid, SYS_getsid,
    SYS_setsid, SYS_getrlimit, SYS_setrlimit, SYS_prlimit64, SYS_getpriority, SYS_setpriority, SYS_ioprio_get,
    SYS_ioprio_set, SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_get_priority_min, SYS_sched_get_priority_max,
    SYS_uname, SYS_clock_getres, SYS_personality,
    // Signals
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigpending, SYS_sigaltstack,
    // Credentials and namespaces
    SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getresuid, SYS_getresgid, SYS_getgroups, SYS_setuid,
    SYS_setgid, SYS_setreuid, SYS_setregid, SYS_setresuid, SYS_setresgid, SYS_setgroups, SYS_setfsuid, SYS_setfsgid,
    SYS_capget, SYS_capset, SYS_unshare, SYS_setns, SYS_mount, SYS_umount2, SYS_mount_setattr, SYS_open_tree,
    SYS_move_mount, SYS_pivot_root, SYS_chroot, SYS_sethostname, SYS_seccomp};

// Programs expect that a kernel may lack these, and use older calls instead.
constexpr long absent_calls[] = {SYS_rseq,         SYS_statx,           SYS_openat2,
                                 SYS_epoll_pwait2, SYS_io_uring_setup,  SYS_pidfd_send_signal,
                                 SYS_futex_waitv,  SYS_perf_event_open, SYS_io_pgetevents};

Outcome absent_call(Machine& machine, Thread& thread) {
  // Nearly every program tries these two, and its runtime library does without them.
  if (thread.number() != SYS_rseq && thread.number() != SYS_statx)
    machine.note_refusal(thread, call_name(thread.number()));
  return -ENOSYS;
}

const std::map<long, CallRule>& all_rules() {
  static const auto rules = [] {
    std::map<long, CallRule> all;
    for (const auto family : {aio_calls, datagram_calls, file_calls, futex_calls, guest_calls, poll_calls,
                              process_calls, signal_calls, socket_calls, time_calls}) {
      for (const CallRule& rule : family()) all.emplace(rule.number, rule);
    }
    // Go copies by itself after this error, but not after ENOSYS.
    all.emplace(SYS_splice, CallRule{SYS_splice, always_return<-EINVAL>, CallRule::silent_for_targets});
    for (const long number : absent_calls)
      all.emplace(number, CallRule{number, absent_call, CallRule::silent_for_targets});
    return all;
  }();
  return rules;
}

Outcome reject_call(Machine& machine, Thread& thread) {
  if (thread.number() > SYS_futex_waitv) return absent_call(machine, thread);  // newer than Linux 5.16
  machine.unsupported(thread, "made the unsupported system call " + call_name(thread.number()));
}

constexpr sock_filter load_field(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}
constexpr sock_filter skip_unless(int comparison, long value, std::uint8_t instructions) {
  return {static_cast<std::uint16_t>(BPF_JMP | BPF_K | comparison), 0, instructions, static_cast<std::uint32_t>(value)};
}
constexpr sock_filter allow_call{BPF_RET, 0, 0, SECCOMP_RET_ALLOW}, stop_call{BPF_RET, 0, 0, SECCOMP_RET_TRACE};

void add_stop(std::vector<sock_filter>& filter, const CallRule& rule) {
  if (rule.only_if.bits == 0) {
    filter.insert(filter.end(), {skip_unless(BPF_JEQ, rule.number, 1), stop_call});
    return;
  }
  filter.insert(filter.end(), {skip_unless(BPF_JEQ, rule.number, 4),
                               load_field(offsetof(seccomp_data, args) + sizeof(Word) * rule.only_if.argument),
                               skip_unless(BPF_JSET, rule.only_if.bits, 1), stop_call, allow_call});
}

}  // namespace

const CallRule& rule_for(const Thread& thread) {
  static constexpr CallRule native{0, always_pass, CallRule::silent}, unknown{0, reject_call};
  const auto found = all_rules().find(thread.number());
  // The filter for disk faults stops native calls, too.
  if (found == all_rules().end()) return std::ranges::count(native_calls, thread.number()) > 0 ? native : unknown;
  const auto [argument, bits, only_for_harness] = found->second.only_if;
  return bits == 0 || only_for_harness || (thread.argument(argument) & bits) != 0 ? found->second : native;
}

std::string call_name(long number) {
  static constexpr std::pair<long, const char*> names[] = {
#include <call_names.inc>
  };
  const auto* found = std::ranges::find(names, number, &std::pair<long, const char*>::first);
  return found == std::end(names) ? fmt::format("number {}", number) : found->second;
}

std::vector<sock_filter> harness_filter() {
  std::vector filter{load_field(offsetof(seccomp_data, nr))};
  for (const auto& [number, rule] : all_rules()) {
    if (rule.kind != CallRule::silent_for_targets) add_stop(filter, rule);
  }
  filter.push_back(allow_call);
  return filter;
}

// The kernel remembers which calls are always allowed, so the length of the filter does not slow them down.
std::vector<sock_filter> target_filter() {
  std::vector filter{load_field(offsetof(seccomp_data, nr))};
  for (const auto& [number, rule] : all_rules()) {
    if (rule.only_if.bits != 0 && !rule.only_if.only_for_harness) add_stop(filter, rule);
  }
  for (const long number : native_calls) {
    assert(!all_rules().contains(number));
    filter.insert(filter.end(), {skip_unless(BPF_JEQ, number, 1), allow_call});
  }
  filter.push_back(stop_call);
  return filter;
}

std::vector<sock_filter> write_filter() {
  std::vector filter{load_field(offsetof(seccomp_data, nr))};
  for (const long number : {SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_pwritev2})
    add_stop(filter, {number, always_pass});
  filter.push_back(allow_call);
  return filter;
}

std::string to_string(const TraceEvent& event) {
  std::string what;
  if (event.call == TraceEvent::message) {
    what = fmt::format("sent a message with the hash {:016x} to port {}", event.detail, event.thread);
  } else if (event.call == TraceEvent::exit) {
    what = fmt::format("ended process {} with the wait status {}", event.thread, event.detail);
  } else {
    what = fmt::format("called {} in thread {}", call_name(event.call), event.thread);
    if (event.detail > 0) what += fmt::format(" with a timeout of {} ns", event.detail);
  }
  return fmt::format("{} {} at {:.9f} s", host_name(event.host), what, static_cast<double>(event.time) / 1e9);
}

}  // namespace ordeal::simulator
