// Runs a function and every program that it starts one thread at a time, in virtual time, on a simulated network. What
// happens then depends only on the programs, their files and the seed. docs/internals/simulator.md explains how.

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

#include "nemesis/inject/disk/call_paths.h"
#include "simulator/model/trace_event.h"

namespace ordeal::simulator {

// A program did something that cannot be simulated. This says nothing about its correctness.
class Unsupported : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Times count from guest::StartClock.
struct Options {
  std::uint64_t seed = 0;
  std::map<std::chrono::nanoseconds, std::uint64_t> reseeds{};     // from each of these times on, another seed applies
  std::uint32_t address = 0x0a4d00fe;                              // of the function's own host
  std::string data_directory = "/run";                             // a new tmpfs, whose files get virtual timestamps
  std::chrono::nanoseconds spin_limit = std::chrono::seconds(10);  // CPU time that a thread may use without waiting
  // Replaces that limit for the programs on the host of the harness. One that exceeds it is killed.
  std::optional<std::chrono::nanoseconds> client_cpu_limit{};

  struct Debug {
    std::chrono::nanoseconds at;  // or as soon afterwards as the host runs a program
    std::uint16_t host;           // as in TraceEvent
    std::string socket;           // appears when gdb can connect to it
  };
  std::optional<Debug> debug{};

  // These are called in the calling process, and must not read a clock.
  std::function<void(const TraceEvent&)> trace = [](const TraceEvent&) {};
  std::function<void(bool was_disturbed)> finish = [](bool) {};                      // at guest::Finish
  std::function<void(const nemesis::OpenedFile&)> before_open = [](const auto&) {};  // not for the function itself
  // A process of the host has failed soon after the simulator denied it these calls or files.
  std::function<void(std::uint16_t host, const std::string& what)> refused = [](std::uint16_t, const std::string&) {};
};

// Empty: this build can simulate on this machine. Otherwise the reason, with a hint. Any thread.
std::string why_unavailable();

// Runs `main` in a child process, and returns its wait status. SIGINT, SIGTERM and SIGHUP are passed on to it. Call it
// once, from the only thread of the only process in a new sandbox. Throws Unsupported, or std::runtime_error.
int simulate(const Options& options, const std::function<int()>& main);

std::string to_string(const TraceEvent& event);  // "n2 called futex in thread 17 at 1.204311 s"; any thread

}  // namespace ordeal::simulator
