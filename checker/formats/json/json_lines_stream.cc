#include "checker/formats/json/json_lines_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checker/formats/json/json_lines.h"
#include "checker/formats/text/cut_text.h"
#include "checker/formats/text/text_format.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t largest_batch = 1024;
constexpr std::size_t max_kept_bytes = std::size_t{4} << 20;

}  // namespace

JsonLinesStream::JsonLinesStream(ByteSource& bytes, std::string file_name, std::size_t piece, ReadMemory memory,
                                 IgnoredFields ignored, ForeignTime time)
    : file_name_(std::move(file_name)),
      memory_(memory),
      ignored_(std::move(ignored)),
      time_(std::move(time)),
      reader_(bytes, piece),
      batch_(largest_batch) {}

const std::string& JsonLinesStream::format() const {
  static const std::string name = "JSON Lines";
  return name;
}

void JsonLinesStream::rewind() {
  reader_.rewind();
  lines_ = events_ = next_index_ = 0;
}

HistoryStatistics JsonLinesStream::read_statistics() {
  return counted_ && reached_end_ ? *counted_ : HistoryStream::read_statistics();
}

void JsonLinesStream::consume_event(std::size_t bytes, std::uint64_t index) {
  reader_.consume(bytes);
  ++lines_;
  ++events_;
  next_index_ = index + 1;
}

bool JsonLinesStream::scan(CompactEvent& event) {
  const char* const begin = reader_.available().data();
  const char* const end = scanner_.scan(begin, event);
  if (end == nullptr) return false;
  if (event.index == 0) event.index = next_index_;  // 0 stands for a missing index, too
  if (is_uncounted(events_)) counted_->observe(event, vocabulary_, scanner_.last().time, scanner_.last().error);
  consume_event(static_cast<std::size_t>(end - begin), event.index);
  return true;
}

// The next line without its newline. Does not consume it.
std::string_view JsonLinesStream::next_line(bool& complete) {
  std::size_t searched = 0;
  while (true) {
    const std::string_view text = reader_.available();
    const std::size_t newline = text.find('\n', searched);
    complete = newline != std::string_view::npos;
    if (complete) return text.substr(0, newline);
    searched = text.size();
    if (searched >= largest_item) reject_large_item(fmt::format("{}:{}", file_name_, lines_ + 1), "line");
    if (!reader_.more()) return reader_.available();
  }
}

Event JsonLinesStream::parse_here(std::string_view line) {
  Cursor cursor(line, file_name_, lines_, memory_);
  cursor.take_while([](char c) { return c == ' ' || c == '\t' || c == '\r'; });
  return parse_json_line(cursor, next_index_, ignored_, time_);
}

std::optional<Event> JsonLinesStream::scan_in_full() {
  std::optional<Event> event(std::in_place);
  const char* const begin = reader_.available().data();
  const char* const end = scanner_.scan_in_full(begin, *event);
  if (end == nullptr) return std::nullopt;
  if (event->index == 0) event->index = next_index_;
  if (is_uncounted(events_)) counted_->observe(*event);
  consume_event(static_cast<std::size_t>(end - begin), event->index);
  return event;
}

std::optional<Event> JsonLinesStream::parse(bool may_grow) {
  if (std::optional<Event> event = scan_in_full()) return event;
  while (true) {
    const std::string_view rest = reader_.available();
    const std::size_t empty_lines = std::min(rest.find_first_not_of('\n'), rest.size());
    reader_.consume(empty_lines);
    lines_ += empty_lines;
    const bool at_begin = reader_.offset() == 0;
    bool complete = true;
    std::string_view line = next_line(complete);
    const std::size_t size = line.size() + (complete ? 1 : 0);
    if (size == 0) reached_end_ = true;
    if (size == 0 || (may_grow && !complete)) return std::nullopt;
    if (at_begin && line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
    std::optional<Event> event;
    try {
      if (line.find_first_not_of(" \t\r") != std::string_view::npos) event = parse_here(line);
    } catch (const FormatError& error) {
      if (complete || !is_cut_json(line)) throw;
      cut_ = cut_line_warning(error, lines_ + 1, events_);
    }
    reader_.consume(size);
    ++lines_;
    if (!event) continue;
    if (is_uncounted(events_)) counted_->observe(*event);
    ++events_;
    next_index_ = event->index + 1;
    return event;
  }
}

CompactEvent JsonLinesStream::compacted(const Event& event) {
  try {
    return compact(event, vocabulary_);
  } catch (const std::length_error& error) {
    throw FormatError(fmt::format("{}:{}:1: {}", file_name_, lines_, error.what()));
  }
}

const PlainTransaction* JsonLinesStream::next_transaction(Vocabulary& vocabulary) {
  if (!time_.name.empty()) return nullptr;
  const char* const begin = reader_.available().data();
  const char* const end = transactions_.scan(begin, transaction_, vocabulary);
  if (end == nullptr) return nullptr;
  if (transaction_.index == 0) transaction_.index = next_index_;
  if (is_uncounted(events_)) {
    const CompactEvent event{
        .index = transaction_.index, .process = transaction_.process, .f = verb::txn, .type = transaction_.type};
    counted_->observe(event, vocabulary_, std::chrono::nanoseconds(transactions_.time()), transactions_.error());
  }
  consume_event(static_cast<std::size_t>(end - begin), transaction_.index);
  return &transaction_;
}

std::span<const CompactEvent> JsonLinesStream::skip_over(const KeptBatch& kept) {
  reader_.skip_to(kept.offset);
  lines_ = kept.lines;
  events_ = kept.events;
  next_index_ = kept.next_index;
  return kept.batch;
}

std::span<const CompactEvent> JsonLinesStream::next() {
  const std::uint64_t offset = reader_.offset();
  if (const auto kept = kept_.find(offset); kept != kept_.end()) return skip_over(kept->second);
  std::size_t size = 0;
  while (size < largest_batch) {
    if (scan(batch_[size])) {
      ++size;
      continue;
    }
    const std::optional<Event> event = parse();
    if (!event) break;
    if (event->process != nemesis_process) batch_[size++] = compacted(*event);
  }
  const std::size_t kept_bytes = (kept_.size() + 1) * largest_batch * sizeof(CompactEvent);
  if (size == largest_batch && kept_bytes <= std::min(max_kept_bytes, memory_.bytes() / 32))
    kept_.emplace(offset, KeptBatch{batch_, reader_.offset(), lines_, events_, next_index_});
  return {batch_.data(), size};
}

// Only the lines that are wanted go through the full parser.
History JsonLinesStream::fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) {
  History out;
  rewind();
  while (true) {
    const std::string_view before = reader_.available();
    CompactEvent event;
    if (scan(event)) {
      if (event.index > last) break;
      if (!wanted(event)) continue;
      --lines_;  // scan() has counted this line already, and a message would name the next one
      out.push_back(parse_here(before.substr(0, before.find('\n'))));
      ++lines_;
      out.back().index = event.index;  // of a line without one, the parser would give the next
    } else {
      std::optional<Event> full = parse();
      if (!full || full->index > last) break;
      if (full->process != nemesis_process && wanted(compacted(*full))) out.push_back(std::move(*full));
    }
  }
  rewind();
  return out;
}

std::vector<std::string> JsonLinesStream::warnings() const {
  return cut_ ? std::vector{*cut_} : std::vector<std::string>();
}

}  // namespace ordeal::checker
