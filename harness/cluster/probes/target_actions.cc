// Performs and undoes the target's `actions`, including those that enable a failpoint.

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/replace.hpp>

#include <algorithm>

#include "harness/cluster/probes/target_control.h"
#include "harness/record/redaction/printable.h"
#include "harness/text/json_field.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

SetupStep with_point(SetupStep step, const std::string& point) {
  ProbeSpec& probe = step.question;
  for (std::string* text : {&probe.request.url, &probe.request.body, &probe.send})
    boost::replace_all(*text, "${point}", point);
  for (std::string& argument : probe.command) boost::replace_all(argument, "${point}", point);
  for (HeaderTemplate& header : probe.request.headers) boost::replace_all(header.value, "${point}", point);
  boost::replace_all(step.matches, "${point}", RE2::QuoteMeta(point));
  return step;
}

std::string crash_pattern(const ActionSpec& declared, const std::string& point) {
  return boost::replace_all_copy(declared.exits, "${point}", RE2::QuoteMeta(point));
}

// No other fault heals while a request waits, so one to a paused node could only time out.
bool is_paused(const NodeProcesses& nodes, const nemesis::Node& node) {
  return std::ranges::count(nodes.processes(node), nemesis::ProcessState::stopped, nemesis::state_of) > 0;
}

}  // namespace

std::map<std::string, std::string> TargetControl::actions() const {
  std::map<std::string, std::string> roles;
  for (const auto& [name, action] : target_.actions) roles[name] = action.role;
  return roles;
}

nemesis::Reply TargetControl::run_steps(const std::vector<SetupStep>& steps, const nemesis::PerformedAction& action) {
  for (const SetupStep& step : steps) {
    const std::string why =
        nodes_.try_step_and_wait(action.node, with_point(step, action.point), std::chrono::ceil<Within>(step.within));
    if (!why.empty()) return {.accepted = false, .said = why};
  }
  return {.accepted = true, .said = "succeeded"};
}

nemesis::Reply TargetControl::run_with_evidence(const nemesis::PerformedAction& action) {
  const ActionSpec& declared = target_.actions.at(action.name);
  if (!declared.evidence) return run_steps(declared.steps, action);
  SetupStep probe = *declared.evidence;
  const std::string& name = probe.captures.front().name += " of " + action.name;
  if (nemesis::Reply reply = run_steps({probe}, action); !reply.accepted)
    return {.said = "not sent, because `evidence` failed beforehand: " + reply.said};
  const std::string before = nodes_.variables(action.node).captured(name).value();
  std::vector<SetupStep> steps = declared.steps;
  steps.push_back(probe);
  if (nemesis::Reply reply = run_steps(steps, action); !reply.accepted) return reply;
  const std::string after = nodes_.variables(action.node).captured(name).value();
  return {.accepted = before != after,
          .said = printable(fmt::format("the evidence went from {} to {}", before, after))};
}

nemesis::Reply TargetControl::choose_point(nemesis::PerformedAction& action, std::uint64_t seed) const {
  static const RE2 plain_name(R"(\w[\w./:-]{0,199})");  // it needs no escaping in a URL, in JSON or in a shell
  const SetupStep& probe = target_.actions.at(action.name).points.value();
  const ProbeResponse response = ask(probe.question, action.node, {}, std::chrono::ceil<Within>(probe.within));
  if (const std::string why = why_not(response, probe.status, ""); !why.empty())
    return {.said = "`points` failed: " + why};
  std::vector<std::string> points;
  re2::StringPiece rest(response.body);
  std::size_t left = rest.size();
  for (std::string name; RE2::FindAndConsume(&rest, compiled_pattern(probe.matches), &name) && rest.size() < left;
       left = rest.size()) {
    if (RE2::FullMatch(name, plain_name)) points.push_back(name);
  }
  if (points.empty())
    return {.said = "`points` found no name in the response: " + printable_answer(response.body, 120)};
  std::ranges::sort(points);
  constexpr std::uint64_t stream = 0xfa11901;  // independent of the choice of the node
  action.point = nemesis::Draw(seed ^ stream).one_of(points);
  return {.accepted = true};
}

