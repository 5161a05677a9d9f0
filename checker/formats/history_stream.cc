#include "checker/formats/history_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "checker/formats/binary/binary_stream.h"
#include "checker/formats/derived/keyed_values.h"
#include "checker/formats/foreign/dbcop.h"
#include "checker/formats/foreign/etcd_report.h"
#include "checker/formats/foreign/foreign_history.h"
#include "checker/formats/foreign/record_words.h"
#include "checker/formats/jepsen/edn.h"
#include "checker/formats/json/json_lines_stream.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

// A history in a format that cannot be read in pieces, so it is read as a whole.
class HeldHistory final : public HistoryStream {
 public:
  explicit HeldHistory(HistoryFile file) : file_(std::move(file)), source_(file_.events) {}

  const std::string& format() const override { return file_.format; }
  bool nil_reads_say_nothing() const override { return file_.nil_reads_say_nothing; }
  const HistoryNotes& notes() const override { return file_.notes; }
  std::span<const CompactEvent> next() override { return source_.next(); }
  void rewind() override {
    source_.rewind();
    at_ = 0;
  }
  const Vocabulary& vocabulary() const override { return source_.vocabulary(); }
  Vocabulary& vocabulary() override { return source_.vocabulary(); }
  std::vector<std::string> warnings() const override { return file_.warnings; }

  std::optional<Event> next_in_full() override {
    return at_ < file_.events.size() ? std::optional(file_.events[at_++]) : std::nullopt;
  }

 private:
  HistoryFile file_;
  HistorySource source_;
  std::size_t at_ = 0;  // position of next_in_full()
};

// The first `size` bytes; fewer only if there are no more.
std::string read_head(ByteSource& bytes, std::size_t size) {
  PieceReader pieces(bytes, size);
  while (pieces.available().size() < size && pieces.more()) continue;
  return std::string(pieces.available());
}

// One input file.
class HistoryInput {
 public:
  HistoryInput(ByteSource& bytes, const std::string& file_name, ReadMemory memory)
      : bytes_(bytes), file_name_(file_name), memory_(memory), head_(read_head(bytes, judged_bytes)) {
    bytes_.rewind();
  }

  // Tries the reader of the file's format, and then that of other programs' logs.
  std::unique_ptr<HistoryStream> open(const std::vector<FieldMapping>& fields, Reading reading) {
    constexpr std::string_view family = binary::magic.substr(0, binary::magic.size() - 1);
    if (head_.starts_with(family) && fields.empty()) return std::make_unique<BinaryStream>(bytes_, file_name_, memory_);
    reject_other_file_kinds(head_, file_name_);
    IgnoredFields ignored;
    for (const FieldMapping& field : fields) {
      const bool is_further = field.role == Role::ignore && event_field_named(field.path) == EventField::none;
      if (is_further) ignored.push_back(field.path);
    }
    if (reading == Reading::by_format && ignored.size() == fields.size()) {
      try {
        return open_by_format(ignored);
      } catch (const FormatError& error) {
        const bool is_damaged_log = text_format(head_, file_name_) == TextFormat::jepsen_log &&
                                    dynamic_cast<const NeedsMapping*>(&error) == nullptr;
        if (is_damaged_log || is_etcd_report(text(), file_name_, memory_)) throw;
        if (std::optional<HistoryFile> file = read_dbcop(text(), file_name_, memory_)) return held(std::move(*file));
      }
    }
    std::optional<HistoryFile> log = read_foreign_history({{file_name_, text()}}, file_name_, fields, memory_);
    return log ? held(std::move(*log)) : open_by_format(ignored);  // which explains why the file has no records
  }

