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

Executor::Executor(RunContext run, std::function<Traffic()> traffic)
    : run_(std::move(run)),
      progress_(
          run_.script, run_.target,
          {.status = [this](const nemesis::Nodes& nodes) { return run_.environment.status.query(nodes, true, false); },
           .traffic = std::move(traffic),
           .now = [this] { return run_.now() - run_start_; }}) {
  const int size = cluster_size(run_.target, run_.script.settings.nodes);
  for (const nemesis::Node& node : node_names(size + added_spares(run_.target, run_.script.settings.spares)))
    bindings_.nodes[node] = node;
  int number = 0;
  for (const nemesis::Node& spare : run_.environment.control.spares())
    bindings_.nodes[script::spare_name(++number)] = spare;
  bindings_.nodes.emplace(nemesis::clients_name, nemesis::clients_name);
}

bool Executor::run(Duration time_limit) {
  const Time began = run_.now();
  startup_looks_like_installation_ = all_members_logged(snapshot_install_activity);
  auditor_.start();
  for (std::span<const script::Step> rest = run_.script.steps; !rest.empty(); rest = rest.subspan(1)) {
    const bool has_no_group = run_.script.is_search() && run_.group_was_merged();
    if (run_.now() - began > time_limit || has_no_group) {
      // A directed test proves nothing without its last steps, whereas a search can end anywhere.
      const StepOutcome outcome{run_.script.is_search() ? StepEnd::skipped : StepEnd::missed,
                                has_no_group ? merged_note : "the time limit was reached"};
      const script::Step remainder{.action = {}, .text = fmt::format("the steps from line {}", rest.front().line)};
      run_.environment.recorder.record(step_event(as_recorded(remainder, outcome)));
      run_.environment.log(fmt::format("skipping {}: {}", remainder.text, outcome.detail));
      on_course_ = false;
      break;
    }
    auditor_.await_doubts();
    rest = rest.subspan(schedule_leading_faults(rest));
    if (rest.empty()) break;
    const std::string expected = expectation_words(rest.front(), run_.script, bindings_);
    const StepOutcome outcome = outcome_of(rest.front());
    const RunState state = run_.supervise();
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
    if (outcome.end == StepEnd::passed) audit_after(rest.front());
  }
  for (const auto& [activity, miss] : missed_activities_) {
    if (!seen_activities_.contains(activity)) record(miss);
  }
  return true;
}

// A step that must succeed ends a race. Other steps do not wait for an audit, since a delay could hide what they look
// for.
void Executor::audit_after(const script::Step& step) {
  const auto* await = std::get_if<script::Await>(&step.action);
  const auto* invoke = std::get_if<script::Invoke>(&step.action);
  const bool has_caught_up = await != nullptr && !await->may_not_happen &&
                             (script::awaited<script::Conditions>(step) || script::awaited<script::SameMembers>(step));
  const bool was_served = invoke != nullptr && invoke->expectation == script::Expectation();
  if (has_caught_up || was_served) auditor_.checkpoint(has_caught_up || invoke->call.f == "read");
}

StepOutcome Executor::execute(const script::CompareState& step) {
  nemesis::Nodes asked = nodes(step.nodes);
  std::erase_if(asked,
                [healthy = membership_.healthy_voters()](const nemesis::Node& one) { return !healthy.contains(one); });
  auditor_.stop();
  const StepOutcome outcome = auditor_.compare(step, asked);
  auditor_.start();
  return outcome;
}

void Executor::end_requests() {
  std::exchange(stop_bulk_, {}).request_stop();
  for (const auto& [name, response] : requests_) response.wait();
  for (const auto& result : bulk_results_) result.wait();
  named_faults_.clear();
}

bool Executor::all_members_logged(const std::string& activity) const {
  if (!run_.target.activities.contains(activity)) return false;
  const auto has_text = [&](const auto& log) { return LogTail(log).wrote(run_.target.activities.at(activity)); };
  return std::ranges::all_of(run_.environment.cluster.members(), [&](const nemesis::Node& member) {
    return std::ranges::any_of(run_.environment.cluster.outputs(member), has_text);
  });
}

