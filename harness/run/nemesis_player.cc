#include "harness/run/nemesis_player.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "harness/run/event_watch.h"
#include "harness/run/record/fault_event.h"
#include "harness/run/waiting_faults.h"
#include "nemesis/inject/network/packet_watch.h"
#include "nemesis/plan/schedule.h"
#include "nemesis/plan/targets.h"

namespace ordeal::harness {
namespace {

using nemesis::Aim;
using nemesis::Evidence;
using nemesis::Schedule;
using nemesis::ScheduledFault;
using Clock = std::chrono::steady_clock;

constexpr Clock::time_point forever = Clock::time_point::max();
// How long the cluster gets to settle after healing. If it takes longer, the recovery will show that it does not serve.
constexpr auto settle_bound = std::chrono::seconds(20);
constexpr auto leader_poll = std::chrono::milliseconds(50);

nemesis::ClusterView view_for(const nemesis::Fault& fault, const nemesis::Cluster& cluster,
                              const std::optional<nemesis::Node>& event) {
  nemesis::ClusterView view{.nodes = cluster.nodes(), .leader = cluster.leader(), .event = event};
  if (!nemesis::takes_any_node(fault)) return view;
  // Striking a node that another fault already holds down would be wasted, unless all nodes are held down.
  std::vector<nemesis::Node> running = view.nodes;
  std::erase_if(running, [&](const nemesis::Node& node) { return cluster.processes(node).empty(); });
  if (!running.empty()) view.nodes = running;
  return view;
}

std::string words(const ScheduledFault& fault, const Aim& aim) {
  if (aim.nodes.empty()) return nemesis::to_string(fault.fault);
  return fmt::format("{} ({})", nemesis::to_string(fault.fault), fmt::join(aim.nodes, ", "));
}

// The packets of a partition are counted only at its end, so until then it is unknown whether it had an effect.
std::string words(const Evidence& evidence, bool final) {
  std::string text = evidence.effect ? "took effect" : final ? "NO effect" : "no effect yet";
  for (const auto& [name, count] : evidence.counts) text += fmt::format(", {} {}", name, count);
  if (!evidence.note.empty()) text += "; " + evidence.note;
  return text;
}

// Adds the event for which the fault had waited to what the fault did.
void add_event(const std::string& event, Evidence& evidence) {
  if (!event.empty()) evidence.note = evidence.note.empty() ? event : event + "; " + evidence.note;
}

// Stopping a node would let the sync go on at which such a fault is to strike.
bool waits_at_a_sync(const ScheduledFault& fault) {
  if (!fault.when) return false;
  const nemesis::EventKind last = fault.when->events.back().kind;
  return last == nemesis::EventKind::fsync || last == nemesis::EventKind::synced;
}

}  // namespace

struct NemesisPlayer::State {
  struct Active {
    ScheduledFault fault;
    Aim aim;
    Clock::time_point heal_at;
    std::string event{};  // the one for which it had waited
  };

  nemesis::Schedule schedule;
  nemesis::Cluster& cluster;
  Recorder& recorder;
  std::function<void(const std::string&)> say;
  std::unique_ptr<nemesis::Injector> injector;
  ClusterStatus* statuses;
  std::unique_ptr<nemesis::PacketWatch> packets = cluster.make_packet_watch();
  WaitingFaults waiting{};  // used only by the player's thread
  Clock::time_point began{};
  std::thread thread{};

  std::mutex acting{};  // held while an injector is used; always locked before `mutex`

  mutable std::mutex mutex{};  // guards everything below
  std::condition_variable wake{};
  bool ceased = false;        // nothing strikes any more
  bool finishing = false;     // and everything is to be healed
  bool worth_a_look = false;  // an event may have come
  std::vector<Active> active{};
  std::exception_ptr failure{};

  bool is_over() const { return ceased || finishing; }  // call it with `mutex` held

  // Waits until `when`, or until an event may have come. False: nothing is left to do.
  bool wait_until(Clock::time_point when) {
    const auto over = [this] { return is_over() || worth_a_look; };
    std::unique_lock lock(mutex);
    if (when == forever) {
      wake.wait(lock, over);
    } else {
      wake.wait_until(lock, when, over);
    }
    worth_a_look = false;
    return !is_over();
  }

  // May be called from any thread.
  void look_soon() {
    const std::lock_guard lock(mutex);
    worth_a_look = true;
    wake.notify_all();
  }

  void heal(const Active& active_fault) {
    const std::lock_guard alone(acting);
    const ScheduledFault& fault = active_fault.fault;
    const std::chrono::nanoseconds since = recorder.now();
    Evidence evidence = injector->heal(fault.id);
    add_event(active_fault.event, evidence);
    recorder.record(fault_event(fault, "healed", active_fault.aim, evidence, since));
    say(fmt::format("healed    #{} {}: {}", fault.id, words(fault, active_fault.aim), words(evidence, true)));
  }

