#include "harness/scenario/player.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "harness/clients/client.h"
#include "harness/cluster/log_tail.h"
#include "harness/run/record/run_events.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

std::string evidence_text(const nemesis::Evidence& evidence) {
  std::string text;
  for (const auto& [name, count] : evidence.counts) {
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, name);
  }
  if (!evidence.note.empty()) text += (text.empty() ? "" : "; ") + evidence.note;
  std::ranges::replace(text, '_', ' ');
  return text;
}

// A fault without an effect proves nothing.
StepOutcome judge_evidence(const nemesis::Evidence& evidence) {
  if (evidence.effect) return passed(evidence_text(evidence));
  return {StepEnd::missed, evidence_text(evidence)};
}

// For a note that the target does not tell: whether it stands for the moment from which packets count (stage.h).
bool begins_stage(const Step& step) {
  const auto* note = std::get_if<Note>(&step.what);
  return note != nullptr && shown_by_wire(mentioned_in(note->value));
}

}  // namespace

ScenarioPlayer::ScenarioPlayer(World world)
    : world_(std::move(world)),
      observer_(world_.cluster.observer()),
      faults_(world_.cluster, world_.recorder, world_.target.corruptible),
      callers_(world_.target.client, world_.recorder) {
  for (const std::string& node : world_.cluster.all_nodes()) known_.nodes[node] = node;
  known_.nodes[std::string(nemesis::clients_name)] = nemesis::clients_name;
}

bool ScenarioPlayer::play(const Scenario& scenario) {
  searches_ = scenario.searches();
  if (watches_wire(scenario, world_.target))
    wire_.emplace(world_.cluster, world_.cluster.all_nodes(), [] { return Clock::now().time_since_epoch(); });
  for (const Step& step : scenario.steps) {
    const std::string skip = why_skipped(step, world_.target);
    if (!scenario.demands) bind_anyone(step);
    if (const auto* note = std::get_if<Note>(&step.what)) noted_[note->name] = Clock::now();
    StepOutcome outcome = skip.empty() ? play(step)
                          : begins_stage(step)
                              ? passed("not reported by the target; watching network traffic from this point instead")
                              : StepOutcome{StepEnd::skipped, skip};
    const bool is_tolerated = !scenario.demands || (scenario.explores && outcome.end == StepEnd::missed);
    if (outcome.failed() && is_tolerated) outcome.end = StepEnd::passed;
    if (outcome.end == StepEnd::violated && !on_course_) {
      outcome = {StepEnd::skipped, "an earlier step missed its state, so this invariant does not apply"};
    }
    if (outcome.end == StepEnd::timed_out && !must_end()) outcome = after_timeout(step, outcome.detail);
    if (world_.has_failed()) return true;  // the step may have been cut short, so its outcome proves nothing
    PlayedStep played = as_played(step, outcome);
    const bool interrupted = world_.interrupted();
    if (interrupted) {
      played.result = StepResult::failed;
      played.verdict = checker::Verdict::unknown;
      played.detail = "interrupted";
    }
    record(played);
    on_course_ = on_course_ && played.result != StepResult::failed;
    if (interrupted || outcome.ends_scenario()) return played.verdict == checker::Verdict::not_exercised;
  }
  return true;
}

// Binds the names of a step to some node or number beforehand, so that later steps can use them even if it fails.
void ScenarioPlayer::bind_anyone(const Step& step) {
  if (const auto* note = std::get_if<Note>(&step.what)) known_.notes.try_emplace(note->name, std::int64_t{0});
  const auto* await = std::get_if<Await>(&step.what);
  const auto* leader = await == nullptr ? nullptr : std::get_if<AwaitLeader>(&await->what);
  if (leader == nullptr) return;
  const std::vector<std::string> all = world_.cluster.nodes();
  std::size_t next = 0;
  known_.nodes.try_emplace(leader->leader, all[next++]);
  for (const std::string& name : leader->followers) known_.nodes.try_emplace(name, all[next++ % all.size()]);
}

void ScenarioPlayer::record(const PlayedStep& step) {
  world_.recorder.record(step_event(step));
  const std::string_view mark = step.verdict == checker::Verdict::not_exercised ? "MISSED: "
                                : step.result == StepResult::failed             ? "FAILED: "
                                : step.result == StepResult::skipped            ? "skipped: "
                                                                                : "";
  world_.say(
      fmt::format("{:4}  {}{}{}{}", step.line, step.text, step.detail.empty() ? "" : "  -> ", mark, step.detail));
}

