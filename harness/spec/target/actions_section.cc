// The key `actions` of a target file.

#include <fmt/format.h>

#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

void describe_action_request(Keys& keys, SetupStep& step) {
  step.at_each = true;  // so each node has its own captured values
  describe_probe(keys, step.question, "specify the request with one of http, command or adapter", "POST");
  keys.add("within", step.within, a_duration(), "Time allowed for the request");
}

void describe_action_step(Keys& keys, SetupStep& step) {
  describe_action_request(keys, step);
  keys.add("matches", step.matches, a_node_pattern(), "Regular expression that the response must match");
  describe_captures(keys, step.captures);
  for (Capture& capture : step.captures) capture.secret = false;  // redacting a revision would garble all logs
}

void describe_action_evidence(Keys& keys, SetupStep& step) {
  describe_action_request(keys, step);
  if (keys.is_reading() && !keys.has("method")) step.question.request.method = "GET";
  step.captures = {{.name = "the evidence", .secret = false}};
  keys.add("changes", step.captures.front().matches, a_pattern_with_group(),
           "Regular expression whose first group is the value that the action changes", {.required = true});
}

}  // namespace

void describe_actions(Keys& keys, Target& target) {
  const auto type = a_section<ActionSpec>([&target](Keys& inner, ActionSpec& action) {
    const auto steps = a_list(a_section<SetupStep>(describe_action_step), R"([{http: "http://${ip}:80/compact"}])");
    inner.add("role", action.role, a_role_name(target), "Role at whose nodes the action runs",
              {.by_default = "the group under test"});
    inner.add("do", action.steps, steps, "Requests to send in order, once each", {.required = true});
    inner.add("undo", action.undo, steps, "Requests to send when the fault heals; they must be safe to repeat");
    inner.add("evidence", action.evidence, a_section<SetupStep>(describe_action_evidence),
              "Probe to send before and after `do`", {.by_default = "success counts as an effect"});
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
