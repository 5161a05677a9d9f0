#include "harness/run/executor/fault_driver.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checker/availability/tcp_backoff.h"
#include "harness/record/events/command_event.h"
#include "harness/record/events/fault_event.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

constexpr auto target_poll_interval = 50ms;
constexpr auto trigger_poll_interval = 1ms;
constexpr auto restart_interval = 200ms;

bool names_targets(const script::Inject& step) {
  return !step.nodes.empty() || step.links;
}

// A fault's own settings, such as "isolate-one", would be untrue of a step that names its targets.
std::string fault_label(const script::Inject& step) {
  if (step.is_stall) return "stall";
  return names_targets(step) ? nemesis::kind_of(step.fault) : nemesis::to_string(step.fault);
}

nemesis::Aim named_targets(const script::Inject& step, const Bindings& bindings) {
  nemesis::Aim aim{.why_none = "the step names no link between two different nodes", .draw = step.seed};
  for (const std::string& name : step.nodes) aim.nodes.insert(bindings.nodes.at(name));
  if (!step.links) return aim;
  nemesis::Grudge& links = std::holds_alternative<nemesis::Partition>(step.fault) ? aim.grudge : aim.links;
  for (const std::string& from : step.links->from) {
    for (const std::string& to : step.links->to) {
      const nemesis::Node &sender = bindings.nodes.at(from), &receiver = bindings.nodes.at(to);
      if (sender == receiver) continue;
      links[receiver].insert(sender);
      if (step.links->both_ways) links[sender].insert(receiver);
    }
  }
  return aim;
}

// How long a fault waits for a target.
std::chrono::nanoseconds target_timeout(const script::Inject& step) {
  if (names_targets(step)) return 0s;
  return step.duration && step.is_scheduled() ? *step.duration / 2 : 5s;
}

checker::Event history_event(const FaultState& fault, std::optional<std::chrono::nanoseconds> began) {
  const script::Inject& step = fault.step;
  checker::Event event = fault_event({.id = fault.id, .fault = step.fault},
                                     fault.phase == FaultState::Phase::healed ? "healed" : "injected", fault.aim,
                                     fault.evidence, began, fault_label(step));
  if (fault.phase == FaultState::Phase::skipped) return event;
  checker::Map fields = *event.value.get_if<checker::Map>();
  if (!step.during.empty()) fields.emplace_back("during", step.during);
  if (step.when) {
    fields.emplace_back("event", std::string(nemesis::name_of(step.when->events.back().kind)));
    fields.emplace_back("event_count", step.when->events.back().count);
  }
  event.value = std::move(fields);
  return event;
}

std::string progress_line(const FaultState& fault) {
  const nemesis::Evidence& evidence = fault.evidence;
  const std::string subject = fmt::format("#{} {}: ", fault.id, to_string(fault));
  if (fault.phase == FaultState::Phase::skipped) return "skipped   " + subject + evidence.note;
  const bool healed = fault.phase == FaultState::Phase::healed;
  // The packets of a partition are counted only at its end.
  std::string text = evidence.effect ? "took effect" : healed ? "NO effect" : "no effect yet";
  for (const auto& [name, count] : evidence.counts) text += fmt::format(", {} {}", name, count);
  return (healed ? "healed    " : "injected  ") + subject + text + (evidence.note.empty() ? "" : "; " + evidence.note);
}

}  // namespace

bool is_final_kill(const nemesis::Fault& fault) {
  const auto* kill = std::get_if<nemesis::Kill>(&fault);
  return kill != nullptr && !kill->restart;
}

bool is_request_to_target(const nemesis::Fault& fault) {
  return nemesis::hurts(fault) == nemesis::Hurts::nobody;
}

std::string to_string(const FaultState& fault) {
  return fault_label(fault.step) +
         (fault.aim.nodes.empty() ? "" : fmt::format(" ({})", fmt::join(fault.aim.nodes, ", ")));
}

FaultDriver::FaultDriver(Environment environment)
    : environment_(std::move(environment)), task_(environment_.scheduler.start([this] {
        const std::lock_guard lock(acting_);
        const Time next = aborted_ || healing_all_ || is_held_ ? Scheduler::never : advance();
        if (!environment_.restart_nodes) return next;
        nemesis::Nodes affected;
        for (const FaultState& fault : active()) {
          if (fault.aim.links.empty() && fault.aim.grudge.empty())
            affected.insert(fault.aim.nodes.begin(), fault.aim.nodes.end());
        }
        environment_.restart_nodes(affected);
        return std::min(next, now() + restart_interval);
      })) {
  environment_.control.roster.on_voters_changed = [&recorder = environment_.recorder](const nemesis::Nodes& voters) {
    recorder.record(voters_event(voters));
  };
}

