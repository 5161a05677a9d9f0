#include "harness/record/events/fault_spans.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/record/events/operations.h"
#include "harness/record/events/recorded_losses.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::Value;

std::string printed(const Value& value) {
  const auto* text = value.get_if<std::string>();
  return text != nullptr ? for_terminal(*text) : value_text(value);
}

std::string field_text(const Value& map, const std::string& field) {
  const Value* value = map.find(field);
  return value == nullptr || value->is_nil() ? "" : printed(*value);
}

std::string joined(const Value& list, const std::string& separator) {
  const auto* elements = list.get_if<checker::List>();
  if (elements == nullptr) return printed(list);
  std::string text;
  for (const Value& element : *elements) text += (text.empty() ? "" : separator) + printed(element);
  return text;
}

// Nodes with the same grudge stand together: {n1: [n3], n2: [n3], n3: [n1, n2]} reads "n1 n2 | n3".
std::string grudge_text(const checker::Map& rows) {
  std::vector<std::pair<std::string, std::string>> groups;  // nodes, and the nodes that they do not hear
  for (const checker::Field& row : rows) {
    const std::string unheard = joined(row.second, " ");
    if (unheard.empty()) continue;
    const auto group = std::find_if(groups.begin(), groups.end(), [&](const auto& g) { return g.second == unheard; });
    if (group == groups.end()) {
      groups.emplace_back(for_terminal(row.first), unheard);
    } else {
      group->first += " " + for_terminal(row.first);
    }
  }
  const bool apart = groups.size() == 2 && groups[0].first == groups[1].second && groups[1].first == groups[0].second;
  if (apart) return groups[0].first + " | " + groups[1].first;
  std::string text;
  for (const auto& [who, unheard] : groups) text += (text.empty() ? "" : "; ") + who + " ⊘ " + unheard;
  return text;
}

// {n2: [n1, clients]} reads "n1 clients > n2".
std::string links_text(const checker::Map& rows) {
  std::string text;
  for (const checker::Field& row : rows) {
    text += (text.empty() ? "" : "; ") + joined(row.second, " ") + " > " + for_terminal(row.first);
  }
  return text;
}

std::set<std::string> struck_nodes(const Value& value) {
  std::set<std::string> names;
  for (const std::string& node : strings_in(value.find("nodes"))) names.insert(node);
  for (const char* field : {"grudge", "links"}) {
    const auto* rows = value.find_as<checker::Map>(field);
    if (rows == nullptr) continue;
    for (const auto& [receiver, senders] : *rows) {
      const auto* list = senders.get_if<checker::List>();
      if (list == nullptr || list->empty()) continue;
      names.insert(receiver);
      for (const std::string& sender : strings_in(&senders)) names.insert(sender);
    }
  }
  return names;
}

std::string struck_text(const Value& value) {
  if (const Value* nodes = value.find("nodes"); nodes != nullptr && !nodes->is_nil()) return joined(*nodes, ", ");
  if (const auto* rows = value.find_as<checker::Map>("links")) return links_text(*rows);
  const auto* rows = value.find_as<checker::Map>("grudge");
  return rows == nullptr ? "" : grudge_text(*rows);
}

std::string counter_text(std::string name, const Value& count) {
  static const std::map<std::string, std::string> names{{"links_that_dropped", "cut links with traffic"},
                                                        {"clocks_off", "clocks changed"},
                                                        {"furthest", "largest clock offset"},
                                                        {"cpu_permille", "CPU use in ‰"},
                                                        {"cpu_permille_before", "earlier CPU use in ‰"}};
  std::string amount = printed(count);
  if (const auto* us = count.get_if<std::int64_t>(); us != nullptr && name.ends_with("_us")) {
    amount = fmt::format("{:.3g} s", static_cast<double>(*us) / 1e6);
    name.resize(name.rfind('_'));
  }
  if (names.contains(name)) name = names.at(name);
  std::ranges::replace(name, '_', ' ');
  return for_terminal(name) + ": " + amount;
}

std::string evidence_text(const Value& value) {
  const auto* counts = value.find_as<checker::Map>("evidence");
  if (counts == nullptr) return "";
  std::string text;
  for (const checker::Field& count : *counts) {
    if (printed(count.second) == "0") continue;
    text += (text.empty() ? "" : ", ") + counter_text(count.first, count.second);
  }
  return text;
}

// Takes over what one event says about a fault. What the event does not mention stays as it was.
void learn(FaultSpan& span, const Value& value) {
  if (const std::string fault = field_text(value, "fault"); !fault.empty()) span.fault = fault;
  if (const std::string struck = struck_text(value); !struck.empty()) span.struck = struck;
  if (std::set<std::string> nodes = struck_nodes(value); !nodes.empty()) span.nodes = std::move(nodes);
  if (const std::string evidence = evidence_text(value); !evidence.empty()) span.evidence = evidence;
  // The last event tells of the whole time; without a note there is nothing more to say.
  const std::string note = field_text(value, "note");
  if (!note.empty() || value.find("effect") != nullptr) span.note = note;
  if (constexpr std::string_view started = "started "; span.kind == "action" && note.starts_with(started))
    span.action = note.substr(started.size());
  if (const Value* lost = value.find("lost")) {
    span.losses = losses_of(*lost);
  } else if (span.kind == "power-failure") {
    span.losses = losses_in_note(span.note);
  }
  if (const Value* counts = value.find("evidence")) {
    span.missed_nodes |= counts->find("nodes_untracked") != nullptr;
    span.missed_files |= counts->find("files_untracked") != nullptr;
    span.spared_nodes |= counts->find("nodes_not_upgraded") != nullptr;
    span.needed_kill |= counts->find("stops_that_needed_sigkill") != nullptr;
  }
  span.effect = value.field_or("effect", span.effect);
}

// A step records its change as a bare fault. Its own event follows, such as "member: {add: F, at: L}" with the members.
void learn_member_step(FaultSpan& span, const Value& step) {
  constexpr std::string_view prefix = "member: {";
  const std::string text = field_text(step, "text");
  if (span.fault != "membership" || !span.note.empty() || !text.starts_with(prefix)) return;
  span.struck = text.substr(prefix.size(), text.find(':', prefix.size()) - prefix.size()) + " " + span.struck;
  span.note = field_text(step, "detail");
}

}  // namespace

void FaultSpans::observe(const Event& event) {
  if (event.process != checker::nemesis_process) return;
  if (event.f == "step" && !spans_.empty()) learn_member_step(spans_.back(), event.value);
  const auto* id = event.value.find_as<std::int64_t>("id");
  if (id == nullptr) return;
  const std::string phase = field_text(event.value, "phase");
  if (phase == "injected") {
    active_[*id] = spans_.size();
    FaultSpan& span = spans_.emplace_back();
    span.id = *id;
    span.kind = span.fault = for_terminal(event.f);
    span.injected = event.time;
    span.began = std::chrono::nanoseconds(event.value.field_or("began_ns", event.time.count()));
    span.during = field_text(event.value, "during");
    span.event = field_text(event.value, "event");
    span.event_count = event.value.field_or("event_count", span.event_count);
    learn(span, event.value);
  } else if (const auto span = active_.find(*id); phase == "healed" && span != active_.end()) {
    learn(spans_[span->second], event.value);
    spans_[span->second].healed = event.time;
    active_.erase(span);
  }
}

}  // namespace ordeal::harness
