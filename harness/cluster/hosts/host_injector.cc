#include "harness/cluster/hosts/host_injector.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>
#include <variant>

#include "harness/cluster/hosts/evidence_text.h"
#include "nemesis/inject/control.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/plan/draw.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {
namespace {

using nemesis::Evidence;
using nemesis::Node;

// The links to the node, and its link to the clients.
nemesis::Grudge links_at(const nemesis::Grudge& links, const Node& node) {
  nemesis::Grudge share;
  for (const auto& [receiver, senders] : links) {
    if (receiver == node && !senders.empty()) share[node] = senders;
    if (receiver == nemesis::clients_name && senders.contains(node)) share[receiver] = {node};
  }
  return share;
}

class HostInjector final : public nemesis::Injector {
 public:
  HostInjector(HostedNodes& nodes, nemesis::Control* control)
      : nodes_(nodes), control_(control), here_(nodes, control, {}) {
    here_.outermost = this;
  }

  nemesis::Aim aim(const nemesis::ScheduledFault& fault, const nemesis::ClusterView& view) override {
    return is_requested(fault.fault) ? here_.aim(fault, view) : Injector::aim(fault, view);
  }

  Evidence inject(std::uint64_t id, const nemesis::Fault& fault, const nemesis::Aim& aim) override {
    Struck& struck = active_[id];
    struck.here = is_requested(fault);
    if (struck.here) return here_.inject(id, fault, aim);
    struck.rolls = std::holds_alternative<nemesis::Upgrade>(fault);
    if (struck.rolls) return roll(id, fault, aim, struck);
    if (const auto* damage = std::get_if<nemesis::CorruptFile>(&fault)) return corrupt(id, *damage, aim, struck);
    Answers answers;
    for (const Node& node : nodes_.all_nodes()) {
      const nemesis::Aim share = share_of(aim, node);
      if (share.empty()) continue;
      struck.nodes.push_back(node);
      answers.emplace_back(node, ask_to_inject(id, fault, share, node));
    }
    return sum_of(answers);
  }

  Evidence heal(std::uint64_t id) override {
    const Struck struck = nemesis::take_out(active_, id);
    if (struck.here) return here_.heal(id);
    Answers answers;
    for (const Node& node : struck.nodes) {
      answers.emplace_back(node, nodes_.ask(node, {{"do", "heal"}, {"id", id}}));
      if (struck.rolls) answers.back().second.wait();
    }
    return sum_of(answers);
  }

  std::chrono::steady_clock::time_point act() override { return here_.act(); }
  std::optional<std::string> settle(std::chrono::milliseconds within) override { return here_.settle(within); }

 private:
  // Whether the harness injects the fault itself, with requests to the target.
  static bool is_requested(const nemesis::Fault& fault) {
    return std::holds_alternative<nemesis::Transfer>(fault) || std::holds_alternative<nemesis::Membership>(fault) ||
           std::holds_alternative<nemesis::NamedAction>(fault);
  }

  struct Struck {
    bool here = false;
    bool rolls = false;  // one node after another, each when the previous one is ready again
    std::vector<Node> nodes{};
  };
  using Answers = std::vector<std::pair<Node, std::shared_future<Frame>>>;

  std::future<Frame> ask_to_inject(std::uint64_t id, const nemesis::Fault& fault, const nemesis::Aim& share,
                                   const Node& node) const {
    constexpr std::uint64_t seeds = std::uint64_t{1} << 62;  // the schedule format rejects larger numbers
    const nemesis::ScheduledFault alone{.id = 1, .fault = fault, .draw = share.draw % seeds, .aim = share};
    return nodes_.ask(
        node, {{"do", "inject"}, {"id", id}, {"fault", nemesis::to_json_line(alone)}, {"damaged", damaged_nodes()}});
  }

