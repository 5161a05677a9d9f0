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
#include "harness/run/fault_event.h"
#include "harness/run/waiting_faults.h"
#include "nemesis/inject/packet_watch.h"
#include "nemesis/plan/targets.h"

namespace ordeal::harness {
namespace {

using nemesis::Aim;
using nemesis::Evidence;
using nemesis::ScheduledFault;
using Clock = std::chrono::steady_clock;

constexpr Clock::time_point forever = Clock::time_point::max();
// The injector's id for freeze_all(). Faults of a schedule are numbered from 1.
constexpr std::uint64_t freeze_id = 0;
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
  std::string text = evidence.effect ? "effect" : final ? "NO effect" : "no effect yet";
  for (const auto& [name, count] : evidence.counts) text += fmt::format(", {} {}", name, count);
  if (!evidence.note.empty()) text += "; " + evidence.note;
  return text;
}

// Adds the event for which the fault had waited to what the fault did.
void add_event(const std::string& event, Evidence& evidence) {
  if (!event.empty()) evidence.note = evidence.note.empty() ? event : event + "; " + evidence.note;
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
  const StatusPoller* statuses;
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

  void await_event(const ScheduledFault& fault) {
    const EventWorld world{.cluster = cluster, .recorder = recorder, .statuses = statuses, .packets = *packets};
    waiting.add(fault, began + fault.at + fault.when->within, world, [this] { look_soon(); });
    say(fmt::format("waits     #{} {} for: {}", fault.id, nemesis::to_string(fault.fault),
                    nemesis::to_string(*fault.when)));
  }

  // Injects faults whose events have come, and gives up those whose time is over.
  void strike_at_events() {
    waiting.look([this](const WaitingFaults::End& end) { end.seen ? strike(end) : skip(end); });
  }

  void strike(const WaitingFaults::End& end) {
    const nemesis::Node& node = end.seen->node;
    const Aim found = aim_now(end.fault, node.empty() ? std::nullopt : std::optional(node));
    inject_at(end.fault, found, Clock::now() + end.fault.lasting, end.words);
  }

  void skip(const WaitingFaults::End& end) {
    recorder.record(fault_event(end.fault, "injected", {}, Evidence{.note = end.words}));
    say(fmt::format("skipped   #{} {}: {}", end.fault.id, nemesis::to_string(end.fault.fault), end.words));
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

  void inject(const ScheduledFault& fault) {
    const std::optional<Aim> found = aim(fault);
    if (found) inject_at(fault, *found, began + fault.at + fault.lasting, "");
  }

  void inject_at(const ScheduledFault& fault, const Aim& found, Clock::time_point heal_at, const std::string& event) {
    if (found.empty()) {
      Evidence none{
          .effect = false, .counts = {}, .note = found.why_none.empty() ? "nobody was known to lead" : found.why_none};
      add_event(event, none);
      recorder.record(fault_event(fault, "injected", found, none));
      say(fmt::format("skipped   #{} {}: {}", fault.id, words(fault, found), none.note));
      return;
    }
    const std::lock_guard alone(acting);
    if (is_stopping()) return;
    const std::chrono::nanoseconds since = recorder.now();
    Evidence evidence = injector->inject(fault.id, fault.fault, found);
    add_event(event, evidence);
    {
      const std::lock_guard lock(mutex);
      active.push_back({.fault = fault, .aim = found, .heal_at = heal_at, .event = event});
    }
    recorder.record(fault_event(fault, "injected", found, evidence, since));
    say(fmt::format("injected  #{} {}: {}", fault.id, words(fault, found), words(evidence, false)));
  }

  void play() {
    for (const ScheduledFault& fault : schedule) {
      if (!advance_to(began + fault.at)) return;
      if (fault.when) {
        await_event(fault);
      } else {
        inject(fault);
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
                             std::function<void(const std::string&)> say, const StatusPoller* statuses)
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
  nemesis::Injector& injector = *state_->injector;
  const std::vector<nemesis::Node> nodes = state_->cluster.nodes();
  const Aim all{.nodes = {nodes.begin(), nodes.end()}, .grudge = {}};
  const nemesis::Pause pause{.selector = {.target = nemesis::NodeChoice::all}};
  try {
    meanwhile(injector.inject(freeze_id, pause, all));
  } catch (...) {
    injector.heal(freeze_id);
    throw;
  }
  injector.heal(freeze_id);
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
