// Restarts nodes one after another as another version of the target, and back:
//
//   n3  usual ---| |--- other --------------------------| |--- usual      stopped and started; the next one only when
//   n1  usual ---------| |--- other ----------------------------| |---    this one is ready again
//   n2  usual --------------------------------------------------------    not struck: two versions at the same time
//
// The version belongs to the node. If another fault restarts the node meanwhile (a kill that heals), it starts as the
// same version. Each fault switches its nodes to the version that they do not have, so two faults that overlap switch a
// node forth and back. Healing switches back as well, unless the version is to be kept; then the next upgrade does. A
// node that another fault holds down is not started, and a pause ends with its process.
//
// A node keeps its version until it has been seen ready with it, because a rollback would hide a version that cannot
// start. A switch that must wait for that is made when all faults have healed. The liveness check finds a node that is
// still not ready then.
//
// The evidence is what /proc shows of the nodes' main processes before and after.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>

#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/inject/process/program_seen.h"
#include "nemesis/plan/draw.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using Count = std::pair<std::string, std::int64_t>;

// Other faults wait meanwhile, and one of them may be why a node is not ready. So only a node that was ready before its
// restart gets the target's whole limit.
constexpr milliseconds readiness_probe_bound{1000}, unready_node_bound{5000};
constexpr milliseconds exec_bound{5000};
// Marks the ids under which nodes are stopped by the process injector. Ids of a schedule are small.
constexpr std::uint64_t roll_bit = std::uint64_t{1} << 61;

// A link to the same file is no other version.
bool is_same_program(const ProgramSeen& before, const ProgramSeen& after) {
  const auto is_same = [](const std::string& one, const std::string& other) {
    std::error_code ignored;
    return one == other || std::filesystem::equivalent(one, other, ignored);
  };
  return is_same(before.executable, after.executable) && std::ranges::equal(before.words, after.words, is_same) &&
         before.settings == after.settings;
}

class UpgradeInjector final : public Injector {
 public:
  UpgradeInjector(Cluster& cluster, Injector& processes) : cluster_(cluster), processes_(processes) {}
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;
  std::optional<std::string> settle(milliseconds within) override;

 private:
  struct Active {
    bool keep = false;
    std::vector<Node> nodes{};
    Nodes changed{};  // those of them that were seen to run something else afterwards
    Nodes waiting{};  // those whose switch had to wait
    Evidence evidence{};
  };
  struct Rolled {
    bool ran = false;      // it ran before and after
    bool changed = false;  // it runs something else
    bool waits = false;    // it has not been ready with its present version yet, and keeps that
    bool is_late = false;  // it was ready before, and has missed the target's limit
  };

  void turn(std::uint64_t id, const Node& node, bool keep);
  Rolled roll(std::uint64_t id, const Node& node, Findings& findings);  // restarts it as the version that it is to have
  bool is_other(const Node& node) const;
  std::optional<ProgramSeen> program(const Node& node) const;

  Cluster& cluster_;
  Injector& processes_;
  std::map<std::uint64_t, Active> active_;
  std::map<Node, std::set<std::uint64_t>> turned_by_;
  Nodes kept_;                     // nodes that stay switched until another upgrade strikes them
  std::map<Node, bool> versions_;  // whether a node starts as the other version
  Nodes unproven_;                 // they have not been ready since their version changed
};

bool UpgradeInjector::is_other(const Node& node) const {
  const auto turned = turned_by_.find(node);
  const std::size_t times = (turned == turned_by_.end() ? 0 : turned->second.size()) + (kept_.contains(node) ? 1 : 0);
  return times % 2 == 1;
}

void UpgradeInjector::turn(std::uint64_t id, const Node& node, bool keep) {
  if (!keep) {
    turned_by_[node].insert(id);
  } else if (kept_.erase(node) == 0) {
    kept_.insert(node);
  }
}

// A process in the middle of its exec has no command line yet.
std::optional<ProgramSeen> UpgradeInjector::program(const Node& node) const {
  const auto deadline = std::chrono::steady_clock::now() + exec_bound;
  for (;;) {
    const std::vector<pid_t> processes = cluster_.processes(node);
    if (processes.empty()) return std::nullopt;
    if (std::optional<ProgramSeen> seen = program_of(processes.front())) return seen;
    if (std::chrono::steady_clock::now() > deadline) {
      throw std::runtime_error(
          fmt::format("{}: cannot read the executable of process {} from /proc; a node must not change its user", node,
                      processes.front()));
    }
    std::this_thread::sleep_for(milliseconds(1));
  }
}

