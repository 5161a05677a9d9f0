#include "harness/cluster/adapter/adapter_protocol.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cassert>

#include "checker/formats/event_fields.h"
#include "harness/cluster/clients/wire_value.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;
using checker::EventType;
using checker::List;
using checker::Value;

// Workloads write only integers and nil, and transactions also contain words and keys.
json::value wire_value(const Value& value) {
  if (value.is_nil()) return nullptr;
  if (const auto* text = value.get_if<std::string>()) return json::value(*text);
  if (const List* list = value.get_if<List>()) {
    json::array items;
    for (const Value& item : *list) items.push_back(wire_value(item));
    return items;
  }
  if (const checker::Map* map = value.get_if<checker::Map>()) {
    json::object fields;
    for (const auto& [name, field] : *map) fields[name] = wire_value(field);
    return fields;
  }
  const std::int64_t* number = value.get_if<std::int64_t>();
  assert(number != nullptr);
  return *number;
}

std::optional<std::int64_t> number_of(const json::value& value) {
  if (value.is_int64()) return value.get_int64();
  return std::nullopt;
}

// For the answer to a drain, or the lists of a watch; nullopt: it is no list.
std::optional<List> history_list(const json::value& value) {
  if (!value.is_array()) return std::nullopt;
  List list;
  for (const json::value& one : value.get_array()) {
    list.push_back(one.is_array() ? Value(*history_list(one)) : history_value_of_json(one));
  }
  return list;
}

// Parses [["r","4",41],["w","5",1]]; nullopt: the value is something else.
std::optional<List> accesses_in(const json::value& value) {
  if (!value.is_array()) return std::nullopt;
  List accesses;
  for (const json::value& item : value.get_array()) {
    const json::array* access = item.if_array();
    if (access == nullptr || access->size() != 3 || !(*access)[0].is_string() || !(*access)[1].is_string()) {
      return std::nullopt;
    }
    const std::optional<List> elements = history_list((*access)[2]);
    accesses.push_back(List{std::string((*access)[0].get_string()), std::string((*access)[1].get_string()),
                            elements ? Value(*elements) : history_value_of_json((*access)[2])});
  }
  return accesses;
}

std::optional<json::object> object_of(std::string_view line) {
  boost::system::error_code error;
  json::value parsed = json::parse(line, error);
  if (error || !parsed.is_object()) return std::nullopt;
  return std::move(parsed.get_object());
}

// Reads a list of names. Names that ordeal does not know are harmless.
std::vector<std::string> names_in(const json::object& object, std::string_view field) {
  std::vector<std::string> names;
  const json::value* list = object.if_contains(field);
  if (list == nullptr || !list->is_array()) return names;
  for (const json::value& name : list->get_array()) {
    if (name.is_string()) names.emplace_back(name.get_string());
  }
  return names;
}