  // The whole input. Only JSON and EDN documents, which need no line breaks, are exempt from the line limit.
  const std::string& text() {
    if (!text_.empty()) return text_;
    constexpr std::size_t piece = std::size_t{256} << 10, bytes_of_a_line = 32;
    const std::size_t first = head_.find_first_not_of(" \t\r\n\xef\xbb\xbf");
    const bool is_document = first != head_.npos && std::string_view("{[(;#^").find(head_[first]) != head_.npos;
    bytes_.rewind();
    for (std::size_t lines = 0, line_at = 0;;) {
      const std::size_t size = text_.size();
      if (!is_document && size - line_at >= largest_item) {
        reject_large_item(fmt::format("{}:{}", file_name_, lines + 1), "line");
      }
      if (size + lines * bytes_of_a_line > memory_.bytes()) reject_for_memory(file_name_, "file", memory_);
      if (text_.capacity() - size < piece) text_.reserve(std::max(2 * size, size + piece));
      text_.resize(size + piece);
      text_.resize(size + bytes_.read({text_.data() + size, piece}));
      const std::string_view added = std::string_view(text_).substr(size);
      if (added.empty()) return text_;
      lines += static_cast<std::size_t>(std::ranges::count(added, '\n'));
      if (const std::size_t end = added.find_last_of("\r\n"); end != added.npos) line_at = size + end + 1;
    }
  }

 private:
  bool has_at_least(std::uint64_t size) {
    PieceReader pieces(bytes_);
    while (pieces.offset() < size && pieces.more()) pieces.consume(pieces.available().size());
    const bool has_them = pieces.offset() >= size;
    bytes_.rewind();
    return has_them;
  }

  // The reader of other programs' logs knows more words for operations and outcomes, but needs fifteen times the size
  // of the file. So a long file is streamed if both readers agree on its first lines.
  ForeignTime time_for_streaming(const IgnoredFields& ignored) {
    const std::string_view lines = std::string_view(head_).substr(0, head_.rfind('\n') + 1);
    ForeignTime time = foreign_time_in(lines, file_name_);
    if (time.name.empty() || std::ranges::count(ignored, time.name) > 0 || !has_at_least(4 * mebibyte)) return {};
    std::vector<FieldMapping> fields;
    for (const std::string& name : ignored) fields.push_back({.role = Role::ignore, .path = name});
    const std::optional<HistoryFile> log = read_foreign_history({{file_name_, lines}}, file_name_, fields, memory_);
    TextBytes bytes(lines);
    JsonLinesStream stream(bytes, file_name_, PieceReader::default_size, memory_, ignored, time);
    const auto agree = [](const Event& one, const Event& other) {
      const bool is_result = one.type == EventType::ok && only_asks(one.f);
      return one.type == other.type && one.f == other.f && (!is_result || one.value == other.value);
    };
    return log && std::ranges::equal(log->events, read_in_full(stream).events, agree) ? time : ForeignTime();
  }

  std::unique_ptr<HistoryStream> open_by_format(const IgnoredFields& ignored) {
    const TextFormat format = text_format(head_, file_name_);
    if (format == TextFormat::json_lines) return open_lines(ignored);
    // Holding the events saves the time of parsing them in each pass, but takes several times the size of the file.
    if (format == TextFormat::edn && has_at_least(32 * mebibyte))
      return stream_edn(bytes_, file_name_, memory_, ignored);
    return held(read_history(text(), file_name_, memory_, ignored));
  }

  // A further field needs no mapping if every line repeats it literally. Finding that out keeps a long file streamed.
  void add_constant_fields(IgnoredFields& ignored) {
    std::map<std::string, std::string> texts;
    Cursor first(head_, file_name_);
    first.take_while([](char c) { return c != '{'; });
    parse_json_fields(first, [&](const std::string& name, std::size_t at) {
      parse_json(first);
      if (event_field_named(name) == EventField::none && !meaning_of_name(name).role)
        texts[name] = head_.substr(at, first.at() - at + 1);
    });
    PieceReader pieces(bytes_);
    const auto drop_missing = [&](std::size_t end) {
      std::erase_if(texts, [&](const auto& one) {
        return end > 1 && pieces.available().substr(0, end).find(one.second) == std::string::npos;
      });
    };
    while (!texts.empty() && pieces.available().size() < largest_item && pieces.more()) {
      for (std::size_t end = 0; (end = pieces.available().find('\n')) != std::string::npos; pieces.consume(end + 1))
        drop_missing(end);
    }
    drop_missing(pieces.available().size());
    for (const auto& [name, text] : texts) ignored.push_back(name);
    bytes_.rewind();
  }