// A search continues after it has missed an activity, but it cannot pass unless another attempt succeeds.
StepOutcome Executor::tolerate(const script::Step& step, const StepOutcome& outcome) {
  const auto* line = script::awaited<script::LogLine>(step);
  if (line == nullptr || !line->is_activity || std::get<script::Await>(step.action).may_not_happen)
    return passed(outcome.detail);
  missed_activities_.try_emplace(line->text,
                                 as_recorded(step, outcome, expectation_words(step, run_.script, bindings_)));
  return {StepEnd::skipped, outcome.detail};
}

StepOutcome Executor::outcome_of(const script::Step& step) {
  if (run_.script.is_search()) bind_defaults(step);
  progress_.before(step, bindings_);
  if (std::string why = script::why_skipped(step, run_.target); !why.empty()) return {StepEnd::skipped, std::move(why)};
  StepOutcome outcome = std::visit([this](const auto& action) { return execute(action); }, step.action);
  on_course_ = on_course_ && !auditor_.has_healed_faults();
  // No `heal` step may ever look at the effect of these.
  const auto* inject = std::get_if<script::Inject>(&step.action);
  if (inject != nullptr && !inject->name.empty() && (inject->duration || is_request_to_target(inject->fault))) {
    background_faults_[named_faults_.at(inject->name)] = &step;
  }
  // These hold on any course, and no later step can do without them.
  if (std::holds_alternative<script::Rebuild>(step.action) || std::holds_alternative<script::MoveMember>(step.action))
    return outcome.end == StepEnd::timed_out && !run_.must_end() ? probe_service(step, outcome.detail) : outcome;
  const bool is_tolerated = !run_.script.strict || (run_.script.exploratory && outcome.end == StepEnd::missed);
  if (outcome.failed() && outcome.end != StepEnd::violated && run_.group_was_merged())
    return {run_.script.is_search() ? StepEnd::skipped : StepEnd::missed, outcome.detail + "; " + merged_note};
  if (outcome.failed() && is_tolerated) return tolerate(step, outcome);
  if (outcome.end == StepEnd::violated && (!on_course_ || background_fault_was_missed())) {
    return {StepEnd::skipped, "an earlier step missed its state, so this invariant does not apply"};
  }
  if (outcome.end == StepEnd::violated && group_has_changed())
    return {StepEnd::unexpected,
            outcome.detail + "; this proves nothing, because the members or keys of the group changed"};
  if (outcome.end == StepEnd::violated && script::relies_on_inferred_leader(run_.script, run_.target)) {
    return {StepEnd::unexpected, outcome.detail + "; this proves nothing, because the leader was only inferred"};
  }
  return outcome.end == StepEnd::timed_out && !run_.must_end() ? probe_service(step, outcome.detail) : outcome;
}

// Whether the system has changed the group in a way that the script does not know. The lists may take a moment to show
// it.
bool Executor::group_has_changed() const {
  const auto differs = [this] {
    const nemesis::Nodes known =
        run_.faults.roster().voters.value_or(nemesis::Nodes(first_members_.begin(), first_members_.end()));
    return Observation{.holds = membership_.voters() != known ||
                                run_.environment.cluster.fate_of_group() != nemesis::GroupFate::intact};
  };
  return run_.target.groups && run_.poll(2s, differs).holds == true;
}

// Binds the names of a step beforehand, so that later steps can use them even if it fails.
void Executor::bind_defaults(const script::Step& step) {
  if (const auto* let = std::get_if<script::Let>(&step.action); let != nullptr && !run_.script.strict)
    bindings_.notes.try_emplace(let->name, std::int64_t{0});
  const auto* leader = script::awaited<script::Leader>(step);
  if (leader == nullptr) return;
  const std::vector<nemesis::Node> all = run_.environment.cluster.members();
  std::size_t next = 0;
  bindings_.nodes.try_emplace(leader->name, all[next++]);
  for (const std::string& name : leader->followers) bindings_.nodes.try_emplace(name, all[next++ % all.size()]);
}

void Executor::record(const ExecutedStep& step) const {
  if (step.line == 0) return;
  run_.environment.recorder.record(step_event(step));
  const std::string_view mark = step.verdict == checker::Verdict::not_exercised ? "MISSED: "
                                : step.result == StepResult::failed             ? "FAILED: "
                                : step.result == StepResult::skipped            ? "skipped: "
                                                                                : "";
  run_.environment.log(
      fmt::format("{:4}  {}{}{}{}", step.line, step.text, step.detail.empty() ? "" : "  -> ", mark, step.detail));
}

