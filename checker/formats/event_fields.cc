#include "checker/formats/event_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/text/characters.h"
#include "checker/whole_number.h"

namespace ordeal::checker {
namespace {

constexpr std::array<std::string_view, 4> type_names = {"invoke", "ok", "fail", "info"};
constexpr std::array<std::string_view, 12> field_names = {
    "index", "time", "process", "client", "type", "f", "op", "key", "value", "node", "error", "seek-to-beginning?"};

template <std::size_t size>
std::size_t place_of(std::string_view name, const std::array<std::string_view, size>& names) {
  const auto place = [&](std::string_view wanted) {
    return static_cast<std::size_t>(std::find(names.begin(), names.end(), wanted) - names.begin());
  };
  const std::size_t found = place(name);
  return found < size || std::none_of(name.begin(), name.end(), is_upper) ? found : place(in_lower_case(name));
}

// A string stays as it is, anything else becomes its text; nil becomes empty.
std::string as_text(const Value& value) {
  return value.is_nil() ? "" : name_of(value);
}

[[noreturn]] void reject_field(const Cursor& cursor, std::size_t at, const std::string& found,
                               std::string_view expected) {
  throw NeedsMapping(cursor.message_at(at, found, expected));
}

std::chrono::nanoseconds time_of(const Value& value, const Cursor& cursor, std::size_t at) {
  const std::optional<std::int64_t> whole = value.is_nil() ? 0 : whole_number(value);
  if (!whole || *whole < -1) reject_field(cursor, at, in_words(value), "a time in nanoseconds");
  return std::chrono::nanoseconds(std::max<std::int64_t>(*whole, 0));
}

std::string without_colon(std::string text) {
  return text.starts_with(':') ? text.substr(1) : text;
}

Process process_of(const Value& value, const Cursor& cursor, std::size_t at) {
  const std::string* text = value.get_if<std::string>();
  if (text != nullptr && without_colon(in_lower_case(*text)) == "nemesis") return nemesis_process;
  const std::optional<std::int64_t> number = whole_number(value);
  if (!number || *number < 0)
    reject_field(cursor, at, to_string(value), "a process: a non-negative integer, or nemesis");
  return *number;
}

// [":append", 1, 5] becomes ["append", 1, 5].
Value without_colons(const Value& value) {
  if (const std::string* text = value.get_if<std::string>()) return without_colon(*text);
  const List* list = value.get_if<List>();
  if (list == nullptr) return value;
  List out;
  for (const Value& element : *list) out.push_back(without_colons(element));
  return out;
}

// Whether a cas or an acquire says by `false` that it found something else.
bool is_refusal(const Event& event) {
  return event.type == EventType::ok && event.value == Value(false) &&
         (event.f == "cas" || event.f == "acquire" || event.f == "lock");
}

// READ and Read are read.
std::string canonical_function(std::string_view name) {
  return !name.empty() && is_upper(name.front()) ? in_lower_case(name) : std::string(name);
}

}  // namespace

bool is_transaction(const Value& value) {
  const List* list = value.get_if<List>();
  return list != nullptr && !list->empty() && std::all_of(list->begin(), list->end(), [](const Value& operation) {
           const List* parts = operation.get_if<List>();
           return parts != nullptr && parts->size() > 1 && parts->front().get_if<std::string>() != nullptr;
         });
}

std::optional<EventType> event_type_named(std::string_view name) {
  const std::size_t place = place_of(name, type_names);
  return place < type_names.size() ? std::optional(static_cast<EventType>(place)) : std::nullopt;
}

std::string_view name_of(EventType type) {
  return type_names[static_cast<std::size_t>(type)];
}

EventField event_field_named(std::string_view name) {
  return static_cast<EventField>(place_of(name, field_names));
}

bool is_irrelevant_field(std::string_view name, const IgnoredFields& ignored) {
  return name == "op_id" || name == "request_id" || std::ranges::count(ignored, name) > 0;
}

void EventBuilder::set(EventField field, Value value, const Cursor& cursor, std::size_t at) {
  const std::string* text = value.get_if<std::string>();
  bool& has = has_[static_cast<std::size_t>(field)];
  has = true;
  switch (field) {
    case EventField::index: {
      const std::optional<std::int64_t> number = whole_number(value);
      if (!number && !value.is_nil()) reject_field(cursor, at, to_string(value), "an integer as the index");
      has = number && *number >= 0;
      if (has) event_.index = static_cast<std::uint64_t>(*number);
      return;
    }
    case EventField::time:
      event_.time = time_of(value, cursor, at);
      return;
    case EventField::process:
      event_.process = process_of(value, cursor, at);
      return;
    case EventField::client:
      client_ = process_of(value, cursor, at);
      return;
    case EventField::type: {
      has_colons_ = text != nullptr && text->starts_with(':');
      const std::optional<EventType> type = text == nullptr ? std::nullopt : event_type_named(without_colon(*text));
      if (!type) reject_field(cursor, at, to_string(value), "a type: invoke, ok, fail or info");
      event_.type = *type;
      return;
    }
    case EventField::f:
      has = !value.is_nil();
      if (has && (text == nullptr || text->empty())) {
        reject_field(cursor, at, to_string(value), "the name of an operation as f");
      }
      if (has) event_.f = canonical_function(*text);
      return;
    case EventField::op:
      has = text != nullptr && !text->empty();
      if (has) op_ = canonical_function(*text);
      return;
    case EventField::key:
      if (!value.is_nil()) event_.key = as_text(value);
      return;
    case EventField::value:
      event_.value = std::move(value);
      return;
    case EventField::node:
      event_.node = as_text(value);
      return;
    case EventField::error:
      event_.error = as_text(value);
      return;
    case EventField::seek:
      seeks_ = value == Value(true);
      return;
    case EventField::none:
      assert(false);
  }
}

Event EventBuilder::finish(const Cursor& cursor, std::size_t event_at, std::uint64_t next_index) {
  if (!has(EventField::process) && has(EventField::client)) event_.process = client_;
  const bool has_process = has(EventField::process) || has(EventField::client);
  if (!has(EventField::f)) event_.f = op_;
  if (has_colons_) {
    event_.f = canonical_function(without_colon(std::move(event_.f)));
    event_.value = without_colons(event_.value);
  }
  if (event_.f == "cas" && (event_.value.find("new") != nullptr || event_.value.find("to") != nullptr))
    reject_field(cursor, event_at, "a cas of " + in_words(event_.value), "[expected, new]");
  if (seeks_) event_.value = Map{{"seek-to-beginning", event_.value}};
  if (is_refusal(event_)) {
    event_.type = EventType::fail;
    if (event_.error.empty() && event_.f == "cas") event_.error = "mismatch";
  }
  if (event_.f.empty()) {
    // Jepsen logs some events of its nemesis as :info nil nil, without a function; and transactions need no name.
    if (event_.process == nemesis_process) event_.f = "nil";
    if (is_transaction(event_.value)) event_.f = "txn";
  }
  const std::string_view missing = !has_process             ? "process"
                                   : !has(EventField::type) ? "type"
                                   : event_.f.empty()       ? "f"
                                                            : "";
  if (!missing.empty()) {
    reject_field(cursor, event_at, fmt::format("an event without {}", missing),
                 "each event to have process, type and f");
  }
  if (!has(EventField::index) || event_.index == 0) event_.index = next_index;
  return std::move(event_);
}

}  // namespace ordeal::checker