UpgradeInjector::Rolled UpgradeInjector::roll(std::uint64_t id, const Node& node, Findings& findings) {
  const bool other = is_other(node);
  if (versions_[node] == other) return {};
  const bool was_ready = !cluster_.processes(node).empty() && !cluster_.why_not_ready(node, readiness_probe_bound);
  if (!was_ready && unproven_.contains(node)) {
    findings.note(node + " keeps its version for now, because it has not been ready with it");
    return {.waits = true};
  }
  cluster_.set_version(node, versions_[node] = other);
  unproven_.insert(node);
  const std::string_view version = other ? "the alternate version" : "the original version";
  const std::optional<ProgramSeen> before = program(node);
  if (!before) {
    findings.note(fmt::format("{} is down and will restart with {}", node, version));
    return {};
  }
  const Evidence stopped = processes_.inject(id | roll_bit, Stop{}, Aim{.nodes = {node}});
  const bool was_killed = std::ranges::count(stopped.counts, "stops_that_needed_sigkill", &Count::first) > 0;
  if (was_killed) findings.count("stops_that_needed_sigkill", 1);
  if (!stopped.effect || was_killed) findings.note(stopped.note);
  findings.count_starts(processes_.heal(id | roll_bit), "nodes_restarted");
  Rolled rolled;
  const milliseconds bound =
      was_ready ? cluster_.ready_within() : std::min(cluster_.ready_within(), unready_node_bound);
  if (const auto why = cluster_.why_not_ready(node, bound)) {
    findings.note(fmt::format("{} with {}: {}", node, version, *why));
    rolled.is_late = was_ready;
  } else {
    unproven_.erase(node);
  }
  const std::optional<ProgramSeen> after = program(node);
  rolled.ran = after.has_value();
  rolled.changed = after && !is_same_program(*before, *after);
  if (rolled.changed) {
    findings.count(other ? "nodes_turned" : "nodes_turned_back", 1);
    findings.note(fmt::format("{} runs {}: {:.200}", node, version, difference(*before, *after)));
  } else {
    findings.note(node + (after ? " restarted with the same binary, arguments and environment" : " is not running"));
  }
  return rolled;
}

Evidence UpgradeInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const bool keep = std::get<Upgrade>(fault).keep;
  const auto [entry, is_new] = active_.emplace(id, Active{.keep = keep});
  assert(is_new);
  Active& active = entry->second;
  std::vector<Node> order(aim.nodes.begin(), aim.nodes.end());
  Draw(aim.draw).shuffle(order);
  Findings findings;
  for (const Node& node : order) {
    active.nodes.push_back(node);
    turn(id, node, keep);
    const Rolled rolled = roll(id, node, findings);
    if (rolled.changed) {
      findings.saw_effect();
      active.changed.insert(node);
    }
    if (rolled.waits) active.waiting.insert(node);
    if (rolled.is_late) {  // the next restart could cost the cluster its majority
      findings.count("nodes_not_upgraded", std::ssize(order) - std::ssize(active.nodes) + 1);
      break;
    }
  }
  active.evidence = findings.evidence();
  return findings.evidence();
}

Evidence UpgradeInjector::heal(std::uint64_t id) {
  const Active active = take_out(active_, id);
  Findings findings(active.evidence);
  if (active.keep) {
    findings.note("kept");
    return findings.evidence();
  }
  std::string stuck;
  for (const Node& node : active.waiting) {  // this is the last chance to run the version that the fault has chosen
    if (roll(id, node, findings).waits) findings.count("nodes_not_upgraded", 1);
  }
  for (const Node& node : active.nodes) {
    turned_by_[node].erase(id);
    const Rolled rolled = roll(id, node, findings);
    if (rolled.changed) findings.saw_effect();  // until now it ran the other version, whichever fault had started it so
    if (rolled.ran && !rolled.changed && active.changed.contains(node)) stuck += " " + node;
  }
  if (!stuck.empty()) {
    throw std::runtime_error(fmt::format("cannot heal upgrade #{}: these nodes were not rolled back:{}", id, stuck));
  }
  return findings.evidence();
}

std::optional<std::string> UpgradeInjector::settle(milliseconds /*within*/) {
  for (const auto& [node, other] : versions_) {
    if (other == is_other(node) || cluster_.why_not_ready(node, cluster_.ready_within())) continue;
    Findings unrecorded;  // the history has the node's exit
    roll(freeze_id, node, unrecorded);
  }
  return std::nullopt;
}

}  // namespace

void Cluster::set_version(const Node& node, bool /*other*/) {
  throw std::runtime_error(node + ": the target defines no alternate version; set upgrade in the target file");
}

Injector& injector_of(KindTag<Upgrade>, Injectors& all) {
  return all.only<UpgradeInjector>(all.cluster, injector_for<Stop>(all));
}

}  // namespace ordeal::nemesis