  // Damages one node after the other, and spares those without which no majority would be intact. An agent cannot
  // decide that: it knows neither who votes nor what the others have damaged.
  Evidence corrupt(std::uint64_t id, const nemesis::CorruptFile& damage, const nemesis::Aim& aim, Struck& struck) {
    const std::size_t most = damage.beyond_minority ? nodes_.nodes().size() : most_damaged(nodes_, control_);
    Answers answers;
    std::vector<Node> spared;
    for (const Node& node : nodes_.all_nodes()) {
      const nemesis::Aim share = share_of(aim, node);
      if (share.empty()) continue;
      if (!nodes_.disk(node)->damaged() && damaged_nodes().size() >= most) {
        spared.push_back(node);
        continue;
      }
      struck.nodes.push_back(node);
      answers.emplace_back(node, ask_to_inject(id, damage, share, node));
      if (evidence_of(answers.back().second.get()).effect) nodes_.disk(node)->damage();
    }
    nemesis::Findings findings(sum_of(answers));
    if (!spared.empty()) {
      findings.note(fmt::format("skipped to keep a majority intact: {}", fmt::join(spared, ", ")));
    }
    return findings.evidence();
  }

  // Each agent responds when its own node is ready again, or has missed its limit.
  Evidence roll(std::uint64_t id, const nemesis::Fault& fault, const nemesis::Aim& aim, Struck& struck) {
    std::vector<Node> order(aim.nodes.begin(), aim.nodes.end());
    nemesis::Draw(aim.draw).shuffle(order);
    Answers answers;
    for (const Node& node : order) {
      struck.nodes.push_back(node);
      answers.emplace_back(node, ask_to_inject(id, fault, share_of(aim, node), node));
      const Evidence so_far = sum_of(answers);
      if (std::ranges::any_of(so_far.counts, [](const auto& count) { return count.first == "nodes_not_upgraded"; }))
        break;
    }
    return sum_of(answers);
  }

  boost::json::array damaged_nodes() const {
    boost::json::array damaged;
    for (const Node& node : nodes_.nodes()) {
      const nemesis::NodeDisk* disk = nodes_.disk(node);
      if (disk != nullptr && disk->damaged()) damaged.push_back(boost::json::string(node));
    }
    return damaged;
  }

  // Waits for all answers, even when one of them is a failure.
  static Evidence sum_of(const Answers& answers) {
    std::vector<Evidence> observed;
    std::string failures;
    for (const auto& [node, answer] : answers) {
      try {
        observed.push_back(evidence_of(answer.get()));
      } catch (const std::runtime_error& error) {
        failures += fmt::format("{}{}: {}", failures.empty() ? "" : "; ", node, error.what());
      }
    }
    if (!failures.empty()) throw std::runtime_error(failures);
    return evidence_as_one(observed);
  }

  HostedNodes& nodes_;
  nemesis::Control* const control_;  // nullptr if the target cannot be asked
  nemesis::Injectors here_;
  std::map<std::uint64_t, Struck> active_;
};

}  // namespace

std::unique_ptr<nemesis::Injector> make_host_injector(HostedNodes& nodes, nemesis::Control* control) {
  return std::make_unique<HostInjector>(nodes, control);
}

Evidence evidence_as_one(const std::vector<Evidence>& observed) {
  nemesis::Findings findings;
  std::map<std::string, std::int64_t> largest{
      {"damaged_nodes", 0}, {"majority_damaged", 0}, {"furthest_us", 0}, {"mean_delay_us", 0}};
  std::set<std::string> notes;
  for (const Evidence& evidence : observed) {
    if (evidence.effect) findings.saw_effect();
    findings.lost(evidence.losses);
    for (const auto& [name, count] : evidence.counts) {
      const auto one = largest.find(name);
      if (one == largest.end()) {
        findings.count(name, count);
      } else {
        one->second = std::max(one->second, count);
      }
    }
    if (!evidence.note.empty() && notes.insert(evidence.note).second) findings.note(evidence.note);
  }
  for (const auto& [name, count] : largest) {
    if (count > 0) findings.count(name, count);
  }
  if (observed.empty()) findings.note("no node was selected");
  return findings.evidence();
}

nemesis::Aim share_of(const nemesis::Aim& aim, const Node& node) {
  nemesis::Aim share{.grudge = links_at(aim.grudge, node), .links = links_at(aim.links, node), .draw = aim.draw};
  if (const auto found = aim.nodes.find(node); found != aim.nodes.end()) {
    share.nodes = {node};
    // Each node gets another draw, else all would choose alike.
    share.draw += static_cast<std::uint64_t>(std::distance(aim.nodes.begin(), found));
  }
  return share;
}

}  // namespace ordeal::harness
