// Reads histories that were recorded without our format in mind.  Pure; any thread.
//
//   {"client_id": 7, "event": "call", "op": "put", "value": 3}                 a record for each call and each return
//   {"client": "alice", "op": "get", "start": 5.1, "end": 5.3, "result": 3}    a record for each operation
//
// records.h finds the records, log_fields.h the role of each field, and log_outcomes.h how each operation ended.
//
//   - Where records have a start and an end, their times make the order. At equal times calls come first, so that no
//     false violation arises. An operation without an end is indeterminate.
//   - A client that continues after an indeterminate operation, or while another one runs, does so as another process.
//     HistoryNotes::clients keeps its name.
//
// All functions throw FormatError if a record cannot be understood, and InputTooLarge.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/foreign/field_mapping.h"
#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// From one file, or one per client, with the user's mappings. Throws if a mapped field or a necessary role is missing.
HistoryFile read_mapped_history(const std::vector<NamedText>& files, const std::string& file_name,
                                const std::vector<FieldMapping>& mappings, ReadMemory memory);

// For a text that the reader of its format rejected with `rejection`, which is thrown if there are no usable records.
HistoryFile read_foreign_history(std::string_view text, const std::string& file_name, const FormatError& rejection,
                                 ReadMemory memory);

// nullopt: there are no usable records, or `only_with_times` is set and they have no start and end.
std::optional<HistoryFile> try_foreign_history(std::string_view text, const std::string& file_name,
                                               bool only_with_times, ReadMemory memory);

}  // namespace ordeal::checker
