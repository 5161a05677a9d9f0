// Finds the history in a folder that another tool has written. Reads the file system; any thread.
//
//   store/NAME/TIME, store/NAME/latest, store/latest, store    Jepsen and Maelstrom: history.edn, else history.txt,
//                                                              else jepsen.log
//   a folder with client-1/operations.json, client-2/...       etcd's robustness tests: the files of all clients
//   a directory with several other files                       one file per client
//
// Our own run folders are more than a history: harness/record/directory/run_directory.h.

#pragma once

#include <filesystem>
#include <vector>

namespace ordeal::harness {

// Plain, gzip or zstd files. Several files make one history; empty: there is none.
std::vector<std::filesystem::path> history_files_in(const std::filesystem::path& folder);

}  // namespace ordeal::harness
