// The state of a simulation, which the handlers of system calls share, and the lives of its processes. Only the
// supervisor's thread.

#pragma once

#include <deque>

#include "simulator/model/tcp.h"
#include "simulator/supervisor/channel.h"
#include "simulator/supervisor/file_times.h"
#include "simulator/supervisor/gdb_server.h"
#include "simulator/supervisor/instructions.h"
#include "simulator/supervisor/simulate.h"
#include "simulator/supervisor/socket.h"
#include "simulator/supervisor/tasks.h"

namespace ordeal::simulator {

struct Machine {
  Machine(const Options& given, std::function<void(Thread&)> run_thread);
  ~Machine();  // kills what still runs

  Time now() const { return agenda.now(); }
  void record(const Host& host, int thread, long call, std::uint64_t detail) const;
  [[noreturn]] void unsupported(const Thread& thread, const std::string& what) const;
  void note_refusal(const Thread& thread, const std::string& what) const;  // of something that a kernel may lack

  void add_host(guest::HostHandle handle, Ip address);
  Host& host_of(guest::HostHandle handle);
  Host& host_of(const Thread& thread);  // by its current network namespace

  // A new thread is ready to run. Without a creator, the process is the harness.
  Thread& add_process(pid_t id, Thread* creator);
  Thread& add_thread(pid_t id, Process& process);
  Thread* find_thread(pid_t id) const;
  Thread* find_thread(pid_t id, const Process& viewer) const;  // in its PID namespace
  void wake(Thread& thread);  // after a random delay, which decides the order of threads
  void release_vfork_parent(Process& process);

  // Both are for tasks whose death waitpid() has reported. Their objects stay valid until the end of the step.
  void end_thread(Thread& thread);
  void end_process(Thread& reported, int wait_status);

  // Members are destroyed in reverse order, so those that others refer to come first.
  const Options& options;
  const std::function<void(Thread&)> run;
  std::uint64_t seed = options.seed;
  Agenda agenda;
  Poller poller;
  Network network;
  Tcp tcp{agenda, network};
  std::deque<Host> hosts;
  Sockets sockets;
  std::map<guest::ChannelId, Channel> channels;
  std::set<guest::ChannelId> turn_holders;
  CodePatcher code;
  std::map<pid_t, std::unique_ptr<Process>> processes;
  std::map<pid_t, std::unique_ptr<Thread>> threads;
  std::vector<std::shared_ptr<void>> ended;
  std::unique_ptr<GdbServer> debugger;

  FileTimes file_times{agenda, poller};
  std::vector<dev_t> private_devices;  // the file systems that the sandbox has created
  std::map<std::pair<dev_t, ino_t>, ino_t> anonymous_inodes;

  std::uint64_t futex_waits = 0;
  guest::ChannelId channels_opened = 0;
  pid_t harness = 0;
  Time clock_start = never;
  bool is_finished = false;        // by guest::Finish
  std::optional<int> exit_status;  // of the harness
};

std::string host_name(std::uint16_t number);

}  // namespace ordeal::simulator