// The watches wake the task, so they must end before it does.
FaultDriver::~FaultDriver() {
  abort();
  const std::lock_guard lock(acting_);
  armed_.clear();
  stalls_.clear();
}

FaultId FaultDriver::add(script::Inject step, const Bindings& bindings) {
  if (names_targets(step)) step.aim = named_targets(step, bindings);
  const std::lock_guard lock(states_);
  return faults_.emplace_back(FaultState{.id = faults_.size() + 1, .step = std::move(step)}).id;
}

FaultState FaultDriver::inject(const script::Inject& step, const Bindings& bindings) {
  std::unique_lock lock(acting_);
  const FaultId id = add(step, bindings);
  nemesis::Aim aim = choose_targets(id);
  for (const Time deadline = now() + target_timeout(step); aim.empty() && now() < deadline; aim = choose_targets(id)) {
    lock.unlock();
    environment_.scheduler.sleep(target_poll_interval);
    lock.lock();
  }
  inject_one(id, aim, now(), environment_.recorder.now());
  task_->wake();
  return state(id);
}

FaultId FaultDriver::schedule(const std::vector<script::Inject>& steps, const Bindings& bindings) {
  const std::lock_guard lock(acting_);
  const auto shared = std::make_shared<const Bindings>(bindings);
  const Time now = this->now();
  Time origin = origin_;
  for (const script::Inject& step : steps) origin = std::max(origin, step.at ? now - *step.at : origin);
  std::deque<Group> untimed;
  FaultId last = 0;
  for (const script::Inject& step : steps) {
    std::deque<Group>& groups = step.at ? scheduled_ : untimed;
    const Time start = step.at ? origin + *step.at : now;
    const auto later = std::ranges::upper_bound(groups, start, {}, &Group::start);
    auto group = std::ranges::find(std::ranges::lower_bound(groups, start, {}, &Group::start), later, step.when,
                                   &Group::trigger);
    if (group == later) group = groups.insert(group, Group{{}, start, start, step.when, shared});
    group->faults.push_back(last = add(step, bindings));
  }
  for (Group& group : untimed) arm(std::move(group));
  task_->wake();
  return last + 1 - steps.size();
}

FaultId FaultDriver::watch(const nemesis::Trigger& trigger, const Bindings& bindings, nemesis::Hold waiting) {
  const std::lock_guard lock(acting_);
  const FaultId id = add({.fault = {}}, bindings);
  arm({{id},
       now(),
       now(),
       trigger,
       std::make_shared<const Bindings>(bindings),
       /*only_watches=*/true,
       std::move(waiting)});
  task_->wake();
  return id;
}

// Does what is due, and returns when to do so again.
FaultDriver::Time FaultDriver::advance() {
  const auto next_start = [this] { return scheduled_.empty() ? Scheduler::never : scheduled_.front().due; };
  const auto next_heal = [this] { return active_.empty() ? Scheduler::never : active_.begin()->first; };
  armed_.remove_if([this](Group& group) { return poll(group); });
  // One at a time and in the order of their times, even if the driver is late.
  if (next_heal() <= std::min(next_start(), now())) {
    heal_one(active_.begin()->second);
  } else if (next_start() <= now()) {
    start_next_group();
  }
  Time next = std::min({next_start(), next_heal(), environment_.injector.act()});
  for (const Group& group : armed_)
    next = std::min({next, group.due, has_only_points(*group.trigger) ? next : now() + trigger_poll_interval});
  return next;
}

// A fault that waits for a target delays the later ones, so that their order stays.
void FaultDriver::start_next_group() {
  Group& group = scheduled_.front();
  if (group.trigger && !group.faults.empty()) {
    arm(std::move(group));
    return scheduled_.pop_front();
  }
  inject_together(group);
  for (; !group.faults.empty() && !aborted_; group.faults.erase(group.faults.begin())) {
    const FaultId id = group.faults.front();
    const nemesis::Aim aim = choose_targets(id);
    group.due = std::min(group.start + target_timeout(state(id).step), now() + target_poll_interval);
    if (aim.empty() && now() < group.due) return;
    inject_one(id, aim, group.start, environment_.recorder.now());
  }
  scheduled_.pop_front();
}

