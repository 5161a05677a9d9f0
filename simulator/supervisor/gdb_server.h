// Lets gdb inspect one process of a simulation, through its remote protocol. While gdb has control, the whole cluster
// and its time stand still. Breakpoints and single steps take no virtual time, and gdb cannot change registers or
// memory, so the run stays the recorded one. Only the supervisor's thread.

#pragma once

#include "simulator/supervisor/tasks.h"

namespace ordeal::simulator {

class GdbServer {
 public:
  explicit GdbServer(Machine& machine);  // waits for gdb at the time in Options::debug

  bool is_stepping(const Thread& thread) const { return thread.id == stepping_; }
  int on_signal(Thread& thread, int signal);          // returns the signal to deliver
  void load_watchpoints(const Thread& thread) const;  // which a new thread does not inherit
  void process_forked(const Process& parent, const Thread& child) const;
  void process_ended(const Process& process, int wait_status);

 private:
  void check_in();
  void accept_gdb();
  void stop(const Thread& thread, int gdb_signal, const std::string& cause = "");
  void serve();
  void detach();
  std::optional<std::string> respond(const std::string& request);  // nullopt: the simulation continues
  std::string answer_query(const std::string& request) const;
  std::string set_breakpoint(Word address, bool is_set);
  std::string set_watchpoint(std::pair<Word, Word> range, bool is_set);
  std::optional<Word> hit_watchpoint(const Thread& thread) const;
  std::string read_memory(Word address, Word size) const;
  std::optional<std::string> receive() const;
  void send(std::string_view packet) const;

  Machine& machine_;
  Timer timer_;
  Process* process_ = nullptr;
  os::Descriptor connection_;
  std::map<Word, char> breakpoints_;                // with the bytes that they replace
  std::vector<std::pair<Word, Word>> watchpoints_;  // addresses and sizes, by debug register
  pid_t selected_ = 0, stepping_ = 0;
  std::string stop_reason_;
};

}  // namespace ordeal::simulator