  // Removes and returns the active fault that is due first, if it is due no later than `limit`.
  std::optional<Active> take_due(Clock::time_point limit) {
    const std::lock_guard lock(mutex);
    const auto first = std::ranges::min_element(active, {}, &Active::heal_at);
    if (first == active.end() || first->heal_at > limit) return std::nullopt;
    Active due = std::move(*first);
    active.erase(first);
    return due;
  }

  // Until `when`, heals every fault that is due, and strikes at every event that comes. False: nothing is left to do.
  bool advance_to(Clock::time_point when) {
    for (;;) {
      strike_at_events();
      while (std::optional<Active> due = is_stopping() ? std::nullopt : take_due(std::min(when, Clock::now()))) {
        heal(*due);
      }
      const Clock::time_point next_act = act();
      if (Clock::now() >= when) return !is_stopping();
      if (!wait_until(std::min({when, first_healing(), next_act, waiting.next_look()}))) return false;
    }
  }

  Clock::time_point act() {
    const std::lock_guard alone(acting);
    return is_stopping() ? forever : injector->act();
  }

  bool is_stopping() {
    const std::lock_guard lock(mutex);
    return is_over();
  }

  Clock::time_point first_healing() {
    const std::lock_guard lock(mutex);
    Clock::time_point first = forever;
    for (const Active& one : active) first = std::min(first, one.heal_at);
    return first;
  }

  void await_event(const Schedule& faults) {
    const EventWorld world{.cluster = cluster, .recorder = recorder, .statuses = statuses, .packets = *packets};
    const nemesis::Trigger& when = *faults.front().when;
    waiting.add(faults, began + faults.front().at + when.within, world, [this] { look_soon(); });
    for (const ScheduledFault& fault : faults) {
      say(fmt::format("waiting   #{} {}: trigger is {}", fault.id, nemesis::to_string(fault.fault),
                      nemesis::to_string(when)));
    }
  }

  // Injects faults whose events have come, and gives up those whose time is over.
  void strike_at_events() {
    waiting.look([this](const WaitingFaults::End& end) {
      if (end.seen) {
        strike(end);
      } else {
        skip(end);
      }
    });
  }

  void strike(const WaitingFaults::End& end) {
    const auto node = end.seen->node.empty() ? std::nullopt : std::optional(end.seen->node);
    const auto aimed = [&](const ScheduledFault& fault) {
      return Active{
          .fault = fault, .aim = aim_now(fault, node), .heal_at = Clock::now() + fault.lasting, .event = end.words};
    };
    for (const ScheduledFault& fault : inject_together(end.faults, aimed)) inject_alone(aimed(fault));
  }

  void skip(const WaitingFaults::End& end) {
    for (const ScheduledFault& fault : end.faults) {
      recorder.record(fault_event(fault, "injected", {}, Evidence{.note = end.words}));
      say(fmt::format("skipped   #{} {}: {}", fault.id, nemesis::to_string(fault.fault), end.words));
    }
  }

  Aim aim_now(const ScheduledFault& fault, const std::optional<nemesis::Node>& event = std::nullopt) {
    const std::lock_guard alone(acting);
    return injector->aim(fault, view_for(fault.fault, cluster, event));
  }

  // Chooses nodes and links for the fault. If it needs a leader, waits for one, and heals what is due meanwhile.
  std::optional<Aim> aim(const ScheduledFault& fault) {
    const Clock::time_point give_up = began + fault.at + fault.lasting / 2;
    for (;;) {
      Aim found = aim_now(fault);
      if (!found.empty() || Clock::now() >= give_up) return found;
      if (!advance_to(std::min(give_up, Clock::now() + leader_poll))) return std::nullopt;
    }
  }

  void strike_on_time(const Schedule& faults) {
    const auto planned = [&](const ScheduledFault& fault, const Aim& found) {
      return Active{.fault = fault, .aim = found, .heal_at = began + fault.at + fault.lasting};
    };
    const auto aimed = [&](const ScheduledFault& fault) { return planned(fault, aim_now(fault)); };
    for (const ScheduledFault& fault : inject_together(faults, aimed)) {
      if (const std::optional<Aim> found = aim(fault)) inject_alone(planned(fault, *found));
    }
  }

  // Returns the faults that cannot strike at the same instant as the others, or have nobody to strike yet.
  Schedule inject_together(const Schedule& faults, const std::function<Active(const ScheduledFault&)>& aimed) {
    if (faults.size() < 2) return faults;
    std::vector<Active> together;
    Schedule rest;
    for (const ScheduledFault& fault : faults) {
      const auto one = nemesis::strikes_frozen(fault.fault) ? std::optional(aimed(fault)) : std::nullopt;
      if (one && !one->aim.empty()) {
        together.push_back(*one);
      } else {
        rest.push_back(fault);
      }
    }
    if (together.size() < 2) return faults;
    const std::lock_guard alone(acting);
    if (is_stopping()) return {};
    const auto inject_all = [&, since = recorder.now()](const Evidence& /*stopped*/) {
      for (const Active& one : together) inject(one, since);
    };
    if (waits_at_a_sync(faults.front())) {
      inject_all({});
    } else {
      freeze(inject_all);
    }
    return rest;
  }

