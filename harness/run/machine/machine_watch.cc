#include "harness/run/machine/machine_watch.h"

#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include "harness/cluster/nodes/process_table.h"
#include "harness/record/events/run_events.h"
#include "harness/run/machine/disk_probe.h"
#include "os/procfs.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto look_interval = 1s;
constexpr auto nap = 50ms;
constexpr std::size_t remembered = 10;  // looks, one a second

// Tolerates that processes and threads end meanwhile.
ProcessorShares shares_of_threads() {
  ProcessorShares shares;
  for (const os::TaskStat& entry : read_process_table()) {
    const pid_t process = entry.pid;
    if (process == 1) continue;
    const std::string threads = "/proc/" + std::to_string(process) + "/task/";
    for (const pid_t thread : os::ids_in(threads)) {
      std::ifstream in(threads + std::to_string(thread) + "/schedstat");
      std::int64_t ran = 0, waited = 0;
      std::uint64_t turns = 0;
      if (!(in >> ran >> waited >> turns)) continue;
      shares[thread] = {
          .waited = std::chrono::nanoseconds(waited), .turns = turns, .of_harness = process == ::getpid()};
    }
  }
  return shares;
}

}  // namespace

MachineWatch::MachineWatch(Recorder& recorder, const std::optional<fs::path>& disk)
    : thread_([this, &recorder, disk](const std::stop_token& stopping) {
        try {
          watch(recorder, disk, stopping);
        } catch (...) {
          const std::lock_guard lock(mutex_);
          failure_ = std::current_exception();
        }
      }) {}

void MachineWatch::watch(Recorder& recorder, const std::optional<fs::path>& disk, const std::stop_token& stopping) {
  if (simulator::guest::is_active) return;  // no load can delay virtual time
  std::optional<DiskProbe> probe;
  if (disk) probe.emplace(*disk);
  std::condition_variable_any stopped;
  bool was_too_much = false;
  ProcessorShares before = shares_of_threads();
  while (true) {
    std::chrono::nanoseconds late{0};  // how late this thread woke up; the harness' other threads are as late
    for (const Clock::time_point next = Clock::now() + look_interval; Clock::now() < next;) {
      const Clock::time_point wake_at = Clock::now() + nap;
      std::unique_lock lock(mutex_);
      if (stopped.wait_until(lock, stopping, wake_at, [&] { return stopping.stop_requested(); })) return;
      late = std::max<std::chrono::nanoseconds>(late, Clock::now() - wake_at);
    }
    ProcessorShares now = shares_of_threads();
    Strain strain = strain_between(before, now, late);
    if (probe) strain.sync = probe->longest_sync();
    before = std::move(now);
    const bool too_much = is_too_much(strain);
    if (too_much || was_too_much) recorder.record(machine_event(strain));
    was_too_much = too_much;
    const std::lock_guard lock(mutex_);
    last_.push_back(strain);
    if (last_.size() > remembered) last_.pop_front();
  }
}

std::optional<Strain> MachineWatch::overload() const {
  const std::lock_guard lock(mutex_);
  std::optional<Strain> worst;
  for (const Strain& strain : last_) {
    if (is_too_much(strain) && (!worst || strain.wait > worst->wait)) worst = strain;
  }
  return worst;
}

std::exception_ptr MachineWatch::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

}  // namespace ordeal::harness
