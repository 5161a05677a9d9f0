#include "simulator/supervisor/machine.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <system_error>

#include "os/procfs.h"
#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

struct stat status_of(const std::string& path) {
  struct stat status{};
  ::stat(path.c_str(), &status);
  return status;
}

int await_death(pid_t thread) {
  int status = await_report(thread);
  while (WIFSTOPPED(status)) status = await_report(thread);
  return status;
}

void report_refusals(const Machine& machine, const Process& process, int wait_status) {
  if (wait_status == 0 || wait_status == SIGKILL || wait_status == SIGTERM || machine.is_finished) return;
  std::string recent;
  for (const auto& [time, what] : process.refusals) {
    if (machine.now() - time < 1s) recent += (recent.empty() ? "" : ", ") + what;
  }
  if (!recent.empty()) machine.options.refused(process.host->number, recent);
}

}  // namespace

os::Descriptor Process::duplicate(int descriptor) const {
  os::Descriptor copy(static_cast<int>(::syscall(SYS_pidfd_getfd, pidfd.get(), descriptor, 0)));
  if (copy.is_open() || errno == EBADF) return copy;
  throw std::system_error(errno, std::generic_category(),
                          "the simulator cannot copy a descriptor; it needs Linux 5.9 and a sufficient `ulimit -Hn`");
}

pid_t Thread::id_in_namespace(const std::string& field) const {
  const std::string status = proc_file("status");
  return std::stoi(status.substr(status.rfind('\t', status.find('\n', status.find('\n' + field) + 1))));
}

std::string host_name(std::uint16_t number) {
  return number == 0 ? "the harness or its adapter" : fmt::format("n{}", number);
}

Machine::Machine(const Options& given, std::function<void(Thread&)> run_thread)
    : options(given),
      run(std::move(run_thread)),
      network(agenda, RandomStream(&seed, 1), [this](const Segment& segment) {
        segment.is_datagram ? deliver_datagram(*this, segment) : tcp.deliver(segment);
      }) {
  hosts.push_back({0, options.address, status_of("/proc/self/ns/net").st_ino, -1, RandomStream(&seed, 2)});
  private_devices = {status_of("/run").st_dev, status_of(options.data_directory).st_dev};
}

Machine::~Machine() {
  for (const auto& [id, process] : processes) ::kill(id, SIGKILL);
}

void Machine::record(const Host& host, int thread, long call, std::uint64_t detail) const {
  if (is_finished) return;
  options.trace(
      {std::max(now() - clock_start, 0ns).count(), detail, thread, host.number, static_cast<std::uint16_t>(call)});
}

void Machine::unsupported(const Thread& thread, const std::string& what) const {
  std::string name = thread.proc_file("comm");
  std::erase_if(name, [](char letter) { return letter < ' ' || letter > '~'; });
  const std::chrono::duration<double> time = std::max(now() - clock_start, 0ns);
  throw Unsupported(fmt::format(
      "deterministic mode cannot run this target: at {:.6f} s, thread \"{}\" of {} {}; run it without --deterministic",
      time.count(), name, host_name(thread.process.host->number), what));
}

void Machine::note_refusal(const Thread& thread, const std::string& what) const {
  constexpr std::size_t most_kept = 4;
  auto& refusals = thread.process.refusals;
  refusals.remove_if([&](const auto& one) { return one.second == what; });
  refusals.emplace_back(now(), what);
  if (refusals.size() > most_kept) refusals.pop_front();
}

void Machine::add_host(guest::HostHandle handle, Ip address) {
  const ino_t space = status_of(fmt::format("/proc/{}/fd/{}", harness, handle)).st_ino;
  hosts.push_back({static_cast<std::uint16_t>(hosts.size()), address, space, handle, RandomStream(&seed, address)});
}

Host& Machine::host_of(guest::HostHandle handle) {
  const auto found = std::ranges::find(hosts, handle, &Host::handle);
  return found == hosts.end() ? hosts.front() : *found;
}

Host& Machine::host_of(const Thread& thread) {
  const ino_t space = status_of(fmt::format("/proc/{}/ns/net", thread.id)).st_ino;
  const auto found = std::ranges::find(hosts, space, &Host::network_namespace);
  if (found == hosts.end()) unsupported(thread, "has created a network namespace");
  return *found;
}

