#include "nemesis/plan/schedule_text.h"

#include <fmt/format.h>

#include <concepts>
#include <optional>

#include "nemesis/plan/settings.h"

namespace ordeal::nemesis {
namespace {

// Only for text without control characters, as the names of nodes and the texts of events are.
std::string in_quotes(std::string_view text) {
  std::string result = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') result += '\\';
    result += c;
  }
  return result + '"';
}

std::string json_of(const Nodes& nodes) {
  std::string list;
  for (const Node& node : nodes) list += (list.empty() ? "" : ",") + in_quotes(node);
  return "[" + list + "]";
}
std::string json_of(const Selector& selector) {
  return selector.target == NodeChoice::named ? json_of(selector.named) : in_quotes(to_string(selector));
}
std::string json_of(HasWords auto value) {
  return in_quotes(name_of(value));
}
// The stored format keeps the former name of `random`.
std::string json_of(Torn torn) {
  return in_quotes(torn == Torn::draw ? "draw" : name_of(torn));
}
std::string json_of(const std::string& text) {
  return in_quotes(text);
}
std::string json_of(std::integral auto number) {
  return fmt::format("{}", number);
}
std::string json_of(std::chrono::nanoseconds duration) {
  return fmt::format("{}", duration.count());
}
std::string json_of(const DurationRange& range) {
  return fmt::format("[{},{}]", range.least.count(), range.most.count());
}
template <typename T>
std::string json_of(const std::optional<T>& value) {
  return json_of(*value);
}

// The events for which it waits, preceded by a comma; empty if it comes at its time.
std::string when_of(const ScheduledFault& fault) {
  if (!fault.when) return "";
  std::string events;
  for (const Event& event : fault.when->events) {
    events +=
        fmt::format(R"({}{{"event":{},"count":{},"at":{},"text":{}}})", events.empty() ? "" : ",",
                    in_quotes(name_of(event.kind)), event.count, in_quotes(place_of(event)), in_quotes(event.text));
  }
  return fmt::format(R"(,"when":[{}],"hold":{},"within":{})", events, fault.when->hold.count(),
                     fault.when->within.count());
}

std::string json_of(const Grudge& rows) {
  std::string text;
  for (const auto& [to, from] : rows) {
    text += fmt::format("{}{}:{}", text.empty() ? "" : ",", in_quotes(to), json_of(from));
  }
  return "{" + text + "}";
}

}  // namespace

std::string to_json(const Aim& aim) {
  if (!aim.grudge.empty()) return fmt::format(R"({{"grudge":{}}})", json_of(aim.grudge));
  if (!aim.links.empty()) return fmt::format(R"({{"links":{}}})", json_of(aim.links));
  return fmt::format(R"({{"nodes":{}}})", json_of(aim.nodes));
}

std::string to_json_line(const ScheduledFault& fault) {
  std::string settings;
  for_each_setting(fault.fault, [&](const About& about, const auto& value, const auto& default_value) {
    const bool is_optional = about.often_unsaid || requires { value.has_value(); };
    if (!is_optional || value != default_value)
      settings += fmt::format(",\"{}\":{}", about.in_schedule, json_of(value));
  });
  return fmt::format("{{\"id\":{},\"at\":{},\"lasting\":{},\"f\":\"{}\"{},\"draw\":{}{}{}}}", fault.id,
                     fault.at.count(), fault.lasting.count(), kind_of(fault.fault), settings, fault.draw,
                     when_of(fault), fault.aim ? ",\"strikes\":" + to_json(*fault.aim) : "");
}

std::string to_json_lines(const Schedule& schedule) {
  std::string text;
  for (const ScheduledFault& fault : schedule) text += to_json_line(fault) + '\n';
  return text;
}

}  // namespace ordeal::nemesis
