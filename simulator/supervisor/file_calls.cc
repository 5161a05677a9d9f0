// The kernel keeps the files. The supervisor hides what differs between runs, and gives syncs a duration.

#include <fmt/format.h>
#include <linux/audit.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/node_call.h"
#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/system_files.h"

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

constexpr long sync_calls[] = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_syncfs, SYS_sync};

// The path by which the supervisor reaches the file that a thread names relative to one of its descriptors.
std::string path_for_supervisor(const Thread& thread, int directory, const std::string& name = "") {
  if (name.starts_with('/')) return fmt::format("/proc/{}/root{}", thread.id, name);
  if (directory == AT_FDCWD) return fmt::format("/proc/{}/cwd/{}", thread.id, name);
  return fmt::format("/proc/{}/fd/{}{}{}", thread.id, directory, name.empty() ? "" : "/", name);
}

// For a call whose arguments begin with a path, or with a descriptor and a path.
std::string named_path(const Thread& thread, bool has_directory) {
  return path_for_supervisor(thread, has_directory ? thread.int_argument(0) : AT_FDCWD,
                             nemesis::read_text(thread.id, thread.argument(has_directory ? 1 : 0)).value_or(""));
}

// A node's standard output and error are log files here, but must behave like the pipes of a run in real time.
bool names_own_output(const Thread& thread, std::string path) {
  constexpr std::string_view names[] = {"/dev/stdout", "/dev/stderr",     "/dev/fd/1",
                                        "/dev/fd/2",   "/proc/self/fd/1", "/proc/self/fd/2"};
  if (std::ranges::count(names, path) == 0) {  // images link their log files to these names
    path = nemesis::link_target(path_for_supervisor(thread, AT_FDCWD, path)).value_or("");
  }
  return std::ranges::count(names, path) > 0;
}

Outcome open_to_change(Machine& machine, Thread& thread, const std::string& path, Word flags) {
  const Host& host = *thread.process.host;
  if (::access(path.c_str(), F_OK) == 0 && machine.file_times.follow(path, host) == nullptr)
    return Outcome::pass();  // opening a FIFO may block
  const auto descriptor = static_cast<int>(thread.execute(thread.number(), thread.arguments()));
  if (descriptor < 0) return descriptor;
  machine.file_times.follow(path_for_supervisor(thread, descriptor), host);
  if ((flags & O_DSYNC) != 0 && !std::exchange(thread.process.stops_at_writes, true))
    add_filter(thread, write_filter());
  return descriptor;
}

