#include "harness/config/behaviors_section.h"

#include <fmt/format.h>

#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/config/plain_text.h"

namespace ordeal::harness {
namespace {

const std::initializer_list<std::pair<std::string_view, bool ClientBehaviors::*>> behavior_names{
    {"retry", &ClientBehaviors::retry},
    {"pipeline", &ClientBehaviors::pipeline},
    {"abandon", &ClientBehaviors::abandon}};

}  // namespace

std::optional<ClientBehaviors> behaviors_of(const Setting& setting) {
  if (is_the_word(setting, "auto")) return std::nullopt;
  ClientBehaviors behaviors;
  for (const Setting& item : items_or_none_of(setting, "[retry, pipeline, abandon]"))
    behaviors.*choice_of(item, "client behavior", behavior_names) = true;
  return behaviors;
}

std::string behaviors_text(const std::optional<ClientBehaviors>& behaviors) {
  if (!behaviors) return "auto";
  std::vector<std::string> names;
  for (const auto& [name, flag] : behavior_names) {
    if ((*behaviors).*flag) names.emplace_back(name);
  }
  return yaml_list(names);
}

std::string why_behaviors_unsupported(const std::optional<ClientBehaviors>& behaviors, const Target& target) {
  if (behaviors && behaviors->abandon && target.client.kind == ClientKind::adapter)
    return fmt::format("client-behaviors: target {} uses an adapter, which does not support abandon", target.name);
  if (!behaviors || !(behaviors->pipeline || behaviors->abandon) || target.client.pipelining) return "";
  return fmt::format(
      "client-behaviors: target {} does not support {}, which needs `pipelining: true` in the target file and a "
      "client that keeps HTTP, RESP or line connections open, or an adapter",
      target.name, behaviors->pipeline ? "pipeline" : "abandon");
}

}  // namespace ordeal::harness
