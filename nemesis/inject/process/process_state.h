// Reads the state of a process from the kernel, as evidence that it is paused or starved. Any thread.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>

namespace ordeal::nemesis {

enum class ProcessState : std::uint8_t {
  gone,     // there is no such process, or it is a zombie
  running,  // at least one thread is not stopped
  stopped,  // every thread is in state T
};

ProcessState state_of(pid_t process);

// The processor time that all its threads have used, and how long ago it was started; nullopt: no such process.
std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process);
std::optional<std::chrono::nanoseconds> age_of(pid_t process);  // in steps of 10 ms

}  // namespace ordeal::nemesis