  // Parses the first lines, at least one, so that it throws if they are another program's.
  std::unique_ptr<HistoryStream> open_lines(IgnoredFields ignored) {
    ForeignTime time;
    if (head_.size() == judged_bytes && head_.find('\n', head_.find('{')) != std::string::npos) {
      add_constant_fields(ignored);
      time = time_for_streaming(ignored);
    }
    auto lines =
        std::make_unique<JsonLinesStream>(bytes_, file_name_, PieceReader::default_size, memory_, ignored, time);
    lines->count_while_reading();
    lines->for_each([left = std::ranges::count(head_, '\n') + 1](const Event&) mutable { return --left > 0; });
    return lines;
  }

  ByteSource& bytes_;
  const std::string& file_name_;
  const ReadMemory memory_;
  const std::string head_;
  std::string text_;
};

HistoryFile read_client_files(ByteSource& bytes, const std::string& name, const std::vector<FieldMapping>& fields,
                              ReadMemory memory) {
  const std::vector<ByteSource::File> sources = bytes.files();
  std::deque<HistoryInput> inputs;  // they own the texts
  std::vector<NamedText> files;
  for (const ByteSource::File& source : sources) {
    const std::string_view text = inputs.emplace_back(*source.bytes, source.name, memory).text();
    reject_other_file_kinds(text.substr(0, judged_bytes), source.name);
    if (text.find_first_not_of(" \t\r\n") != text.npos) files.push_back({source.name, text});
  }
  if (files.empty()) return read_history("", name);
  if (std::ranges::any_of(files, [&](const NamedText& one) { return is_etcd_report(one.text, one.name, memory); })) {
    return read_etcd_report(files, name, memory);
  }
  std::optional<HistoryFile> log = read_foreign_history(files, name, fields, memory);
  HistoryFile merged = log ? std::move(*log) : read_history(files.front().text, files.front().name, memory);
  merged.format += fmt::format(", {} files merged by time", sources.size());
  return merged;
}

}  // namespace

std::unique_ptr<HistoryStream> held(HistoryFile file) {
  return std::make_unique<HeldHistory>(std::move(file));
}

HistoryFile read_in_full(HistoryStream& history) {
  HistoryFile file{.events = {}, .format = history.format(), .nil_reads_say_nothing = history.nil_reads_say_nothing()};
  history.for_all([&](const Event& event) { file.events.push_back(event); });
  file.warnings = history.warnings();
  file.notes = history.notes();
  return file;
}

const HistoryNotes& HistoryStream::notes() const {
  static const HistoryNotes none;
  return none;
}

void HistoryStream::for_each(const std::function<bool(const Event&)>& visit) {
  rewind_in_full();
  for (auto event = next_in_full(); event && visit(*event); event = next_in_full()) {
  }
  rewind();
}

void HistoryStream::for_all(const std::function<void(const Event&)>& visit) {
  for_each([&](const Event& event) {
    visit(event);
    return true;
  });
}

const HistoryStatistics& HistoryStream::statistics() {
  if (!statistics_) statistics_ = read_statistics();
  return *statistics_;
}

HistoryStatistics HistoryStream::read_statistics() {
  HistoryStatistics counted;
  for_all([&](const Event& event) { counted.observe(event); });
  return counted;
}

History HistoryStream::fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) {
  History out;
  for_each([&](const Event& event) {
    if (event.index > last) return false;
    if (event.process != nemesis_process && wanted(compact(event, vocabulary()))) out.push_back(event);
    return true;
  });
  return out;
}

std::optional<Keyed> keyed_named(std::string_view name) {
  if (name == "no") return Keyed::no;
  if (name == "tuples") return Keyed::tuples;
  if (name == "auto") return Keyed::automatic;
  return std::nullopt;
}

std::unique_ptr<HistoryStream> open_history(ByteSource& bytes, const std::string& file_name, Keyed keyed,
                                            const std::vector<FieldMapping>& fields, ReadMemory memory,
                                            Reading reading) {
  bytes.rewind();
  if (bytes.files().size() > 1)
    return with_keys(held(read_client_files(bytes, file_name, fields, memory)), keyed, file_name);
  return with_keys(HistoryInput(bytes, file_name, memory).open(fields, reading), keyed, file_name);
}

}  // namespace ordeal::checker