void FaultDriver::arm(Group group) {
  const auto chooses_targets = [this](FaultId id) {
    const script::Inject step = state(id).step;
    return !names_targets(step) || is_request_to_target(step.fault);
  };
  const WatchContext context{.environment = environment_,
                             .packets = *packets_,
                             .bindings = *group.bindings,
                             .wake = [this] { task_->wake(); },
                             .is_cut = std::bind_front(&FaultDriver::is_cut, this),
                             .needs_leader = std::ranges::any_of(group.faults, chooses_targets)};
  group.watch = std::make_shared<TriggerWatch>(*group.trigger, group.faults.front(), context);
  group.due = group.start + group.trigger->within;
  for (const FaultId id : group.only_watches ? std::vector<FaultId>() : group.faults) {
    environment_.log(
        fmt::format("waiting   #{} {}: trigger is {}", id, to_string(state(id)), to_string(*group.trigger)));
  }
  armed_.push_back(std::move(group));
}

bool FaultDriver::is_cut(const nemesis::Node& sender, const nemesis::Node& receiver) const {
  const std::lock_guard lock(states_);
  return std::ranges::any_of(active_, [&](const auto& entry) {
    const nemesis::Grudge& grudge = faults_[entry.second - 1].aim.grudge;
    return grudge.contains(receiver) && grudge.at(receiver).contains(sender);
  });
}

// True: the group is done.
bool FaultDriver::poll(Group& group) {
  const std::optional<SeenEvent>& event = group.watch->poll();
  if (event && !std::exchange(group.triggered, true)) group.due = now() + group.trigger->hold;
  if (event) group.waiting.reset();
  if (now() < group.due) return false;
  for (const FaultId id : group.faults) {
    FaultState fault = state(id);
    fault.trigger = group.watch->describe(fmt::format("within {} ms", group.trigger->within / 1ms));
    if (group.only_watches) fault.phase = event ? Phase::healed : Phase::skipped;
    store(fault);
    if (!event && !group.only_watches) record(fault, Phase::skipped, {}, std::nullopt);
  }
  if (event && !group.only_watches) fire(group, *event);
  group.watch.reset();
  return true;
}

void FaultDriver::fire(Group& group, const SeenEvent& event) {
  // The target may be unable to respond while its sync or packet is held, so that ends once the request is on its way.
  std::unique_ptr<Scheduler::Task> early_release;
  if (std::ranges::any_of(group.faults, [this](FaultId id) { return is_request_to_target(state(id).step.fault); })) {
    early_release = environment_.scheduler.start([this, &watch = *group.watch, sent = now() + 20ms] {
      if (now() < sent) return sent;
      watch.release();
      return Scheduler::never;
    });
  }
  const auto node = event.node.empty() ? std::nullopt : std::optional(event.node);
  group.start = now();
  for (const FaultId id : group.faults) {
    if (state(id).step.is_stall) stalls_[id] = group.watch;
  }
  inject_together(group, node);
  for (const FaultId id : group.faults) inject_one(id, choose_targets(id, node), now(), environment_.recorder.now());
}

nemesis::Aim FaultDriver::choose_targets(FaultId id, const std::optional<nemesis::Node>& event_node) const {
  if (environment_.faults_are_suspended()) return {.why_none = faults_suspended_note};
  const script::Inject step = state(id).step;
  const nemesis::Cluster& cluster = environment_.cluster;
  nemesis::ClusterView view{
      .nodes = cluster.nodes(), .leader = cluster.leader(), .event = event_node, .groups = cluster.groups()};
  if (!view.groups.empty()) view.members = cluster.members();
  if (std::visit([]<typename Kind>(const Kind&) { return nemesis::mechanism_of<Kind>() == nemesis::Mechanism::disks; },
                 step.fault))
    std::erase_if(view.nodes, [&](const nemesis::Node& node) { return !cluster.stores_data(node); });
  if (!step.aim && nemesis::takes_any_node(step.fault)) {  // it would be wasted on a node that is down
    std::vector<nemesis::Node> running = view.nodes;
    std::erase_if(running, [&](const nemesis::Node& node) { return cluster.processes(node).empty(); });
    if (!running.empty()) view.nodes = running;
  }
  nemesis::Aim aim =
      environment_.injector.aim({.id = id, .fault = step.fault, .draw = step.seed, .aim = step.aim}, view);
  const auto note_unknown_group = [&](const std::optional<nemesis::Selector>& selector) {
    if (selector && !selector->group.empty() && !view.groups.contains(selector->group))
      aim.why_none = "there is no role or group named " + selector->group;
  };
  std::visit(
      [&](const auto& fault) {
        if constexpr (requires { fault.selector; }) note_unknown_group(fault.selector);
        if constexpr (requires { fault.isolate; }) note_unknown_group(fault.isolate), note_unknown_group(fault.against);
      },
      step.fault);
  if (!is_final_kill(step.fault)) return aim;
  std::vector<nemesis::Node> survivors = cluster.nodes();  // including the paused ones
  std::erase_if(survivors,
                [&](const nemesis::Node& node) { return aim.nodes.contains(node) || cluster.processes(node).empty(); });
  const std::optional<nemesis::Nodes>& voters = environment_.control.roster.voters;
  const auto group = voters ? nemesis::VotingGroup(*voters) : nemesis::VotingGroup::of_cluster(cluster.members());
  return group.has_majority_in(survivors) ? aim : nemesis::Aim{.why_none = "no majority would remain"};
}