void ScenarioPlayer::finish() {
  for (const std::string& name : faults_.to_heal()) faults_.heal(name);
  for (const std::string& node : faults_.paused()) faults_.resume(node);
  for (const std::string& node : faults_.down()) faults_.start(node);
  for (const std::string& node : removed_) world_.control.retire(node);
  callers_.await_all();
  // A learner need not serve, and the step that promotes or removes it may have been left out.
  if (searches_ || !on_course_) doubtful_.merge(learners_);
  if (!on_course_) doubtful_.merge(attempted_);
  for (const std::string& node : std::set(doubtful_)) settle(node);  // a copy, since settling changes the set
}

// It is unknown whether a change was made that was never answered. So the server is removed for certain; otherwise
// later steps would wait for it as a member.
void ScenarioPlayer::settle(const std::string& node) {
  play_one(Member{.change = Change::remove, .node = node, .ask = node, .within = 20s});
  if (removed_.contains(node)) world_.control.retire(node);
}

StepOutcome ScenarioPlayer::play(const Step& step) {
  return std::visit([this](const auto& what) { return play_one(what); }, step.what);
}

std::chrono::nanoseconds ScenarioPlayer::default_wait() const {
  return std::max<std::chrono::nanoseconds>(15s, world_.service_bound);
}

Observation ScenarioPlayer::poll(std::chrono::nanoseconds within, const std::function<Observation()>& look) const {
  const Clock::time_point began = Clock::now();
  for (;;) {
    Observation judged = look();
    const bool is_decided = judged.holds.value_or(false) || !judged.lacking.empty();
    if (is_decided || must_end() || Clock::now() > began + within) return judged;
    pause_in_step(began);
  }
}

StepOutcome ScenarioPlayer::play_one(const Await& await) {
  const Clock::time_point began = Clock::now();
  const std::chrono::nanoseconds within = await.within.value_or(default_wait());
  Observation judged =
      poll(within, [&] { return std::visit([&](const auto& what) { return look_for(what, began); }, await.what); });
  if (judged.holds == false && !must_end()) judged = look_for_a_silent_leader(await).value_or(judged);
  return judge_waiting(judged, await, within);
}

// Some servers (Consul's) do not tell their state while they wait for a peer that is stopped, and lead all the same. A
// search blames a cluster only for what its clients would notice, so it takes a silent node that serves for the leader.
std::optional<Observation> ScenarioPlayer::look_for_a_silent_leader(const Await& await) {
  const auto* wanted = std::get_if<AwaitLeader>(&await.what);
  if (!searches_ || wanted == nullptr || wanted->newly_elected) return std::nullopt;
  const std::set<std::string> except = nodes(wanted->except);
  for (const std::string& silent : observer_.unresponsive(except)) {
    const std::string as = "at " + silent;  // no name in a scenario contains a blank
    send(as, {.by = as, .at = silent, .f = "read"});
    if (callers_.answer(as).type != checker::EventType::ok) continue;
    Observation judged = bind(*wanted, silent, except);
    judged.seen += fmt::format("; {} serves reads but does not respond to the leader probe", silent);
    return judged;
  }
  return std::nullopt;
}

// Each look costs a connection to every node, and that is most of what a scenario costs. What has not come at once
// mostly waits for a timeout, so the pauses grow. A directed test needs its stages soon; a search gains more from the
// processor time, which goes to other clusters.
void ScenarioPlayer::pause_in_step(Clock::time_point began) const {
  const Clock::duration waited = Clock::now() - began;
  std::this_thread::sleep_for(searches_ ? std::clamp<Clock::duration>(waited / 3, 5ms, 40ms)
                                        : std::clamp<Clock::duration>(waited / 10, 5ms, 15ms));
}

Observation ScenarioPlayer::look_for(const AwaitLeader& await, WireTime /*since*/) {
  const std::set<std::string> except = nodes(await.except);
  const std::optional<std::string> leader = observer_.find_leader(except, await.newly_elected);
  if (leader) return bind(await, *leader, except);
  if (!await.newly_elected) return {.holds = false, .seen = "no node is the leader"};
  const std::vector<std::string> all = world_.cluster.nodes();
  const auto any = std::ranges::find_if(all, [&](const std::string& one) { return !except.contains(one); });
  bind(await, any == all.end() ? all.front() : *any, except);
  return {.holds = false, .seen = "no new leader was elected"};
}