  void inject_alone(const Active& one) {
    if (one.aim.empty()) {
      Evidence none{.note = one.aim.why_none.empty() ? "no known leader" : one.aim.why_none};
      add_event(one.event, none);
      recorder.record(fault_event(one.fault, "injected", one.aim, none));
      say(fmt::format("skipped   #{} {}: {}", one.fault.id, words(one.fault, one.aim), none.note));
      return;
    }
    const std::lock_guard alone(acting);
    if (!is_stopping()) inject(one, recorder.now());
  }

  // Call it with `acting` held.
  void inject(const Active& one, std::chrono::nanoseconds since) {
    Evidence evidence = injector->inject(one.fault.id, one.fault.fault, one.aim);
    add_event(one.event, evidence);
    {
      const std::lock_guard lock(mutex);
      active.push_back(one);
    }
    recorder.record(fault_event(one.fault, "injected", one.aim, evidence, since));
    say(fmt::format("injected  #{} {}: {}", one.fault.id, words(one.fault, one.aim), words(evidence, false)));
  }

  // Call it with `acting` held.
  void freeze(const std::function<void(const Evidence&)>& meanwhile) {
    const std::vector<nemesis::Node> nodes = cluster.nodes();
    const Aim all{.nodes = {nodes.begin(), nodes.end()}, .grudge = {}};
    const nemesis::Pause pause{.selector = {.target = nemesis::NodeChoice::all}};
    try {
      meanwhile(injector->inject(nemesis::freeze_id, pause, all));
    } catch (...) {
      injector->heal(nemesis::freeze_id);
      throw;
    }
    injector->heal(nemesis::freeze_id);
  }

  void play() {
    for (const Schedule& faults : nemesis::compounds_of(schedule)) {
      if (!advance_to(began + faults.front().at)) return;
      if (faults.front().when) {
        await_event(faults);
      } else {
        strike_on_time(faults);
      }
    }
    advance_to(forever);
  }

  void heal_all() {
    waiting.give_up([this](const WaitingFaults::End& end) { skip(end); });
    std::vector<Active> last;
    while (std::optional<Active> due = take_due(forever)) {
      const bool may_stay = has_ceased() && nemesis::hurts(due->fault.fault) == nemesis::Hurts::nobody;
      if (may_stay) continue;
      if (nemesis::heals_last(due->fault.fault)) {
        last.push_back(std::move(*due));
      } else {
        heal(*due);
      }
    }
    for (const Active& one : last) heal(one);
    if (has_ceased()) return;
    const std::lock_guard alone(acting);
    if (const auto missing = injector->settle(settle_bound)) say(*missing);
  }

  bool has_ceased() {
    const std::lock_guard lock(mutex);
    return ceased;
  }

  void await_finish() {
    std::unique_lock lock(mutex);
    wake.wait(lock, [this] { return finishing; });
  }

  void run() {
    try {
      play();
      await_finish();
      heal_all();
    } catch (...) {
      const std::lock_guard lock(mutex);
      failure = std::current_exception();
    }
  }
};

NemesisPlayer::NemesisPlayer(nemesis::Schedule schedule, nemesis::Cluster& cluster,
                             std::unique_ptr<nemesis::Injector> injector, Recorder& recorder,
                             std::function<void(const std::string&)> say, ClusterStatus* statuses)
    : state_(new State{.schedule = std::move(schedule),
                       .cluster = cluster,
                       .recorder = recorder,
                       .say = std::move(say),
                       .injector = std::move(injector),
                       .statuses = statuses}) {}

NemesisPlayer::~NemesisPlayer() {
  finish();
}

void NemesisPlayer::start() {
  state_->began = Clock::now();
  state_->thread = std::thread([state = state_.get()] { state->run(); });
}

void NemesisPlayer::cease() {
  const std::lock_guard lock(state_->mutex);
  state_->ceased = true;
  state_->wake.notify_all();
}

void NemesisPlayer::finish() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->finishing = true;
  }
  state_->wake.notify_all();
  if (state_->thread.joinable()) state_->thread.join();
}

void NemesisPlayer::freeze_all(const std::function<void(const nemesis::Evidence&)>& meanwhile) {
  const std::lock_guard alone(state_->acting);
  state_->freeze(meanwhile);
}

std::vector<std::string> NemesisPlayer::active() const {
  const std::lock_guard lock(state_->mutex);
  std::vector<std::string> texts;
  for (const State::Active& one : state_->active) texts.push_back(words(one.fault, one.aim));
  return texts;
}

std::exception_ptr NemesisPlayer::failure() const {
  const std::lock_guard lock(state_->mutex);
  return state_->failure;
}

}  // namespace ordeal::harness
