// Merges the event logs that clients wrote to separate files. Pure; any thread.
//
// The timestamps must come from one clock. At equal times invocations come first, so that no false violation arises.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// `clients` holds the client names that occur in each file. True: each file has one client, whose name is missing or
// not unique, so the file must name it. Throws FormatError if the files look like separate histories.
bool files_name_clients(const std::vector<NamedText>& files, const std::vector<std::set<std::string>>& clients);

// `logs` holds the contents of each file. Throws FormatError if timestamps or invocations are missing.
HistoryFile merge_by_time(const std::vector<NamedText>& files, std::vector<HistoryFile> logs);

}  // namespace ordeal::checker
