#include "checker/formats/jepsen/edn.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <unordered_set>
#include <utility>

#include "checker/formats/derived/derived_stream.h"
#include "checker/formats/event_fields.h"
#include "checker/formats/foreign/record_words.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/jepsen/maelstrom_errors.h"
#include "checker/formats/json/json_lines.h"
#include "checker/formats/piece_reader.h"
#include "checker/formats/text/cut_text.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

// Jepsen's checkers ignore further fields, and its tests add many. This notices those that evidently matter.
class FurtherFields {
 public:
  // Returns the name of a field that needs a mapping; nullptr: none. `fields` holds the event's strings and numbers.
  const std::string* observe(const Event& event, const Map& fields) {
    constexpr std::size_t sample = 1000;
    const bool is_call = event.type == EventType::invoke;
    if (event.process == nemesis_process) return nullptr;
    calls_ += is_call ? 1 : 0;
    const bool reads = event.type == EventType::ok && only_asks(event.f);
    has_read_value_ = has_read_value_ || (reads && !event.value.is_nil());
    for (const auto& [name, value] : fields) {
      if (calls_ == 0) return &name;
      if (reads && !has_read_value_) possible_result_ = name;
      if (!is_call || calls_ > sample) continue;
      const std::optional<Role> role = meaning_of_name(name).role;
      if ((role == Role::key && !event.key) || (role == Role::time && event.time.count() == 0)) return &name;
      auto& [count, values] = of_calls_[name];
      values.insert(value);
      if (++count == calls_ && values.size() > 1 && values.size() < count) return &name;  // as a key does
    }
    return nullptr;
  }

  // The same after the last event. In a short history, a key need not repeat.
  const std::string* at_end() const {
    constexpr std::size_t few = 10;
    for (const auto& [name, seen] : of_calls_) {
      if (calls_ < few && seen.first == calls_ && seen.second.size() > 1) return &name;
    }
    return has_read_value_ || possible_result_.empty() ? nullptr : &possible_result_;
  }

 private:
  std::map<std::string, std::pair<std::size_t, std::unordered_set<Value, ValueHash>>> of_calls_;
  std::string possible_result_;
  std::size_t calls_ = 0;
  bool has_read_value_ = false;
};

Event parse_event(Cursor& cursor, std::uint64_t index, const IgnoredFields& ignored, Map& further) {
  skip_edn_tags(cursor);
  if (cursor.peek() != '{') cursor.fail("an event: a map like {:process 0, :type :invoke, :f :read, :value nil}");
  const std::size_t event_at = cursor.at();
  EventBuilder builder;
  bool independent = false;
  parse_edn_fields(cursor, [&](const std::string& name, std::size_t) {
    skip_edn(cursor);
    const std::size_t value_at = cursor.at();
    const EventField field = event_field_named(name);
    cursor.expect_document(field == EventField::none);  // as in {:history [...]}, which another reader handles
    Value value = parse_edn(cursor);
    if (name == "independent") independent = value == Value(true);
    if (field == EventField::none) {
      const bool is_data = value.get_if<std::string>() != nullptr || value.get_if<std::int64_t>() != nullptr ||
                           value.get_if<double>() != nullptr;
      if (is_data && !is_irrelevant_field(name, ignored)) further.emplace_back(name, std::move(value));
    } else if (field != EventField::index) {
      builder.set(field, std::move(value), cursor, value_at);
    }
  });
  Event event = builder.finish(cursor, event_at, index);
  const List* tuple = independent ? event.value.get_if<List>() : nullptr;
  if (tuple != nullptr && tuple->size() == 2) {
    event.key = name_of((*tuple)[0]);
    event.value = Value((*tuple)[1]);
  }
  return event;
}

// Parses one event at a time. An event that crosses the end of a piece is parsed again with the next piece.
class EdnParser {
 public:
  EdnParser(ByteSource& bytes, const std::string& file_name, ReadMemory memory, const IgnoredFields& ignored)
      : pieces_(bytes), file_name_(file_name), memory_(memory), ignored_(ignored) {
    pieces_.rewind();
    read_more();
    if (pieces_.available().starts_with(byte_order_mark)) pieces_.consume(byte_order_mark.size());
  }

  std::optional<Event> next() {
    for (;; read_more()) {
      Cursor cursor(pieces_.available(), file_name_, lines_, memory_);
      cursor.jump(at_);
      Map further;
      std::optional<Event> event;
      try {
        event = parse_next(cursor, further);
      } catch (const FormatError&) {
        if (has_all_ || cursor.at() + largest_item < cursor.text().size()) throw;
        continue;
      }
      if (!event && !has_all_) continue;
      if (const std::string* name = event ? further_.observe(*event, further) : further_.at_end())
        throw NeedsMapping(cursor.message_at(at_, "the field " + in_words(*name), "only the fields of an event"));
      if (event) at_ = cursor.at(), ++events_;
      return event;
    }
  }