void Executor::finish() {
  auditor_.stop();
  stop_bulk_.request_stop();
  unhealed_ = run_.faults.heal_all();
  if (unhealed_) {
    run_.environment.log(*unhealed_);
    run_.environment.recorder.record(harness_event(unhealed_event, {{"what", *unhealed_}}));
    require_restored_membership();
  }
  if (on_course_ && !run_.script.is_search()) report_background_faults_without_effect();
  for (const nemesis::Node& node : run_.faults.roster().removed) run_.environment.control.retire(node);
  for (auto& [name, response] : std::exchange(requests_, {})) response.get();
  for (const auto& result : bulk_results_) result.get();
  // A learner need not serve, and the step that promotes or removes it may have been left out. A change that did not
  // commit during its step may have committed since.
  const nemesis::Nodes doubtful = membership_.give_up_on(
      /*includes_learners=*/run_.script.is_search() || !on_course_,
      on_course_ && membership_.has_rejected_changes() ? service_.committed_voters() : nemesis::Nodes());
  // A server that may or may not be a member is removed for certain, or the recovery would wait for it.
  for (const nemesis::Node& node : run_.group_was_merged() ? nemesis::Nodes() : doubtful) {
    const script::ChangeMember removal{
        .kind = script::ChangeMember::Kind::remove, .node = node, .at = node, .within = 20s};
    // A removed server may exit before the others know that its removal is committed. They then need its vote once
    // more.
    if (execute(removal).failed() && !run_.target.is_volatile && membership_.voters().contains(node) &&
        run_.environment.cluster.processes(node).empty()) {
      run_.environment.log(fmt::format("restarting {}, whose removal is undecided", node));
      run_.environment.cluster.start(node);
      execute(removal);
    }
    if (run_.faults.roster().removed.contains(node)) run_.environment.control.retire(node);
  }
  for (const FaultState& fault : run_.faults.active()) {
    if (!is_final_kill(fault.step.fault)) continue;
    for (const nemesis::Node& node : fault.aim.nodes) run_.environment.control.retire(node);
  }
}

StepOutcome Executor::execute(const script::Await& await) {
  if (std::holds_alternative<script::ClientsContinue>(await.what)) return service_.await_clients(await);
  // A scheduled fault has a time or a timeout of its own.
  const auto* fault = std::get_if<script::FaultInjected>(&await.what);
  const Duration within = await.within.value_or(fault != nullptr ? Duration::max() : run_.default_timeout);
  // The script continues with or without this fault, so its invariants do not depend on it.
  if (fault != nullptr && await.may_not_happen && run_.script.exploratory && named_faults_.contains(fault->name)) {
    background_faults_.erase(named_faults_.at(fault->name));
  }
  const auto* leader = std::get_if<script::Leader>(&await.what);
  // Only clients can show that an election exceeds the declared bound. They join late, since they would spoil a race.
  const bool needs_clients = leader != nullptr && !await.may_not_happen && run_.script.is_search() && load_is_paused_;
  const Time began = run_.now();
  Observation observed = run_.poll(within, [&] {
    if (needs_clients && load_is_paused_ && run_.now() - began > run_.service_bound / 3)
      execute(script::SwitchLoad{true});
    return std::visit([this](const auto& what) { return observe(what); }, await.what);
  });
  if (needs_clients && !load_is_paused_) execute(script::SwitchLoad{false});
  if (leader != nullptr && observed.holds == false) {
    if (await.may_not_happen || leader->newly_elected) {
      bind_any(*leader);
    } else if (!run_.must_end()) {
      observed = find_unresponsive_leader(*leader).value_or(observed);
    }
  }
  return outcome_of_wait(observed, await, within);
}

Observation Executor::observe(const script::Elapsed& elapsed) const {
  for (const Time end = run_.now() + elapsed.duration; run_.now() < end && !run_.must_end();) {
    run_.environment.scheduler.sleep(std::min<Duration>(end - run_.now(), 50ms));
  }
  return {.holds = true};
}

