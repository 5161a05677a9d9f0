#include "nemesis/inject/process/pauses.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <thread>

#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/process/signal_processes.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds new_state_bound{5000};  // from SIGSTOP or SIGCONT on; a thread in fsync stops late
constexpr milliseconds look_again_after{1};

std::string named(const Node& node, const Pauses::Program& program) {
  return program ? fmt::format("{} on {}", *program, node) : node;
}

}  // namespace

void Pauses::begin(std::uint64_t id, const Node& node, const Program& program, Findings& findings) {
  if (processes_of(node, program).empty()) {
    findings.note(named(node, program) + " is not running");
    return;
  }
  if (const auto other = holder_of(node, program))
    findings.note(fmt::format("{} was already paused by fault #{}", named(node, program), whole_of(*other)));
  if (!any(node)) starver_.spare(node);
  held_by_[node].emplace(id, program);
  const auto [stopped, running] = stop(node, program);
  if (stopped > 0) findings.saw_effect();
  if (stopped > 0 && program) findings.note(named(node, program) + " was paused");
  if (running > 0)
    findings.note(
        fmt::format("{} of {} did not stop", quantity(running, "process", "processes"), named(node, program)));
  findings.count("processes_stopped", static_cast<std::int64_t>(stopped));
}

void Pauses::end(std::uint64_t id, const Node& node, Findings& findings) {
  const auto ended = held_by_[node].extract(id);
  if (ended.empty()) return;  // it did not run, or was killed or stopped meanwhile
  const Program& program = ended.mapped();
  if (const auto other = holder_of(node, program)) {
    findings.note(fmt::format("{} is still paused by fault #{}", named(node, program), whole_of(*other)));
    return;
  }
  const std::int64_t resumed = std::ranges::count(free_processes_of(node, program), ProcessState::stopped, state_of);
  resume(node, program);
  if (!any(node)) starver_.release(node);
  findings.count("processes_resumed", resumed);
  if (resumed == 0) findings.note(named(node, program) + " was no longer paused when the fault healed");
}

bool Pauses::any(const Node& node) const {
  const auto held = held_by_.find(node);
  return held != held_by_.end() && !held->second.empty();
}

void Pauses::forget(const Node& node, Findings& findings) {
  if (any(node)) starver_.release(node);
  held_by_[node].erase(freeze_id);
  if (any(node)) findings.note("ended the pause of " + node);
  held_by_.erase(node);
}

// A fault that holds the whole node, or exactly that program.
std::optional<std::uint64_t> Pauses::holder_of(const Node& node, const Program& program) const {
  const auto held = held_by_.find(node);
  if (held == held_by_.end()) return std::nullopt;
  for (const auto& [id, what] : held->second)
    if (id != freeze_id && (!what || what == program)) return id;
  return std::nullopt;
}

std::vector<pid_t> Pauses::processes_of(const Node& node, const Program& program) const {
  return program ? cluster_.program(node, *program).processes : cluster_.processes(node);
}

// Without the programs that a pause still holds.
std::vector<pid_t> Pauses::free_processes_of(const Node& node, const Program& program) const {
  std::vector<pid_t> processes = processes_of(node, program);
  const auto held = held_by_.find(node);
  if (held == held_by_.end()) return processes;
  for (const auto& [id, what] : held->second) {
    const std::vector<pid_t> paused = processes_of(node, what);
    std::erase_if(processes, [&](pid_t process) { return std::ranges::find(paused, process) != paused.end(); });
  }
  return processes;
}

// Repeats until no process runs, since a child that was forked before its parent stopped is found only later.
Pauses::Stopped Pauses::stop(const Node& node, const Program& program) const {
  const auto deadline = std::chrono::steady_clock::now() + new_state_bound;
  for (;;) {
    const std::vector<pid_t> processes = processes_of(node, program);
    signal_all(node, processes, SIGSTOP);
    if (NodeDisk* const disk = cluster_.disk(node)) disk->let_syncs_go();
    Stopped seen;
    for (const pid_t process : processes) {
      const ProcessState state = state_of(process);
      if (state == ProcessState::stopped) ++seen.stopped;
      if (state == ProcessState::running) ++seen.running;
    }
    const bool all_stopped = seen.running == 0 && processes_of(node, program).size() == processes.size();
    if (all_stopped || std::chrono::steady_clock::now() > deadline) return seen;
    std::this_thread::sleep_for(look_again_after);
  }
}

void Pauses::resume(const Node& node, const Program& program) const {
  const auto deadline = std::chrono::steady_clock::now() + new_state_bound;
  for (;;) {
    const std::vector<pid_t> processes = free_processes_of(node, program);
    signal_all(node, processes, SIGCONT);
    const auto stopped = std::ranges::count(processes, ProcessState::stopped, state_of);
    if (stopped == 0) break;
    if (std::chrono::steady_clock::now() > deadline)
      throw std::runtime_error(
          fmt::format("{}: {} did not resume after SIGCONT", node, quantity(stopped, "process", "processes")));
    std::this_thread::sleep_for(look_again_after);
  }
}

}  // namespace ordeal::nemesis