Observation ScenarioPlayer::bind(const AwaitLeader& await, const std::string& leader,
                                 const std::set<std::string>& except) {
  known_.nodes[await.leader] = leader;
  std::string seen = fmt::format("{} is {}", await.leader, leader);
  auto name = await.followers.begin();
  for (const std::string& other : world_.cluster.nodes()) {
    if (other == leader || except.contains(other) || name == await.followers.end()) continue;
    seen += fmt::format(", {} is {}", *name, other);
    known_.nodes[*name++] = other;
  }
  if (name == await.followers.end()) return {.holds = true, .seen = seen};
  return {.lacking = fmt::format("too few nodes: none is left to bind to {}", *name)};
}

Observation ScenarioPlayer::look_for(const AwaitConditions& await, WireTime since) {
  std::vector<Condition> reported;
  for (const Condition& condition : await.conditions) {
    const std::optional<Stage> stage = stage_for(condition, world_.target);
    if (!stage) {
      reported.push_back(condition);
      continue;
    }
    Observation judged = look_for(*stage, since);
    if (!judged.holds.value_or(false)) return judged;
  }
  look(mentioned_in(reported));
  Observation judged = decide(reported, known_);
  if (judged.holds.value_or(false) && judged.seen.empty()) judged.seen = "inferred from network traffic";
  return judged;
}

Observation ScenarioPlayer::look_for(const Stage& stage, WireTime since) {
  const Names names(stage.nodes.begin(), stage.nodes.end());
  const AwaitedStage awaited{
      .kind = stage.kind, .nodes = nodes(names), .since = stage.since.empty() ? since : noted_.at(stage.since)};
  Observation judged = decide(awaited, wire_->traffic(), Clock::now());
  if (stage.kind != Stage::Kind::level || !judged.holds.value_or(false)) return judged;
  // A node that was just started hears the others before it serves.
  for (const auto& [node, view] : observer_.query(awaited.nodes, /*status=*/true, /*metrics=*/false)) {
    if (!view.silent.empty()) return {.holds = false, .seen = fmt::format("{} did not respond: {}", node, view.silent)};
  }
  return judged;
}

Observation ScenarioPlayer::look_for(const AwaitLine& await, WireTime /*since*/) {
  bool found = false;
  for (const std::filesystem::path& output : world_.cluster.outputs(node(await.node))) {
    found = found || LogTail(output, present_life(output)).wrote(await.line);
  }
  return {.holds = found, .seen = found ? "" : "the line is not in the node's log"};
}

void ScenarioPlayer::look(const Mentioned& mentioned) {
  std::set<std::string> asked;
  for (const std::string& name : mentioned.asked) asked.insert(node(name));
  known_.views = observer_.query(asked, /*status=*/!mentioned.fields.empty(), mentioned.metrics);
  const auto since_began = std::chrono::duration_cast<std::chrono::milliseconds>(world_.recorder.now());
  known_.notes[std::string(now_note)] = std::int64_t{since_began.count()};
}

StepOutcome ScenarioPlayer::play_one(const Assert& assertion) {
  look(mentioned_in(assertion.conditions));
  return judge_assertion(decide(assertion.conditions, known_), assertion);
}

StepOutcome ScenarioPlayer::play_one(const Note& note) {
  look(mentioned_in(note.value));
  const Observation judged = evaluate(note.value, known_);
  if (!judged.lacking.empty()) return {StepEnd::skipped, judged.lacking};  // and so is whatever asks for the note
  if (!judged.value) return {StepEnd::missed, judged.silent};
  known_.notes[note.name] = *judged.value;
  return passed(fmt::format("{} = {}", note.name, to_string(*judged.value)));
}

StepOutcome ScenarioPlayer::play_one(const Report& report) {
  look(mentioned_in(report.value));
  const Observation judged = evaluate(report.value, known_);
  if (!judged.value) return {StepEnd::skipped, judged.silent + judged.lacking};
  return passed(fmt::format("{}: {}", report.name, to_string(*judged.value)));
}

void ScenarioPlayer::send(const std::string& as, const Call& call) {
  const auto endpoint = [this](const std::string& name) {
    return Endpoint{.node = node(name), .address = world_.cluster.endpoint(node(name))};
  };
  std::vector<Endpoint> retry_at;
  for (const std::string& name : call.retry_at) retry_at.push_back(endpoint(name));
  callers_.send(as, call, endpoint(call.at), retry_at);
}

