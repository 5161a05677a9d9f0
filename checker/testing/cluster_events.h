// Events of a run, as the harness records them; for tests that describe what happened in a cluster. Times in seconds.

#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "checker/event.h"
#include "checker/status/leader_claim.h"
#include "checker/status/status_check.h"

namespace ordeal::checker {

inline Event at(double seconds, Event event) {
  event.time = std::chrono::nanoseconds(static_cast<std::int64_t>(seconds * 1e9));
  return event;
}

inline Event of_nemesis(double seconds, const std::string& f, Map value) {
  return at(seconds, {.process = nemesis_process, .type = EventType::info, .f = f, .value = std::move(value)});
}

inline Event leads(double seconds, const std::string& node, std::int64_t term) {
  return at(seconds, leader_event({.node = node, .leads = true, .term = term}));
}
inline Event follows(double seconds, const std::string& node) {
  return at(seconds, leader_event({.node = node}));
}
inline Event exits(double seconds, const std::string& node) {
  return of_nemesis(seconds, "exit", {{"node", node}, {"expected", true}});
}

// `affects` has the form that fault_event.h of the harness gives it: {{"nodes", List{"n1"}}}, or {{"links", Map{{"n3",
// List{"n1"}}}}}.
inline Event fault_phase(double seconds, const std::string& kind, std::int64_t id, const char* phase, Map affects) {
  return of_nemesis(seconds, kind,
                    {{"id", id},
                     {"phase", phase},
                     {"fault", kind},
                     {"began_ns", static_cast<std::int64_t>((seconds - 0.01) * 1e9)},
                     {"nodes", List{"somebody"}},
                     {"affects", std::move(affects)}});
}
inline Event injected(double seconds, const std::string& kind, std::int64_t id, Map affects) {
  return fault_phase(seconds, kind, id, "injected", std::move(affects));
}
inline Event healed(double seconds, const std::string& kind, std::int64_t id) {
  return fault_phase(seconds, kind, id, "healed", {});
}

inline Event calls(double seconds, Process client, const std::string& f, const std::string& node) {
  return at(seconds, {.process = client, .type = EventType::invoke, .f = f, .key = "1", .node = node});
}
inline Event returns(double seconds, Process client, const std::string& f, const std::string& node,
                     EventType type = EventType::ok) {
  return at(seconds, {.process = client, .type = type, .f = f, .key = "1", .node = node});
}

}  // namespace ordeal::checker
