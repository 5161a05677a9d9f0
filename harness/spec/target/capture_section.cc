// The values that setup steps capture, and their names.

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

using CaptureNames = std::set<std::string>;

void require_capture_name(const Entry& entry) {
  if (!re2::RE2::FullMatch(entry.key, R"([\w-]+)")) {
    refuse(entry.place, "capture",
           fmt::format("invalid name \"{}\"; use letters, digits, - and _", quotable(entry.key)));
  }
  const std::string variable = "${" + entry.key + "}";
  if (entry.key == "group" || entry.key == "group-size") return;  // a captured value hides these two
  // In a stored run, ${folder} means ${node-dir}.
  if (std::ranges::count(of_node.names, entry.key) > 0 ||
      CaptureNames{"here", "nodes", "peers", "folder"}.contains(entry.key)) {
    refuse(entry.place, "capture", fmt::format("{} is a built-in variable; choose another name", variable));
  }
}

CaptureNames capture_names(const YamlNode& target) {
  CaptureNames names;
  std::vector<YamlNode> steps;
  const auto add_steps = [&](const YamlNode& map, std::string_view key) {
    if (const YamlNode* list = find(map, key)) steps.insert(steps.end(), list->items.begin(), list->items.end());
  };
  add_steps(target, "setup");
  if (const YamlNode* actions = find(target, "actions")) {
    for (const Entry& action : actions->entries) {
      for (const char* key : {"do", "undo"}) add_steps(action.value, key);
    }
  }
  const YamlNode* backup = find(target, "backup");
  if (backup != nullptr) add_steps(*backup, "save");
  for (const YamlNode* rebuild : {find(target, "recover"), backup != nullptr ? find(*backup, "restore") : nullptr}) {
    if (rebuild == nullptr) continue;
    for (const char* key : {"before-start", "after-start"}) add_steps(*rebuild, key);
  }
  for (const YamlNode& step : steps) {
    const YamlNode* capture = find(step, "capture");
    if (capture == nullptr) continue;
    for (const Entry& entry : capture->entries) {
      require_capture_name(entry);
      names.insert(entry.key);
    }
  }
  return names;
}

void qualify_captures(YamlNode& node, const CaptureNames& names, const CaptureNames& shadowed) {
  std::string& text = node.text;
  for (std::size_t at = text.find("${"); at != std::string::npos; at = text.find("${", at)) {
    at += 2;
    const std::string name = text.substr(at, text.find_first_of(":}", at) - at);
    if (names.contains(name) && !shadowed.contains(name)) text.insert(at, captured_prefix);
    if (name.starts_with(captured_prefix) && !names.contains(name.substr(captured_prefix.size()))) {
      refuse(node.place, "", fmt::format("unknown variable ${{{}}}; capture it in a setup step", quotable(name)));
    }
  }
  for (YamlNode& item : node.items) qualify_captures(item, names, shadowed);
  for (Entry& entry : node.entries) qualify_captures(entry.value, names, shadowed);
}

void describe_capture(Keys& keys, Capture& capture) {
  keys.add("field", capture.field, a_string(), "JSON field or pointer", {.shorthand = true});
  keys.add("matches", capture.matches, a_pattern_with_group(),
           "Alternative to `field`: a regular expression whose first group is the value");
  keys.add("secret", capture.secret, a_boolean(), "Whether the value is a [secret](#secrets)");
  keys.reject_map_if(capture.field.empty() == capture.matches.empty(),
                     "the location of the value is missing or ambiguous; specify either field or matches");
}

}  // namespace

void describe_captures(Keys& keys, std::vector<Capture>& captures) {
  const auto capture = a_section<Capture>(describe_capture);
  const Given map =
      keys.add("capture", map_shape(capture), "[Values](target.md#captured-values) to take from the response");
  if (!map) return;
  for (const Entry& entry : entries_of(*map, "specify names and JSON fields, such as token: /auth/token"))
    captures.emplace_back(capture.read(setting_of(*map, entry))).name = entry.key;
}

YamlNode with_qualified_captures(YamlNode target) {
  const CaptureNames names = capture_names(target);
  const CaptureNames of_requests{"key", "value", "expected", "version", "endpoint", "port"};
  const YamlNode* client = find(target, "client");
  for (Entry& entry : target.entries) {
    qualify_captures(entry.value, names, client != nullptr && entry.key == client->text ? of_requests : CaptureNames());
  }
  return target;
}

}  // namespace ordeal::harness
