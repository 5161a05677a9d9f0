#include "harness/run/executor/executor.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "harness/record/logs/log_tail.h"
#include "harness/run/executor/step_words.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"

namespace ordeal::harness {

using namespace std::chrono_literals;

Executor::Executor(const script::Script& script, const Target& target, Context context)
    : script_(script),
      target_(target),
      environment_(std::move(context.environment)),
      faults_(context.faults),
      clients_(context.clients),
      supervise_(std::move(context.supervise)),
      progress_(
          script, target,
          {.status = [this](const nemesis::Nodes& nodes) { return environment_.status.query(nodes, true, false); },
           .traffic = std::move(context.traffic),
           .now = [this] { return now() - run_start_; }}) {
  const int size = cluster_size(target, script.settings.nodes);
  for (const nemesis::Node& node : node_names(size + added_spares(target, script.settings.spares)))
    bindings_.nodes[node] = node;
  int number = 0;
  for (const nemesis::Node& spare : environment_.control.spares())
    bindings_.nodes[script::spare_name(++number)] = spare;
  bindings_.nodes.emplace(nemesis::clients_name, nemesis::clients_name);
}

bool Executor::run(Duration time_limit) {
  const Time began = now();
  startup_looks_like_installation_ = all_members_logged(snapshot_install_activity);
  for (std::span<const script::Step> rest = script_.steps; !rest.empty(); rest = rest.subspan(1)) {
    const bool has_no_group = script_.is_search() && group_was_merged();
    if (now() - began > time_limit || has_no_group) {
      // A directed test proves nothing without its last steps, whereas a search can end anywhere.
      const StepOutcome outcome{script_.is_search() ? StepEnd::skipped : StepEnd::missed,
                                has_no_group ? merged_note : "the time limit was reached"};
      const script::Step remainder{.action = {}, .text = fmt::format("the steps from line {}", rest.front().line)};
      environment_.recorder.record(step_event(as_recorded(remainder, outcome)));
      environment_.log(fmt::format("skipping {}: {}", remainder.text, outcome.detail));
      on_course_ = false;
      break;
    }
    rest = rest.subspan(schedule_leading_faults(rest));
    if (rest.empty()) break;
    const std::string expected = expectation_words(rest.front(), script_, bindings_);
    const StepOutcome outcome = outcome_of(rest.front());
    const RunState state = supervise_();
    if (state == RunState::decided) return true;  // the step may have been cut short, so its outcome proves nothing
    ExecutedStep step = as_recorded(rest.front(), outcome, expected);
    if (state == RunState::interrupted) {
      step.result = StepResult::failed;
      step.verdict = checker::Verdict::unknown;
      step.detail = "interrupted";
      step.expected.clear();
    }
    record(step);
    on_course_ = on_course_ && step.result != StepResult::failed;
    if (state == RunState::interrupted || outcome.end == StepEnd::finished) return true;
    if (outcome.ends_script()) return step.verdict == checker::Verdict::not_exercised;
  }
  for (const auto& [activity, miss] : missed_activities_) {
    if (!seen_activities_.contains(activity)) record(miss);
  }
  return true;
}

bool Executor::all_members_logged(const std::string& activity) const {
  if (!target_.activities.contains(activity)) return false;
  const auto has_text = [&](const auto& log) { return LogTail(log).wrote(target_.activities.at(activity)); };
  return std::ranges::all_of(environment_.cluster.members(), [&](const nemesis::Node& member) {
    return std::ranges::any_of(environment_.cluster.outputs(member), has_text);
  });
}

// A search continues after it has missed an activity, but it cannot pass unless another attempt succeeds.
StepOutcome Executor::tolerate(const script::Step& step, const StepOutcome& outcome) {
  const auto* line = script::awaited<script::LogLine>(step);
  if (line == nullptr || !line->is_activity || std::get<script::Await>(step.action).may_not_happen)
    return passed(outcome.detail);
  missed_activities_.try_emplace(line->text, as_recorded(step, outcome, expectation_words(step, script_, bindings_)));
  return {StepEnd::skipped, outcome.detail};
}

StepOutcome Executor::outcome_of(const script::Step& step) {
  if (script_.is_search()) bind_defaults(step);
  progress_.before(step, bindings_);
  if (std::string why = script::why_skipped(step, target_); !why.empty()) return {StepEnd::skipped, std::move(why)};
  StepOutcome outcome = std::visit([this](const auto& action) { return execute(action); }, step.action);
  // No `heal` step may ever look at the effect of these.
  const auto* inject = std::get_if<script::Inject>(&step.action);
  if (inject != nullptr && !inject->name.empty() && (inject->duration || is_request_to_target(inject->fault))) {
    background_faults_[named_faults_.at(inject->name)] = &step;
  }
  // These hold on any course, and no later step can do without them.
  if (std::holds_alternative<script::Rebuild>(step.action) || std::holds_alternative<script::MoveMember>(step.action))
    return outcome.end == StepEnd::timed_out && !must_end() ? probe_service(step, outcome.detail) : outcome;
  const bool is_tolerated = !script_.strict || (script_.exploratory && outcome.end == StepEnd::missed);
  if (outcome.failed() && outcome.end != StepEnd::violated && group_was_merged())
    return {script_.is_search() ? StepEnd::skipped : StepEnd::missed, outcome.detail + "; " + merged_note};
  if (outcome.failed() && is_tolerated) return tolerate(step, outcome);
  if (std::holds_alternative<script::CompareState>(step.action)) return outcome;  // it holds on any course
  if (outcome.end == StepEnd::violated && (!on_course_ || background_fault_was_missed())) {
    return {StepEnd::skipped, "an earlier step missed its state, so this invariant does not apply"};
  }
  if (outcome.end == StepEnd::violated && group_has_changed())
    return {StepEnd::unexpected,
            outcome.detail + "; this proves nothing, because the members or keys of the group changed"};
  if (outcome.end == StepEnd::violated && script::relies_on_inferred_leader(script_, target_)) {
    return {StepEnd::unexpected, outcome.detail + "; this proves nothing, because the leader was only inferred"};
  }
  return outcome.end == StepEnd::timed_out && !must_end() ? probe_service(step, outcome.detail) : outcome;
}

// Whether the system has changed the group in a way that the script does not know. The lists may take a moment to show
// it.
bool Executor::group_has_changed() const {
  const auto differs = [this] {
    const nemesis::Nodes known =
        faults_.roster().voters.value_or(nemesis::Nodes(first_members_.begin(), first_members_.end()));
    return Observation{.holds =
                           voters() != known || environment_.cluster.fate_of_group() != nemesis::GroupFate::intact};
  };
  return target_.groups && poll(2s, differs).holds == true;
}

// Binds the names of a step beforehand, so that later steps can use them even if it fails.
void Executor::bind_defaults(const script::Step& step) {
  if (const auto* let = std::get_if<script::Let>(&step.action); let != nullptr && !script_.strict)
    bindings_.notes.try_emplace(let->name, std::int64_t{0});
  const auto* leader = script::awaited<script::Leader>(step);
  if (leader == nullptr) return;
  const std::vector<nemesis::Node> all = environment_.cluster.members();
  std::size_t next = 0;
  bindings_.nodes.try_emplace(leader->name, all[next++]);
  for (const std::string& name : leader->followers) bindings_.nodes.try_emplace(name, all[next++ % all.size()]);
}

void Executor::record(const ExecutedStep& step) const {
  if (step.line == 0) return;
  environment_.recorder.record(step_event(step));
  const std::string_view mark = step.verdict == checker::Verdict::not_exercised ? "MISSED: "
                                : step.result == StepResult::failed             ? "FAILED: "
                                : step.result == StepResult::skipped            ? "skipped: "
                                                                                : "";
  environment_.log(
      fmt::format("{:4}  {}{}{}{}", step.line, step.text, step.detail.empty() ? "" : "  -> ", mark, step.detail));
}

void Executor::finish() {
  stop_bulk_.request_stop();
  unhealed_ = faults_.heal_all();
  if (unhealed_) {
    environment_.log(*unhealed_);
    environment_.recorder.record(harness_event(unhealed_event, {{"what", *unhealed_}}));
    require_restored_membership();
  }
  if (on_course_ && !script_.is_search()) report_background_faults_without_effect();
  for (const nemesis::Node& node : faults_.roster().removed) environment_.control.retire(node);
  for (auto& [name, response] : std::exchange(requests_, {})) response.get();
  for (const auto& result : bulk_results_) result.get();
  // A learner need not serve, and the step that promotes or removes it may have been left out.
  if (script_.is_search() || !on_course_) doubtful_.merge(learners_);
  // A change that did not commit during its step may have committed since.
  if (on_course_ && !attempted_.empty()) {
    for (const nemesis::Node& voter : committed_voters()) attempted_.erase(voter);
  }
  doubtful_.merge(attempted_);
  // A server that may or may not be a member is removed for certain, or the recovery would wait for it.
  for (const nemesis::Node& node : group_was_merged() ? nemesis::Nodes() : doubtful_) {
    const script::ChangeMember removal{
        .kind = script::ChangeMember::Kind::remove, .node = node, .at = node, .within = 20s};
    // A removed server may exit before the others know that its removal is committed. They then need its vote once
    // more.
    if (execute(removal).failed() && !target_.is_volatile && voters().contains(node) &&
        environment_.cluster.processes(node).empty()) {
      environment_.log(fmt::format("restarting {}, whose removal is undecided", node));
      environment_.cluster.start(node);
      execute(removal);
    }
    if (faults_.roster().removed.contains(node)) environment_.control.retire(node);
  }
}

Observation Executor::poll(Duration within, const std::function<Observation()>& observe) const {
  for (const Time began = now();; back_off(began)) {
    Observation observed = observe();
    if (observed.holds == true || !observed.lacking.empty() || must_end() || now() - began > within) return observed;
  }
}

// Polling is most of what a script costs. A state that does not come at once usually waits for a timeout of the target,
// so the pauses grow. A directed test must react quickly; a search gains more from leaving the CPU to other runs.
void Executor::back_off(Time began) const {
  const Duration waited = now() - began;
  environment_.scheduler.sleep(script_.is_search() ? std::clamp<Duration>(waited / 3, 5ms, 40ms)
                                                   : std::clamp<Duration>(waited / 10, 5ms, 15ms));
}

StepOutcome Executor::execute(const script::Await& await) {
  if (std::holds_alternative<script::ClientsContinue>(await.what)) return await_clients(await);
  // A scheduled fault has a time or a timeout of its own.
  const auto* fault = std::get_if<script::FaultInjected>(&await.what);
  const Duration within = await.within.value_or(fault != nullptr ? Duration::max() : default_timeout_);
  // The script continues with or without this fault, so its invariants do not depend on it.
  if (fault != nullptr && await.may_not_happen && script_.exploratory && named_faults_.contains(fault->name)) {
    background_faults_.erase(named_faults_.at(fault->name));
  }
  const auto* leader = std::get_if<script::Leader>(&await.what);
  // Only clients can show that an election exceeds the declared bound. They join late, since they would spoil a race.
  const bool needs_clients = leader != nullptr && !await.may_not_happen && script_.is_search() && load_is_paused_;
  const Time began = now();
  Observation observed = poll(within, [&] {
    if (needs_clients && load_is_paused_ && now() - began > service_bound_ / 3) execute(script::SwitchLoad{true});
    return std::visit([this](const auto& what) { return observe(what); }, await.what);
  });
  if (needs_clients && !load_is_paused_) execute(script::SwitchLoad{false});
  if (leader != nullptr && observed.holds == false) {
    if (await.may_not_happen || leader->newly_elected) {
      bind_any(*leader);
    } else if (!must_end()) {
      observed = find_unresponsive_leader(*leader).value_or(observed);
    }
  }
  return outcome_of_wait(observed, await, within);
}

Observation Executor::observe(const script::Elapsed& elapsed) const {
  for (const Time end = now() + elapsed.duration; now() < end && !must_end();) {
    environment_.scheduler.sleep(std::min<Duration>(end - now(), 50ms));
  }
  return {.holds = true};
}

Observation Executor::observe(const script::Leader& wanted) {
  const nemesis::Nodes except = nodes(wanted.except);
  if (const auto leader = environment_.status.find_leader(except, wanted.newly_elected)) return bind(wanted, *leader);
  // An excluded node may well lead, and so may one that does not respond.
  std::vector<nemesis::Node> asked = environment_.cluster.members();
  std::erase_if(asked, [&](const nemesis::Node& one) { return except.contains(one); });
  return {.holds = false,
          .seen = fmt::format("none of {} {} {} leader", fmt::join(asked, ", "),
                              target_.leader ? "reported being" : "could be inferred to be",
                              wanted.newly_elected ? "a new" : "the")};
}

// Later steps rely on the names being bound to different nodes, even if none of them leads.
void Executor::bind_any(const script::Leader& wanted) {
  const nemesis::Nodes except = nodes(wanted.except);
  const std::vector<nemesis::Node> all = environment_.cluster.members();
  const auto any = std::ranges::find_if(all, [&](const nemesis::Node& one) { return !except.contains(one); });
  bind(wanted, any == all.end() ? all.front() : *any);
}

// Some servers (Consul's) do not report their state while they wait for a paused peer, and lead all the same. A search
// blames a cluster only for what its clients would notice, so such a node counts as the leader if it serves.
std::optional<Observation> Executor::find_unresponsive_leader(const script::Leader& wanted) {
  if (!script_.is_search() || !sends_requests(target_)) return std::nullopt;
  for (const nemesis::Node& node : environment_.status.unresponsive(nodes(wanted.except))) {
    if (send({.at = node, .f = "read", .recorded = false}).get().type != checker::EventType::ok) continue;
    Observation observed = bind(wanted, node);
    observed.seen += fmt::format("; {} serves reads but does not respond to the leader probe", node);
    return observed;
  }
  return std::nullopt;
}

Observation Executor::bind(const script::Leader& wanted, const nemesis::Node& leader) {
  const nemesis::Nodes except = nodes(wanted.except);
  bindings_.nodes[wanted.name] = leader;
  std::string seen = fmt::format("{} is {}", wanted.name, leader);
  auto name = wanted.followers.begin();
  for (const nemesis::Node& other : environment_.cluster.members()) {
    if (other == leader || except.contains(other) || name == wanted.followers.end()) continue;
    seen += fmt::format(", {} is {}", *name, other);
    bindings_.nodes[*name++] = other;
  }
  if (name == wanted.followers.end()) return {.holds = true, .seen = seen};
  return {.lacking = fmt::format("too few nodes: none is left to bind to {}", *name)};
}

Observation Executor::observe(const script::Conditions& conditions) {
  std::vector<Condition> reported;
  for (const Condition& condition : conditions.all) {
    const std::optional<Observation> inferred = progress_.infer(condition, bindings_);
    if (inferred && inferred->holds != true) return *inferred;
    if (!inferred) reported.push_back(condition);
  }
  if (reported.empty()) return {.holds = true, .seen = "inferred from network traffic"};
  const Mentioned mentioned = mentioned_in(reported);
  query(mentioned);
  Observation observed = decide_in_words(reported, bindings_);
  // Some servers respond without any field while they start or elect a leader.
  for (const auto& [name, view] : bindings_.views) {
    if (!observed.lacking.empty() && !mentioned.fields.empty() && view.silent.empty() && view.status.empty())
      return {.silent = name + " reported an empty status"};
  }
  return observed;
}

// The entries of other clients must not be mistaken for a request that was rejected.
Observation Executor::observe(const script::Progress& progress) {
  const auto request = requests_.find(progress.subject);
  if (script_.has_load && request != requests_.end() && request->second.wait_for(0s) == std::future_status::ready) {
    const checker::Event& completion = request->second.get();
    if (completion.type == checker::EventType::fail) return {.lacking = "the request failed: " + completion.error};
  }
  return progress_.check(progress, bindings_);
}

Observation Executor::observe(const script::LogLine& line) {
  if (line.is_activity && line.text == snapshot_install_activity && startup_looks_like_installation_) {
    return {.lacking =
                fmt::format("every node logged \"{}\" at its first start; give activities.{} a more specific text",
                            fmt::join(target_.activities.at(line.text), "\" or \""), line.text)};
  }
  for (const std::filesystem::path& log : environment_.cluster.outputs(node(line.node))) {
    const auto forced = line.is_activity ? forced_at_.find({line.text, log}) : forced_at_.end();
    LogTail tail(log, forced == forced_at_.end() ? present_life(log) : forced->second);
    if (!tail.wrote(line.is_activity ? target_.activities.at(line.text) : std::vector{line.text})) continue;
    if (line.is_activity) seen_activities_.insert(line.text);
    return {.holds = true};
  }
  if (!line.is_activity) return {.holds = false, .seen = "the line is not in the node's log"};
  const bool is_forced = std::ranges::any_of(forced_at_, [&](const auto& one) { return one.first.first == line.text; });
  const bool lacks_volume = is_forced && volume_of(target_, line.text).writes == 0;
  return {.holds = false,
          .seen = fmt::format(
              "{} has logged no {}{}", node(line.node), line.text,
              lacks_volume ? "; `force` added no writes, because the calibration has no value for it" : "")};
}

void Executor::query(const Mentioned& mentioned) {
  const nemesis::Nodes asked = nodes({mentioned.asked.begin(), mentioned.asked.end()});
  bindings_.views = environment_.status.query(asked, /*status=*/!mentioned.fields.empty(), mentioned.metrics);
  bindings_.notes[std::string(now_note)] = (now() - run_start_) / 1ms;
}

StepOutcome Executor::execute(const script::Assert& assertion) {
  query(mentioned_in(assertion.conditions));
  return outcome_of_assertion(decide_in_words(assertion.conditions, bindings_), assertion);
}

StepOutcome Executor::execute(const script::Resources& step) {
  if (!resources_) resources_.emplace(script_, target_.growth, environment_);
  return resources_->execute(step, [this] { return must_end(); });
}

StepOutcome Executor::execute(const script::Let& let) {
  if (!Capabilities(target_).can(mentioned_in(let.value))) {  // and yet the step was not skipped
    return passed("not reported by the target; watching network traffic from this point instead");
  }
  query(mentioned_in(let.value));
  const Observation observed = evaluate(let.value, bindings_);
  if (!observed.lacking.empty()) return {StepEnd::skipped, observed.lacking};  // and so is whatever reads the variable
  if (!observed.value) return {let.only_reports ? StepEnd::skipped : StepEnd::missed, observed.silent};
  if (!let.only_reports) bindings_.notes[let.name] = *observed.value;
  return passed(let.name + (let.only_reports ? ": " : " = ") + to_string(*observed.value));
}

nemesis::Nodes Executor::nodes(const script::Names& names) const {
  nemesis::Nodes found;
  for (const std::string& name : names) found.insert(node(name));
  return found;
}

}  // namespace ordeal::harness
