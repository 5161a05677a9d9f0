#include "checker/formats/foreign/versioned_puts.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checker/formats/foreign/record_words.h"

namespace ordeal::checker {
namespace {

std::int64_t version_in(const Event& event) {
  return event.value.field_or<std::int64_t>("version");
}

// A get without a version still identifies one if its value was put with only one version.
void infer_read_versions(HistoryFile& file) {
  std::map<std::pair<std::optional<std::string>, std::string>, std::set<std::int64_t>> versions;
  const auto versions_of = [&](const Event& event) -> std::set<std::int64_t>& {
    return versions[{event.key, to_string(*event.value.find("value"))}];
  };
  bool reads_have_versions = false;
  for (const Event& event : file.events) {
    if (event.process == nemesis_process || version_in(event) == 0) continue;
    reads_have_versions = reads_have_versions || only_asks(event.f);
    versions_of(event).insert(version_in(event));
  }
  for (Event& event : file.events) {
    if (event.type != EventType::ok || !only_asks(event.f) || version_in(event) != 0) continue;
    const Value value = *event.value.find("value");
    const std::set<std::int64_t> possible = reads_have_versions ? std::set<std::int64_t>() : versions_of(event);
    if (value.is_nil() || (value == Value("") && possible.empty())) {
      event.value = Nil();
    } else if (possible.size() == 1 && value != Value("")) {
      event.value = versioned_value(value, *possible.begin());
    } else if (!possible.empty()) {
      event.type = EventType::fail;
      file.notes.omit("read", "the log has no version for the value that was read, and several versions are possible");
    }
  }
}

}  // namespace

Value versioned_value(Value value, std::int64_t version) {
  return Map{{"value", std::move(value)}, {"version", version}};
}

void rewrite_versioned_puts(HistoryFile& file) {
  infer_read_versions(file);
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
