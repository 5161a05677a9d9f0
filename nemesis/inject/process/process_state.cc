#include "nemesis/inject/process/process_state.h"

#include <fmt/format.h>
#include <time.h>
#include <unistd.h>
#include "os/procfs.h"
#include "simulator/guest/guest.h"

namespace ordeal::nemesis {
namespace {

std::chrono::nanoseconds in_nanoseconds(const timespec& time) {
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

ProcessState state_of(pid_t process) {
  if (ask(simulator::guest::IsStopped{process}) != 0) return ProcessState::stopped;
  bool any_stopped = false;
  for (const pid_t thread : os::ids_in(fmt::format("/proc/{}/task", process))) {
    const char letter =
        os::read_stat(fmt::format("/proc/{}/task/{}/stat", process, thread)).value_or(os::TaskStat{}).state;
    if (letter == 'T')
      any_stopped = true;
    else if (letter != 'Z' && letter != 'X')
      return ProcessState::running;
  }
  return any_stopped ? ProcessState::stopped : ProcessState::gone;
}

std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process) {
  if (simulator::guest::is_active) return std::nullopt;  // computation takes no virtual time
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &used) != 0) return std::nullopt;
  return in_nanoseconds(used);
}

std::optional<std::chrono::nanoseconds> age_of(pid_t process) {
  const auto task = os::read_stat(fmt::format("/proc/{}/stat", process));
  if (!task || simulator::guest::is_active) return std::nullopt;
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return in_nanoseconds(now) -
         std::chrono::nanoseconds(std::chrono::seconds(1)) / ::sysconf(_SC_CLK_TCK) * task->start_ticks;
}

}  // namespace ordeal::nemesis
