// Reads histories that were recorded without our format in mind. Pure; any thread.
//
//   {"client_id": 7, "event": "call", "op": "put", "value": 3}                 a record for each call and each return
//   {"client": "alice", "op": "get", "start": 5.1, "end": 5.3, "result": 3}    a record for each operation
//
// records.h finds the records, log_fields.h the role of each field, and log_outcomes.h how each operation ended. If
// they leave anything unaccounted for, there is no history but a question (log_question.h).
//
//   - The times make the order if records are whole operations, if there are several files, or if the user declares the
//     field of the time. An operation without an end is indeterminate.
//   - A client that continues after an indeterminate operation, or while another one runs, does so as another process.
//     HistoryNotes::clients keeps its name.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checker/formats/foreign/field_mapping.h"
#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Reads one file, or one per client. nullopt: the only file has no records. Throws FormatError and InputTooLarge.
std::optional<HistoryFile> read_foreign_history(const std::vector<NamedText>& files, const std::string& name,
                                                const std::vector<FieldMapping>& mappings, ReadMemory memory);

}  // namespace ordeal::checker
