#include "checker/formats/jepsen/jepsen_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checker/formats/event_fields.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/json/json_lines.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cursor.h"
#include "checker/formats/text/cut_text.h"

namespace ordeal::checker {
namespace {

constexpr std::string_view blanks = " \t", line_ends = "\r\n";

bool is_blank(char c) {
  return blanks.find(c) != blanks.npos;
}
bool is_in_line(char c) {
  return line_ends.find(c) == line_ends.npos;
}

bool is_process(std::string_view word) {
  return word == ":nemesis" || word == "nemesis" ||
         (!word.empty() && word.find_first_not_of("0123456789") == word.npos);
}

// Whether the beginning of a line may come before an event: either nothing, or a logger that Jepsen uses for
// operations.
bool is_prefix_of_events(std::string_view prefix) {
  return prefix.find_first_not_of(blanks) == prefix.npos || prefix.find("jepsen.util") != prefix.npos ||
         prefix.find("jepsen.print") != prefix.npos;
}

// The position of the event in the line: where its process begins, which is in front of the type. nullopt: there is
// none.
std::optional<std::size_t> event_in(std::string_view line) {
  std::string_view before;
  for (std::size_t begin = 0; (begin = line.find_first_not_of(blanks, begin)) != line.npos;) {
    const std::size_t end = std::min(line.find_first_of(blanks, begin), line.size());
    const std::string_view word = line.substr(begin, end - begin);
    if (word.starts_with(':') && event_type_named(word.substr(1)) && is_process(before)) {
      const auto at = static_cast<std::size_t>(before.data() - line.data());
      return is_prefix_of_events(line.substr(0, at)) ? std::optional(at) : std::nullopt;
    }
    before = word;
    begin = end;
  }
  return std::nullopt;
}

// Whether a line that event_in() rejects has an invocation, such as "c1 :invoke :read nil", outside of a printed map.
bool resembles_invocation(std::string_view line) {
  const bool invokes = line.find(":invoke\t:") != line.npos || line.find(":invoke :") != line.npos;
  return invokes && line.find(":type") == line.npos;
}

void set(EventBuilder& builder, Cursor& cursor, EventField field, std::string_view expected) {
  cursor.take_while(is_blank);
  if (cursor.at_end() || !is_in_line(cursor.peek())) cursor.fail(expected);
  const std::size_t at = cursor.at();
  builder.set(field, parse_edn(cursor), cursor, at);
}

std::string rest_of_line(Cursor& cursor) {
  cursor.take_while(is_blank);
  const std::string_view rest = cursor.take_while(is_in_line);
  return std::string(rest.substr(0, rest.find_last_not_of(blanks) + 1));
}

// The nemesis writes its values for people, so they may be anything.
Value nemesis_value(Cursor& cursor) {
  const std::size_t begin = cursor.at();
  try {
    Value value = parse_edn(cursor);
    cursor.take_while(is_blank);
    if (cursor.at_end() || !is_in_line(cursor.peek())) return value;
  } catch (const FormatError&) {
  }
  cursor.jump(begin);
  return rest_of_line(cursor);
}

// 4  :info  :write  3  :timed-out: if an operation did not end as ok, the reason may come after its value, or instead
// of it.
Event parse_logged_event(Cursor& cursor, std::uint64_t index) {
  const std::size_t event_at = cursor.at();
  EventBuilder builder;
  set(builder, cursor, EventField::process, "the number of a process");
  set(builder, cursor, EventField::type, ":invoke, :ok, :fail or :info");
  set(builder, cursor, EventField::f, "the name of an operation");
  cursor.take_while(is_blank);
  if (cursor.at_end() || !is_in_line(cursor.peek())) cursor.fail("the operation's value, or nil");
  const std::size_t value_at = cursor.at();
  Event event = builder.finish(cursor, event_at, index);
  if (event.process == nemesis_process) {
    event.value = nemesis_value(cursor);
    return event;
  }
  const bool may_be_reason = cursor.peek() == ':' && (event.type == EventType::info || event.type == EventType::fail);
  event.value = parse_edn(cursor);
  const std::size_t error_at = cursor.at();
  event.error = rest_of_line(cursor);
  if (event.type == EventType::invoke && !event.error.empty()) {
    cursor.jump(error_at);
    cursor.take_while(is_blank);
    cursor.fail("the end of the line");
  }
  if (event.error.empty() && may_be_reason) {
    event.error = cursor.text().substr(value_at + 1, error_at - value_at - 1);
    event.value = Nil();
  }
  if (event.error.starts_with(':')) event.error.erase(0, 1);
  return event;
}

// A console's colours: escape, '[', numbers, 'm'.
std::string without_colours(std::string_view text) {
  std::string out;
  while (true) {
    const std::size_t escape = std::min(text.find("\x1b["), text.size());
    out += text.substr(0, escape);
    if (escape == text.size()) return out;
    const std::size_t end = text.find_first_not_of("0123456789;", escape + 2);
    text.remove_prefix(end == text.npos ? text.size() : end + 1);
  }
}

std::string_view line_at(std::string_view text, std::size_t begin) {
  return text.substr(begin, std::min(text.find_first_of(line_ends, begin), text.size()) - begin);
}

// Replaces each line of a log in JSON by its logger and its message. The last line may have been cut short.
std::string as_text_log(std::string_view json, const std::string& file_name, ReadMemory memory) {
  std::string text;
  for (std::size_t begin = 0, number = 0; begin < json.size(); ++number, text += '\n') {
    const std::string_view line = json.substr(begin, json.find('\n', begin) - begin);
    begin += line.size() + 1;
    if (begin > json.size() && is_cut_json(line)) break;
    Cursor cursor(line, file_name, number, memory);
    const Value record = line.starts_with('{') ? parse_json(cursor) : Value();
    const std::string message = record.text_at("message");
    text +=
        record.is_nil() ? std::string(line) : fmt::format("{} {}", record.text_at("logger_name"), line_at(message, 0));
  }
  return text;
}

}  // namespace

HistoryFile read_jepsen_log(std::string_view original, const std::string& file_name, ReadMemory memory) {
  const std::string text =
      without_colours(original.starts_with('{') ? as_text_log(original, file_name, memory) : original);
  HistoryFile file{.events = {}, .format = "Jepsen's text log", .nil_reads_say_nothing = true};
  std::size_t passed_over = 0;
  Cursor cursor(text, file_name, 0, memory);
  while (!cursor.at_end()) {
    const std::size_t begin = cursor.at();
    const std::string_view line = line_at(text, begin);
    if (const std::optional<std::size_t> event = event_in(line)) {
      cursor.jump(begin + *event);
      try {
        file.events.push_back(parse_logged_event(cursor, file.events.size()));
      } catch (const FormatError& error) {
        if (begin + line.size() < text.size()) throw;
        file.warnings.push_back(cut_line_warning(error, cursor.line(), file.events.size()));
      }
    } else {
      passed_over += line.find_first_not_of(blanks) == line.npos ? 0 : 1;
      if (resembles_invocation(line)) {
        file.notes.omit("operation", "the process is not a number, or the logger is not Jepsen's; check history.edn");
      }
    }
    cursor.take_while(is_in_line);
    if (!cursor.at_end()) cursor.take();
  }
  if (file.events.empty()) {
    const std::string_view first = line_at(text, std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    throw NeedsMapping(cursor.message_at(0, in_words(std::string(first)),
                                         "a history: JSON, EDN, Jepsen's log, or a table with a header such as "
                                         "process,type,f,value (declare other names with --field ROLE=NAME)"));
  }
  if (passed_over > 0) {
    file.warnings.push_back(fmt::format("{}: ignored lines that are not operations: {}", file_name, passed_over));
  }
  return file;
}

}  // namespace ordeal::checker
