#include "checker/formats/json/json_lines.h"

#include <fmt/format.h>

#include <iterator>

#include "checker/formats/jepsen/maelstrom_errors.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {

std::string write_json_line(const Event& event) {
  std::string out;
  out.reserve(160);
  fmt::format_to(std::back_inserter(out), R"({{"index":{},"time":{},"process":)", event.index, event.time.count());
  if (event.process == nemesis_process) {
    out += R"("nemesis")";
  } else {
    fmt::format_to(std::back_inserter(out), "{}", event.process);
  }
  out += R"(,"type":")";
  out += name_of(event.type);
  out += R"(","f":)";
  write_json_string(out, event.f);
  if (event.key) {
    out += R"(,"key":)";
    write_json_string(out, *event.key);
  }
  if (!event.value.is_nil()) {
    out += R"(,"value":)";
    write_json_value(out, event.value);
  }
  if (!event.node.empty()) {
    out += R"(,"node":)";
    write_json_string(out, event.node);
  }
  if (!event.error.empty()) {
    out += R"(,"error":)";
    write_json_string(out, event.error);
  }
  return out + '}';
}

Event parse_json_event(Cursor& cursor, std::uint64_t next_index, const IgnoredFields& ignored,
                       const ForeignTime& time) {
  const std::size_t event_at = cursor.at();
  EventBuilder builder;
  std::optional<std::string> other;  // the name of a field that would be dropped
  parse_json_fields(cursor, [&](const std::string& name, std::size_t name_at) {
    const bool is_foreign_time = !time.name.empty() && name == time.name;
    const EventField field = is_foreign_time ? EventField::time : event_field_named(name);
    if (field == EventField::time && !time.name.empty() && !is_foreign_time) other = name;
    if (field == EventField::none || other == name) {
      cursor.expect_document();  // as in {"test": "mine", "history": [...]}, which another reader handles
      if (!parse_json(cursor).is_nil() && !is_irrelevant_field(name, ignored)) other = name;
      cursor.expect_document(false);
      return;
    }
    if (builder.has(field)) cursor.fail_at(name_at, fmt::format("\"{}\" a second time", name), "unique field names");
    const std::size_t value_at = cursor.at();
    Value value = parse_json(cursor);
    if (is_foreign_time && !value.is_nil()) {
      // A double would round a precise time.
      const std::string* text = value.get_if<std::string>();
      const auto read = time.read(text != nullptr ? *text : cursor.text().substr(value_at, cursor.at() - value_at));
      if (!read) throw NeedsMapping(cursor.message_at(value_at, in_words(value), "a time like those before it"));
      value = read->count();
    }
    builder.set(field, std::move(value), cursor, value_at);
  });
  if (builder.has(EventField::process) && builder.has(EventField::client)) other = "client";
  if (builder.has(EventField::f) && builder.has(EventField::op)) other = "op";
  Event event = builder.finish(cursor, event_at, next_index);
  if (other && event.process != nemesis_process)
    throw NeedsMapping(cursor.message_at(event_at, "the field " + in_words(*other), "only the fields of an event"));
  // Only Maelstrom's [name, text] form: the plain errors of our own runs keep their meaning.
  if (event.error.starts_with('[')) interpret_maelstrom_error(event);
  return event;
}

Event parse_json_line(Cursor& cursor, std::uint64_t next_index, const IgnoredFields& ignored, const ForeignTime& time) {
  Event event = parse_json_event(cursor, next_index, ignored, time);
  skip_json_blanks(cursor);
  if (!cursor.at_end()) cursor.fail("the end of the line after the event's '}'");
  return event;
}

std::string cut_line_warning(const FormatError& error, std::size_t line, std::size_t events) {
  return fmt::format("{} (the file is truncated in its last line, {}; events read before the cut: {})", error.what(),
                     line, events);
}

}  // namespace ordeal::checker
