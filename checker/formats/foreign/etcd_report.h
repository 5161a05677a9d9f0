// Reads what etcd's robustness tests save of their clients. Pure; any thread.
//
//   operations.json    {"ClientId":1,"Input":{"Type":"txn",...},"Call":100,"Output":{...,"Revision":2},"Return":200}
//   watch.json         {"Request":{"Key":"k",...},"Responses":[{"Events":[...]},...]}

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Whether the text begins with an operation of such a report.
bool is_etcd_report(std::string_view text, const std::string& file_name, ReadMemory memory);

// HistoryNotes::etcd_report holds the whole report, and the events are a part of it (etcd_history.h). Records that are
// not understood become omissions. Throws FormatError.
HistoryFile read_etcd_report(const std::vector<NamedText>& files, const std::string& name, ReadMemory memory);

}  // namespace ordeal::checker
