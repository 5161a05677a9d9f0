#include "checker/formats/history_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <deque>
#include "checker/formats/binary/binary_stream.h"
#include "checker/formats/derived/keyed_values.h"
#include "checker/formats/foreign/client_files.h"
#include "checker/formats/foreign/dbcop.h"
#include "checker/formats/foreign/etcd_report.h"
#include "checker/formats/foreign/foreign_history.h"
#include "checker/formats/foreign/record_words.h"
#include "checker/formats/foreign/records.h"
#include "checker/formats/held_history.h"
#include "checker/formats/jepsen/edn.h"
#include "checker/formats/json/json_lines.h"
#include "checker/formats/json/json_lines_stream.h"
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
  std::string head(size, '\0');
  std::size_t filled = 0;
  while (filled < size) {
    const std::size_t more = bytes.read({head.data() + filled, size - filled});
    if (more == 0) break;
    filled += more;
  }
  head.resize(filled);
  return head;
}

// Tries the readers one after the other on one input.
class FormatTrials {
 public:
  FormatTrials(ByteSource& bytes, const std::string& file_name, ReadMemory memory)
      : bytes_(bytes), file_name_(file_name), memory_(memory), head_(read_head(bytes, judged_bytes)) {
    bytes_.rewind();
  }

  std::unique_ptr<HistoryStream> open(const std::vector<FieldMapping>& fields) {
    constexpr std::string_view family = binary::magic.substr(0, binary::magic.size() - 1);
    if (!fields.empty()) return held(read_mapped_history({{file_name_, text()}}, file_name_, fields, memory_));
    if (head_.starts_with(family)) return std::make_unique<BinaryStream>(bytes_, file_name_, memory_);
    std::unique_ptr<HistoryStream> history;
    try {
      const TextFormat format = text_format(head_, file_name_);
      if (format == TextFormat::edn && is_long()) history = stream_edn(bytes_, file_name_, memory_);
      if (history) return history;
      history = format == TextFormat::json_lines ? open_lines() : open_whole();
    } catch (const FormatError& error) {
      if (is_etcd_report(text(), file_name_, memory_)) throw;
      if (std::optional<HistoryFile> file = read_dbcop(text(), file_name_, memory_)) return held(std::move(*file));
      return held(read_foreign_history(text(), file_name_, error, memory_));
    }
    // Records with a start and an end can look like completions, and JSON behind a logger's prefix like an empty log.
    if (is_certain_ || head_.empty()) return history;
    std::optional<HistoryFile> other = try_foreign_history(text(), file_name_, has_events_, memory_);
    history->rewind();
    return other ? held(std::move(*other)) : std::move(history);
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
  // Holding the events saves the time of parsing them in each pass, but takes several times the size of the file.
  bool is_long() {
    PieceReader pieces(bytes_);
    while (pieces.offset() < 32 * mebibyte && pieces.more()) pieces.consume(pieces.available().size());
    return pieces.offset() >= 32 * mebibyte;
  }

  void note_events(const History& events) {
    const auto of_client = [](const Event& one) { return one.process != nemesis_process; };
    const auto is_call = [&](const Event& one) { return of_client(one) && one.type == EventType::invoke; };
    has_events_ = !events.empty();
    is_certain_ = std::ranges::any_of(events, is_call) || (has_events_ && std::ranges::none_of(events, of_client));
  }

  std::unique_ptr<HistoryStream> open_whole() {
    HistoryFile file = read_history(text(), file_name_, memory_);
    note_events(file.events);
    is_certain_ = is_certain_ || file.notes.etcd_report != nullptr;
    return held(std::move(file));
  }

  // Parses the first lines, at least one, so that it throws if they are another program's.
  std::unique_ptr<HistoryStream> open_lines() {
    std::string_view whole_lines = head_;
    if (head_.size() == judged_bytes) whole_lines = whole_lines.substr(0, whole_lines.rfind('\n') + 1);
    if (whole_lines.starts_with(byte_order_mark)) whole_lines.remove_prefix(byte_order_mark.size());
    note_events(read_json_lines(whole_lines, file_name_).events);
    auto lines = std::make_unique<JsonLinesStream>(bytes_, file_name_, PieceReader::default_size, memory_);
    lines->count_while_reading();
    if (whole_lines.empty()) lines->for_each([](const Event&) { return false; });
    is_certain_ = is_certain_ || !has_events_;
    if (auto warning = code_page_warning(head_, file_name_)) lines->warn(std::move(*warning));
    return lines;
  }

  ByteSource& bytes_;
  const std::string& file_name_;
  const ReadMemory memory_;
  const std::string head_;
  std::string text_;
  bool has_events_ = false;
  bool is_certain_ = false;  // the events cannot be another program's: there are calls, or only the nemesis so far
};

// Events keep only the integer part of a time, so a merge would treat a whole second as one moment.
bool has_fractional_times(const NamedText& file, ReadMemory memory) try {
  const auto is_fractional = [](const Field& field) {
    return field.second.get_if<double>() != nullptr && meaning_of_name(field.first, Side::top).role == Role::time;
  };
  return std::ranges::any_of(records_in(file.text, file.name, memory).all,
                             [&](const Record& record) { return std::ranges::any_of(record.fields, is_fractional); });
} catch (const FormatError&) {  // Jepsen's text log has no records
  return false;
}

// nullopt: some file is not a log of events with the standard fields and integer times.
std::optional<std::vector<HistoryFile>> read_event_logs(const std::vector<NamedText>& files, ReadMemory memory) {
  std::vector<HistoryFile> logs;
  try {
    for (const NamedText& file : files) {
      const History& events = logs.emplace_back(read_history(file.text, file.name, memory)).events;
      const auto is_call = [](const Event& one) {
        return one.type == EventType::invoke || one.process == nemesis_process;
      };
      if (std::ranges::none_of(events, is_call) || events.back().time.count() == 0) return std::nullopt;
      if (has_fractional_times(file, memory)) return std::nullopt;
    }
  } catch (const FormatError&) {
    return std::nullopt;
  }
  return logs;
}

HistoryFile read_client_files(ByteSource& bytes, const std::string& name, const std::vector<FieldMapping>& fields,
                              ReadMemory memory) {
  const std::vector<ByteSource::File> sources = bytes.files();
  std::deque<FormatTrials> inputs;  // they own the texts
  std::vector<NamedText> files;
  for (const ByteSource::File& source : sources) {
    const std::string_view text = inputs.emplace_back(*source.bytes, source.name, memory).text();
    if (text.find_first_not_of(" \t\r\n") != text.npos) files.push_back({source.name, text});
  }
  if (files.empty()) return read_history("", name);
  if (std::ranges::any_of(files, [&](const NamedText& one) { return is_etcd_report(one.text, one.name, memory); })) {
    return read_etcd_report(files, name, memory);
  }
  auto logs = fields.empty() ? read_event_logs(files, memory) : std::nullopt;
  HistoryFile merged = logs ? merge_by_time(files, std::move(*logs)) : read_mapped_history(files, name, fields, memory);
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
                                            const std::vector<FieldMapping>& fields, ReadMemory memory) {
  if (bytes.files().size() > 1)
    return with_keys(held(read_client_files(bytes, file_name, fields, memory)), keyed, file_name);
  return with_keys(FormatTrials(bytes, file_name, memory).open(fields), keyed, file_name);
}

}  // namespace ordeal::checker