// Empty: the field is missing, or no text.
std::string text_in(const json::object& object, std::string_view field) {
  const json::value* value = object.if_contains(field);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

// The field should be a string. Any other value but null and false is a report, too, and must not get lost.
std::string impossible_in(const json::object& object) {
  const json::value* value = object.if_contains("impossible");
  if (value == nullptr || value->is_null() || *value == json::value(false)) return "";
  return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
}

bool contains(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

}  // namespace

bool AdapterAbilities::does_itself(std::string_view f) const {
  const bool is_of_a_queue = f == "enqueue" || f == "dequeue" || f == "drain";
  return (is_of_a_queue || f == "append-txn" || f == "send" || f == "poll") && contains(operations, std::string(f));
}

std::string greeting() {
  return fmt::format("{{\"protocol\":{}}}\n", adapter_protocol);
}

std::variant<AdapterAbilities, std::string> parse_abilities(std::string_view line) {
  const auto object = object_of(line);
  if (!object) return "expected a JSON object";
  const json::value* protocol = object->if_contains("protocol");
  if (protocol == nullptr) return "missing field \"protocol\"";
  if (number_of(*protocol) != adapter_protocol) {
    return fmt::format("the adapter uses protocol version {}, but ordeal requires version {}",
                       json::serialize(*protocol), adapter_protocol);
  }
  AdapterAbilities abilities{.operations = names_in(*object, "operations"), .reads = names_in(*object, "reads")};
  if (const json::value* stateful = object->if_contains("stateful"))
    abilities.stateful = *stateful == json::value(true);
  if (const json::value* padding = object->if_contains("padding")) abilities.padding = *padding == json::value(true);
  if (abilities.operations.empty()) return "\"operations\" must list at least one operation";
  if (contains(abilities.operations, "read") && abilities.reads.empty())
    return "\"reads\" must list at least one read mode";
  return abilities;
}

std::variant<AdapterResponse, std::string> parse_answer(std::string_view line) {
  auto object = object_of(line);
  if (!object) return "expected a JSON object";
  AdapterResponse answer;
  answer.trace = text_in(*object, "trace");
  answer.line = object->erase("trace") > 0 ? json::serialize(*object) : std::string(line);
  const json::value* id = object->if_contains("id");
  if (id == nullptr || !number_of(*id)) return "\"id\" must be an integer";
  answer.id = *number_of(*id);
  const std::string word = text_in(*object, "type");
  if (word != "ok" && word != "fail" && word != "info") return "\"type\" must be ok, fail or info";
  answer.type = *checker::event_type_named(word);
  if (const json::value* value = object->if_contains("value")) {
    answer.value = history_value_of_json(*value);
    answer.accesses = accesses_in(*value);
    answer.list = history_list(*value);
  }
  if (const json::value* index = object->if_contains("index")) answer.index = number_of(*index);
  answer.impossible = impossible_in(*object);
  if (answer.type == EventType::ok) return answer;
  answer.error = text_in(*object, "error");
  if (answer.error.empty() && answer.impossible.empty()) answer.error = "unexplained";
  answer.leader = text_in(*object, "leader");
  return answer;
}

std::string call_line(std::int64_t id, const AdapterPlace& place, const workloads::Operation& operation,
                      std::chrono::nanoseconds timeout) {
  json::object call{{"id", id},
                    {"node", place.node},
                    {"endpoint", place.endpoint},
                    {"f", operation.adapter_name()},
                    {"key", operation.key},
                    {"timeout", std::chrono::ceil<std::chrono::milliseconds>(timeout).count()}};
  if (place.pipeline > 0) call["pipeline"] = place.pipeline;
  if (place.value_bytes > 0) call["bytes"] = place.value_bytes;
  if (operation.f == "read") {
    call["read"] = place.read_mode;
  } else if (operation.f == "write" && operation.value.is_nil()) {
    call["f"] = "delete";
  } else if (operation.f == "probe") {
    json::array& arguments = call["value"].emplace_array();
    for (const checker::Value& argument : *operation.value.get_if<List>()) arguments.emplace_back(unquoted(argument));
  } else if (operation.f == "cas") {
    const List* pair = operation.value.get_if<List>();
    assert(pair != nullptr && pair->size() == 2);
    call["expected"] = wire_value((*pair)[0]);
    call["value"] = wire_value((*pair)[1]);
  } else if (operation.f == "increment") {
    for (const char* field : {"delta", "serial"}) call[field] = wire_value(*operation.value.find(field));
    call["session"] = *operation.value.find("session")->get_if<std::string>();
  } else {
    call["value"] = wire_value(operation.value);
    if (operation.f == "txn") call["read"] = place.read_mode;
  }
  return json::serialize(call) + "\n";
}

std::string what_is_missing(const AdapterAbilities& abilities, const workloads::WorkloadSpec& workload) {
  const auto examples = std::visit([](const auto& spec) { return spec.examples(); }, workload);
  const auto does_itself = [&](const workloads::Example& one) {
    return abilities.does_itself(one.operation.adapter_name());
  };
  if (std::ranges::all_of(examples, does_itself)) return "";
  for (const std::string& operation : workloads::requests_of(workload)) {
    if (contains(abilities.operations, operation == "cas-absent" ? "cas" : operation)) continue;
    return fmt::format("workload {} needs the operation {}, but the adapter supports only {}",
                       workloads::name_of(workload), operation, fmt::join(abilities.operations, ", "));
  }
  // The reads at the end are always linearizable, whatever the clients used before.
  for (const std::string& mode : {workloads::read_mode_of(workload), std::string("linearizable")}) {
    if (mode == "any") continue;  // then an adapter is asked only for the strictest mode
    if (contains(abilities.reads, mode)) continue;
    return fmt::format("the run needs the read mode {}, but the adapter supports only {}", mode,
                       fmt::join(abilities.reads, ", "));
  }
  return "";
}

}  // namespace ordeal::harness
