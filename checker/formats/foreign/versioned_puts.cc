#include "checker/formats/foreign/versioned_puts.h"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "checker/formats/foreign/record_words.h"

namespace ordeal::checker {
namespace {

std::int64_t version_in(const Event& event) {
  return event.value.field_or<std::int64_t>("version");
}

}  // namespace

Value versioned_value(Value value, std::int64_t version) {
  return Map{{"value", std::move(value)}, {"version", version}};
}

void rewrite_versioned_puts(HistoryFile& file) {
  for (Event& event : file.events) {
    if (event.type != EventType::ok || !only_asks(event.f) || version_in(event) != 0) continue;
    if (!is_unset(*event.value.find("value"))) {
      event.type = EventType::fail;
      file.notes.omit("read", "the log has no version for the value that was read");
    }
    event.value = Nil();
  }
  std::map<std::pair<std::optional<std::string>, std::int64_t>, Value> revealed;
  for (const Event& event : file.events) {
    if (event.type == EventType::ok) revealed.try_emplace({event.key, version_in(event)}, event.value);
  }
  std::map<Process, Event*> calls;
  for (Event& event : file.events) {
    if (event.process == nemesis_process || only_asks(event.f)) continue;
    const std::int64_t version = version_in(event);
    const auto state = [&](std::int64_t at) -> Value {
      if (at == 0) return Nil();
      const auto found = revealed.find({event.key, at});
      return found == revealed.end() ? Value(Map{{"version", at}}) : found->second;
    };
    event.f = "cas";
    event.value = List{state(version - 1), revealed.contains({event.key, version}) ? event.value : state(version)};
    if (event.type == EventType::invoke) calls[event.process] = &event;
    if (event.type != EventType::fail || event.error != "absent") continue;
    if (Event* call = calls[event.process]) {
      call->f = "get";
      call->value = Nil();
    }
    event.type = EventType::ok;
    event.f = "get";
    event.error.clear();
    // A put with version 0 must create a missing key, so no state explains this response.
    event.value = version == 1 ? Value("ErrNoKey for a put with version 0") : Value();
  }
  file.format += ", with versioned puts as cas";
  file.notes.starts_empty = true;
}

}  // namespace ordeal::checker
