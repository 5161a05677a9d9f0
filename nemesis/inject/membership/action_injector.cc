// Runs the target's named actions. Each has a thread of its own, so that other faults can interrupt it.

#include <fmt/format.h>

#include <future>
#include <thread>
#include <tuple>

#include "nemesis/inject/control.h"
#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/plan/draw.h"

namespace ordeal::nemesis {
namespace {

class ActionInjector final : public Injector {
 public:
  explicit ActionInjector(Control& control) : control_(control) {}

  Aim aim(const ScheduledFault& fault, const ClusterView& view) override {
    if (fault.aim) return *fault.aim;
    const NamedAction& action = std::get<NamedAction>(fault.fault);
    Selector selector = action.selector;
    if (selector.group.empty()) selector.group = control_.actions().at(chosen(action, fault.draw));
    return {.nodes = resolve(selector, selector.group.empty() ? view.under_test() : view, fault.draw),
            .draw = fault.draw};
  }

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override {
    const std::string name = chosen(std::get<NamedAction>(fault), aim.draw);
    for (const Node& node : aim.nodes)
      active_[id].push_back(std::async(std::launch::async, &Control::perform, &control_, name, node, aim.draw));
    return {.note = "started " + name};
  }

  Evidence heal(std::uint64_t id) override {
    Findings findings;
    for (std::future<PerformedAction>& running : take_out(active_, id)) {
      const PerformedAction action = running.get();
      const Reply reply = control_.effect_of(action);
      if (!action.point.empty()) findings.count(std::string(failpoint_prefix) + action.point, reply.accepted ? 1 : 0);
      if (reply.accepted) findings.saw_effect();
      findings.note(fmt::format("{} at {}: {}", action.name, action.node, reply.said));
      to_undo_[{action.name, action.node, action.point}] = action;
    }
    if (const auto left = settle({})) findings.note(*left);
    Evidence evidence = findings.evidence();
    if (!to_undo_.empty()) evidence.voters.emplace();  // unknown voters suspend the availability check
    return evidence;
  }

  // A node may reach a failpoint just before it is disabled, so this continues after the fault has healed.
  std::chrono::steady_clock::time_point act() override {
    return control_.restart_crashed() ? std::chrono::steady_clock::now() + std::chrono::milliseconds(50)
                                      : Injector::act();
  }

  // An undo fails while its node is down, so it is repeated once everything has healed.
  std::optional<std::string> settle(std::chrono::milliseconds within) override {
    for (const auto deadline = std::chrono::steady_clock::now() + within;;
         std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
      control_.restart_crashed();
      std::optional<std::string> left;
      std::erase_if(to_undo_, [&](const auto& entry) {
        const PerformedAction& action = entry.second;
        const Reply reply = control_.undo(action);
        if (!reply.accepted) left = fmt::format("{} at {} was not undone: {}", action.name, action.node, reply.said);
        return reply.accepted;
      });
      if (!left || std::chrono::steady_clock::now() >= deadline) return left;
    }
  }

 private:
  std::string chosen(const NamedAction& action, std::uint64_t seed) const {
    std::vector<std::string> names;
    for (const auto& [name, role] : control_.actions()) names.push_back(name);
    return action.action.value_or(Draw(~seed).one_of(names));  // `seed` itself chooses the node
  }

  Control& control_;
  std::map<std::uint64_t, std::vector<std::future<PerformedAction>>> active_;
  std::map<std::tuple<std::string, Node, std::string>, PerformedAction> to_undo_;
};

}  // namespace

Injector& injector_of(KindTag<NamedAction>, Injectors& all) {
  assert(all.control != nullptr);
  return all.only<ActionInjector>(*all.control);
}

}  // namespace ordeal::nemesis
