// Crash loops: a node is killed, started, and killed again before it is ready or soon after. So it has to recover from
// an interrupted start, or from an interrupted recovery:
//
//   kill --down--> start --alive--> kill --down--> start --alive--> kill --down--> start, and left running
//
// Each node has its own loop. Each kill, with the start that follows, is a Kill fault of the process injector. So a
// node that another fault holds down stays down, and a node that has joined as a new server meanwhile is left alone.
// Everything happens in act(), on the thread of the nemesis, so that nothing is killed or started while all nodes are
// frozen for a copy.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <map>
#include <stdexcept>
#include <vector>

#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/plan/draw.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::steady_clock;

constexpr std::size_t most_told = 10;  // kills per node that the note lists

// The loop of one node, for one fault.
struct Loop {
  Node node;
  std::uint64_t id = 0;  // of its kill faults
  Draw draw{0};
  int left = 0;  // how many kills are still to come
  bool down = false;
  steady_clock::time_point started{}, due = steady_clock::time_point::max();
  std::vector<std::string> struck{};  // how long it had lived at each kill: "12 ms", "231 ms (ready)"
};

struct Active {
  CrashLoop fault;
  std::vector<Loop> loops;
  Findings findings;
};

class CrashLoopInjector final : public Injector {
 public:
  CrashLoopInjector(Cluster& cluster, Injector& processes) : cluster_(cluster), processes_(processes) {}
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;
  steady_clock::time_point act() override;

 private:
  void act(Active& active, Loop& loop);
  void take_down(Active& active, Loop& loop);
  void bring_up(Active& active, Loop& loop);
  void strike_again(Active& active, Loop& loop);
  void leave_running(Active& active, Loop& loop);

  Cluster& cluster_;
  Injector& processes_;
  std::map<std::uint64_t, Active> active_;
};

std::string reported(const Loop& loop) {
  std::string text =
      fmt::format("{} was killed {} after restarting", loop.node, quantity(loop.struck.size(), "time", "times"));
  for (std::size_t i = 0; i < std::min(loop.struck.size(), most_told); ++i)
    text += (i == 0 ? ": " : ", ") + loop.struck[i];
  return text + (loop.struck.size() > most_told ? ", ..." : "");
}

// For the first kill it does not matter whether the node was ready.
Evidence CrashLoopInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const auto [found, is_new] = active_.emplace(id, Active{std::get<CrashLoop>(fault), {}, Findings()});
  assert(is_new);
  Active& active = found->second;
  Draw draw(aim.draw);
  for (const Node& node : aim.nodes) {
    active.loops.push_back({.node = node,
                            .id = part_of(id, active.loops.size()),
                            .draw = Draw(draw.next_seed()),
                            .left = active.fault.times});
  }
  if (aim.nodes.empty()) active.findings.note("no node was selected");
  for (Loop& loop : active.loops) take_down(active, loop);
  return active.findings.evidence();
}

void CrashLoopInjector::take_down(Active& active, Loop& loop) {
  const Evidence killed = processes_.inject(loop.id, Kill{active.fault.selector}, Aim{.nodes = {loop.node}});
  killed.effect ? active.findings.saw_effect() : active.findings.note(killed.note);
  loop.down = true;
  loop.due = steady_clock::now() + loop.draw.between(active.fault.down.least, active.fault.down.most);
}

void CrashLoopInjector::bring_up(Active& active, Loop& loop) {
  loop.down = false;  // set first, since a kill must be healed only once, whatever happens
  active.findings.count_starts(processes_.heal(loop.id));
  loop.started = steady_clock::now();
  cluster_.watch_readiness(loop.node);
}

void CrashLoopInjector::strike_again(Active& active, Loop& loop) {
  const auto ready = cluster_.ready_since(loop.node);
  const auto lived = std::chrono::ceil<std::chrono::milliseconds>(steady_clock::now() - loop.started);
  const bool ran = !cluster_.processes(loop.node).empty();
  --loop.left;
  take_down(active, loop);
  if (!ran) return;
  active.findings.count(ready ? "killed_when_ready" : "killed_before_ready", 1);
  loop.struck.push_back(fmt::format("{} ms{}", lived.count(), ready ? " (ready)" : ""));
}

void CrashLoopInjector::act(Active& active, Loop& loop) {
  if (!loop.down) return strike_again(active, loop);
  bring_up(active, loop);
  loop.due = loop.left == 0 ? steady_clock::time_point::max()
                            : loop.started + loop.draw.spread(active.fault.alive.least, active.fault.alive.most);
}

steady_clock::time_point CrashLoopInjector::act() {
  auto next = steady_clock::time_point::max();
  for (auto& [id, active] : active_)
    for (Loop& loop : active.loops) {
      if (loop.due <= steady_clock::now()) act(active, loop);
      next = std::min(next, loop.due);
    }
  return next;
}

void CrashLoopInjector::leave_running(Active& active, Loop& loop) {
  if (loop.down) bring_up(active, loop);
  if (!loop.struck.empty()) active.findings.note(reported(loop));
  if (loop.left > 0)
    active.findings.note(fmt::format("skipped {} of {} because the fault healed first",
                                     quantity(loop.left, "kill", "kills"), loop.node));
  if (cluster_.processes(loop.node).empty()) active.findings.note(loop.node + " is not running");
}

Evidence CrashLoopInjector::heal(std::uint64_t id) {
  Active active = take_out(active_, id);
  std::string failures;  // collected, so that one node that cannot be started does not keep the others down
  for (Loop& loop : active.loops) {
    try {
      leave_running(active, loop);
    } catch (const std::exception& error) {
      failures += fmt::format("{}{}", failures.empty() ? "" : "; ", error.what());
    }
  }
  if (!failures.empty()) throw std::runtime_error(fmt::format("cannot heal fault #{}: {}", id, failures));
  return active.findings.evidence();
}

}  // namespace

Injector& injector_of(KindTag<CrashLoop>, Injectors& all) {
  return all.only<CrashLoopInjector>(all.cluster, injector_for<Kill>(all));
}

}  // namespace ordeal::nemesis
