// Runs the target's named actions. Each has a thread of its own, so that other faults can interrupt it.

#include <fmt/format.h>

#include <future>
#include <thread>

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
      active_[id].push_back(
          {name, node, std::async(std::launch::async, [this, name, node] { return control_.perform(name, node); })});
    return {.note = "started " + name};
  }

  Evidence heal(std::uint64_t id) override {
    Findings findings;
    for (Running& action : take_out(active_, id)) {
      const Reply reply = action.reply.get();
      if (reply.accepted) findings.saw_effect();
      findings.note(fmt::format("{} at {}: {}", action.name, action.node, reply.said));
      to_undo_.emplace(action.name, action.node);
    }
    if (const auto left = settle({})) findings.note(*left);
    Evidence evidence = findings.evidence();
    if (!to_undo_.empty()) evidence.voters.emplace();  // unknown voters suspend the availability check
    return evidence;
  }

  // An undo fails while its node is down, so it is repeated once everything has healed.
  std::optional<std::string> settle(std::chrono::milliseconds within) override {
    for (const auto deadline = std::chrono::steady_clock::now() + within;;
         std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
      std::optional<std::string> left;
      std::erase_if(to_undo_, [&](const auto& action) {
        const Reply reply = control_.undo(action.first, action.second);
        if (!reply.accepted) left = fmt::format("{} at {} was not undone: {}", action.first, action.second, reply.said);
        return reply.accepted;
      });
      if (!left || std::chrono::steady_clock::now() >= deadline) return left;
    }
  }

 private:
  struct Running {
    std::string name;
    Node node;
    std::future<Reply> reply;
  };

  std::string chosen(const NamedAction& action, std::uint64_t seed) const {
    std::vector<std::string> names;
    for (const auto& [name, role] : control_.actions()) names.push_back(name);
    return action.action.value_or(Draw(~seed).one_of(names));  // `seed` itself chooses the node
  }

  Control& control_;
  std::map<std::uint64_t, std::vector<Running>> active_;
  std::set<std::pair<std::string, Node>> to_undo_;
};

}  // namespace

Injector& injector_of(KindTag<NamedAction>, Injectors& all) {
  assert(all.control != nullptr);
  return all.only<ActionInjector>(*all.control);
}

}  // namespace ordeal::nemesis
