// Reads a history in JSON that does not have one object a line: an array of events, or objects that span several lines.
// Pure; any thread.
//
// An array that a killed writer left open is read up to its last complete event, and a warning says so. Objects that
// begin with "ClientId" are the operations of etcd's robustness tests (etcd_report.h).

#pragma once

#include <string>
#include <string_view>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

HistoryFile read_json_document(std::string_view text, const std::string& file_name, ReadMemory memory);

}  // namespace ordeal::checker
