#include "harness/spec/plan/schedule_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>

#include "harness/spec/plan/concrete_fault.h"
#include "harness/spec/plan/event_section.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan_sections.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

// The readers of YAML files then apply. The YAML parser itself would accept more than JSON, and is much slower.
YamlNode document_of(const json::value& value, const Place& place) {
  using enum YamlNode::Kind;
  YamlNode node = make_node(value.is_object() ? map : value.is_array() ? list : value.is_null() ? null : scalar, place);
  if (node.kind == map) {
    for (const json::key_value_pair& field : value.get_object()) {
      node.entries.push_back({std::string(field.key()), place, document_of(field.value(), place)});
    }
  } else if (node.kind == list) {
    for (const json::value& item : value.get_array()) node.items.push_back(document_of(item, place));
  } else {
    node.quoted = value.is_string();
    node.text = node.quoted ? std::string(value.get_string()) : json::serialize(value);
  }
  return node;
}

constexpr KeyOptions recorded_field{.hint = schedule_hint, .required = true};

void describe_scheduled_event(Keys& keys, nemesis::Event& event) {
  keys.add("event", event.kind, an_enum<nemesis::EventKind>("event"), "", recorded_field);
  keys.add("count", event.count, an_integer(1, most_events), "", recorded_field);
  if (const Given at = keys.add("at", a_string(), "", recorded_field)) read_place(*at, most_nodes, event);
  const Given text = keys.add("text", a_string(), "", recorded_field);
  if (text && (event.kind == nemesis::EventKind::condition || !is_the_word(*text, "")))
    event.text = event_text_of(*text, event.kind, most_nodes);
}

nemesis::ScheduledFault scheduled_fault(const YamlNode& line) {
  const YamlNode* kind = find(line, "f");
  if (kind == nullptr) refuse(line.place, "invalid entry", R"(expected an object, such as {"id":1,"f":"kill",...})");
  nemesis::ScheduledFault fault{.fault = default_fault(one_of({*kind, "f"}, "fault", nemesis::kinds_of_faults()))};
  if (find(line, "when") != nullptr) fault.when.emplace();
  const auto time = a_time(Notation::schedule);
  Keys::read({line, ""}, [&](Keys& keys) {
    keys.add("id", fault.id, an_integer(0, nemesis::About().most), "", recorded_field);
    keys.add("at", fault.at, time, "", recorded_field);
    keys.add("lasting", fault.lasting, time, "", recorded_field);
    keys.add("f", a_string(), "");
    describe_settings(keys, fault.fault, Notation::schedule, most_nodes);
    keys.add("draw", fault.draw, a_seed(), "", recorded_field);
    keys.add("strikes", fault.aim, an_aim(most_nodes, fault.draw), "");
    if (!fault.when) return;
    keys.add("hold", fault.when->hold, time, "", recorded_field);
    keys.add("within", fault.when->within, time, "", recorded_field);
    keys.add("when", fault.when->events,
             a_list(a_section<nemesis::Event>(describe_scheduled_event), R"([{"event":"elected",...}])"), "");
  });
  return fault;
}

}  // namespace

nemesis::Schedule schedule_from_json_lines(std::string_view text, const std::string& file) {
  nemesis::Schedule schedule;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const Place place{fmt::format("{}:{}", file, number)};
    const std::size_t end = std::min(text.find('\n'), text.size());
    boost::system::error_code error;
    const json::value line = json::parse(text.substr(0, end), error);
    if (error) refuse(place, "invalid JSON", error.message() + "; expected one object per line");
    text.remove_prefix(std::min(end + 1, text.size()));
    const nemesis::ScheduledFault fault = scheduled_fault(document_of(line, place));
    if (fault.id != number) {
      refuse(place, "id", fmt::format("unexpected ID {}; faults must be numbered 1, 2, 3, ...", fault.id));
    }
    if (!schedule.empty() && fault.at < schedule.back().at) {
      refuse(place, "at", "earlier than the previous fault; sort the faults by time");
    }
    schedule.push_back(fault);
  }
  return schedule;
}

}  // namespace ordeal::harness
