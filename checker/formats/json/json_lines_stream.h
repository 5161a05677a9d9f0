// Reads JSON Lines in pieces, each line by the fastest reader that accepts it: JsonScanner for the usual lines,
// and the parser of json_lines.h for everything else.  Not thread-safe.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <map>
#include "checker/formats/event_fields.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/json/json_scanner.h"
#include "checker/formats/json/json_transactions.h"
#include "checker/formats/piece_reader.h"

namespace ordeal::checker {

class JsonLinesStream final : public HistoryStream {
 public:
  // `bytes` must outlive the stream and stand at their start.
  JsonLinesStream(ByteSource& bytes, std::string file_name, std::size_t piece = PieceReader::default_size,
                  ReadMemory memory = {}, IgnoredFields ignored = {}, ForeignTime time = {});

  const std::string& format() const override;
  const HistoryNotes& notes() const override { return notes_; }
  std::span<const CompactEvent> next() override;
  void rewind() override;
  const Vocabulary& vocabulary() const override { return vocabulary_; }
  Vocabulary& vocabulary() override { return vocabulary_; }
  std::optional<Event> next_in_full() override { return parse(); }
  // For a file that is still growing: leaves a line without its newline for a later call.
  std::optional<Event> next_complete() { return parse(/*may_grow=*/true); }
  const PlainTransaction* next_transaction(Vocabulary& vocabulary) override;
  History fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) override;
  std::vector<std::string> warnings() const override;
  // From the first pass on, each event is counted when it is first read, so that statistics() needs no pass of its own.
  void count_while_reading() { counted_.emplace(); }

 private:
  struct KeptBatch {
    std::vector<CompactEvent> batch;
    std::uint64_t offset, lines, events, next_index;  // after its last line
  };

  std::span<const CompactEvent> skip_over(const KeptBatch& kept);
  std::optional<Event> scan_in_full();
  void consume_event(std::size_t bytes, std::uint64_t index);
  HistoryStatistics read_statistics() override;
  bool is_uncounted(std::uint64_t event) const { return counted_ && counted_->events() == event; }
  bool scan(CompactEvent& event);  // false: the scanner refuses the next line, or part of it is not in the buffer yet
  std::optional<Event> parse(bool may_grow = false);  // the next line that is not blank; nullopt at the end
  CompactEvent compacted(const Event& event);
  std::string_view next_line(bool& complete);
  Event parse_here(std::string_view line);  // throws FormatError

  std::string file_name_;
  ReadMemory memory_;
  IgnoredFields ignored_;
  ForeignTime time_;
  HistoryNotes notes_{.time_field = time_.name.empty() ? "time" : time_.name};
  PieceReader reader_;
  Vocabulary vocabulary_;
  JsonScanner scanner_{vocabulary_, ignored_, time_};
  JsonTransactions transactions_;
  PlainTransaction transaction_;
  std::vector<CompactEvent> batch_;
  // The start of a history is read three times: for its model, its initial value and the check. It is parsed once.
  std::map<std::uint64_t, KeptBatch> kept_;  // by the offset of its first line
  // What was consumed so far; the index for an event without one.
  std::uint64_t lines_ = 0, events_ = 0, next_index_ = 0;
  // The warning about a last line that was cut short; kept, as each reading finds it again.
  std::optional<std::string> cut_;
  std::optional<HistoryStatistics> counted_;
  bool reached_end_ = false;
};

}  // namespace ordeal::checker
