// The key `actions` of a target file.

#include <fmt/format.h>

#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

void describe_action_request(Keys& keys, SetupStep& step, const Allowed& allowed) {
  step.at_each = true;  // so each node has its own captured values
  describe_probe(keys, step.question, "specify the request with one of http, command or adapter", "POST", allowed);
  keys.add("within", step.within, a_duration(), "Time allowed for the request");
}

void describe_action_step(Keys& keys, SetupStep& step, const Allowed& allowed) {
  describe_action_request(keys, step, allowed);
  keys.add("matches", step.matches, a_node_pattern(), "Regular expression that the response must match");
  describe_captures(keys, step.captures);
  for (Capture& capture : step.captures) capture.secret = false;  // redacting a revision would garble all logs
}

void describe_action_probe(Keys& keys, SetupStep& step, const Allowed& allowed) {
  describe_action_request(keys, step, allowed);
  if (keys.is_reading() && !keys.has("method")) step.question.request.method = "GET";
}

void describe_action_points(Keys& keys, SetupStep& step, const Allowed& allowed) {
  describe_action_probe(keys, step, allowed);
  keys.add("matches", step.matches, a_pattern_with_group(),
           "Regular expression that matches once per failpoint; its first group is the name", {.required = true});
}

void describe_action_evidence(Keys& keys, SetupStep& step, const Allowed& allowed) {
  describe_action_probe(keys, step, allowed);
  step.captures = {{.name = "the evidence", .secret = false}};
  keys.add("changes", step.captures.front().matches, a_pattern_with_group(),
           "Regular expression whose first group is the value that the action changes", {.required = true});
}

void describe_action_hit(Keys& keys, SetupStep& step, const Allowed& allowed) {
  describe_action_probe(keys, step, allowed);
  keys.add("matches", step.matches, a_pattern(), "Regular expression that the response matches after a hit",
           {.required = true});
}

ValueType<SetupStep> an_action_request(void (*describe)(Keys&, SetupStep&, const Allowed&), const Allowed& allowed) {
  return a_section<SetupStep>([describe, allowed](Keys& keys, SetupStep& step) { describe(keys, step, allowed); });
}

}  // namespace

ValueType<std::vector<SetupStep>> an_action_step_list(const Allowed& allowed) {
  return a_list(an_action_request(describe_action_step, allowed), R"([{http: "http://${ip}:80/compact"}])");
}

void describe_actions(Keys& keys, Target& target) {
  const auto type = a_section<ActionSpec>([&target](Keys& inner, ActionSpec& action) {
    Allowed allowed = of_node;
    if (inner.has("points")) allowed.names.emplace_back("point");
    const auto steps = an_action_step_list(allowed);
    inner.add("role", action.role, a_role_name(target), "Role at whose nodes the action runs",
              {.by_default = "the group under test"});
    inner.add("do", action.steps, steps, "Requests to send in order, once each", {.required = true});
    inner.add("undo", action.undo, steps, "Requests to send when the fault heals; they must be safe to repeat");
    inner.add("evidence", action.evidence, an_action_request(describe_action_evidence, of_node),
              "Probe to send before and after `do`", {.by_default = "success counts as an effect"});
    inner.add("points", action.points, an_action_request(describe_action_points, of_node),
              "Probe that lists [failpoints](#failpoints); a random one becomes `${point}`");
    inner.reject_key_if(!inner.has("hit") && !inner.has("exits"),
                        "nothing would show that a failpoint was reached; add hit or exits");
    inner.add("hit", action.hit, an_action_request(describe_action_hit, allowed),
              "Probe to send before `undo`; the action had an effect if it succeeds");
    inner.add("exits", action.exits, a_pattern(),
              "Regular expression for the log line with which the node may crash; ordeal then restarts it");
    inner.reject_key_if(target.is_volatile, "a node with `storage: memory` cannot be restarted; remove this key");
    inner.reject_key_if(!action.points && action.exits.find("${point}") != std::string::npos,
                        "${point} requires the key points");
  });
  const Given map =
      keys.add("actions", map_shape(type), "[The system's own operations](topology.md#actions), to use as faults");
  if (!map) return;
  for (const Entry& entry : entries_of(*map, "specify names and requests, such as compact: {do: [...]}")) {
    if (!nemesis::is_program_name(entry.key))
      refuse(entry.place, map->path,
             fmt::format("invalid action name \"{}\"; use letters and digits", quotable(entry.key)));
    target.actions[entry.key] = type.read(setting_of(*map, entry));
  }
}

}  // namespace ordeal::harness