Observation Executor::observe(const script::Leader& wanted) {
  const nemesis::Nodes except = nodes(wanted.except);
  if (const auto leader = run_.environment.status.find_leader(except, wanted.newly_elected))
    return bind(wanted, *leader);
  // An excluded node may well lead, and so may one that does not respond.
  std::vector<nemesis::Node> asked = run_.environment.cluster.members();
  std::erase_if(asked, [&](const nemesis::Node& one) { return except.contains(one); });
  return {.holds = false,
          .seen = fmt::format("none of {} {} {} leader", fmt::join(asked, ", "),
                              run_.target.leader ? "reported being" : "could be inferred to be",
                              wanted.newly_elected ? "a new" : "the")};
}

// Later steps rely on the names being bound to different nodes, even if none of them leads.
void Executor::bind_any(const script::Leader& wanted) {
  const nemesis::Nodes except = nodes(wanted.except);
  const std::vector<nemesis::Node> all = run_.environment.cluster.members();
  const auto any = std::ranges::find_if(all, [&](const nemesis::Node& one) { return !except.contains(one); });
  bind(wanted, any == all.end() ? all.front() : *any);
}

// Some servers (Consul's) do not report their state while they wait for a paused peer, and lead all the same. A search
// blames a cluster only for what its clients would notice, so such a node counts as the leader if it serves.
std::optional<Observation> Executor::find_unresponsive_leader(const script::Leader& wanted) {
  if (!run_.script.is_search() || !sends_requests(run_.target)) return std::nullopt;
  for (const nemesis::Node& node : run_.environment.status.unresponsive(nodes(wanted.except))) {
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
  for (const nemesis::Node& other : run_.environment.cluster.members()) {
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
  if (run_.script.has_load && request != requests_.end() && request->second.wait_for(0s) == std::future_status::ready) {
    const checker::Event& completion = request->second.get();
    if (completion.type == checker::EventType::fail) return {.lacking = "the request failed: " + completion.error};
  }
  return progress_.check(progress, bindings_);
}

Observation Executor::observe(const script::LogLine& line) {
  if (line.is_activity && line.text == snapshot_install_activity && startup_looks_like_installation_) {
    return {.lacking =
                fmt::format("every node logged \"{}\" at its first start; give activities.{} a more specific text",
                            fmt::join(run_.target.activities.at(line.text), "\" or \""), line.text)};
  }
  for (const std::filesystem::path& log : run_.environment.cluster.outputs(node(line.node))) {
    const auto forced = line.is_activity ? forced_at_.find({line.text, log}) : forced_at_.end();
    LogTail tail(log, forced == forced_at_.end() ? present_life(log) : forced->second);
    if (!tail.wrote(line.is_activity ? run_.target.activities.at(line.text) : std::vector{line.text})) continue;
    if (line.is_activity) seen_activities_.insert(line.text);
    return {.holds = true};
  }
  if (!line.is_activity) return {.holds = false, .seen = "the line is not in the node's log"};
  const bool is_forced = std::ranges::any_of(forced_at_, [&](const auto& one) { return one.first.first == line.text; });
  const bool lacks_volume = is_forced && volume_of(run_.target, line.text).writes == 0;
  return {.holds = false,
          .seen = fmt::format(
              "{} has logged no {}{}", node(line.node), line.text,
              lacks_volume ? "; `force` added no writes, because the calibration has no value for it" : "")};
}

void Executor::query(const Mentioned& mentioned) {
  const nemesis::Nodes asked = nodes({mentioned.asked.begin(), mentioned.asked.end()});
  bindings_.views = run_.environment.status.query(asked, /*status=*/!mentioned.fields.empty(), mentioned.metrics);
  bindings_.notes[std::string(now_note)] = (run_.now() - run_start_) / 1ms;
}

StepOutcome Executor::execute(const script::Assert& assertion) {
  query(mentioned_in(assertion.conditions));
  return outcome_of_assertion(decide_in_words(assertion.conditions, bindings_), assertion);
}

StepOutcome Executor::execute(const script::Resources& step) {
  if (!resources_) resources_.emplace(run_.script, run_.target.growth, run_.environment);
  return resources_->execute(step, [this] { return run_.must_end(); });
}

StepOutcome Executor::execute(const script::Let& let) {
  if (!Capabilities(run_.target).can(mentioned_in(let.value))) {  // and yet the step was not skipped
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
