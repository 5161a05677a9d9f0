// Is this machine fast enough for what runs on it? A node that waits too long for a processor looks like a broken one.
// Pure; any thread.
//
// For every thread the kernel counts how long it was ready to run but waited for a processor, and how often it then got
// one. The mean wait for each turn is what delays heartbeats and elections:
//
//   5 nodes on two cores, beside twenty compilers          0.1 to 0.5 ms    no harm
//   the same beside a hundred more nodes                   8 to 60 ms       nobody is elected for long, and the nodes
//                                                                           are not to blame
//
// The kernel prefers threads that sleep much, so that mean can be small while a thread with much to do hardly runs: a
// JVM that starts in a second takes twenty-five. Hence it also counts how much of a second a single thread waited.
//
// Nodes may get their turns at once while the harness does not, where the kernel shares processors out by session or
// by cgroup. They wait all the same, since the harness answers their system calls and passes their packets on. So the
// mean is taken of each side, and the longer one counts.
//
// A disk that is slow to sync delays elections just as much (disk_probe.h).
//
// A node that the nemesis has stopped or starved is not ready to run, so that time is not counted.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

namespace ordeal::harness {

// The counters of one thread since it began, from /proc/PID/task/TID/schedstat.
struct ProcessorShare {
  std::chrono::nanoseconds waited{0};  // while it was ready to run
  std::uint64_t turns = 0;             // how often it got a processor
  bool of_harness = false;
};
using ProcessorShares = std::map<pid_t, ProcessorShare>;

struct Strain {
  std::chrono::nanoseconds wait{0};    // how long a thread waited for its turn, on average
  std::chrono::nanoseconds late{0};    // how late the harness' own timer was, at most
  std::chrono::nanoseconds queued{0};  // all waits of one thread of a node together, at most
  std::chrono::nanoseconds sync{0};    // of the machine's disk, at most
  bool operator==(const Strain&) const = default;
};

// What happened between two looks, a second apart. Threads that did not exist at both do not count.
Strain strain_between(const ProcessorShares& before, const ProcessorShares& after, std::chrono::nanoseconds late);

bool is_too_much(const Strain& strain);
// How many of `nodes` the machine could run, approximately.
int bearable_nodes(int nodes, const Strain& strain);
// "the machine was overloaded: threads waited 64 ms for a CPU on average, ... it can sustain about 28 of the
// ..."
std::string words_of(const Strain& strain, int nodes);

}  // namespace ordeal::harness
