// Injects kills, stops, pauses and starvation. If these overlap on a node:
//
//   Down is a property of the node. A node is down while any kill or stop holds it, and is started again when the last
//   of them heals:            kill 1 |-------------|
//                                 kill 2 |------------------|   started here
//
//   If a node runs again when it is to be started, a change of the membership has started it as a new server. Then it
//   is left alone.
//
//   Paused is a property of the processes that were paused (pauses.h). A kill or stop ends the pauses of its node. If
//   the node is started meanwhile, its new process is not paused:
//                             pause 3 |-----x            |      heals, but there is nothing left to resume
//                                   kill 4  |---------|         started here, running
//
//   Starved is a property of the node, over all its lives (starver.h). It is suspended while the node is paused or told
//   to end.
//
// A kill may strike one program of a node. It is then kept down: whatever starts it again, it is killed again within
// `look_interval`. When the fault heals, the node's supervisor starts it, or else the whole node is started again.
//
// SIGTERM has no effect on a paused node, so a stop would wait for ever. Hence it is followed by SIGCONT, as service
// managers do.

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cmath>
#include <cstring>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <thread>
#include <utility>

#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/inject/process/pauses.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/process/signal_processes.h"
#include "nemesis/inject/process/starver.h"
#include "simulator/guest/guest.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds exit_bound{5000};   // from the signal to the end of the process, unless the target has a limit
constexpr milliseconds look_interval{50};  // for a program that is kept down

std::optional<std::string> program_in(const Fault& fault) {
  if (const auto* killing = std::get_if<Kill>(&fault)) return killing->program;
  if (const auto* pausing = std::get_if<Pause>(&fault)) return pausing->program;
  return std::nullopt;
}

class ProcessInjector final : public Injector {
 public:
  explicit ProcessInjector(Cluster& cluster) : cluster_(cluster), starver_(cluster), pauses_(cluster, starver_) {}
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;
  steady_clock::time_point act() override;
  std::optional<std::string> settle(milliseconds within) override;

 private:
  enum class Kind : std::uint8_t { kill, stop, pause, starve };
  struct Active {
    Kind kind;
    Nodes nodes;
    std::optional<std::string> program;  // nullopt: every process of the nodes
    Evidence evidence;
    bool restarts = true;
    bool keeps_down(const Node& node, const std::string& name) const {
      return kind == Kind::kill && program == name && nodes.contains(node);
    }
  };

  void take_down(std::uint64_t id, Kind kind, const Nodes& nodes, Findings& findings);
  bool await_end(const Node& node, Kind kind, steady_clock::time_point signalled, Findings& findings);
  std::optional<os::ExitStatus> end_by_force(const Node& node);
  void bring_up(std::uint64_t id, const Node& node, Findings& findings);
  bool end_program(const Node& node, const std::string& name, Findings& findings);
  void bring_back(std::uint64_t id, const Node& node, const std::string& name, Findings& findings);
  void end_starvation(std::uint64_t id, const Node& node, Findings& findings);

  Cluster& cluster_;
  std::map<std::uint64_t, Active> active_;
  std::map<Node, std::set<std::uint64_t>> down_by_;
  std::set<Node> survived_;                         // nodes that a kill or stop did not end
  std::set<std::pair<Node, std::string>> awaited_;  // programs that their nodes should have started again
  steady_clock::time_point next_look_{};
  Starver starver_;
  Pauses pauses_;
};

Evidence ProcessInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const Kind kind = std::holds_alternative<Kill>(fault)     ? Kind::kill
                    : std::holds_alternative<Stop>(fault)   ? Kind::stop
                    : std::holds_alternative<Starve>(fault) ? Kind::starve
                                                            : Kind::pause;
  const auto [active, is_new] = active_.emplace(id, Active{kind, aim.nodes, program_in(fault), {}});
  assert(is_new);
  if (const auto* kill = std::get_if<Kill>(&fault)) active->second.restarts = kill->restart;
  Findings findings;
  if (aim.nodes.empty()) findings.note("no node was selected");
  if (kind == Kind::pause) {
    for (const Node& node : aim.nodes) pauses_.begin(id, node, active->second.program, findings);
  } else if (const auto* starve = std::get_if<Starve>(&fault)) {
    for (const Node& node : aim.nodes) starver_.begin(id, node, {starve->share_percent, starve->period});
    findings.note(fmt::format("allowed to run for {}% of every {:g} ms", starve->share_percent,
                              std::chrono::duration<double, std::milli>(starve->period).count()));
  } else if (const auto& program = active->second.program) {
    for (const Node& node : aim.nodes) {
      const bool ended = end_program(node, *program, findings);
      findings.note(fmt::format("{} on {} {}", *program, node, ended ? "was killed" : "was not running"));
    }
  } else
    take_down(id, kind, aim.nodes, findings);
  active->second.evidence = findings.evidence();
  return findings.evidence();
}

