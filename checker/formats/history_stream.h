// A history that is read in pieces, whichever program wrote it: an EventSource that can also give every event in full.
// One thread at a time; pure, because the bytes come from a ByteSource.
//
//   const auto bytes = harness::open_bytes("history.jsonl.zst");     // harness/record/history/open_bytes.h
//   const auto history = open_history(*bytes, "history.jsonl.zst");  // the bytes must outlive it
//   options.nil_reads_say_nothing = history->nil_reads_say_nothing();
//   check_linearizable(*history, options);
//   for (const std::string& warning : history->warnings()) ...
//
// JSON Lines and our binary format need a few hundred kilobytes, however long the history is, and so does long EDN.
// All other formats are held in memory.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/event_source.h"
#include "checker/formats/byte_source.h"
#include "checker/formats/foreign/field_mapping.h"
#include "checker/formats/history_reader.h"
#include "checker/statistics/history_statistics.h"
#include "checker/transactions/plain_transaction.h"

namespace ordeal::checker {

class HistoryStream : public EventSource {
 public:
  virtual const std::string& format() const = 0;                // "JSON Lines", "binary", "EDN", ...
  virtual bool nil_reads_say_nothing() const { return false; }  // see HistoryFile
  virtual const HistoryNotes& notes() const;

  // Visits every event in full and in order, also those of the nemesis, until `visit` returns false. Rewinds before and
  // afterwards.
  void for_each(const std::function<bool(const Event&)>& visit);
  void for_all(const std::function<void(const Event&)>& visit);

  // Gives the same events one by one; nullopt at the end. To be used only after rewind_in_full(), and without any other
  // call until the next rewind().
  virtual void rewind_in_full() { rewind(); }
  virtual std::optional<Event> next_in_full() = 0;
  // An alternative to the next event, if that is a transaction that can be read quickly, into atoms of `vocabulary`;
  // else nullptr. Valid until the next call of any function here.
  virtual const PlainTransaction* next_transaction(Vocabulary& /*vocabulary*/) { return nullptr; }

  History fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) override;

  // Covers the whole history. Reads it and rewinds, unless an earlier pass has collected the statistics.
  const HistoryStatistics& statistics();

 protected:
  virtual HistoryStatistics read_statistics();

 private:
  std::optional<HistoryStatistics> statistics_;
};

std::unique_ptr<HistoryStream> held(HistoryFile file);  // a history in memory, as a stream
HistoryFile read_in_full(HistoryStream& history);       // the inverse, with the notes and the warnings so far

// Whether values are [key value]: see keyed_values.h. `automatic`: if the history looks like it.
enum class Keyed : std::uint8_t { no, tuples, automatic };
std::optional<Keyed> keyed_named(std::string_view name);  // "no", "tuples", "auto"

enum class Reading : std::uint8_t {
  by_format,  // by the reader of its format if that accepts the first lines, and otherwise as a log
  as_log,     // as another program's log (foreign_history.h)
};

// `bytes` must outlive the result; `file_name` is for messages. Throws FormatError if the first bytes are no history,
// and InputTooLarge. An error further on is thrown when it is reached; after NeedsMapping, open the history `as_log`.
// `fields` imply that, unless they only ignore further fields.
std::unique_ptr<HistoryStream> open_history(ByteSource& bytes, const std::string& file_name, Keyed keyed = Keyed::no,
                                            const std::vector<FieldMapping>& fields = {}, ReadMemory memory = {},
                                            Reading reading = Reading::by_format);

}  // namespace ordeal::checker
