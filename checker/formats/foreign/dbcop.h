// Reads dbcop's JSON: a list of sessions, each a list of transactions, bare or in the field "data". Pure; any thread.
//
//   {"events": [{"Write": {"variable": 0, "version": 1}}, {"Read": {"variable": 1, "version": null}}],
//    "committed": true}
//   {"events": [{"write": false, "variable": 1, "value": 0, "success": true}], "success": true}
//
// The second form is that of older versions, in which every variable starts as 0. Sessions become the processes 1, 2,
// and so on. The format has no times, so HistoryNotes::has_real_time is false.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// nullopt: the text is in another format. Throws FormatError and InputTooLarge.
std::optional<HistoryFile> read_dbcop(std::string_view text, const std::string& file_name, ReadMemory memory);

}  // namespace ordeal::checker
