// Reads a history from text, whichever program wrote it. Pure (the caller has read the file); any thread.
//
// The formats; the beginning of a text tells them apart:
//   JSON Lines         one object a line, as we write them: checker/event.h and json_lines.h
//   JSON               an array of such objects, or objects over several lines: json_document.h
//   EDN                Jepsen's history.edn: a vector or list of maps, or one map after the other: edn.h, edn_forms.h
//   Jepsen's text log  history.txt, jepsen.log and its console, since 2013: jepsen_log.h
//   etcd's report      operations.json of its robustness tests: etcd_report.h
//
// In all of them
//   - each event has process, type and f; event_fields.h says how they may be written, and what may be missing;
//   - numbers are equal if their values are: 1, 1.0 and 1e0, also in EDN, where Clojure tells 1 from 1.0. A client that
//     answers 1.0 for a 1 that was written has not lost it. Whole numbers are exact, whatever their size;
//   - texts, keywords, symbols and characters are texts; a text and a number are never equal;
//   - lines may end as on any system, and a byte-order mark may stand in front;
//   - any further field of a client's event needs a mapping (foreign_history.h), except in Jepsen's EDN (edn.h).
// keyed_values.h: values that hold their key. Our own lines carry their indices; in EDN and in logs an event's index is
// its position in the file.

#pragma once

#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <cstddef>
#include <memory>
#include "checker/event.h"
#include "checker/formats/input_limits.h"

namespace ordeal::checker {

// "history.jsonl:12:5: found ...; expected ...": the text cannot be understood there.
class FormatError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// The text is well formed there, but its fields or words are not those of the format. It may be another program's log.
class NeedsMapping : public FormatError {
 public:
  using FormatError::FormatError;
};

// The names of further fields that the user has declared irrelevant.
using IgnoredFields = std::vector<std::string>;

namespace etcd {
struct Report;
}

struct HistoryFile;

// One file of a history.
struct NamedText {
  std::string name;
  std::string_view text;
};

// Input that a reader discarded although it could change the verdict. A history with an omission is never valid.
struct Omission {
  std::string item;    // a noun with a regular plural: "line", "request"
  std::string reason;  // with a hint, if there is one
  std::size_t count = 0;
};
std::string to_string(const Omission& omission);  // "3 lines: REASON"

// What a reader learned about a history that its events cannot express.
struct HistoryNotes {
  // The client of each process, if some process number differs from the name of its client in the file.
  std::map<Process, std::string> clients = {};
  bool starts_empty = false;        // no object existed at the start, so no initial value may be inferred
  bool has_real_time = true;        // false: only the order of each process's own operations is known
  std::string time_field = "time";  // its name in the file
  // The reader chose the strictest meaning of a word, so this error replaces an invalid verdict. Empty: it did not.
  std::string question_if_invalid = {};
  std::vector<Omission> omissions = {};
  // If order_events() could not keep the order of every client: the history before it, and the processes in that
  // history that lost their order somewhere.
  std::shared_ptr<const HistoryFile> unordered = {};
  std::vector<Process> tied = {};
  std::shared_ptr<const etcd::Report> etcd_report = {};  // if the events are a part of such a report

  // Adds to the count of the omission with this reason.
  void omit(const std::string& item, const std::string& reason, std::size_t count = 1);
};

struct HistoryFile {
  History events;
  std::string format;  // "JSON Lines", "JSON", "EDN", "Jepsen's text log", "etcd's robustness report"
  // Jepsen's, as it means them: for LinearizableOptions::nil_reads_say_nothing.
  bool nil_reads_say_nothing = false;
  std::vector<std::string> warnings = {};  // sentences with place: a last line cut short, lines that were passed over
  HistoryNotes notes = {};
};

// `file_name` is only for messages. Throws FormatError and InputTooLarge. If the last line of JSON was cut off, as by a
// writer that was killed, it is left out with a warning; any other damage is an error.
HistoryFile read_history(std::string_view text, const std::string& file_name, ReadMemory memory = {},
                         const IgnoredFields& ignored = {});

// Reads a value as a user types it: nil, true, 41, -1.5, "text", free (a bare word is a string), [1, 2]. Throws
// FormatError.
Value parse_value(std::string_view text);

}  // namespace ordeal::checker
