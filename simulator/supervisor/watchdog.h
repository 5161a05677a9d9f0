// Waits for the running thread to stop. This is the only part of the supervisor that depends on real time. Only the
// supervisor's thread, whose SIGALRM it uses.
//
// Reads and writes are native, since event loops never block in them. Where a thread does block, nothing else runs that
// could wake it. So it makes no difference to the simulation when a timer finds the thread there and interrupts it.

#pragma once

#include "simulator/supervisor/machine.h"

namespace ordeal::simulator {

class Watchdog {
 public:
  explicit Watchdog(Machine& machine);
  ~Watchdog();

  void begin_turn(const Thread& thread);

  struct Report {
    pid_t thread = 0;  // 0: real time has passed, and nothing has happened
    int status = 0;
    bool was_blocked = false;  // in a transfer or a file lock, from which it was taken out
  };
  // The report may be of another thread that has started or died. Throws Unsupported if `running` spins, or blocks in a
  // call that is neither a transfer nor a file lock.
  Report await(Thread& running, bool awaits_any);

  static constexpr Time usual_tick = std::chrono::milliseconds(5);

 private:
  void set_tick(Time interval);
  void check_spinning(const Thread& running);
  bool is_blocked(const Thread& running);
  void follow_idle_cpu();

  Machine& machine_;
  Time tick_{};
  std::optional<Time> cpu_time_;  // at the first tick of this turn
  Time asleep_{};
  Time next_move_{};
  int cpu_ = -1;
  cpu_set_t allowed_cpus_{};
};

}  // namespace ordeal::simulator