// Signals all nodes before waiting for any of them, so that "all" are struck at once.
void ProcessInjector::take_down(std::uint64_t id, Kind kind, const Nodes& nodes, Findings& findings) {
  std::map<Node, std::size_t> struck;  // with the number of its processes
  for (const Node& node : nodes) {
    down_by_[node].insert(id);
    const std::vector<pid_t> processes = cluster_.processes(node);
    if (processes.empty()) {
      findings.note(node + " was already down");
      continue;
    }
    struck[node] = processes.size();
    cluster_.expect_exit(node);
    signal_all(node, processes, kind == Kind::kill ? SIGKILL : cluster_.stop_signal());
    if (kind == Kind::stop) starver_.spare(node);  // it may need the processor to end
    if (kind == Kind::stop && pauses_.any(node)) signal_all(node, processes, SIGCONT);
    if (NodeDisk* const disk = cluster_.disk(node); disk != nullptr && kind == Kind::stop) disk->let_syncs_go();
    pauses_.forget(node, findings);
  }
  const steady_clock::time_point signalled = steady_clock::now();
  for (const auto& [node, processes] : struck) {
    const bool ended = await_end(node, kind, signalled, findings);
    if (kind == Kind::stop) starver_.release(node);
    if (ended) {
      findings.count("processes_ended", static_cast<std::int64_t>(processes));
    } else {
      survived_.insert(node);
    }
  }
}

bool ProcessInjector::await_end(const Node& node, Kind kind, steady_clock::time_point signalled, Findings& findings) {
  const milliseconds limit = cluster_.stops_within().value_or(exit_bound);
  const milliseconds left = std::chrono::ceil<milliseconds>(signalled + limit - steady_clock::now());
  std::optional<os::ExitStatus> end;
  if (kind == Kind::stop) end = cluster_.await_exit(node, std::max(left, milliseconds(0)));
  if (kind == Kind::stop && !end) {
    if (cluster_.stops_within()) cluster_.blame_slow_stop(node);
    findings.count("stops_that_needed_sigkill", 1);
    findings.note(fmt::format("{} did not exit within {:g} s of SIG{} and was killed", node,
                              std::chrono::duration<double>(limit).count(), ::sigabbrev_np(cluster_.stop_signal())));
  }
  if (!end) end = end_by_force(node);
  if (!end) {
    findings.note(fmt::format("{} did not exit within {} s of SIGKILL", node, exit_bound.count() / 1000));
    return false;
  }
  findings.saw_effect();
  findings.count("nodes_down", 1);
  findings.note(fmt::format("{} exited: {}", node, *end));
  return true;
}

// A child that was forked while the others were being killed has to be found and killed as well.
std::optional<os::ExitStatus> ProcessInjector::end_by_force(const Node& node) {
  const auto deadline = steady_clock::now() + exit_bound;
  std::optional<os::ExitStatus> end;
  do {
    signal_all(node, cluster_.processes(node), SIGKILL);
    end = cluster_.await_exit(node, milliseconds(100));
  } while (!end && steady_clock::now() < deadline);
  return end;
}

Evidence ProcessInjector::heal(std::uint64_t id) {
  const Active fault = take_out(active_, id);
  Findings findings(fault.evidence);
  std::string failures;  // collected, so that one node that cannot be healed does not keep the others from it
  for (const Node& node : fault.nodes) {
    try {
      if (fault.kind == Kind::pause)
        pauses_.end(id, node, findings);
      else if (fault.kind == Kind::starve)
        end_starvation(id, node, findings);
      else if (fault.program)
        bring_back(id, node, *fault.program, findings);
      else if (fault.restarts)
        bring_up(id, node, findings);
      else
        down_by_[node].erase(id);
    } catch (const std::exception& error) {
      failures += fmt::format("{}{}", failures.empty() ? "" : "; ", error.what());
    }
  }
  if (!failures.empty()) throw std::runtime_error(fmt::format("cannot heal fault #{}: {}", id, failures));
  return findings.evidence();
}

void ProcessInjector::bring_up(std::uint64_t id, const Node& node, Findings& findings) {
  std::set<std::uint64_t>& holders = down_by_[node];
  holders.erase(id);
  if (!holders.empty()) {
    findings.note(fmt::format("{} is still held down by fault #{}", node, whole_of(*holders.begin())));
    return;
  }
  if (!cluster_.processes(node).empty() && !survived_.contains(node)) {
    findings.note(node + " is already running because it rejoined as a new server or restarted after a failpoint");
    return;
  }
  survived_.erase(node);
  if (!cluster_.processes(node).empty()) {
    if (!end_by_force(node))
      throw std::runtime_error(node + ": processes are still alive after SIGKILL; check for a hung disk");
    findings.note(node + " was still alive and was killed again");
  }
  cluster_.start(node);
  if (cluster_.processes(node).empty()) findings.note(node + " exited immediately after the restart");
  findings.count("nodes_started", 1);
}

