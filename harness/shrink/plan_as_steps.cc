#include "harness/shrink/plan_as_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/config/client_abilities.h"
#include "nemesis/plan/schedule.h"
#include "nemesis/plan/targets.h"

namespace ordeal::harness {
namespace {

class StepWriter {
 public:
  StepWriter(const Plan& plan, const Target& target)
      : nodes_(static_cast<std::size_t>(plan.nodes)), read_modes_(read_modes_of(plan.workload, target.client)) {
    std::vector<std::string> knobs;
    for (const auto& [knob, choice] : plan.knobs) knobs.push_back(fmt::format("{}: {}", knob, choice));
    yaml_ = fmt::format("nodes: {}\nknobs: {{{}}}\nsteps:\n", plan.nodes, fmt::join(knobs, ", "));
    write_and_read();
  }

  // False: no step does that.
  bool inject(const nemesis::ScheduledFault& fault) {
    const nemesis::Aim aim = nemesis::aim_of(fault.fault, view_, fault.draw);
    Active& active = active_[fault.id];
    active.away = aim.nodes;
    if (aim.empty() || !std::visit([&](const auto& one) { return strike(one, aim, active); }, fault.fault))
      return false;
    write_and_read();
    return true;
  }

  void heal(const nemesis::ScheduledFault& fault) {
    for (const std::string& undo : active_.at(fault.id).undo) step("{}", undo);
    active_.erase(fault.id);
    write_and_read();
  }

  std::string finish() {
    for (const std::string& call : unanswered_) step("receive: {{to: {}}}", call);
    return yaml_;
  }

 private:
  struct Active {
    nemesis::Nodes away;  // they cannot lead
    bool paused = false;
    std::vector<std::string> undo;
  };

  template <typename... Parts>
  void step(fmt::format_string<Parts...> format, Parts&&... parts) {
    yaml_ += "  - " + fmt::format(format, std::forward<Parts>(parts)...) + "\n";
  }
  std::string name(char kind) { return fmt::format("{}{}", kind, ++names_); }

  bool strike(const auto&, const nemesis::Aim&, Active&) { return false; }
  bool strike(const nemesis::Kill& kill, const nemesis::Aim&, Active& active) {
    signal("kill", "start", active);
    return !kill.program;
  }
  bool strike(const nemesis::Stop&, const nemesis::Aim&, Active& active) {
    signal("stop", "start", active);
    return true;
  }
  bool strike(const nemesis::Pause& pause, const nemesis::Aim&, Active& active) {
    signal("pause", "resume", active);
    active.paused = true;
    return !pause.program;
  }
  bool strike(const nemesis::PowerFailure& failure, const nemesis::Aim& aim, Active& active) {
    step("power-failure: {{as: {}, nodes: [{}], torn: {}}}", name_to_heal(active), fmt::join(aim.nodes, ", "),
         failure.torn == nemesis::Torn::no ? "no" : "yes");
    return true;
  }
  bool strike(const nemesis::Partition&, const nemesis::Aim& aim, Active& active) {
    std::map<nemesis::Nodes, nemesis::Nodes> deaf_to;
    std::map<nemesis::Node, nemesis::Nodes> cut_from;
    for (const auto& [receiver, senders] : aim.grudge) {
      if (!senders.empty()) deaf_to[senders].insert(receiver);
      cut_from[receiver].insert(senders.begin(), senders.end());
      for (const nemesis::Node& sender : senders) cut_from[sender].insert(receiver);
    }
    for (const auto& [senders, receivers] : deaf_to) {
      step("drop: {{as: {}, from: [{}], to: [{}]}}", name_to_heal(active), fmt::join(senders, ", "),
           fmt::join(receivers, ", "));
    }
    for (const nemesis::Node& node : view_.nodes) {
      cut_from[node].erase(std::string(nemesis::clients_name));
      if (!leaves_a_majority(cut_from[node])) active.away.insert(node);
    }
    return true;
  }

  void signal(const char* begin, const char* end, Active& active) {
    step("{}: [{}]", begin, fmt::join(active.away, ", "));
    active.undo.push_back(fmt::format("{}: [{}]", end, fmt::join(active.away, ", ")));
  }
  std::string name_to_heal(Active& active) {
    std::string as = name('f');
    active.undo.push_back("heal: " + as);
    return as;
  }

  bool leaves_a_majority(const nemesis::Nodes& gone) const { return 2 * gone.size() < nodes_; }

  // Whoever leads now is written to, and every node is read. A paused node answers when it is resumed.
  void write_and_read() {
    nemesis::Nodes away, paused;
    for (const auto& [id, active] : active_) {
      away.insert(active.away.begin(), active.away.end());
      if (active.paused) paused.insert(active.away.begin(), active.away.end());
    }
    if (leaves_a_majority(away)) await_leader(away);
    step("invoke: {{at: {}, write: {}, timeout: 500ms}}", *view_.leader, ++written_);
    for (const nemesis::Node& node : view_.nodes) {
      for (const std::string& mode : read_modes_) {
        if (paused.contains(node)) {
          step("send: {{as: {}, at: {}, read: {}}}", unanswered_.emplace_back(name('r')), node, mode);
        } else {
          step("invoke: {{at: {}, read: {}, timeout: 200ms}}", node, mode);
        }
      }
    }
  }

  // The nodes that are away keep their names, the others get new ones.
  void await_leader(const nemesis::Nodes& away) {
    view_ = {.nodes = {away.begin(), away.end()}, .leader = name('L')};
    view_.nodes.push_back(*view_.leader);
    std::vector<std::string> followers;
    while (view_.nodes.size() < nodes_) view_.nodes.push_back(followers.emplace_back(name('F')));
    step("await: {{leader: {}{}{}}}", *view_.leader,
         away.empty() ? "" : fmt::format(", not: [{}]", fmt::join(away, ", ")),
         followers.empty() ? "" : fmt::format(", followers: [{}]", fmt::join(followers, ", ")));
  }

  const std::size_t nodes_;
  const std::vector<std::string> read_modes_;
  nemesis::ClusterView view_;               // by the names that steps have bound
  std::map<std::uint64_t, Active> active_;  // by the fault's id
  std::vector<std::string> unanswered_;
  std::string yaml_;
  int names_ = 0, written_ = 0;
};

}  // namespace

std::optional<WrittenSteps> plan_as_steps(const Plan& plan, const Target& target) {
  if (plan.nemesis.faults.empty() || !std::holds_alternative<workloads::RegisterSpec>(plan.workload))
    return std::nullopt;
  nemesis::Schedule schedule = nemesis::draw_schedule(plan.nemesis, plan.duration, plan.seed.value_or(0));
  // Of faults that come again and again, two rounds show each of them before and after the others.
  schedule.resize(std::min(schedule.size(), 2 * plan.nemesis.faults.size()));
  StepWriter writer(plan, target);
  std::multimap<std::chrono::nanoseconds, const nemesis::ScheduledFault*> healings;
  const auto heal_until = [&](std::chrono::nanoseconds time) {
    for (; !healings.empty() && healings.begin()->first <= time; healings.erase(healings.begin())) {
      writer.heal(*healings.begin()->second);
    }
  };
  for (const nemesis::ScheduledFault& fault : schedule) {
    heal_until(fault.at);
    if (!writer.inject(fault)) return std::nullopt;
    healings.emplace(fault.at + fault.lasting, &fault);
  }
  heal_until(std::chrono::nanoseconds::max());
  return written_steps(writer.finish());
}

}  // namespace ordeal::harness