// Leaves in the group the faults that need running nodes or have no target yet.
void FaultDriver::inject_together(Group& group, const std::optional<nemesis::Node>& event_node) {
  if (group.faults.size() < 2) return;
  std::map<FaultId, nemesis::Aim> together;
  for (const FaultId id : group.faults) {
    if (!nemesis::strikes_frozen(state(id).step.fault)) continue;
    if (nemesis::Aim aim = choose_targets(id, event_node); !aim.empty()) together.emplace(id, std::move(aim));
  }
  if (together.size() < 2) return;
  std::erase_if(group.faults, [&](FaultId id) { return together.contains(id); });
  const auto inject_all = [&, began = environment_.recorder.now()](const nemesis::Evidence& /*pause*/) {
    for (const auto& [id, aim] : together) inject_one(id, aim, group.start, began);
  };
  // Pausing a node would release the sync at which the faults are meant to take effect.
  const auto last = group.trigger ? std::optional(group.trigger->events.back().kind) : std::nullopt;
  const bool is_held =
      last == nemesis::EventKind::fsync || last == nemesis::EventKind::synced || (last && is_point(*last));
  is_held ? inject_all({}) : freeze(inject_all);
}

void FaultDriver::inject_one(FaultId id, const nemesis::Aim& aim, Time start, std::chrono::nanoseconds began) {
  FaultState fault = state(id);
  if (aim.empty()) {
    return record(fault, Phase::skipped, {.note = aim.why_none.empty() ? "no known leader" : aim.why_none},
                  std::nullopt);
  }
  if (std::holds_alternative<nemesis::CorruptFile>(fault.step.fault)) environment_.before_corruption();
  fault.aim = aim;
  fault.injected_at = now();
  if (fault.step.duration && !is_final_kill(fault.step.fault)) fault.heal_at = start + *fault.step.duration;
  record(fault, Phase::active,
         stalls_.contains(id) ? nemesis::Evidence{.effect = true}
                              : environment_.injector.inject(id, fault.step.fault, aim),
         began);
}

void FaultDriver::heal_one(FaultId id) {
  const std::chrono::nanoseconds began = environment_.recorder.now();
  const FaultState fault = state(id);
  // The checks must know that a voter is down for as long as it is one.
  if (is_final_kill(fault.step.fault) && !std::ranges::includes(environment_.control.roster.removed, fault.aim.nodes))
    return;
  record(fault, Phase::healed,
         stalls_.erase(id) > 0 ? nemesis::Evidence{.effect = true} : environment_.injector.heal(id), began);
  if (fault.aim.grudge.empty() && fault.aim.links.empty()) return;
  tcp_backoff_ends_ = std::max(tcp_backoff_ends_.load(), now() + checker::tcp_backoff_after(now() - fault.injected_at));
}

std::chrono::nanoseconds FaultDriver::with_tcp_backoff(std::chrono::nanoseconds bound) const {
  return bound + std::max(tcp_backoff_ends_.load() - now(), 0ns);
}

