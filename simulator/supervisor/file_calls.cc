// The kernel keeps the files. The supervisor hides what differs between runs, and gives syncs a duration.

#include <fmt/format.h>
#include <linux/audit.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/node_call.h"
#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/system_files.h"

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

constexpr long sync_calls[] = {SYS_fsync, SYS_fdatasync, SYS_msync, SYS_syncfs, SYS_sync};

// A node's standard output and error are log files here, but must behave like the pipes of a run in real time.
bool names_own_output(const Thread& thread, std::string path) {
  constexpr std::string_view names[] = {"/dev/stdout", "/dev/stderr",     "/dev/fd/1",
                                        "/dev/fd/2",   "/proc/self/fd/1", "/proc/self/fd/2"};
  if (std::ranges::count(names, path) == 0) {  // images link their log files to these names
    path = nemesis::link_target(fmt::format("/proc/{}/{}/{}", thread.id, path.starts_with('/') ? "root" : "cwd", path))
               .value_or("");
  }
  return std::ranges::count(names, path) > 0;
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
  const SystemFile file = system_file(name, thread.process, machine.now());
  if (file.kind == SystemFile::hidden) return -ENOENT;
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

Outcome close_call(Machine&, Thread& thread) {
  thread.process.files.erase(thread.int_argument(thread.number() == SYS_close ? 0 : 1));
  return Outcome::pass();
}

// A file of the run counts as modified when its size is first seen to differ. A new tmpfs numbers its inodes in order,
// but the numbers of devices, sockets and pipes come from counters that the whole machine shares.
Outcome stat_call(Machine& machine, Thread& thread) {
  if (const long error = thread.execute(thread.number(), thread.arguments()); error != 0) return error;
  const Word address = thread.argument(thread.number() == SYS_newfstatat ? 2 : 1);
  auto status = thread.read<struct stat>(address);
  const std::pair identity(status.st_dev, status.st_ino);
  const auto device = std::ranges::find(machine.private_devices, status.st_dev);
  const bool is_private = device != machine.private_devices.end();
  if (is_private || S_ISSOCK(status.st_mode) || S_ISFIFO(status.st_mode) || status.st_nlink == 0) {
    const Machine::FileVersion current{status.st_size, machine.now() + thread.process.host->wall_offset(machine.now())};
    Machine::FileVersion& version = machine.file_versions.try_emplace(identity, current).first->second;
    if (version.size != current.size) version = current;
    status.st_ctim = status.st_mtim = to_timespec(version.modified);
    status.st_dev = 0xfff00 + static_cast<dev_t>(device - machine.private_devices.begin());
    if (!is_private)
      status.st_ino = machine.anonymous_inodes.try_emplace(identity, machine.anonymous_inodes.size() + 1).first->second;
  }
  status.st_atim = status.st_mtim;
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
  struct stat status {};
  return ::fstat(thread.process.duplicate(thread.int_argument(0)).get(), &status) == 0 && S_ISREG(status.st_mode);
}

std::optional<Outcome> relay_to_harness(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (!call.was_relayed) {
    const auto channel = machine.channels.find(thread.process.disk_channel);
    if (channel == machine.channels.end() || call.handler == continue_transfer) return std::nullopt;
    seccomp_notif notice{.id = static_cast<Word>(thread.id),
                         .pid = static_cast<std::uint32_t>(thread.id),
                         .flags = 0,
                         .data = {static_cast<int>(thread.number()), AUDIT_ARCH_X86_64, 0, {}}};
    std::ranges::copy(thread.arguments(), notice.data.args);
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
// does not cover the writes that other threads make towards its end.
std::optional<Outcome> intercept_disk_call(Machine& machine, Thread& thread) {
  if (std::ranges::count(sync_calls, thread.number()) == 0) return relay_to_harness(machine, thread);
  constexpr Latency until_durable{150us, 1500us, 15ms, 100};
  constexpr Time until_return = 300us;
  OpenCall& call = *thread.call;
  if (!call.has_waited) call.deadline = machine.now() + thread.random.duration(until_durable);
  if (machine.now() < call.deadline) return Outcome::wait(call.deadline, Outcome::OnSignal::ignore);
  const std::optional<Outcome> outcome = relay_to_harness(machine, thread);
  const Time end = call.deadline + until_return;
  return machine.now() < end ? Outcome::wait(end, Outcome::OnSignal::ignore) : outcome;
}

CallRules file_calls() {
  CallRules rules{{SYS_open, open_call},          {SYS_openat, open_call}, {SYS_close, close_call},
                  {SYS_dup2, close_call},         {SYS_dup3, close_call},  {SYS_stat, stat_call},
                  {SYS_lstat, stat_call},         {SYS_fstat, stat_call},  {SYS_newfstatat, stat_call},
                  {SYS_fallocate, fallocate_call}};
  for (const long number : sync_calls) rules.push_back({number, number == SYS_sync ? always_return<0> : always_pass});
  for (CallRule& rule : rules) rule.kind = CallRule::silent_for_targets;
  return rules;
}

}  // namespace ordeal::simulator