  const std::vector<std::string>& warnings() const { return warnings_; }  // valid after the last event

 private:
  // Keeps the beginning of a short line, so that an error has its true column.
  void read_more() {
    const std::string_view parsed = pieces_.available().substr(0, at_);
    const std::size_t column = at_ - (parsed.rfind('\n') + 1);
    lines_ += static_cast<std::size_t>(std::ranges::count(parsed, '\n'));
    at_ = column < mebibyte ? column : 0;
    pieces_.consume(parsed.size() - at_);
    const std::size_t kept = pieces_.available().size();
    if (kept > memory_.bytes() / 2) reject_for_memory(file_name_, "file", memory_);
    while (!has_all_ && pieces_.available().size() <= 2 * kept + judged_bytes) has_all_ = !pieces_.more();
  }

  std::optional<Event> parse_next(Cursor& cursor, Map& further) {
    warnings_.clear();
    skip_edn(cursor);
    if (events_ == 0) close_ = cursor.take_if('[') ? ']' : cursor.take_if('(') ? ')' : '\0';
    skip_edn(cursor);
    if (close_ != '\0' && cursor.take_if(close_)) {
      skip_edn(cursor);
      if (!cursor.at_end()) cursor.fail(fmt::format("nothing after the history's '{}'", close_));
    } else if (const std::size_t event_at = cursor.at(); !cursor.at_end()) {
      try {
        return parse_event(cursor, events_, ignored_, further);
      } catch (const FormatError& error) {
        if (!has_all_ || !is_cut_edn(cursor.text().substr(event_at))) throw;
        warnings_.push_back(cut_line_warning(error, cursor.line(), events_));
      }
    } else if (close_ != '\0') {
      warnings_.push_back(
          fmt::format("{}: the file is truncated (events read before the cut: {}): '{}' is never closed", file_name_,
                      events_, close_ == ']' ? '[' : '('));
    }
    return std::nullopt;
  }

  PieceReader pieces_;
  const std::string& file_name_;
  const ReadMemory memory_;
  const IgnoredFields& ignored_;
  FurtherFields further_;
  std::size_t at_ = 0, lines_ = 0, events_ = 0;
  char close_ = '\0';
  bool has_all_ = false;
  std::vector<std::string> warnings_;
};

// Parses the file again for each pass.
class EdnStream final : public FullEventStream {
 public:
  EdnStream(ByteSource& bytes, std::string file_name, ReadMemory memory, IgnoredFields ignored)
      : bytes_(bytes), file_name_(std::move(file_name)), memory_(memory), ignored_(std::move(ignored)) {
    rewind();
    while (const std::optional<Event> event = next_in_full()) counted_.observe(*event);
    file_.warnings = parser_->warnings();
    rewind();
  }

  const std::string& format() const override { return file_.format; }
  bool nil_reads_say_nothing() const override { return true; }
  const HistoryNotes& notes() const override { return file_.notes; }
  std::vector<std::string> warnings() const override { return file_.warnings; }
  void rewind() override { parser_.emplace(bytes_, file_name_, memory_, ignored_); }

  std::optional<Event> next_in_full() override {
    std::optional<Event> event = parser_->next();
    if (event && interpret_maelstrom_error(*event)) file_.notes.starts_empty = true;
    return event;
  }

 private:
  HistoryStatistics read_statistics() override { return counted_; }

  ByteSource& bytes_;
  const std::string file_name_;
  const ReadMemory memory_;
  const IgnoredFields ignored_;
  HistoryFile file_{.events = {}, .format = "EDN"};
  HistoryStatistics counted_;
  std::optional<EdnParser> parser_;
};

}  // namespace

HistoryFile read_edn(std::string_view text, const std::string& file_name, ReadMemory memory,
                     const IgnoredFields& ignored) {
  HistoryFile file{.events = {}, .format = "EDN", .nil_reads_say_nothing = true};
  TextBytes bytes(text);
  EdnParser parser(bytes, file_name, memory, ignored);
  while (std::optional<Event> event = parser.next()) file.events.push_back(std::move(*event));
  file.warnings = parser.warnings();
  return file;
}

std::unique_ptr<HistoryStream> stream_edn(ByteSource& bytes, const std::string& file_name, ReadMemory memory,
                                          const IgnoredFields& ignored) {
  return std::make_unique<EdnStream>(bytes, file_name, memory, ignored);
}

}  // namespace ordeal::checker
