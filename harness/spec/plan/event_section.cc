#include "harness/spec/plan/event_section.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using nemesis::EventKind;

constexpr std::size_t longest_chain = 8;
// Holding a call makes the target wait. A new term may need two syncs, but counts as durable after 2 s (see slow-disk).
constexpr std::chrono::milliseconds longest_hold{500};

bool has_file(EventKind kind) {
  return kind == EventKind::fsync || kind == EventKind::synced;
}

bool has_place(EventKind kind) {
  return kind == EventKind::line || kind == EventKind::behind || has_file(kind) || is_point(kind) ||
         (is_packet_event(kind) && kind != EventKind::append);
}

bool has_count(EventKind kind) {
  return kind != EventKind::line && kind != EventKind::condition && !is_point(kind);
}

std::int64_t event_count_of(const Setting& setting, EventKind kind) {
  if (kind != EventKind::received_bytes || !setting.node.text.ends_with('B')) {
    return whole_number_of(setting, 1, most_events, "the value is a count, as in {elected: 1}");
  }
  return static_cast<std::int64_t>(std::min<std::uint64_t>(size_of(setting), most_events));
}

constexpr std::string_view needs_trigger =
    "requires a trigger; add one, such as when: {elected: 1}, or remove this key";

void describe_event(Keys& keys, nemesis::Event& event, std::optional<int> nodes) {
  static const Shape count = an_integer(1, most_events), bytes = count | a_size(), text = a_string();
  bool is_known = false;
  for (const auto& kind : words(EventKind{})) {
    const Shape& shape = kind.value == EventKind::received_bytes ? bytes : has_count(kind.value) ? count : text;
    const Given given = keys.add(kind.name, shape, kind.description, {.hidden = event.kind != kind.value});
    if (keys.is_printing()) keys.show(has_count(event.kind) ? std::to_string(event.count) : yaml_scalar(event.text));
    if (!given) continue;
    keys.reject_key_if(std::exchange(is_known, true),
                       "only one event is allowed per entry; use a list for a sequence of events");
    event.kind = kind.value;
    if (has_count(kind.value)) {
      event.count = event_count_of(*given, kind.value);
    } else if (kind.value == EventKind::condition || !is_the_word(*given, "")) {
      event.text = event_text_of(*given, kind.value, nodes);
    }
  }
  keys.reject_map_if(!is_known, "no event is specified; add one, such as {elected: 1} (see `ordeal list faults`)");
  const bool is_named = event.kind == EventKind::line || is_point(event.kind);
  keys.add("count", event.count, an_integer(1, most_events),
           "For `line`, `file-operation`, `message` and `thread`: number of occurrences to wait for",
           {.applies = is_named, .hidden = event.count <= 1});
  keys.reject_key_if(!is_named, "applies only to the line event and to file-operation, message and thread; remove it");
  const bool has_sender = event.kind == EventKind::message && !nodes;
  keys.add("from", event.sender, a_string(), "For `message` in a scenario: the node that sent it",
           {.applies = has_sender, .hidden = event.sender.empty()});
  keys.reject_key_if(!has_sender, "applies only to the message event in a scenario; remove it");
  const Given at =
      keys.add("at", text, "Node or role at which the event happens", {.hidden = event.at == nemesis::Place::any});
  keys.show(nemesis::place_of(event));
  keys.reject_key_if(!has_place(event.kind),
                     fmt::format("does not apply to the {} event; remove it", nemesis::name_of(event.kind)));
  if (at) read_place(*at, nodes, event);
  keys.add("file", event.text, a_string([&](const Setting& file) { return event_text_of(file, event.kind, nodes); }),
           "For `fsync` and `synced`: part of the file's path",
           {.applies = has_file(event.kind), .hidden = event.text.empty()});
  keys.reject_key_if(!has_file(event.kind), "applies only to the fsync and synced events; remove it");
}

}  // namespace

void read_place(const Setting& at, std::optional<int> nodes, nemesis::Event& event) {
  event.at = nemesis::value_named<nemesis::Place>(at.node.text).value_or(nemesis::Place::named);
  if (event.at == nemesis::Place::named) event.node = nodes ? node_of(at, *nodes) : text_of(at);
}

std::string event_text_of(const Setting& setting, EventKind kind, std::optional<int> nodes) {
  std::string text = text_of(setting);
  // They would break the line in the schedule.
  if (std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; })) {
    refuse(setting, "must not contain control characters; use a substring without them");
  }
  if (kind != EventKind::condition) return text;
  const Mentioned mentioned = mentioned_in(condition_of(setting));
  for (const std::string& node : mentioned.nodes) {
    if (nodes && node != current_leader_name) require_node(setting, node, *nodes);
  }
  for (const std::string& variable : mentioned.notes) {
    if (!nodes || variable == now_note) continue;
    refuse(setting, fmt::format("unknown variable \"{}\"; a plan has only the variable now", variable));
  }
  return text;
}

Condition condition_of(const Setting& setting) {
  const auto parsed = parse_condition(text_of(setting));
  if (const auto* mistake = std::get_if<Mistake>(&parsed)) refuse(setting, mistake->what);
  return std::get<Condition>(parsed);
}

Mentioned mentioned_in(const nemesis::Event& event) {
  if (event.kind != EventKind::condition) return {};
  return mentioned_in(std::get<Condition>(parse_condition(event.text)));
}

void describe_events(Keys& keys, nemesis::Trigger& trigger, std::optional<int> nodes, bool applies) {
  const auto event =
      a_section<nemesis::Event>([=](Keys& inner, nemesis::Event& one) { describe_event(inner, one, nodes); });
  keys.add("when", trigger.events,
           a_list(event, "[{elected: 1}, {append: 2}]", keys.is_printing() ? Items::at_least_one : Items::one_or_list),
           "[Event](faults.md) to wait for, or a list of events in order",
           {.applies = applies, .hidden = trigger.events.empty()});
  keys.reject_key_if(trigger.events.size() > longest_chain,
                     fmt::format("a trigger can have at most {} events; remove some", longest_chain));
  keys.add("hold", trigger.hold, a_duration(), "Delay after the last event; a blocked sync or packet stays blocked",
           {.applies = applies, .hidden = trigger.hold.count() == 0});
  keys.reject_key_if(applies && trigger.events.empty(), needs_trigger);
  keys.reject_key_if(
      trigger.hold > longest_hold,
      fmt::format("must be at most {}, because the target is blocked during the hold", plan_duration(longest_hold)));
}

void describe_trigger(Keys& keys, std::optional<nemesis::Trigger>& when, std::optional<int> nodes) {
  nemesis::Trigger trigger = when.value_or(nemesis::Trigger());
  describe_events(keys, trigger, nodes, true);
  keys.add("within", trigger.within, a_duration(), "Maximum time to wait for the event",
           {.always = true, .hidden = !when});
  keys.reject_key_if(trigger.events.empty(), needs_trigger);
  if (!trigger.events.empty()) when = trigger;
}

}  // namespace ordeal::harness
