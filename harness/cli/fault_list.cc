#include "harness/cli/fault_list.h"

#include <fmt/format.h>

#include <span>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan.h"

namespace ordeal::harness {
namespace {

using Rows = std::vector<ListRow>;

// Looks through lists and alternatives; nullptr: there is no such part.
const Shape* part_of_kind(const Shape& shape, Shape::Kind kind) {
  for (const Shape& part : shape.parts) {
    if (const Shape* found = part_of_kind(part, kind)) return found;
  }
  return shape.kind == kind ? &shape : nullptr;
}

std::vector<KeyInfo> keys_below(const KeyInfo& key) {
  const Shape* section = part_of_kind(key.shape, Shape::Kind::section);
  return section == nullptr ? std::vector<KeyInfo>() : section->keys;
}

void add_words(Rows& rows, const std::string& group, const Shape& shape) {
  if (const Shape* words = part_of_kind(shape, Shape::Kind::keyword)) {
    for (const Keyword& word : words->keywords) rows.push_back({group, std::string(word.name), std::string(word.help)});
  }
}

ListRow key_row(const std::string& group, const KeyInfo& key) {
  const std::string initial =
      key.initial.empty() || key.initial == "[]" || key.initial == "\"\"" ? "none" : key.initial;
  return {group, std::string(key.name), fmt::format("{} (default: {})", without_links(key.help), initial)};
}

}  // namespace

Rows plan_rows() {
  Rows rows;
  for (const KeyInfo& key : plan_shape().keys) {
    if (!key.options.block) rows.push_back({"", std::string(key.name), without_links(key.description())});
    for (const KeyInfo& inner : keys_below(key)) {
      if (key.name == "workload" && inner.name != "name") continue;
      rows.push_back({"", fmt::format("{}.{}", key.name, inner.name), without_links(inner.description())});
    }
  }
  return rows;
}

Rows fault_rows() {
  const std::vector<KeyInfo> faults = keys_below(plan_shape().key("nemesis").shape.key("faults"));
  Rows rows;
  for (const KeyInfo& fault : faults) rows.push_back({"fault", std::string(fault.name), std::string(fault.help)});
  for (const KeyInfo& fault : faults) {
    const std::span own(fault.shape.keys.data(), &fault.shape.key("duration"));  // all faults have the other keys
    for (const KeyInfo& key : own) {
      if (key.name != "targets") add_words(rows, fmt::format("values of `{}.{}`", fault.name, key.name), key.shape);
    }
    for (const KeyInfo& key : own) rows.push_back(key_row(fmt::format("{} settings", fault.name), key));
  }
  const Shape& any = faults.front().shape;
  for (const char* name : {"duration", "at"}) rows.push_back(key_row("settings of all faults", any.key(name)));
  add_words(rows, "values of `targets`", an_enum<nemesis::NodeChoice>(""));
  for (const KeyInfo& key : keys_below(any.key("when"))) {
    const bool is_event = nemesis::value_named<nemesis::EventKind>(key.name).has_value();
    rows.push_back(
        {is_event ? "events for `when`" : "settings of an event", std::string(key.name), std::string(key.help)});
  }
  add_words(rows, "values of `at` in an event", an_enum<nemesis::Place>(""));
  for (const char* name : {"when", "within", "hold"})
    rows.push_back(key_row("settings of event-triggered faults", any.key(name)));
  return rows;
}

Rows workload_rows() {
  Rows rows;
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    rows.push_back({"", std::string(Spec::name), std::string(Spec::description)});
  });
  for (const Shape& workload : plan_shape().key("workload").shape.parts) {
    for (const KeyInfo& key : workload.keys) {
      if (key.name != "name") rows.push_back(key_row("options of " + workload.key("name").initial, key));
    }
  }
  return rows;
}

}  // namespace ordeal::harness
