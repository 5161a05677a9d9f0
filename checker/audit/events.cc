#include "checker/audit/events.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace ordeal::checker {
namespace {

constexpr std::array<std::string_view, 5> purpose_names{"routine", "comparison", "survivor", "rebuilt", "new-cluster"};
constexpr std::array<std::string_view, 4> probe_type_names{"invoke", "ok", "fail", "info"};

// The last enumerator stands for a name that this version does not know.
template <typename Enum>
Enum enumerator_named(const auto& names, const std::string& name) {
  return static_cast<Enum>(std::find(names.begin(), names.end() - 1, name) - names.begin());
}

Event event_of_harness(std::string f, Map fields, std::string node = {}) {
  std::erase_if(fields, [](const Field& field) { return field.second == Value("") && field.first != "value"; });
  return {.process = nemesis_process,
          .type = EventType::info,
          .f = std::move(f),
          .value = std::move(fields),
          .node = std::move(node)};
}

std::chrono::nanoseconds duration_at(const Value& value, const std::string& field) {
  return std::chrono::nanoseconds(value.field_or<std::int64_t>(field));
}

Value replica_value(const Replica& replica) {
  List keys;
  for (const KeyState& one : replica.keys) {
    keys.emplace_back(one.modified == 0 ? List{one.key, one.value}
                                        : List{one.key, one.value, one.created, one.modified, one.version});
  }
  return event_of_harness("", {{"node", replica.node},
                               {"keys", std::move(keys)},
                               {"error", replica.error},
                               {"revision", replica.revision},
                               {"members", replica.members},
                               {"leads", replica.leads}})
      .value;
}

Replica replica_in(const Value& value) {
  Replica replica{value.text_at("node"),    {},
                  value.text_at("error"),   value.field_or<std::int64_t>("revision"),
                  value.text_at("members"), value.field_or<bool>("leads")};
  for (const Value& item : value.field_or<List>("keys")) {
    const List* parts = item.get_if<List>();
    if (parts == nullptr || parts->size() < 2) continue;
    const auto number = [&](std::size_t at) {
      const auto* found = at < parts->size() ? (*parts)[at].get_if<std::int64_t>() : nullptr;
      return found != nullptr ? *found : 0;
    };
    replica.keys.push_back({unquoted((*parts)[0]), (*parts)[1], number(2), number(3), number(4)});
  }
  return replica;
}

}  // namespace

Event to_event(const Audit& audit) {
  List replicas;
  for (const Replica& replica : audit.replicas) replicas.push_back(replica_value(replica));
  return event_of_harness("audit", {{"purpose", std::string(purpose_names.at(static_cast<std::size_t>(audit.purpose)))},
                                    {"local", audit.is_local},
                                    {"process", audit.process},
                                    {"began_ns", audit.began.count()},
                                    {"quiet_since_ns", audit.quiet_since.count()},
                                    {"bound_ns", audit.bound.count()},
                                    {"expected_members", audit.expected_members},
                                    {"replicas", std::move(replicas)}});
}

std::optional<Audit> audit_of(const Event& event) {
  if (event.process != nemesis_process || event.f != "audit") return std::nullopt;
  const Value& value = event.value;
  Audit audit{enumerator_named<Audit::Purpose>(purpose_names, value.text_at("purpose")),
              value.field_or<bool>("local"),
              value.field_or<std::int64_t>("process"),
              duration_at(value, "began_ns"),
              duration_at(value, "quiet_since_ns"),
              duration_at(value, "bound_ns"),
              value.text_at("expected_members")};
  for (const Value& replica : value.field_or<List>("replicas")) audit.replicas.push_back(replica_in(replica));
  return audit;
}

Event to_event(const Probe& probe) {
  const auto& [call, completion] = probe;
  return event_of_harness("probe",
                          {{"f", call.f},
                           {"key", call.key.value()},
                           {"value", only_observes(call.f) ? completion.value : call.value},
                           {"type", std::string(probe_type_names.at(static_cast<std::size_t>(completion.type)))},
                           {"error", completion.error},
                           {"began_ns", call.time.count()}},
                          call.node);
}

std::optional<Probe> probe_of(const Event& event) {
  if (event.process != nemesis_process || event.f != "probe") return std::nullopt;
  const Value& value = event.value;
  Probe probe{event, event};
  for (Event* one : {&probe.call, &probe.completion}) {
    one->f = value.text_at("f");
    one->key = value.text_at("key");
    one->value = value.find("value") != nullptr ? *value.find("value") : Value();
  }
  probe.call.type = EventType::invoke;
  probe.call.time = duration_at(value, "began_ns");
  probe.completion.type = enumerator_named<EventType>(probe_type_names, value.text_at("type"));
  probe.completion.error = value.text_at("error");
  return probe;
}

Event to_event(const OperatorAction& action) {
  return event_of_harness(action.kind, {{"id", action.id},
                                        {"phase", action.has_ended ? "healed" : "injected"},
                                        {"operation", true},
                                        {"nodes", List(action.nodes.begin(), action.nodes.end())},
                                        {"affects", Map()},
                                        {"effect", action.has_succeeded},
                                        {"note", action.note},
                                        {"backup_has_changed", action.backup_has_changed},
                                        {"was_sole_voter", action.was_sole_voter},
                                        {"stopped_gracefully", action.stopped_gracefully}});
}

std::optional<OperatorAction> operator_action_of(const Event& event) {
  const Value& value = event.value;
  if (event.process != nemesis_process || !value.field_or<bool>("operation")) return std::nullopt;
  OperatorAction action{event.f,
                        value.field_or<std::int64_t>("id"),
                        {},
                        value.text_at("phase") == "healed",
                        value.field_or<bool>("effect"),
                        value.text_at("note"),
                        value.field_or<bool>("backup_has_changed"),
                        value.field_or<bool>("was_sole_voter"),
                        value.field_or<bool>("stopped_gracefully")};
  for (const Value& node : value.field_or<List>("nodes")) action.nodes.push_back(unquoted(node));
  return action;
}

}  // namespace ordeal::checker