Outcome open_call(Machine& machine, Thread& thread) {
  const std::size_t first = thread.number() == SYS_openat ? 1 : 0;
  const Word path = thread.argument(first), flags = thread.argument(first + 1);
  const std::string name = nemesis::read_text(thread.id, path).value_or("");
  if ((flags & O_ACCMODE) != O_RDONLY && names_own_output(thread, name)) {
    auto arguments = thread.arguments();
    arguments[first + 1] = (flags & ~Word{O_TRUNC}) | O_APPEND;
    return thread.execute(thread.number(), arguments);
  }
  std::string full_name = name;
  if (first > 0 && thread.int_argument(0) >= 0 && !name.starts_with('/'))
    full_name = nemesis::link_target(path_for_supervisor(thread, thread.int_argument(0))).value_or("") + "/" + name;
  const SystemFile file = system_file(full_name, thread.process, machine.now(), machine.options.data_directory);
  if (file.kind == SystemFile::hidden) {
    machine.note_refusal(thread, name);
    return -ENOENT;
  }
  if (file.kind == SystemFile::real && (flags & (O_ACCMODE | O_CREAT)) != 0 && !thread.process.is_harness)
    return open_to_change(machine, thread, named_path(thread, first > 0), flags);
  if (file.kind == SystemFile::real || (flags & O_ACCMODE) == O_WRONLY) return Outcome::pass();
  if (file.kind == SystemFile::random) {
    const auto [descriptor, socket] = machine.sockets.create(machine, thread, flags & O_CLOEXEC);
    if (socket) socket->serve_random_bytes(thread.process.random.child(thread.process.random.next()));
    return descriptor;
  }
  const auto descriptor =
      static_cast<int>(thread.execute(SYS_memfd_create, {path, (flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0}));
  if (descriptor >= 0) thread.process.duplicate(descriptor).write_at(0, file.content);
  return descriptor;
}

Outcome close_call(Machine& machine, Thread& thread) {
  reject_connected_datagrams(machine, thread);
  thread.process.connected_datagrams.erase(thread.int_argument(thread.number() == SYS_close ? 0 : 1));
  thread.process.files.erase(thread.int_argument(thread.number() == SYS_close ? 0 : 1));
  return Outcome::pass();
}

Outcome mkdir_call(Machine& machine, Thread& thread) {
  const long result = thread.execute(thread.number(), thread.arguments());
  if (result == 0) machine.file_times.follow(named_path(thread, thread.number() == SYS_mkdirat), *thread.process.host);
  return result;
}

Outcome set_times_call(Machine& machine, Thread& thread) {
  if (const long error = thread.execute(SYS_utimensat, thread.arguments()); error != 0) return error;
  const Host& host = *thread.process.host;
  const timespec given =
      thread.argument(2) == 0 ? timespec{0, UTIME_NOW} : thread.read_array<timespec>(thread.argument(2), 2)[1];
  Time* const time = machine.file_times.follow(named_path(thread, /*has_directory=*/true), host);
  if (time != nullptr && given.tv_nsec != UTIME_OMIT)
    *time = given.tv_nsec == UTIME_NOW ? machine.now() + host.wall_offset(machine.now()) : from_timespec(given);
  return 0;
}

// Every file system has 64 GiB, of which half is free.
Outcome statfs_call(Machine&, Thread& thread) {
  if (const long error = thread.execute(thread.number(), thread.arguments()); error != 0) return error;
  auto status = thread.read<struct statfs>(thread.argument(1));
  status.f_bsize = status.f_frsize = 4096;
  status.f_blocks = status.f_files = 16 << 20;
  status.f_bfree = status.f_bavail = status.f_ffree = 8 << 20;
  status.f_fsid = {};
  thread.write(thread.argument(1), status);
  return 0;
}

// A new tmpfs numbers its inodes in order, but the numbers of devices, sockets and pipes come from counters that the
// whole machine shares.
Outcome stat_call(Machine& machine, Thread& thread) {
  if (const long error = thread.execute(thread.number(), thread.arguments()); error != 0) return error;
  const Word address = thread.argument(thread.number() == SYS_newfstatat ? 2 : 1);
  auto status = thread.read<struct stat>(address);
  const std::pair identity(status.st_dev, status.st_ino);
  const auto device = std::ranges::find(machine.private_devices, status.st_dev);
  const bool is_private = device != machine.private_devices.end();
  if (is_private && S_ISDIR(status.st_mode)) {  // the harness may have created it
    machine.file_times.follow(thread.number() == SYS_fstat ? path_for_supervisor(thread, thread.int_argument(0))
                                                           : named_path(thread, thread.number() == SYS_newfstatat),
                              *thread.process.host);
  }
  status.st_atim = status.st_ctim = status.st_mtim = to_timespec(machine.file_times.modified(status));
  if (is_private || S_ISSOCK(status.st_mode) || S_ISFIFO(status.st_mode) || status.st_nlink == 0) {
    status.st_dev = 0xfff00 + static_cast<dev_t>(device - machine.private_devices.begin());
    if (!is_private)
      status.st_ino = machine.anonymous_inodes.try_emplace(identity, machine.anonymous_inodes.size() + 1).first->second;
  }
  if (S_ISSOCK(status.st_mode) && machine.sockets.serves_random_bytes(identity.second)) {
    status.st_mode = S_IFCHR | 0666;
    status.st_rdev = makedev(1, 9);  // /dev/urandom
  }
  thread.write(address, status);
  return 0;
}

// Servers preallocate logs of many megabytes, which would take memory and time on a tmpfs.
Outcome fallocate_call(Machine&, Thread& thread) {
  const int mode = thread.int_argument(1);
  const os::Descriptor file = thread.process.duplicate(thread.int_argument(0));
  if (!file.is_open() || (mode != 0 && mode != FALLOC_FL_KEEP_SIZE)) return Outcome::pass();
  const Word end = thread.argument(2) + thread.argument(3);
  return mode != 0 || end <= file.size() || ::ftruncate(file.get(), static_cast<off_t>(end)) == 0 ? 0 : -errno;
}

// Transfers on sockets and pipes are the most frequent calls, and the harness would only let them through.
bool concerns_disk(const Thread& thread, const seccomp_data& call) {
  const nemesis::WatchedCall* const rule = nemesis::rule_of(call);
  if (rule == nullptr || rule->kind == nemesis::CallKind::harmless) return false;
  if (rule->kind != nemesis::CallKind::write && rule->kind != nemesis::CallKind::read) return true;
  struct stat status{};
  return ::fstat(thread.process.duplicate(thread.int_argument(0)).get(), &status) == 0 && S_ISREG(status.st_mode);
}

seccomp_data as_seccomp_data(const Thread& thread) {
  seccomp_data call{static_cast<int>(thread.number()), AUDIT_ARCH_X86_64, 0, {}};
  std::ranges::copy(thread.arguments(), call.args);
  return call;
}

bool waits_for_disk(const Thread& thread) {
  if (std::ranges::count(sync_calls, thread.number()) > 0) return true;
  if (!thread.process.stops_at_writes || thread.call->handler == continue_transfer) return false;
  const seccomp_data call = as_seccomp_data(thread);
  if (thread.number() == SYS_io_submit) {
    return std::ranges::any_of(nemesis::submissions_of(thread.id, call),
                               [](const auto& one) { return one.write && one.write->durable; });
  }
  if (!concerns_disk(thread, call) || nemesis::kind_of(call) != nemesis::CallKind::write) return false;
  return nemesis::extent_of(thread.id, call).value_or(nemesis::Extent()).durable.has_value();
}

std::optional<Outcome> relay_to_harness(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (!call.was_relayed) {
    const auto channel = machine.channels.find(thread.process.disk_channel);
    if (channel == machine.channels.end() || call.handler == continue_transfer) return std::nullopt;
    const seccomp_notif notice{.id = static_cast<Word>(thread.id),
                               .pid = static_cast<std::uint32_t>(thread.id),
                               .flags = 0,
                               .data = as_seccomp_data(thread)};
    if (!concerns_disk(thread, notice.data)) return std::nullopt;
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(&notice);
    channel->second.push({bytes, bytes + sizeof notice}, machine.now());
    call.was_relayed = true;
  }
  if (!call.disk_answer) return Outcome::wait(never, Outcome::OnSignal::ignore);
  return call.disk_answer->let_through ? std::nullopt : std::optional<Outcome>(-call.disk_answer->error);
}

}  // namespace

