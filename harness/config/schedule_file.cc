#include "harness/config/schedule_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>

#include "harness/config/concrete_fault.h"
#include "harness/config/event_section.h"
#include "harness/config/fault_values.h"
#include "harness/config/plan_sections.h"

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

nemesis::Event scheduled_event(const Setting& setting) {
  const Section section(setting, {"event", "count", "at", "text"});
  const auto field = [&](std::string_view key) { return section.require(key, schedule_hint); };
  nemesis::Event event{.count = whole_number_of(field("count"), 1, most_events)};
  read_value(field("event"), {.name = "event"}, 0, event.kind);
  read_place(field("at"), most_nodes, event);
  if (event.kind == nemesis::EventKind::condition || !is_the_word(field("text"), "")) {
    event.text = event_text_of(field("text"), event.kind, most_nodes);
  }
  return event;
}

nemesis::ScheduledFault scheduled_fault(const YamlNode& line) {
  const YamlNode* kind = find(line, "f");
  if (kind == nullptr) refuse(line.place, "invalid entry", R"(expected an object, such as {"id":1,"f":"kill",...})");
  nemesis::ScheduledFault fault{.fault = default_fault(one_of({*kind, "f"}, "fault", nemesis::kinds_of_faults()))};
  std::vector<std::string_view> keys = setting_keys(fault.fault, Notation::schedule);
  keys.insert(keys.end(), {"id", "at", "lasting", "f", "draw", "strikes"});
  if (find(line, "when") != nullptr) keys.insert(keys.end(), {"when", "hold", "within"});
  const Section section({line, ""}, keys);
  const auto field = [&](std::string_view key) { return section.require(key, schedule_hint); };
  const auto time = [&](std::string_view key) { return time_of(field(key), Notation::schedule); };
  fault.id = static_cast<std::uint64_t>(whole_number_of(field("id"), 0, nemesis::About().most));
  fault.at = time("at");
  fault.lasting = time("lasting");
  read_settings(section, Notation::schedule, most_nodes, fault.fault);
  fault.draw = seed_of(field("draw"));
  if (const auto when = section.find("when")) {
    fault.when = nemesis::Trigger{.hold = time("hold"), .within = time("within")};
    for (const Setting& event : items_of(*when, R"([{"event":"elected",...}])")) {
      fault.when->events.push_back(scheduled_event(event));
    }
  }
  if (const auto aim = section.find("strikes")) fault.aim = read_aim(*aim, most_nodes, fault.draw);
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