// Returns whether it ran.
bool ProcessInjector::end_program(const Node& node, const std::string& name, Findings& findings) {
  const auto [processes, supervised] = cluster_.program(node, name);
  if (processes.empty()) return false;
  if (!supervised) cluster_.expect_exit(node);  // the node may end with it, and is started again in any case
  cluster_.expect_kill(node, processes);
  signal_all(node, processes, SIGKILL);
  const auto deadline = steady_clock::now() + exit_bound;
  const auto is_there = [](pid_t process) { return state_of(process) != ProcessState::gone; };
  while (std::ranges::any_of(processes, is_there) && steady_clock::now() < deadline)
    std::this_thread::sleep_for(milliseconds(1));
  if (supervised) cluster_.program_ended(node);
  const auto ended = std::ranges::count_if(processes, std::not_fn(is_there));
  if (ended > 0) findings.saw_effect();
  findings.count("processes_ended", ended);
  return true;
}

// Programs may have been started again although they are to be down.
steady_clock::time_point ProcessInjector::act() {
  const auto of_a_program = [](const auto& one) { return one.second.kind == Kind::kill && one.second.program; };
  if (std::ranges::none_of(active_, of_a_program)) return steady_clock::time_point::max();
  if (steady_clock::now() < next_look_) return next_look_;
  for (auto& [id, fault] : active_) {
    if (fault.kind != Kind::kill || !fault.program) continue;
    Findings findings(fault.evidence);
    for (const Node& node : fault.nodes) end_program(node, *fault.program, findings);
    fault.evidence = findings.evidence();
  }
  return next_look_ = steady_clock::now() + look_interval;
}

void ProcessInjector::bring_back(std::uint64_t id, const Node& node, const std::string& name, Findings& findings) {
  const auto other = std::ranges::find_if(active_, [&](const auto& one) { return one.second.keeps_down(node, name); });
  if (other != active_.end()) {
    findings.note(fmt::format("{} on {} is still held down by fault #{}", name, node, whole_of(other->first)));
  } else if (cluster_.program(node, name).supervised && !cluster_.processes(node).empty() && !cluster_.end_of(node)) {
    awaited_.emplace(node, name);
  } else {
    take_down(id, Kind::kill, {node}, findings);
    bring_up(id, node, findings);
  }
}

std::optional<std::string> ProcessInjector::settle(milliseconds within) {
  const auto deadline = steady_clock::now() + within;
  std::string missing;
  for (const auto& [node, name] : std::exchange(awaited_, {})) {
    const auto runs = [&, &node = node, &name = name] { return !cluster_.program(node, name).processes.empty(); };
    while (!runs() && !cluster_.processes(node).empty() && steady_clock::now() < deadline)
      std::this_thread::sleep_for(look_interval);
    if (!runs()) missing += fmt::format("{}{} on {} was not restarted", missing.empty() ? "" : "; ", name, node);
  }
  return missing.empty() ? std::nullopt : std::optional(missing);
}

void ProcessInjector::end_starvation(std::uint64_t id, const Node& node, Findings& findings) {
  const CpuUse use = starver_.end(id, node);
  findings.count("stops", use.stops);
  const bool knows_cpu_use = !simulator::guest::is_active;
  if (knows_cpu_use) {
    findings.count("cpu_permille_before", std::lround(use.processors_before * 1000));
    findings.count("cpu_permille", std::lround(use.processors * 1000));
  }
  if (use.stops == 0) {
    findings.note(node + " was never observed to be paused");
  } else {
    findings.saw_effect();
    if (knows_cpu_use)
      findings.note(fmt::format("{} used {:.1f}% of a CPU ({:.1f}% before the fault)", node, use.processors * 100,
                                use.processors_before * 100));
  }
  if (!starver_.starves(node) && !pauses_.any(node)) pauses_.resume(node);
}

}  // namespace

Injector& injector_of(KindTag<Kill>, Injectors& all) {
  return all.only<ProcessInjector>(all.cluster);
}
Injector& injector_of(KindTag<Stop>, Injectors& all) {
  return injector_for<Kill>(all);
}
Injector& injector_of(KindTag<Pause>, Injectors& all) {
  return injector_for<Kill>(all);
}
Injector& injector_of(KindTag<Starve>, Injectors& all) {
  return injector_for<Kill>(all);
}

}  // namespace ordeal::nemesis