// A sync takes effect in the middle of its duration. A power failure can still lose its data at first, and the sync
// does not cover the writes that other threads make towards its end. A synchronous write takes effect at its end.
std::optional<Outcome> intercept_disk_call(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (!call.has_waited) call.syncs = waits_for_disk(thread);
  if (!call.syncs) {
    const std::optional<Outcome> outcome = relay_to_harness(machine, thread);
    if (outcome || (thread.process.is_harness && thread.number() != SYS_execve)) return outcome;
    if (const auto opened = nemesis::opened_file_of(thread.id, as_seccomp_data(thread)))
      machine.options.before_open(*opened);
    return std::nullopt;
  }
  constexpr Latency until_durable{150us, 1500us, 15ms, 100};
  const Time until_return = std::ranges::count(sync_calls, thread.number()) > 0 ? 300us : 0us;
  if (!call.has_waited) call.deadline = machine.now() + thread.random.duration(until_durable);
  if (machine.now() < call.deadline) return Outcome::wait(call.deadline, Outcome::OnSignal::ignore);
  const std::optional<Outcome> outcome = relay_to_harness(machine, thread);
  const Time end = call.deadline + until_return;
  return machine.now() < end ? Outcome::wait(end, Outcome::OnSignal::ignore) : outcome;
}

CallRules file_calls() {
  CallRules rules{{SYS_open, open_call},           {SYS_openat, open_call},   {SYS_close, close_call},
                  {SYS_dup2, close_call},          {SYS_dup3, close_call},    {SYS_stat, stat_call},
                  {SYS_lstat, stat_call},          {SYS_fstat, stat_call},    {SYS_newfstatat, stat_call},
                  {SYS_fallocate, fallocate_call}, {SYS_mkdir, mkdir_call},   {SYS_mkdirat, mkdir_call},
                  {SYS_utimensat, set_times_call}, {SYS_statfs, statfs_call}, {SYS_fstatfs, statfs_call}};
  for (const long number : sync_calls) rules.push_back({number, number == SYS_sync ? always_return<0> : always_pass});
  for (CallRule& rule : rules) rule.kind = CallRule::silent_for_targets;
  return rules;
}

}  // namespace ordeal::simulator