Thread& Machine::add_process(pid_t id, Thread* creator) {
  os::Descriptor pidfd(static_cast<int>(::syscall(SYS_pidfd_open, id, 0)));
  if (!pidfd.is_open()) throw std::system_error(errno, std::generic_category(), "the simulator cannot open a pidfd");
  processes[id] =
      std::make_unique<Process>(Process{id, std::move(pidfd), &hosts.front(), hosts.front().random.child(0), true});
  Process& process = *processes[id];
  if (creator == nullptr) {
    harness = id;
  } else {
    Process& parent = creator->process;
    process.host = parent.host;
    process.random = parent.random.child(++parent.children);
    process.is_harness = parent.is_harness;
    process.stops_at_writes = parent.stops_at_writes;
    process.disk_channel = parent.disk_channel;
    for (const auto& [number, file] : parent.files)
      process.files[number] = {.timer = file.timer, .socket = file.socket};
    const ino_t space = status_of(fmt::format("/proc/{}/ns/pid", id)).st_ino;
    if (space != status_of("/proc/self/ns/pid").st_ino) process.pid_namespace = space;
    process.parent = parent.id;
    process.parent_thread = creator->id;
  }
  return add_thread(id, process);
}

Thread& Machine::add_thread(pid_t id, Process& process) {
  Thread& thread = *(threads[id] = std::make_unique<Thread>(id, process, agenda, run));
  process.threads.push_back(&thread);
  wake(thread);
  return thread;
}

Thread* Machine::find_thread(pid_t id) const {
  const auto found = threads.find(id);
  return found == threads.end() ? nullptr : found->second.get();
}

Thread* Machine::find_thread(pid_t id, const Process& viewer) const {
  if (viewer.pid_namespace == 0) return find_thread(id);
  for (const auto& [outer_id, thread] : threads) {
    if (thread->own_id == id && thread->process.pid_namespace == viewer.pid_namespace) return thread.get();
  }
  return nullptr;
}

void Machine::wake(Thread& thread) {
  constexpr Latency of_harness{5us, 30us, 30us, 1}, of_target{5us, 150us, 5ms, 500};
  thread.turn.set_at_latest(now() + thread.random.duration(thread.process.is_harness ? of_harness : of_target));
}

void Machine::release_vfork_parent(Process& process) {
  Thread* const parent = find_thread(process.parent_thread);
  if (!std::exchange(process.holds_parent, false) || parent == nullptr) return;
  parent->is_in_vfork = false;
  wake(*parent);
}

void Machine::end_thread(Thread& thread) {
  thread.has_ended = true;
  thread.turn.set(never);
  thread.call.reset();
  std::erase(thread.process.threads, &thread);
  ended.push_back(std::move(threads.extract(thread.id).mapped()));
  for (const auto& [id, child] : processes) {
    if (child->parent_thread != thread.id || child->parent_death_signal == 0) continue;
    agenda.at(now(), [this, orphan = id, signal = child->parent_death_signal] { send_signal(*this, orphan, signal); });
  }
}

// The kernel reports the threads in any order, but the leader last. Only then are the files of the process closed.
void Machine::end_process(Thread& reported, int wait_status) {
  Process& process = reported.process;
  while (!process.threads.empty()) {
    Thread& last = *process.threads.back();
    if (&last != &reported) wait_status = await_death(last.id);
    end_thread(last);
  }
  while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;  // zombies that the process has left to the supervisor
  record(*process.host, process.id, TraceEvent::exit, static_cast<std::uint64_t>(wait_status & ~WCOREFLAG));
  report_refusals(*this, process, wait_status);
  if (debugger) debugger->process_ended(process, wait_status);
  if (process.id == harness) exit_status = wait_status;
  release_vfork_parent(process);
  ended.push_back(std::move(processes.extract(process.id).mapped()));
  for (const auto& [id, other] : processes) {
    if (other->host == process.host) wake_changed_futexes(*this, *other);  // the kernel has released robust mutexes
    if (other->parent == process.id)
      other->parent = os::parse_stat(other->threads.front()->proc_file("stat")).value().parent;
  }
  if (!processes.contains(process.parent)) return;
  Process& parent = *processes.at(process.parent);
  for (Thread* thread : parent.threads) {
    if (thread->call && thread->call->waits_for_child) wake(*thread);
  }
  announce_signal(parent, SIGCHLD);
}

}  // namespace ordeal::simulator