StepOutcome ScenarioPlayer::play_one(const Invoke& invoke) {
  const std::string as = "by " + invoke.call.by;  // no name in a scenario contains a blank
  const Clock::time_point began = Clock::now(), deadline = began + std::max(invoke.call.timeout, world_.service_bound);
  Call call = invoke.call;
  // The node that a step names may be losing its leadership, so a write is retried at the current leader.
  const bool asks_any_leader = call.f == "write" && world_.target.leader;
  // A search does not know who will still lead, so it waits at no single node for long.
  if (asks_any_leader && searches_) call.timeout = std::min<Clock::duration>(call.timeout, 2s);
  bool accepts_small_writes = false;
  for (int attempts = 1;; ++attempts) {
    send(as, call);
    const checker::Event completion = callers_.answer(as);
    // A target may limit the size of values. Retrying such a write for the whole bound would look like an outage.
    if (call.bytes > 0 && may_be_asked_again(invoke.expectation, completion)) {
      if (accepts_small_writes) {
        return {StepEnd::missed, fmt::format("the target accepts small writes, but not a value of {} bytes ({})",
                                             call.bytes, completion.error)};
      }
      accepts_small_writes = try_write().holds == true;
    }
    if (!is_asked_again(invoke.expectation, completion, attempts, Clock::now() > deadline) || must_end()) {
      return judge_return(invoke.expectation, completion, may_be_asked_again(invoke.expectation, completion));
    }
    if ((completion.error == not_leader && world_.target.leader) || asks_any_leader) {
      call.at = observer_.find_leader({}, false).value_or(node(invoke.call.at));
    }
    pause_in_step(began);
  }
}

StepOutcome ScenarioPlayer::play_one(const Send& to_send) {
  send(to_send.as, to_send.call);
  return passed("");
}

StepOutcome ScenarioPlayer::play_one(const Answer& answer) {
  return judge_return(answer.expectation, callers_.answer(answer.to));
}

StepOutcome ScenarioPlayer::play_one(const Drop& drop) {
  return passed(evidence_text(faults_.drop(drop.as, grudge_of(nodes(drop.from), nodes(drop.to), drop.both))));
}

StepOutcome ScenarioPlayer::play_one(const Delay& delay) {
  const nemesis::Grudge links = grudge_of(nodes(delay.from), nodes(delay.to), /*both=*/false);
  return passed(evidence_text(faults_.delay(delay, links)));
}

StepOutcome ScenarioPlayer::play_one(const Inject& inject) {
  return passed(evidence_text(faults_.strike(inject.as, inject.fault, nodes(inject.nodes))));
}

StepOutcome ScenarioPlayer::play_one(const Heal& heal) {
  std::string text;
  std::optional<StepOutcome> first_failure;  // heals all of them, even if one fails
  for (const std::string& name : heal.names.empty() ? faults_.to_heal() : heal.names) {
    const StepOutcome outcome = judge_evidence(faults_.heal(name));
    if (outcome.failed() && !first_failure) first_failure = outcome;
    text += fmt::format("{}{}", text.empty() ? "" : "; ", outcome.detail);
  }
  return first_failure.value_or(passed(text));
}

StepOutcome ScenarioPlayer::play_one(const Act& act) {
  std::string text;
  std::optional<StepOutcome> first_failure;  // a search goes on after it, and counts on the other nodes
  for (const std::string& name : act.nodes) {
    const StepOutcome outcome = act_on(act.action, node(name));
    if (outcome.failed() && !first_failure) first_failure = outcome;
    text += fmt::format("{}{}: {}", text.empty() ? "" : "; ", node(name), outcome.detail);
  }
  if (!act.lasting) return first_failure.value_or(passed(text));
  std::this_thread::sleep_for(*act.lasting);  // the duration is part of the step
  for (const std::string& name : act.nodes) faults_.resume(node(name));
  return first_failure.value_or(passed(text));
}

StepOutcome ScenarioPlayer::act_on(ProcessAction action, const std::string& at) {
  switch (action) {
    case ProcessAction::kill:
      return judge_evidence(faults_.kill(at, /*politely=*/false));
    case ProcessAction::stop:
      return judge_evidence(faults_.kill(at, /*politely=*/true));
    case ProcessAction::pause:
      return judge_evidence(faults_.pause(at));
    case ProcessAction::start:
      if (!faults_.down().contains(at)) return {StepEnd::missed, at + " was not down"};
      return passed(evidence_text(faults_.start(at)));
    case ProcessAction::resume:
      if (!faults_.paused().contains(at)) return {StepEnd::missed, at + " was not paused"};
      return passed(evidence_text(faults_.resume(at)));
  }
  return {};
}

std::string ScenarioPlayer::node(const std::string& name) const {
  return known_.nodes.at(name);
}

std::set<std::string> ScenarioPlayer::nodes(const Names& names) const {
  std::set<std::string> found;
  for (const std::string& name : names) found.insert(node(name));
  return found;
}

}  // namespace ordeal::harness
