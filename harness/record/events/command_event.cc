#include "harness/record/events/command_event.h"

#include <algorithm>

#include "harness/record/events/operations.h"
#include "harness/record/events/run_events.h"

namespace ordeal::harness {
namespace {

constexpr std::array<std::string_view, 6> command_states{"declared", "started",   "exited",
                                                         "stopped",  "timed-out", "not-started"};

}  // namespace

checker::Event to_event(const CommandEvent& command) {
  return harness_event("command", {{"name", command.name},
                                   {"kind", std::string(command_kind_names.at(static_cast<std::size_t>(command.kind)))},
                                   {"state", std::string(command_states.at(static_cast<std::size_t>(command.state)))},
                                   {"number", command.number},
                                   {"status", command.status},
                                   {"last_lines", checker::List(command.last_lines.begin(), command.last_lines.end())},
                                   {"monotonic_ns", std::int64_t{command.monotonic.count()}}});
}

std::optional<CommandEvent> command_of(const checker::Event& event) {
  if (event.process != checker::nemesis_process || event.f != "command") return std::nullopt;
  const checker::Value& value = event.value;
  const auto kind = std::ranges::find(command_kind_names, value.text_at("kind"));
  const auto state = std::ranges::find(command_states, value.text_at("state"));
  if (kind == command_kind_names.end() || state == command_states.end()) return std::nullopt;
  return CommandEvent{value.text_at("name"),
                      static_cast<CommandKind>(kind - command_kind_names.begin()),
                      static_cast<CommandEvent::State>(state - command_states.begin()),
                      value.field_or<std::int64_t>("number"),
                      value.text_at("status"),
                      strings_in(value.find("last_lines")),
                      std::chrono::nanoseconds(value.field_or<std::int64_t>("monotonic_ns"))};
}

}  // namespace ordeal::harness
