#include "checker/formats/jepsen/edn.h"

#include <fmt/format.h>

#include <utility>

#include "checker/formats/event_fields.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/json/json_lines.h"
#include "checker/formats/text/cut_text.h"
#include "checker/formats/unnamed_processes.h"

namespace ordeal::checker {
namespace {

Event parse_event(Cursor& cursor, std::uint64_t index) {
  skip_edn_tags(cursor);
  if (cursor.peek() != '{') cursor.fail("an event: a map like {:process 0, :type :invoke, :f :read, :value nil}");
  const std::size_t event_at = cursor.at();
  EventBuilder builder;
  builder.allow_no_process();
  bool independent = false;
  parse_edn_fields(cursor, [&](const std::string& name, std::size_t) {
    skip_edn(cursor);
    const std::size_t value_at = cursor.at();
    const EventField field = event_field_named(name);
    cursor.expect_document(field == EventField::none);  // as in {:history [...]}, which another reader handles
    Value value = parse_edn(cursor);
    if (name == "independent") independent = value == Value(true);
    if (field != EventField::none && field != EventField::index) builder.set(field, std::move(value), cursor, value_at);
  });
  Event event = builder.finish(cursor, event_at, index);
  const List* tuple = independent ? event.value.get_if<List>() : nullptr;
  if (tuple != nullptr && tuple->size() == 2) {
    event.key = name_of((*tuple)[0]);
    event.value = Value((*tuple)[1]);
  }
  return event;
}

}  // namespace

HistoryFile read_edn(std::string_view text, const std::string& file_name, ReadMemory memory) {
  HistoryFile file{.events = {}, .format = "EDN", .nil_reads_say_nothing = true};
  Cursor cursor(text, file_name, 0, memory);
  skip_edn(cursor);
  const std::size_t begin = cursor.at();
  const char close = cursor.take_if('[') ? ']' : cursor.take_if('(') ? ')' : '\0';
  while (true) {
    skip_edn(cursor);
    if (close != '\0' && cursor.take_if(close)) break;
    if (cursor.at_end()) {
      if (close == '\0') break;
      file.warnings.push_back(
          fmt::format("{}: the file is truncated (events read before the cut: {}): '{}' is never closed", file_name,
                      file.events.size(), text[begin]));
      break;
    }
    const std::size_t event_at = cursor.at();
    try {
      file.events.push_back(parse_event(cursor, file.events.size()));
    } catch (const FormatError& error) {
      if (!is_cut_edn(text.substr(event_at))) throw;
      file.warnings.push_back(cut_line_warning(error, cursor.line(), file.events.size()));
      cursor.jump(text.size());
      break;
    }
  }
  name_processes(file.events, file_name);
  skip_edn(cursor);
  if (!cursor.at_end()) cursor.fail(fmt::format("nothing after the history's '{}'", close));
  return file;
}

}  // namespace ordeal::checker