nemesis::PerformedAction TargetControl::perform(const std::string& name, const nemesis::Node& at, std::uint64_t seed) {
  const ActionSpec& declared = target_.actions.at(name);
  nemesis::PerformedAction action{.name = name, .node = at, .earlier_exits = nodes_.exits().size()};
  if (declared.points) {
    action.reply = choose_point(action, seed);
    if (!action.reply.accepted) return action;
  }
  if (!declared.exits.empty()) nodes_.expect_crash(at, declared.role, crash_pattern(declared, action.point));
  const bool could_begin = !nodes_.end_of(at) && !is_paused(nodes_, at);
  action.reply = run_with_evidence(action);
  // A crash in the middle of an action is what a test of that action looks for.
  if (!action.reply.accepted && could_begin && declared.exits.empty() && !declared.hit &&
      (nodes_.await_exit(at, std::chrono::milliseconds(100)) || !exits_since(action).empty()))
    action.reply = {.accepted = true, .said = "interrupted by the node's exit: " + action.reply.said};
  if (const std::lock_guard lock(mutex_); action.reply.accepted) enabled_points_.emplace(at, action.point);
  return action;
}

std::vector<NodeExit> TargetControl::exits_since(const nemesis::PerformedAction& action) const {
  std::vector<NodeExit> exits = nodes_.exits();
  exits.erase(exits.begin(), exits.begin() + static_cast<std::ptrdiff_t>(action.earlier_exits));
  std::erase_if(exits, [&](const NodeExit& exit) { return exit.node != action.node; });
  return exits;
}

nemesis::Reply TargetControl::effect_of(const nemesis::PerformedAction& action) {
  const ActionSpec& declared = target_.actions.at(action.name);
  if ((declared.exits.empty() && !declared.hit) || (declared.points && action.point.empty())) return action.reply;
  for (const NodeExit& exit : exits_since(action)) {
    if (!exit.expected || exit.last_lines.empty() || !exit.declared_message.empty() || declared.exits.empty()) continue;
    if (RE2::PartialMatch(exit.last_lines.front(), compiled_pattern(crash_pattern(declared, action.point))))
      return {.accepted = true, .said = "the node crashed as expected: " + exit.last_lines.front()};
  }
  if (!action.reply.accepted) return action.reply;
  if (is_paused(nodes_, action.node)) return {.said = "the node is paused, so a hit is unknown"};
  const bool was_hit = declared.hit && run_steps({*declared.hit}, action).accepted;
  return {.accepted = was_hit,
          .said = fmt::format("{} was {}hit", declared.points ? action.point : "the failpoint", was_hit ? "" : "not ")};
}

nemesis::Reply TargetControl::undo(const nemesis::PerformedAction& action) {
  const ActionSpec& declared = target_.actions.at(action.name);
  if (declared.points && action.point.empty()) return {.accepted = true};
  if (declared.points && is_paused(nodes_, action.node)) return {.said = "the node is paused"};
  std::vector<SetupStep> steps = declared.undo;
  // Such a step is skipped if it uses a value that an interrupted action did not capture.
  for (SetupStep& step : steps) step.when = SetupStep::When::each_start;
  nemesis::Reply reply = run_steps(steps, action);
  if (declared.exits.empty() && !declared.hit) return reply;
  // A server may reject the request for a failpoint that is not enabled, for example after a restart.
  const bool responds = reply.accepted || !declared.points || run_steps({*declared.points}, action).accepted;
  const std::lock_guard lock(mutex_);
  reply.accepted |=
      !exits_since(action).empty() || (responds && !enabled_points_.contains({action.node, action.point}));
  if (reply.accepted) enabled_points_.erase({action.node, action.point});
  return reply;
}

bool TargetControl::restart_crashed() {
  if (std::ranges::all_of(target_.actions, [](const auto& action) { return action.second.exits.empty(); }))
    return false;
  nodes_.restart_after_expected_crashes();
  return true;
}

}  // namespace ordeal::harness