nemesis::Evidence FaultDriver::heal(FaultId id) {
  const std::lock_guard lock(acting_);
  if (state(id).phase == Phase::active) heal_one(id);
  task_->wake();
  if (state(id).phase == Phase::scheduled) {
    for (Group& group : scheduled_) std::erase(group.faults, id);
    armed_.remove_if([id](Group& group) { return std::erase(group.faults, id) > 0 && group.faults.empty(); });
    record(state(id), Phase::skipped, {.note = "it was healed before its time or trigger came"}, std::nullopt);
  }
  return state(id).evidence;
}

std::optional<std::string> FaultDriver::heal_all(const std::function<bool(const nemesis::Fault&)>& selects) {
  healing_all_ = true;
  const std::lock_guard lock(acting_);
  healing_all_ = false;
  task_->wake();
  if (const std::exception_ptr failed = failure()) std::rethrow_exception(failed);
  scheduled_.clear();
  for (const Group& group : std::exchange(armed_, {})) {
    if (group.only_watches) continue;
    const nemesis::Evidence none{.note = group.watch->describe("before the load ended")};
    for (const FaultId id : group.faults) record(state(id), Phase::skipped, none, std::nullopt);
  }
  return heal_selected(selects);
}

void FaultDriver::heal_active(const std::function<bool(const nemesis::Fault&)>& selects) {
  const std::lock_guard lock(acting_);
  heal_selected(selects);
}

void FaultDriver::hold(bool is_held) {
  if (is_held_.exchange(is_held) && !is_held) task_->wake();
}

FaultId FaultDriver::take_id() {
  const std::lock_guard lock(acting_);
  return add({.fault = {}}, {});
}

std::optional<std::string> FaultDriver::heal_selected(const std::function<bool(const nemesis::Fault&)>& selects) {
  std::vector<FaultState> faults = active();
  std::ranges::stable_sort(faults, {}, [](const FaultState& fault) { return nemesis::heals_last(fault.step.fault); });
  for (const FaultState& fault : faults) {
    if (aborted_ && is_request_to_target(fault.step.fault)) continue;  // undoing it would take too long
    if (!selects || selects(fault.step.fault)) heal_one(fault.id);
  }
  return aborted_ ? std::nullopt : environment_.injector.settle(20s);
}

void FaultDriver::record(FaultState fault, Phase phase, nemesis::Evidence evidence,
                         std::optional<std::chrono::nanoseconds> began) {
  if (!fault.trigger.empty()) evidence.note.insert(0, fault.trigger + (evidence.note.empty() ? "" : "; "));
  fault.phase = phase;
  fault.evidence = std::move(evidence);
  environment_.recorder.record(history_event(fault, began));
  if (fault.step.is_scheduled() || fault.step.duration) environment_.log(progress_line(fault));
  store(fault);
}

void FaultDriver::store(const FaultState& fault) {
  const std::lock_guard lock(states_);
  faults_.at(fault.id - 1) = fault;
  active_.erase({fault.heal_at, fault.id});
  if (fault.phase == Phase::active) active_.emplace(fault.heal_at, fault.id);
}

void FaultDriver::while_frozen(const std::function<void(const nemesis::Evidence&)>& work) {
  const std::lock_guard lock(acting_);
  freeze(work);
}

void FaultDriver::freeze(const std::function<void(const nemesis::Evidence&)>& work) {
  const std::vector<nemesis::Node> nodes = environment_.cluster.nodes();
  const nemesis::Evidence pause = environment_.injector.inject(
      nemesis::freeze_id, nemesis::Pause{{nemesis::NodeChoice::all}}, {.nodes = {nodes.begin(), nodes.end()}});
  try {
    work(pause);
  } catch (...) {
    environment_.injector.heal(nemesis::freeze_id);
    throw;
  }
  environment_.injector.heal(nemesis::freeze_id);
}

FaultState FaultDriver::state(FaultId id) const {
  const std::lock_guard lock(states_);
  return faults_.at(id - 1);
}

std::vector<FaultState> FaultDriver::active() const {
  const std::lock_guard lock(states_);
  std::vector<FaultState> faults;
  for (const auto& [heal_at, id] : active_) faults.push_back(faults_[id - 1]);
  return faults;
}

nemesis::Nodes FaultDriver::damaged() const {
  const std::lock_guard lock(states_);
  nemesis::Nodes nodes;
  for (const FaultState& fault : faults_) {
    if (nemesis::hurts(fault.step.fault) == nemesis::Hurts::afterwards_too)
      nodes.merge(nemesis::Nodes(fault.aim.nodes));
  }
  return nodes;
}

}  // namespace ordeal::harness
