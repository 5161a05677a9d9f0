// Runs the events of a simulation in order. A turn of a thread is one such event: the thread runs until it has to wait,
// while all others stay stopped under ptrace. Only the supervisor's thread.

#pragma once

#include "simulator/supervisor/machine.h"
#include "simulator/supervisor/shared_page.h"
#include "simulator/supervisor/watchdog.h"

namespace ordeal::simulator {

class Scheduler {
 public:
  // The harness must be traced and stopped.
  Scheduler(const Options& options, const SharedPage& page, pid_t harness);

  int run();  // until the harness has exited; returns its wait status

 private:
  void take_turn(Thread& thread);
  Watchdog::Report run_until_stop(Thread& thread, int signal);
  Watchdog::Report await_stop(Thread& thread, bool may_end_others);

  // These return whether the turn continues.
  bool on_stop(Thread& thread, const Watchdog::Report& report, int& signal);
  bool continue_call(Thread& thread, bool is_step);
  bool on_new_task(Thread& creator, bool is_vfork);

  Outcome handle_call(Thread& thread);
  void on_exec(Thread& thread);
  void on_death(Thread& running, Thread& dead, int wait_status);
  int on_signal(Thread& thread, int signal);  // returns the signal to deliver

  const SharedPage& page_;
  Machine machine_;
  Watchdog watchdog_{machine_};
  pid_t early_child_ = 0;  // has stopped before its creator
  int steps_left_ = 0;     // in this turn
};

}  // namespace ordeal::simulator
